/** The files and the remaining commands of `rekindle init` for one cluster. It only reads from AWS. */
import { join } from 'node:path';
import type { AwsAccess } from '../../activities/aws/core/port.ts';
import { connectEks } from '../../activities/aws/eks/client.ts';
import type { EksApi, EksCluster } from '../../activities/aws/eks/port.ts';
import { connectReferencedResources } from '../../activities/aws/references/client.ts';
import { getPrincipalArn } from '../../activities/kubernetes/client/eks-login.ts';
import { getAwsAccess } from '../../config/aws-access.ts';
import { renderRbac } from '../../config/rbac.ts';
import {
  getDeployCommand,
  getParametersFile,
  getStackBucket,
  getStackName,
  getStackParameters,
  renderStackParameters,
  type VeleroRole,
} from '../../config/stack.ts';
import { type VeleroIdentity, veleroServiceAccount } from '../../config/velero-chart.ts';
import { type Feature, listFeatures } from '../../contracts/features.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { quote } from '../../lib/shell-quote.ts';
import type { ClusterEntry, Discovery } from './discover.ts';
import { readProtectionFacts } from './discover-protection.ts';
import { nullIfForbidden } from './finding.ts';
import { findAccessEntry, findKubectl } from './grant-commands.ts';
import { planVelero } from './plan-velero.ts';
import { proposeProtection } from './propose-protection.ts';

export interface InstallChoices {
  /** Where the files are written. */
  readonly folder: string;
  readonly features?: readonly Feature[] | undefined;
  readonly createsRole: boolean;
  /** An existing bucket. Without one, the stack creates it. */
  readonly bucket?: string | undefined;
  readonly operatorArns?: readonly string[] | undefined;
  /** Those of the inventory's other clusters. Without `operatorArns`, they and the caller may assume the new role. */
  readonly knownOperatorArns: readonly string[];
  /** The region for off-site copies. */
  readonly copyRegion?: string | undefined;
  /** False: a missing Velero stays missing. */
  readonly installsVelero: boolean;
  readonly veleroIdentity?: VeleroIdentity | undefined;
}

export interface ClusterInstall {
  readonly entry: ClusterEntry;
  /** Contents by path. */
  readonly files: Readonly<Record<string, string>>;
  readonly commands: readonly string[];
  readonly notes: readonly string[];
  /** Those who may assume the new role. Empty without a stack. */
  readonly operatorArns: readonly string[];
  /** Null unless the stack creates it. */
  readonly veleroRoleArn: string | null;
}

type StackPlan = Pick<ClusterInstall, 'entry' | 'files' | 'commands' | 'operatorArns'>;

const copyPolicyNote = 'For the copies, attach deploy/iam/offsite-destination.json. See docs/off-site-copies.md.';

interface EksFacts {
  readonly name: string;
  readonly api: EksApi;
  readonly cluster: EksCluster;
}

/** Null unless the cluster can be reached with AWS credentials alone. */
export function findEksName(entry: ClusterEntry): string | null {
  return (entry.kind === 'eks' && entry.kubeconfig === undefined && entry.eks?.name) || null;
}

