import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';
import type { AutoScalingRegions } from '../../activities/aws/autoscaling/port.ts';
import type { Ec2Regions } from '../../activities/aws/ec2/port.ts';
import { connectEks } from '../../activities/aws/eks/client.ts';
import { connectKms } from '../../activities/aws/kms/client.ts';
import type { QuotaRegions } from '../../activities/aws/quotas/port.ts';
import type { S3Region, S3Regions } from '../../activities/aws/s3/port.ts';
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesPermission } from '../../activities/kubernetes/api/permissions.ts';
import { findMissingPermissions } from '../../activities/kubernetes/api/permissions.ts';
import type { KubernetesClusters } from '../../activities/kubernetes/api/port.ts';
import type { ClusterLogins } from '../../activities/kubernetes/client/client.ts';
import { getPrincipalArn } from '../../activities/kubernetes/client/eks-login.ts';
import { describeLogin, findNativeLogin, getAwsAccess, getAwsClusterName } from '../../config/aws-access.ts';
import type { Cluster } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { plural } from '../../lib/text.ts';
import { backupStoresOf } from '../aws-systems.ts';
import { checkAwsAccount, checkEksCluster } from './check-aws-access.ts';
import { checkKmsKeys, listBucketKeys, listVolumeKeys } from './check-kms-keys.ts';
import { checkAutoScalingGroups, checkVcpuQuota } from './check-nodes.ts';
import { checkBucket, checkVelero, checkVeleroBucket, type UsedBucket } from './check-storage.ts';
import { type Finding, fail, ok, runCheck, warn } from './finding.ts';

export interface Systems {
  readonly clusters: KubernetesClusters & ClusterLogins;
  readonly ec2: Ec2Regions;
  readonly s3: S3Regions;
  readonly machines: AutoScalingRegions;
  readonly quotas: QuotaRegions;
}

