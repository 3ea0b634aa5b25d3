import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { inventoryDigest, loadInventory } from '../../../config/load.ts';
import { fromMarkdown } from '../../reports/html/from-markdown.ts';
import { page } from '../../reports/html/page.ts';
import { renderRunbook } from '../../runbook/runbook.ts';
import { resolveClusterName } from '../complete-input.ts';
import { createCheckReporter, printJson, printStderr, printText, UsageError } from '../output.ts';
import { printable } from '../render/format.ts';

interface RunbookOptions {
  readonly cluster: string;
  /** A directory, not a format. */
  readonly output?: string;
  readonly live?: boolean;
  readonly store?: boolean;
  /** `-o` */
  readonly o: 'text' | 'json';
}

export function runbookCommand(): Command {
  return new Command('runbook')
    .description(
      'Generate the runbook of a cluster from the inventory. Only --live and --store need Temporal. Without --output or --store, prints Markdown to ' +
        'standard output.',
    )
    .requiredOption('-c, --cluster <name>', 'Cluster name in the inventory')
    .option('--output <folder>', 'Write runbook-<cluster>.md and .html to this directory, overwriting them')
    .option('--live', 'Include the results of current dry runs, if a worker is available')
    .option('--store', 'Store it in the artefact bucket; exits 3 if the workers use a different inventory')
    .addOption(new Option('-o <format>', 'Output format').choices(['text', 'json']).default('text'))
    .action(write);
}

const workers = () => import('../../runbook/through-workers.ts');

async function write({ cluster: name, output, live, store, o: format }: RunbookOptions): Promise<void> {
  if (output === 'json' || output === 'text') {
    throw new UsageError(
      `--output takes a directory here. Use \`-o ${output}\` for the format, or \`--output ./${output}\` for a directory.`,
    );
  }
  const { inventoryPath } = readEnvironment();
  const inventory = loadInventory(inventoryPath);
  const cluster = resolveClusterName(inventory, name);
  const inventorySha256 = inventoryDigest(inventoryPath);
  const plans =
    live && Object.hasOwn(inventory.clusters, cluster)
      ? await (await workers()).fetchLivePlans(cluster, createCheckReporter(cluster))
      : null;
  if (plans !== null && 'silence' in plans) printStderr(printable(`no dry runs: ${plans.silence}`));
  const now = Date.now();
  const markdown = renderRunbook({ inventory, cluster, inventorySha256, now, plans });
  if (markdown === null) {
    const known = Object.keys(inventory.clusters).join(', ');
    throw new UsageError(`--cluster: got ${JSON.stringify(cluster)}, the inventory has ${known}.`);
  }
  const html = page(`Runbook: ${cluster}`, fromMarkdown(markdown));
  const save = (ending: string, text: string) =>
    output === undefined ? null : writeAtomically(resolve(output), `runbook-${cluster}.${ending}`, text);
  const [file, htmlFile] = [save('md', markdown), save('html', html)];
  const stored = store ? await (await workers()).storeRunbook({ cluster, inventorySha256, markdown, html }) : null;
  if (store && stored?.state !== 'current') process.exitCode = 3;
  const done = [
    ...(file === null ? [] : [`wrote ${file}`, `wrote ${htmlFile}`]),
    ...(stored === null ? [] : [printable(`stored, ${stored.state}: ${stored.detail}`)]),
  ];
  if (format === 'json') {
    printJson({
      cluster,
      madeAt: new Date(now).toISOString(),
      inventory: { file: inventoryPath, sha256: inventorySha256 },
      file,
      htmlFile,
      stored,
      markdown,
    });
  } else printText(done.length === 0 ? markdown : done.join('\n'));
}

/** Writes through a rename, so that a full disk never truncates an existing runbook. */
function writeAtomically(folder: string, name: string, text: string): string {
  const file = join(folder, name);
  const part = `${file}.${process.pid}.part`;
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(part, text);
    renameSync(part, file);
  } catch (cause) {
    throw new UsageError(
      `--output: ${file} cannot be written (${(cause as Error).message}). Pass a writable directory.`,
      { cause },
    );
  }
  return file;
}
