import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Saves the source of a golden transcript with the screenshots, if `REKINDLE_TEST_PICTURES` names a folder. */
export function record(name, text) {
  const folder = process.env.REKINDLE_TEST_PICTURES;
  if (folder) writeFileSync(join(folder, name), text);
}
