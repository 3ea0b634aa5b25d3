import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { Command, Option } from 'commander';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { type VeleroIdentity, veleroIdentities } from '../../../config/velero-chart.ts';
import type { Feature } from '../../../contracts/features.ts';
import { bucket as bucketName, region } from '../../../contracts/names.ts';
import type { Discovery } from '../../../worker/doctor/discover.ts';
import type { ClusterInstall } from '../../../worker/doctor/plan-install.ts';
import { addDiscoveryOptions, type DiscoveryOptions, discoverClusters, promptForOption } from '../discover-clusters.ts';
import { listCommonOperators, readClusters, refuseKnownCluster } from '../init/existing-inventory.ts';
import type { InitTarget } from '../init/write-files.ts';
import { parseName } from '../options.ts';
import { printText, styleOf, UsageError, widthOf } from '../output.ts';
import { renderFindings } from '../render/findings.ts';
import { printable } from '../render/format.ts';
import { renderGrants, renderNextSteps } from '../render/install.ts';
import { featuresOption } from './rbac.ts';

interface InitOptions extends DiscoveryOptions {
  readonly add?: boolean;
  readonly bucket?: string;
  readonly features?: readonly Feature[];
  readonly createRole?: boolean;
  readonly operatorArn?: readonly string[];
  readonly copyTo?: string;
  readonly velero: boolean;
  readonly veleroIdentity?: VeleroIdentity;
}

const bucketHelp = 'Existing S3 bucket for saved definitions and reports';
const parseBucket = parseName('--bucket', bucketName);

export function initCommand(): Command {
  const createRole = new Option(
    '--create-role',
    'Prepare a stack with a new IAM role (default on EKS without --bucket and --role-arn)',
  );
  const operators = new Option(
    '--operator-arn <arn...>',
    'IAM roles and users that may assume the new role (default: yours, and with --add those of the other stacks)',
  );
  const identity = new Option(
    '--velero-identity <method>',
    'How a new Velero gets its role (default: pod-identity, unless the cluster uses only IRSA)',
  );
  return addDiscoveryOptions(new Command('init'), 'Kubeconfig contexts (default: the only context, else prompt)')
    .description(
      'Discover clusters from EKS or the kubeconfig, and propose their backups. Write the inventory, the keys, and each cluster’s RBAC ' +
        'file, stack parameters and values for a missing Velero, and print the commands that apply them. Changes nothing in the cluster ' +
        'or AWS, and never overwrites an inventory or a key. Without a stack, it also runs `rekindle doctor`, and exits 1 if a check of ' +
        'a new cluster fails.',
    )
    .option('--add', 'Add the clusters to the existing inventory, and keep the rest of that file')
    .option('--bucket <name>', `${bucketHelp} (default: the stack creates one, else prompt)`, parseBucket)
    .addOption(featuresOption('those of the on-call guide and the backups'))
    .addOption(createRole.conflicts('roleArn'))
    .addOption(operators.argParser(parseOperator).implies({ createRole: true }).conflicts('roleArn'))
    .option('--copy-to <region>', 'Copy each backup to this region of the same account', parseName('--copy-to', region))
    .option('--no-velero', 'Do not prepare the install of a missing Velero')
    .addOption(identity.choices(veleroIdentities).conflicts('velero'))
    .action(init);
}

function parseOperator(arn: string, previous: readonly string[] = []): readonly string[] {
  if (/^arn:aws[-a-z]*:iam::\d{12}:(role|user)\/[\w+=.@/-]{1,576}$/.test(arn)) return [...previous, arn];
  throw new UsageError(
    `--operator-arn: got ${JSON.stringify(arn.slice(0, 100))}, expected the ARN of an IAM role or user, such as arn:aws:iam::111122223333:role/on-call.`,
  );
}

async function init(options: InitOptions): Promise<void> {
  const target = readTarget(options);
  const existing = target.existing ?? {};
  const found = await discoverClusters(options, Object.keys(existing));
  for (const { entry } of found.values()) refuseKnownCluster(existing, entry);
  const installs = await planInstalls(found, target, options);
  const written = await (await import('../init/write-files.ts')).writeFiles(installs, target);
  printLines([
    `${target.inventoryPath}: ${options.add ? 'added ' : ''}${[...found.keys()].join(', ')}`,
    ...[...installs].flatMap(([name, { notes }]) => notes.map((note) => `  ${name}: ${note}`)),
    ...written,
  ]);
  for (const [name, install] of installs) printLines(renderGrants(name, install));
  const hasStack = [...installs.values()].some(({ operatorArns }) => operatorArns.length > 0);
  if (!hasStack) await checkClusters(target.inventoryPath, [...installs.keys()]);
  const rekindle = (await import('../../../worker/doctor/grant-commands.ts')).getCliCommand();
  printLines(renderNextSteps([...installs.values()], Object.values(existing), rekindle));
}

function readTarget({ add }: InitOptions): InitTarget {
  const { inventoryPath, codecKeyFile } = readEnvironment();
  if (!add && existsSync(inventoryPath))
    throw new UsageError(
      `${inventoryPath} already exists. To check it, run \`rekindle doctor\`. To add a cluster, pass --add.`,
    );
  return {
    inventoryPath,
    folder: dirname(inventoryPath) === process.cwd() ? '.' : dirname(inventoryPath),
    keyFile: codecKeyFile ?? 'codec-keys.json',
    existing: add ? readClusters(inventoryPath) : null,
  };
}

function printLines(lines: readonly string[]): void {
  printText(`${printable(lines).join('\n')}\n\n`);
}

async function planInstalls(
  found: ReadonlyMap<string, Discovery>,
  { folder, existing }: InitTarget,
  options: InitOptions,
): Promise<ReadonlyMap<string, ClusterInstall>> {
  const { findEksName, planInstall } = await import('../../../worker/doctor/plan-install.ts');
  const areEks = [...found.values()].every(({ entry }) => findEksName(entry) !== null);
  if (options.createRole && !areEks)
    throw new UsageError(
      'A new role needs clusters that accept your AWS credentials. Use --eks, or see deploy/iam/README.md.',
    );
  const createsRole = options.createRole ?? (areEks && (options.bucket ?? options.roleArn) === undefined);
  const bucket =
    options.bucket ?? (createsRole ? undefined : parseBucket(await promptForOption('--bucket', bucketHelp)));
  const choices = {
    folder,
    features: options.features,
    createsRole,
    bucket,
    operatorArns: options.operatorArn,
    knownOperatorArns: listCommonOperators(existing ?? {}, folder),
    copyRegion: options.copyTo,
    installsVelero: options.velero,
    veleroIdentity: options.veleroIdentity,
  };
  const installs = new Map<string, ClusterInstall>();
  for (const [name, discovery] of found) installs.set(name, await planInstall(name, discovery, choices));
  return installs;
}

async function checkClusters(inventoryPath: string, names: readonly string[]): Promise<void> {
  const { runDoctor } = await import('../../../worker/doctor/doctor.ts');
  const findings = await runDoctor();
  printText(`${renderFindings(printable(findings), styleOf(process.stdout), widthOf(process.stdout)).join('\n')}\n\n`);
  // Workers and agents need this inventory, and the RBAC file has yet to be applied.
  const isDue = (check: string): boolean =>
    names.includes(/^cluster ([^:]+): (?!host agents|permissions|.*etcd)/.exec(check)?.[1] ?? '');
  if (!findings.some(({ state, check }) => state === 'fail' && isDue(check))) return;
  printText(`${inventoryPath} was written. Fix the failed checks, then run \`rekindle doctor\`.`);
  process.exitCode = 1;
}
