import type { AutoScalingRegions } from '../../activities/aws/autoscaling/port.ts';
import type { Ec2Regions } from '../../activities/aws/ec2/port.ts';
import { connectEks } from '../../activities/aws/eks/client.ts';
import { connectKms, type KeyStateReader } from '../../activities/aws/kms/client.ts';
import type { QuotaRegions } from '../../activities/aws/quotas/port.ts';
import type { S3Region, S3Regions } from '../../activities/aws/s3/port.ts';
import { type Kind, kinds } from '../../activities/kubernetes/api/kinds.ts';
import { ignoreForbidden, type KubernetesClusters, type KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import type { ClusterLogins } from '../../activities/kubernetes/client/client.ts';
import { getPrincipalArn } from '../../activities/kubernetes/client/eks-login.ts';
import { listBucketKeys, listLocationKeys, listVolumeKeys } from '../../activities/protection/key-states.ts';
import { veleroKinds } from '../../activities/velero/api/objects.ts';
import { describeLogin, findNativeLogin, getAwsAccess, getAwsClusterName } from '../../config/aws-access.ts';
import type { Cluster } from '../../config/schema.ts';
import { type Feature, listFeatures } from '../../contracts/features.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { plural } from '../../lib/text.ts';
import { backupStoresOf } from '../aws-systems.ts';
import { checkAwsAccount, checkEbsAccess, checkEksCluster, type EksTarget } from './check-aws-access.ts';
import { checkEbsDriver } from './check-ebs-driver.ts';
import { checkKmsKeys } from './check-kms-keys.ts';
import { checkAutoScalingGroups, checkVcpuQuota } from './check-nodes.ts';
import { checkPermissions, type Permissions } from './check-permissions.ts';
import { checkBucket, checkVelero, checkVeleroBucket, type UsedBucket } from './check-storage.ts';
import { type Finding, fail, nullIfForbidden, ok, runCheck, warn } from './finding.ts';
import { findAccessEntry, findKubectl, type GrantTarget, getCliCommand, getGrantCommand } from './grant-commands.ts';

export interface Systems {
  readonly clusters: KubernetesClusters & ClusterLogins;
  readonly ec2: Ec2Regions;
  readonly s3: S3Regions;
  readonly machines: AutoScalingRegions;
  readonly quotas: QuotaRegions;
}

export interface ClusterChecks {
  readonly findings: readonly Finding[];
  /** Null if the API server was not reached. */
  readonly permissions: Permissions | null;
}

interface Target {
  readonly name: string;
  readonly cluster: Cluster;
  readonly systems: Systems;
  /** Null for a cluster without `eks.name`. */
  readonly eks: EksTarget | null;
}

const volumeFeatures: readonly Feature[] = ['volume-rebind', 'zone-evacuation', 'cross-cluster-restore'];
const veleroFeatures: readonly Feature[] = ['namespace-restore', 'cross-cluster-restore', 'cluster-backup'];
const nodeFeatures: readonly Feature[] = ['node-replacement', 'zone-evacuation'];

function usesAny(cluster: Cluster, features: readonly Feature[]): boolean {
  return listFeatures(cluster).some((feature) => features.includes(feature));
}

/** Runs the checks of one cluster that its features need. */
export async function checkCluster(name: string, cluster: Cluster, systems: Systems): Promise<ClusterChecks> {
  const access = getAwsAccess(cluster);
  const eksName = cluster.kind === 'eks' ? cluster.eks?.name : undefined;
  const eks =
    eksName === undefined
      ? null
      : {
          api: connectEks(access, eksName),
          name: eksName,
          region: cluster.region,
          getPrincipalArn: () => getPrincipalArn(access, eksName),
        };
  const target = { name, cluster, systems, eks };
  const account = checkAwsAccount(name, cluster, systems, eks?.api ?? null);
  const [{ findings, permissions }, ...aws] = await Promise.all([
    checkKubernetes(target, account),
    account,
    ...checkAws(target),
  ]);
  return { findings: [...findings, ...aws.flat()], permissions };
}

function checkAws({ name, cluster, systems, eks }: Target): Promise<readonly Finding[]>[] {
  const { region, buckets, autoScalingGroups } = cluster;
  const s3 = systems.s3.region(region);
  const veleroStore = usesAny(cluster, veleroFeatures) ? backupStoresOf({ clusters: { [name]: cluster } })(name) : null;
  const groups = {
    awsName: getAwsClusterName(name, cluster),
    inventoryGroups: autoScalingGroups,
    eks: eks?.api ?? null,
  };
  return [
    ...(eks === null ? [] : [checkEksCluster(name, eks)]),
    ...(usesAny(cluster, nodeFeatures)
      ? [
          checkAutoScalingGroups(name, groups, systems.machines.region(region)),
          checkVcpuQuota(name, systems.quotas.region(region)),
        ]
      : []),
    ...usedBuckets(name, buckets, s3).map((used) => checkBucket(name, s3, used)),
    ...(veleroStore === null ? [] : [checkVeleroBucket(name, systems.s3.region(veleroStore.region), veleroStore)]),
    checkKmsKeys(
      `cluster ${name}: KMS keys of buckets`,
      (signal) => listBucketKeys(name, cluster, s3, signal),
      connectKms(getAwsAccess(cluster)),
    ),
  ];
}

/** @param otherReads - checks that also call the API server */
async function checkKubernetes(target: Target, otherReads: Promise<unknown>): Promise<ClusterChecks> {
  const { name, cluster, systems } = target;
  const { findings: reached, zone, hasVelero } = await checkApi(target);
  // The remaining checks would only repeat the same failure.
  if (reached.some(({ state }) => state === 'fail')) return { findings: reached, permissions: null };
  const port = systems.clusters.cluster(name);
  const ec2 = systems.ec2.region(cluster.region);
  const { namespace } = cluster.velero;
  const getKeyState = connectKms(getAwsAccess(cluster));
  const granting = getGrantTarget(target, hasVelero);
  const [grantTarget, storage, ...read] = await Promise.all([
    granting,
    usesAny(cluster, volumeFeatures)
      ? granting.then(({ kubectl }) => checkEbsDriver({ name, cluster, kubectl }, port))
      : [],
    usesAny(cluster, ['volume-rebind']) ? checkSnapshotKinds(name, port) : [],
    usesAny(cluster, veleroFeatures) ? checkVelero(name, hasVelero ? port : null, namespace, Date.now()) : [],
    usesAny(cluster, veleroFeatures) && hasVelero ? checkLocationKeys(target, getKeyState) : [],
    ...(usesAny(cluster, volumeFeatures)
      ? [
          checkEbsAccess(name, cluster, ec2, zone),
          checkKmsKeys(
            `cluster ${name}: KMS keys of volumes`,
            (signal) => listVolumeKeys(port, ec2, signal),
            getKeyState,
          ),
        ]
      : []),
  ]);
  // The hundreds of access reviews come last. They take every connection, so another check's read would time out behind them.
  await otherReads;
  const { findings, permissions } = await checkPermissions(name, cluster, {
    port,
    veleroNamespace: hasVelero ? namespace : null,
    getFix: (features) => getGrantCommand(grantTarget, features),
  });
  return { findings: [...reached, ...storage, ...findings, ...read.flat()], permissions };
}

/** Few locations name a key, so only a problem is shown. The check of Velero reports locations that cannot be listed. */
async function checkLocationKeys({ name, cluster, systems }: Target, getState: KeyStateReader): Promise<Finding[]> {
  const list = (signal: AbortSignal) =>
    listLocationKeys(systems.clusters.cluster(name), cluster, signal).catch(ignoreForbidden);
  const findings = await checkKmsKeys(`cluster ${name}: KMS keys of storage locations`, list, getState);
  return findings.filter(({ state }) => state !== 'ok');
}

interface ApiCheck {
  readonly findings: readonly Finding[];
  /** A zone in which to dry-run a volume. */
  readonly zone: string;
  readonly hasVelero: boolean;
}

async function checkApi({ name, cluster, systems }: Target): Promise<ApiCheck> {
  const check = `cluster ${name}: API`;
  const reach =
    findNativeLogin(cluster) === null
      ? 'Check the kubeconfig, the context and the network; `kubectl --context` must work from this machine.'
      : 'Check that this machine can reach the EKS endpoint: its public access CIDRs, or the route and security group of a private endpoint.';
  const facts = { zone: `${cluster.region}a`, hasVelero: false };
  // An exec plugin has its own time limit, and its failure comes with its own fix.
  try {
    await systems.clusters.login(name);
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
    return { ...facts, findings: [fail(check, error.message, error.advice ?? reach)] };
  }
  const findings = await runCheck(check, reach, async (signal) => {
    const port = systems.clusters.cluster(name);
    const nodes = await port.list(kinds.node, {}, signal).catch(nullIfForbidden);
    facts.zone = nodes?.[0]?.metadata.labels?.['topology.kubernetes.io/zone'] ?? facts.zone;
    facts.hasVelero = await isInstalled(port, veleroKinds.storageLocation, signal);
    const count =
      nodes === null ? 'but its nodes are unknown: listing them is forbidden' : plural(nodes.length, 'node');
    return [ok(check, `${describeLogin(cluster)} is reachable, ${count}`)];
  });
  return { ...facts, findings };
}

/** `serves` is forbidden only if the kind's API group exists. */
async function isInstalled(port: KubernetesPort, kind: Kind, signal: AbortSignal): Promise<boolean> {
  return (await port.serves(kind, signal).catch(nullIfForbidden)) ?? true;
}

function checkSnapshotKinds(name: string, port: KubernetesPort): Promise<readonly Finding[]> {
  const check = `cluster ${name}: CSI snapshots`;
  const fix = 'Install the snapshot CRDs if volumes are not on EBS.';
  return runCheck(check, fix, async (signal) => [
    (await isInstalled(port, kinds.volumeSnapshot, signal))
      ? ok(check, 'the VolumeSnapshot CRDs are installed')
      : warn(check, 'the VolumeSnapshot CRDs are not installed', fix),
  ]);
}

/** The checks of EKS report a call that fails here. */
async function getGrantTarget({ name, cluster, eks }: Target, hasVelero: boolean): Promise<GrantTarget> {
  const native = findNativeLogin(cluster) === null ? null : eks;
  const [described = null, entry = null] = await Promise.all([
    eks?.api.getCluster().catch(() => null),
    native
      ?.getPrincipalArn()
      .then((principal) => findAccessEntry(native.api, principal))
      .catch(() => null),
  ]);
  const isExpected = hasVelero === (cluster.buckets.velero !== undefined);
  const veleroOption = hasVelero ? ' --velero' : ' --no-velero';
  return {
    rbac: `${getCliCommand()} rbac -c ${name}${isExpected ? '' : veleroOption}`,
    kubectl: findKubectl(cluster, described),
    eks: { name: getAwsClusterName(name, cluster), region: cluster.region },
    entry,
  };
}

/** The buckets that Rekindle writes to. */
function usedBuckets(
  name: string,
  { artefacts, etcd, etcdEncryption }: Cluster['buckets'],
  store: S3Region,
): readonly UsedBucket[] {
  const kms = (bucket: string) =>
    etcdEncryption === 'kms' && { encryptsWithKms: (signal: AbortSignal) => store.encryptsWithKms(bucket, signal) };
  return [
    { use: 'artefacts', bucket: artefacts, prefix: `definitions/${name}/` },
    ...(etcd === undefined ? [] : [{ use: 'etcd' as const, bucket: etcd, prefix: `etcd/${name}/`, ...kms(etcd) }]),
  ];
}