/** Runs all checks of one cluster. */
export async function checkCluster(name: string, cluster: Cluster, systems: Systems): Promise<readonly Finding[]> {
  const { region, buckets } = cluster;
  const reach =
    findNativeLogin(cluster) === null
      ? 'Check the kubeconfig, the context and the network; `kubectl --context` must work from this machine.'
      : 'Check that this machine can reach the EKS endpoint: its public access CIDRs, or the route and security group of a private endpoint.';
  const access = getAwsAccess(cluster);
  const eksName = cluster.kind === 'eks' ? cluster.eks?.name : undefined;
  const eks = eksName === undefined ? null : connectEks(access, eksName);
  const awsName = getAwsClusterName(name, cluster);
  const getKeyState = connectKms(access);
  const s3 = systems.s3.region(region);
  const veleroStore = backupStoresOf({ clusters: { [name]: cluster } })(name);
  const account = checkAwsAccount(name, cluster, systems, eks);
  const api = async (): Promise<readonly Finding[]> => {
    // An exec plugin has its own time limit, and its failure comes with its own fix.
    try {
      await systems.clusters.login(name);
    } catch (error) {
      if (!(error instanceof RekindleError)) throw error;
      return [fail(`cluster ${name}: API`, error.message, error.advice ?? reach)];
    }
    const reached = await runCheck(`cluster ${name}: API`, reach, async (signal) => {
      const nodes = await systems.clusters.cluster(name).list(kinds.node, {}, signal);
      return [ok(`cluster ${name}: API`, `${describeLogin(cluster)} is reachable, ${plural(nodes.length, 'node')}`)];
    });
    // The remaining checks would only repeat the same failure.
    if (reached.some(({ state }) => state === 'fail')) return reached;
    const velero = checkVelero(name, systems.clusters.cluster(name), cluster.velero?.namespace ?? 'velero', Date.now());
    const read = await Promise.all([snapshotKinds(), velero, volumeKeys()]);
    // The hundreds of access reviews come last. They take every connection, so another check's read would time out behind them.
    await account;
    const reviewed = await Promise.all(listRequiredPermissions(cluster.velero?.namespace).map(permissions));
    return [reached, ...reviewed, ...read].flat();
  };
  // Only a warning: a worker needs no permissions for scenarios that it does not run.
  const permissions = ({ name: what, rights }: RequiredPermissions) => {
    const check = `cluster ${name}: permissions, ${what}`;
    return runCheck(check, reach, async () => {
      const missing = await findMissingPermissions(systems.clusters.cluster(name), rights);
      if (missing.length === 0) return [ok(check, 'all granted')];
      const summary = `${missing.slice(0, 5).join(', ')}${missing.length > 5 ? ', ...' : ''}`;
      return [
        warn(
          check,
          `missing: ${summary}`,
          `If the worker needs these permissions, apply deploy/rbac/${what}.yaml and bind it.`,
        ),
      ];
    });
  };
  const snapshotKinds = () =>
    runCheck(`cluster ${name}: CSI snapshots`, reach, async (signal) => {
      const check = `cluster ${name}: CSI snapshots`;
      const served = await systems.clusters.cluster(name).serves(kinds.volumeSnapshot, signal);
      if (served) return [ok(check, 'the VolumeSnapshot CRDs are installed')];
      return [
        warn(
          check,
          'the VolumeSnapshot CRDs are not installed',
          'Install the snapshot CRDs if volumes are not on EBS.',
        ),
      ];
    });
  const volumeKeys = () =>
    checkKmsKeys(
      `cluster ${name}: KMS keys of volumes`,
      (signal) => listVolumeKeys(systems.clusters.cluster(name), systems.ec2.region(region), signal),
      getKeyState,
    );
  const looks = [
    api(),
    account,
    ...(eks === null
      ? []
      : [
          checkEksCluster(name, {
            api: eks,
            name: awsName,
            region,
            getPrincipalArn: () => getPrincipalArn(access, awsName),
          }),
        ]),
    checkAutoScalingGroups(
      name,
      { awsName, inventoryGroups: cluster.autoScalingGroups, eks },
      systems.machines.region(region),
    ),
    checkVcpuQuota(name, systems.quotas.region(region)),
    ...usedBuckets(name, buckets, s3).map((used) => checkBucket(name, s3, used)),
    ...(veleroStore === null ? [] : [checkVeleroBucket(name, systems.s3.region(veleroStore.region), veleroStore)]),
    checkKmsKeys(
      `cluster ${name}: KMS keys of buckets`,
      (signal) => listBucketKeys(name, cluster, s3, signal),
      getKeyState,
    ),
  ];
  return (await Promise.all(looks)).flat();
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

/** The permissions that one manifest in `deploy/rbac` grants. */
export interface RequiredPermissions {
  readonly name: string;
  readonly rights: readonly KubernetesPermission[];
}

interface Role {
  readonly kind: string;
  readonly metadata: { readonly namespace?: string };
  readonly rules?: readonly {
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly verbs: readonly string[];
  }[];
}

const folder = fileURLToPath(new URL('../../deploy/rbac/', import.meta.url));

/** Reads all manifests. They assume that Velero's namespace is `velero`. */
export function listRequiredPermissions(veleroNamespace = 'velero'): readonly RequiredPermissions[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith('.yaml'))
    .sort()
    .map((file) => ({
      name: file.replace(/\.yaml$/, ''),
      rights: parseAllDocuments(readFileSync(`${folder}${file}`, 'utf8'))
        .flatMap((one) => listRolePermissions(one.toJS() as Role))
        .map((right) => (right.namespace === 'velero' ? { ...right, namespace: veleroNamespace } : right)),
    }));
}

/** Empty for a binding. */
function listRolePermissions({ metadata, rules = [] }: Role): readonly KubernetesPermission[] {
  return rules.flatMap(({ apiGroups, resources, verbs }) =>
    apiGroups.flatMap((group) =>
      resources.flatMap((path) => {
        const [resource = '', subresource] = path.split('/');
        const { namespace } = metadata;
        const about = { group, resource, ...(subresource && { subresource }), ...(namespace && { namespace }) };
        return verbs.map((verb): KubernetesPermission => ({ verb, ...about }));
      }),
    ),
  );
}
