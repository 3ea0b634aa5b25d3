import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Command, Option } from 'commander';
import { stringify } from 'yaml';
import { ConfigError } from '../../../config/config-error.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseEksContextName } from '../../../config/kubeconfig/eks.ts';
import { parseInventory } from '../../../config/load.ts';
import type { InventoryFile } from '../../../config/schema.ts';
import { bucket as bucketName, eksClusterName, externalId, label, region, roleArn } from '../../../contracts/names.ts';
import type { Discovery } from '../../../worker/doctor/discover.ts';
import { parseName } from '../options.ts';
import { printText, styleOf, UsageError } from '../output.ts';
import { promptLine } from '../prompt.ts';
import { printable } from '../render/format.ts';
import { renderFindings } from '../render/readiness.ts';

interface InitOptions {
  readonly context?: readonly string[];
  readonly eks?: readonly string[];
  readonly roleArn?: string;
  readonly externalId?: string;
  readonly bucket?: string;
  readonly region?: string;
}

const introduction = [
  'Written by `rekindle init` from the cluster and the AWS account. Add the fields that cannot be discovered: criticalNamespaces, targets,',
  'contacts, consistencyChecks and buckets.etcd. See config/rekindle.example.yaml in the package.',
  'A cluster without control-plane nodes is written as `eks`. If you run its etcd, change it to `self-managed` and list the hosts.',
];

const bucketHelp = 'Existing S3 bucket for saved definitions and reports';
const parseBucket = parseName('--bucket', bucketName);

export function initCommand(): Command {
  return new Command('init')
    .description(
      'Discover clusters, control-plane hosts, node groups and Velero from EKS or the kubeconfig, write an inventory, and run ' +
        '`rekindle doctor`. Changes nothing in the cluster or AWS, and never overwrites an inventory.',
    )
    .option('--context <name...>', 'Kubeconfig contexts (default: the only context, else prompt)')
    .addOption(
      new Option('--eks <name...>', 'Names of EKS clusters. Needs AWS credentials and no kubeconfig')
        .argParser((name, previous: readonly string[] = []) => [...previous, parseName('--eks', eksClusterName)(name)])
        .conflicts('context'),
    )
    .option('--role-arn <arn>', 'With --eks: IAM role to assume for these clusters', parseName('--role-arn', roleArn))
    .option('--external-id <id>', 'External ID that the role requires', parseName('--external-id', externalId))
    .option('--bucket <name>', `${bucketHelp} (default: prompt)`, parseBucket)
    .option(
      '--region <name>',
      'AWS region, for --eks or for nodes without the label topology.kubernetes.io/region (default: AWS_REGION or the AWS profile)',
      parseName('--region', region),
    )
    .action(init);
}

async function init(options: InitOptions): Promise<void> {
  if (options.roleArn !== undefined && options.eks === undefined) throw new UsageError('--role-arn requires --eks.');
  if (options.externalId !== undefined && options.roleArn === undefined)
    throw new UsageError('--external-id requires --role-arn.');
  const { inventoryPath } = readEnvironment();
  if (existsSync(inventoryPath))
    throw new UsageError(`${inventoryPath} already exists. To check it, run \`rekindle doctor\`.`);
  const found = options.eks === undefined ? await discoverContexts(options) : await discoverEks(options.eks, options);
  writeInventory(inventoryPath, Object.fromEntries([...found].map(([name, { entry }]) => [name, entry])));
  const notes = [...found].flatMap(([name, { notes }]) => notes.map((note) => `  ${name}: ${printable(note)}\n`));
  printText(`${inventoryPath}: ${[...found.keys()].join(', ')}\n${notes.join('')}`);
  const { runDoctor } = await import('../../../worker/doctor/doctor.ts');
  printText(renderFindings(printable(await runDoctor()), styleOf(process.stdout)).join('\n'));
}

async function discoverContexts(options: InitOptions): Promise<Map<string, Discovery>> {
  const { discoverCluster, kubeconfigContexts } = await import('../../../worker/doctor/discover.ts');
  const contexts = options.context ?? (await chooseContexts(kubeconfigContexts()));
  const bucket = await chooseBucket(options);
  const found = new Map<string, Discovery>();
  for (const [name, context] of nameClusters(contexts))
    found.set(name, await discoverCluster(context, bucket, options.region));
  return found;
}

async function discoverEks(eksNames: readonly string[], options: InitOptions): Promise<Map<string, Discovery>> {
  const { discoverEksCluster } = await import('../../../worker/doctor/discover.ts');
  const { readConfiguredRegion } = await import('../../../worker/doctor/configured-region.ts');
  const region = options.region ?? (await readConfiguredRegion());
  if (region === null) throw new UsageError('--eks needs a region. Pass --region, or set AWS_REGION.');
  const bucket = await chooseBucket(options);
  const { roleArn, externalId } = options;
  const role = roleArn === undefined ? null : { roleArn, ...(externalId !== undefined && { externalId }) };
  const found = new Map<string, Discovery>();
  for (const [name, eksName] of nameClusters(eksNames))
    found.set(name, await discoverEksCluster({ name: eksName, access: { region, role } }, bucket));
  return found;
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

interface Contexts {
  readonly names: readonly string[];
  readonly current: string | null;
}

async function chooseContexts({ names, current }: Contexts): Promise<readonly string[]> {
  if (names.length === 1) return names;
  const reply = await promptForOption(
    '--context',
    `Contexts to use (available: ${names.join(', ')})`,
    current ?? undefined,
  );
  return reply.split(/[\s,]+/).filter((name) => name !== '');
}

async function promptForOption(option: string, words: string, otherwise?: string): Promise<string> {
  const reply = await promptLine(`${words}${otherwise === undefined ? '' : ` [${otherwise}]`}: `);
  const answer = reply === '' ? otherwise : (reply ?? undefined);
  if (answer === undefined) throw new UsageError(`${option} is required: ${words}.`);
  return answer;
}

/** Contexts by cluster name. Contexts with the same name, such as `prod` in two regions, become `prod` and `prod-2`. */
export function nameClusters(contexts: readonly string[]): Map<string, string> {
  const named = new Map<string, string>();
  for (const context of new Set(contexts)) {
    let name = clusterName(context);
    for (let count = 2; named.has(name); count += 1) name = clusterName(context, `-${count}`);
    named.set(name, context);
  }
  return named;
}

/** `arn:aws:eks:us-west-2:123456789012:cluster/dr`, `ann@dr.us-west-2.eksctl.io` and `kubernetes-admin@dr` are `dr`. */
export function clusterName(context: string, suffix = ''): string {
  const name = (parseEksContextName(context)?.name ?? context.split(/[/@]/).at(-1) ?? '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .slice(0, label.longest - suffix.length)
    .replaceAll(/^-+|-+$/g, '');
  return `${name || 'cluster'}${suffix}`;
}
