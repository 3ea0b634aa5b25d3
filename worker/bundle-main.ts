/**
 * `bundle-main.ts FILE` writes the workflow bundle and prints its source files as JSON, relative to the repository. It
 * runs in `npm run build`, and before a worker starts from a checkout with changed workflows.
 */
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { bundleWorkflows, repository } from './workflow-bundle.ts';
import { workflowIndex } from './workflow-index.ts';

const [file = ''] = process.argv.slice(2);
const index = `${file}.${process.pid}.ts`;
const scratch = `${file}.${process.pid}.tmp`;
mkdirSync(dirname(file), { recursive: true });
writeFileSync(index, workflowIndex(join(repository, 'workflows')));
try {
  const { code, madeOf } = await bundleWorkflows(index);
  writeFileSync(scratch, code);
  renameSync(scratch, file);
  const makers = ['contracts/catalogue.ts', 'worker/workflow-index.ts', 'worker/workflow-bundle.ts'];
  // Excludes the temporary index and the entry file that the bundler creates next to it.
  const sources = madeOf.filter((path) => !path.startsWith(file)).map((path) => relative(repository, path));
  process.stdout.write(JSON.stringify([...new Set([...sources, ...makers])]));
} finally {
  rmSync(index);
}
