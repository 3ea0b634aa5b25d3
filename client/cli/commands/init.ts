import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Command } from 'commander';
import { stringify } from 'yaml';
import { ConfigError } from '../../../config/config-error.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import type { InventoryFile } from '../../../config/schema.ts';
import { bucket as bucketName } from '../../../contracts/names.ts';
import { addDiscoveryOptions, type DiscoveryOptions, discoverClusters, promptForOption } from '../discover-clusters.ts';
import { parseName } from '../options.ts';
import { printText, styleOf, UsageError } from '../output.ts';
import { printable } from '../render/format.ts';
import { renderFindings } from '../render/readiness.ts';

interface InitOptions extends DiscoveryOptions {
  readonly bucket?: string;
}

const introduction = [
  'Written by `rekindle init` from the cluster and the AWS account. Add the fields that cannot be discovered: criticalNamespaces, targets,',
  'contacts, consistencyChecks and buckets.etcd. See config/rekindle.example.yaml in the package.',
  'A cluster without control-plane nodes is written as `eks`. If you run its etcd, change it to `self-managed` and list the hosts.',
];

const bucketHelp = 'Existing S3 bucket for saved definitions and reports';
const parseBucket = parseName('--bucket', bucketName);

export function initCommand(): Command {
  return addDiscoveryOptions(new Command('init'), 'Kubeconfig contexts (default: the only context, else prompt)')
    .description(
      'Discover clusters, control-plane hosts, node groups and Velero from EKS or the kubeconfig, write an inventory, and run ' +
        '`rekindle doctor`. Changes nothing in the cluster or AWS, and never overwrites an inventory. Exits 1 if a check of a cluster fails.',
    )
    .option('--bucket <name>', `${bucketHelp} (default: prompt)`, parseBucket)
    .action(init);
}

async function init(options: InitOptions): Promise<void> {
  const { inventoryPath } = readEnvironment();
  if (existsSync(inventoryPath))
    throw new UsageError(`${inventoryPath} already exists. To check it, run \`rekindle doctor\`.`);
  const found = await discoverClusters(options, () => chooseBucket(options));
  writeInventory(inventoryPath, Object.fromEntries([...found].map(([name, { entry }]) => [name, entry])));
  const notes = [...found].flatMap(([name, { notes }]) => notes.map((note) => `  ${name}: ${printable(note)}\n`));
  printText(`${inventoryPath}: ${[...found.keys()].join(', ')}\n${notes.join('')}`);
  const { runDoctor } = await import('../../../worker/doctor/doctor.ts');
  const findings = await runDoctor();
  printText(renderFindings(printable(findings), styleOf(process.stdout)).join('\n'));
  // Workers and agents need this inventory, so they cannot run yet.
  if (!findings.some(({ state, check }) => state === 'fail' && /^cluster [^:]+: (?!host agents|.*etcd)/.test(check)))
    return;
  printText(`\n${inventoryPath} was written. Fix the failed checks, then run \`rekindle doctor\`.`);
  process.exitCode = 1;
}

async function chooseBucket({ bucket }: InitOptions): Promise<string> {
  return bucket ?? parseBucket(await promptForOption('--bucket', bucketHelp));
}

/** The file is written even if a discovered value is invalid, so that the error points to a line that the user can edit. */
export function writeInventory(file: string, clusters: InventoryFile['clusters']): void {
  const comment = introduction.map((line) => `# ${line}\n`).join('');
  const text = `${comment}${stringify({ version: 1, approval: { default: 'required' }, clusters })}`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag: 'wx' });
  } catch (cause) {
    const advice = 'Run `rekindle init` in a writable directory, or set REKINDLE_CONFIG to another path.';
    throw new UsageError(`cannot write ${file}: ${(cause as Error).message}. ${advice}`, { cause });
  }
  try {
    parseInventory(text, file);
  } catch (cause) {
    if (!(cause instanceof ConfigError)) throw cause;
    const advice = `${file} was written with the values found in the cluster. Edit the lines above, then run \`rekindle doctor\`.`;
    throw new UsageError(`${cause.message}\n${advice}`, { cause });
  }
}