export async function planInstall(name: string, found: Discovery, choices: InstallChoices): Promise<ClusterInstall> {
  const [eks, facts] = await Promise.all([readEks(found.entry), readProtectionFacts(found.port, found.entry)]);
  const features = [...listFeatures({ kind: found.entry.kind, features: choices.features })];
  const kubectl = findKubectl(found.entry, eks?.cluster ?? null);
  const stackEks = choices.createsRole ? eks : null;
  const needsVelero = choices.installsVelero && features.includes('cluster-backup') && facts.velero === 'missing';
  const velero =
    needsVelero && stackEks !== null
      ? planVelero({
          name,
          region: found.entry.region,
          eksName: stackEks.name,
          cluster: stackEks.cluster,
          context: kubectl.context,
          folder: choices.folder,
          identity: choices.veleroIdentity,
          facts,
        })
      : null;
  const entry: ClusterEntry = {
    ...found.entry,
    ...((choices.createsRole || choices.features !== undefined) && { features }),
    ...(velero !== null && { velero: { namespace: veleroServiceAccount.namespace } }),
    buckets: {
      ...found.entry.buckets,
      artefacts: choices.bucket ?? found.entry.buckets.artefacts,
      ...(velero !== null && { velero: velero.bucket }),
    },
  };
  const protection = proposeProtection(name, entry, facts, choices.copyRegion);
  const stack = stackEks === null ? null : await planStack(name, entry, stackEks, choices, velero?.role);
  const rbacFile = join(choices.folder, `rekindle-${name}-rbac.yaml`);
  const rbac = renderRbac(features, entry.velero?.namespace ?? null);
  // The Roles of a new Velero need its namespace, which may exist already.
  const createNamespace = `${kubectl.command} create namespace ${veleroServiceAccount.namespace} --dry-run=client -o yaml | ${kubectl.command} apply -f -`;
  const prepare = [...kubectl.prepare, ...(velero === null ? [] : [createNamespace])];
  return {
    entry: { ...(stack?.entry ?? entry), ...protection.fields },
    files: { ...stack?.files, [rbacFile]: rbac, ...velero?.files },
    commands: [
      ...(stack?.commands ?? []),
      [...prepare, `${kubectl.command} apply -f ${quote(rbacFile)}`].join(' && '),
      ...(velero?.commands ?? []),
    ],
    notes: [
      ...found.notes,
      ...(velero?.notes ?? []),
      ...protection.notes,
      ...(stack === null && choices.copyRegion !== undefined ? [copyPolicyNote] : []),
    ],
    operatorArns: stack?.operatorArns ?? [],
    veleroRoleArn: velero?.roleArn ?? null,
  };
}

async function readEks(entry: ClusterEntry): Promise<EksFacts | null> {
  const name = findEksName(entry);
  if (name === null) return null;
  const api = connectEks(getAwsAccess(entry), name);
  return { name, api, cluster: await api.getCluster() };
}

async function planStack(
  name: string,
  entry: ClusterEntry,
  eks: EksFacts,
  choices: InstallChoices,
  velero: VeleroRole | undefined,
): Promise<StackPlan> {
  const { region } = entry;
  const [, partition, , , account = ''] = eks.cluster.arn.split(':');
  const stack = getStackName(name, region);
  const buckets = { ...entry.buckets, artefacts: choices.bucket ?? getStackBucket(name, region, account) };
  const operatorArns = choices.operatorArns ?? [
    ...new Set([...choices.knownOperatorArns, await findOperator(getAwsAccess(entry), eks)]),
  ];
  const parameters = getStackParameters({
    cluster: name,
    eksName: eks.name,
    roleName: stack,
    operatorArns,
    buckets,
    createsBucket: choices.bucket === undefined,
    velero,
    copyRegion: choices.copyRegion,
  });
  const file = getParametersFile(choices.folder, name);
  const cluster = `--region ${region} --name ${quote(eks.name)}`;
  const enableAccessEntries = `aws eks update-cluster-config ${cluster} --access-config authenticationMode=API_AND_CONFIG_MAP && aws eks wait cluster-active ${cluster}`;
  return {
    entry: { ...entry, roleArn: `arn:${partition}:iam::${account}:role/${stack}`, buckets },
    files: { [file]: renderStackParameters(parameters) },
    commands: [
      ...(eks.cluster.authenticationMode === 'CONFIG_MAP'
        ? ['# Access entries cannot be disabled again. The aws-auth ConfigMap keeps working.', enableAccessEntries]
        : []),
      getDeployCommand(stack, region, file),
    ],
    operatorArns,
  };
}

/** The caller as a trust policy must name it. A session's ARN lacks its role's path, which every IAM Identity Center role has. */
async function findOperator(access: AwsAccess, { name, api, cluster }: EksFacts): Promise<string> {
  const principal = await getPrincipalArn(access, name);
  if (/^arn:[^:]+:iam::\d+:user\//.test(principal)) return principal;
  const [, roleName] = principal.split(':role/');
  if (roleName !== undefined) {
    const role = await connectReferencedResources(access)
      .findRole(roleName, AbortSignal.timeout(30_000))
      .catch(nullIfForbidden);
    if (role !== null) return role.arn;
    const entry =
      cluster.authenticationMode === 'CONFIG_MAP' ? null : await findAccessEntry(api, principal).catch(nullIfForbidden);
    if (entry !== null) return entry.principalArn;
  }
  const cause = roleName === undefined ? 'it is neither an IAM user nor a role' : 'iam:GetRole did not return its path';
  throw new RekindleError('precondition-unmet', `Rekindle's role cannot trust ${principal}: ${cause}`, {
    advice: 'Pass --operator-arn with the IAM role or user that will run recoveries.',
  });
}
