import { existsSync, writeFileSync } from 'node:fs';
import { Command } from 'commander';
import { stringify } from 'yaml';
import { readEnvironment } from '../../../config/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import type { InventoryFile } from '../../../config/schema.ts';
import { region } from '../../../contracts/names.ts';
import { askLine } from '../ask-line.ts';
import { parseName } from '../name-option.ts';
import { printText } from '../output.ts';
import { renderFindings } from '../render/findings.ts';
import { printable } from '../render/printable.ts';
import { styleOf } from '../terminal.ts';
import { UsageError } from '../usage-error.ts';

interface InitOptions {
  readonly context?: readonly string[];
  readonly bucket?: string;
  readonly region?: string;
}

const introduction = [
  'Written by `rekindle init` from the kubeconfig and the AWS account. What nobody but you knows is missing: criticalNamespaces, targets,',
  'contacts, consistencyChecks, and a bucket for snapshots of etcd (buckets.etcd). rekindle.example.yaml of the package shows them all.',
  'A cluster without control-plane nodes is written as `eks`. If you run its etcd yourself, make it `self-managed` and name the hosts.',
];

export function initCommand(): Command {
  return new Command('init')
    .description(
      'Write a first inventory from the kubeconfig and the AWS account: clusters, control-plane hosts, Auto Scaling groups, Velero. Then look at ' +
        'what is missing, as `rekindle doctor` does. Reads only; an inventory that is there is never replaced.',
    )
    .option('--context <name...>', 'contexts of the kubeconfig; default: the only one, or you are asked')
    .option('--bucket <name>', 'S3 bucket for saved definitions and reports; without it you are asked')
    .option(
      '--region <name>',
      'AWS region, for nodes without the label topology.kubernetes.io/region; default: AWS_REGION or the AWS profile',
      parseName('--region', region),
    )
    .action(init);
}

async function init(options: InitOptions): Promise<void> {
  const { inventoryPath } = readEnvironment();
  if (existsSync(inventoryPath))
    throw new UsageError(`${inventoryPath} is there already: rekindle doctor looks at it.`);
  const { discoverCluster, kubeconfigContexts } = await import('../../../worker/doctor/discover.ts');
  const contexts = options.context ?? (await chosenContexts(kubeconfigContexts()));
  const bucket = options.bucket ?? (await needed('--bucket', 'S3 bucket for saved definitions and reports'));
  const clusters: InventoryFile['clusters'] = {};
  for (const context of contexts)
    clusters[clusterName(context)] = await discoverCluster(context, bucket, options.region);
  const text = stringify({ version: 1, approval: { default: 'required' }, clusters });
  parseInventory(text, inventoryPath);
  const comment = introduction.map((line) => `# ${line}\n`).join('');
  writeFileSync(inventoryPath, `${comment}${text}`, { flag: 'wx' });
  printText(`${inventoryPath}: ${Object.keys(clusters).join(', ')}\n`);
  const { examine } = await import('../../../worker/doctor/doctor.ts');
  printText(renderFindings(printable(await examine()), styleOf(process.stdout)).join('\n'));
}

interface Contexts {
  readonly names: readonly string[];
  readonly current: string | null;
}

async function chosenContexts({ names, current }: Contexts): Promise<readonly string[]> {
  if (names.length === 0) throw new UsageError('the kubeconfig has no context: set KUBECONFIG.');
  if (names.length === 1) return names;
  const said = await needed('--context', `Contexts, of ${names.join(', ')}`, current ?? undefined);
  return said.split(/[\s,]+/);
}

async function needed(option: string, words: string, otherwise?: string): Promise<string> {
  const said = await askLine(`${words}${otherwise === undefined ? '' : ` [${otherwise}]`}: `);
  const answer = said === '' ? otherwise : (said ?? undefined);
  if (answer === undefined) throw new UsageError(`${option}: this cannot be found out; give it (${words}).`);
  return answer;
}

/** `arn:aws:eks:us-west-2:123456789012:cluster/dr` and `kubernetes-admin@dr` are `dr`. */
export function clusterName(context: string): string {
  const last = context.split(/[/@]/).at(-1) ?? '';
  return (
    last
      .toLowerCase()
      .replaceAll(/[^a-z0-9-]+/g, '-')
      .replaceAll(/^-+|-+$/g, '')
      .slice(0, 63) || 'cluster'
  );
}
