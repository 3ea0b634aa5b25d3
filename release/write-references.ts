/** `npm run schema`: writes `docs/reference/`. */
import { writeFileSync } from 'node:fs';
import { buildReferences } from './references.ts';

for (const [name, text] of Object.entries(buildReferences())) {
  writeFileSync(new URL(`../docs/reference/${name}`, import.meta.url), text);
}
