/** Reads the recovery window of a Cluster's WAL archive, and whether archiving works. */
import { cloudNativePg } from '../../../contracts/operators/table.ts';
import type { WalArchive } from '../../../contracts/operators/wal-archive.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { toOperatorKind } from '../../kubernetes/workloads/operators.ts';
import { findCondition } from '../core/resource.ts';
import { type BarmanStore, findArchiveSettings, type PostgresCluster } from './cluster.ts';

const objectStoreKind = kind('barmancloud.cnpg.io/v1', 'ObjectStore', 'objectstores');

export interface FoundArchive {
  readonly archive: WalArchive;
  readonly usesIamRole: boolean;
}

/** Null if the Cluster does not archive. `objectStore` is that of its plugin. Pure. */
export function describeWalArchive(
  cluster: PostgresCluster,
  objectStore?: KubernetesObject | null,
): FoundArchive | null {
  const settings = findArchiveSettings(cluster);
  if (settings === null) return null;
  const { metadata, status = {} } = cluster;
  const store =
    'store' in settings ? settings.store : (fieldsOf(objectStore?.spec).configuration as BarmanStore | undefined);
  const window = fieldsOf(fieldsOf(fieldsOf(objectStore?.status).serverRecoveryWindow)[settings.serverName]);
  const [first, last] =
    'store' in settings
      ? [
          status.firstRecoverabilityPointByMethod?.barmanObjectStore,
          status.lastSuccessfulBackupByMethod?.barmanObjectStore,
        ]
      : [window.firstRecoverabilityPoint, window.lastSuccessfulBackupTime];
  const archiving = findCondition(cluster, 'ContinuousArchiving');
  const isSkipped = metadata.annotations?.['cnpg.io/skipWalArchiving'] === 'enabled';
  const brokenSince = archiving.status === 'False' ? toTime(archiving.lastTransitionTime) : null;
  const problems = [
    'objectStore' in settings && !objectStore && `ObjectStore ${settings.objectStore} does not exist`,
    isSkipped && 'archiving is turned off by the annotation cnpg.io/skipWalArchiving',
    archiving.status === 'False' &&
      `archiving fails: ${vendorMessage(String(archiving.message ?? archiving.reason), 200)}`,
    toTime(first) === null && 'it has no base backup',
  ];
  const archive = {
    ...{ namespace: metadata.namespace ?? '', name: metadata.name },
    path: `${store?.destinationPath?.replace(/\/$/, '') ?? ''}/${settings.serverName}`,
    // Without archiving, nothing says where the window ends.
    ...{ recoverableFrom: isSkipped ? null : toTime(first), lastBaseBackupAt: toTime(last), brokenSince },
    problem: problems.filter(Boolean).join('; ') || null,
  };
  return { archive, usesIamRole: store?.s3Credentials?.inheritFromIAMRole === true };
}

function toTime(value: unknown): string | null {
  return typeof value === 'string' && !Number.isNaN(Date.parse(value)) ? new Date(value).toISOString() : null;
}

export async function readWalArchive(
  port: KubernetesPort,
  cluster: PostgresCluster,
  signal: AbortSignal,
): Promise<FoundArchive | null> {
  const settings = findArchiveSettings(cluster);
  if (settings === null || 'store' in settings) return describeWalArchive(cluster);
  const ref = { namespace: cluster.metadata.namespace, name: settings.objectStore };
  return describeWalArchive(cluster, await port.read(objectStoreKind, ref, signal));
}

/** Those of all namespaces. Empty without CloudNativePG. */
export async function listWalArchives(port: KubernetesPort, signal: AbortSignal): Promise<WalArchive[]> {
  const kind = toOperatorKind(cloudNativePg);
  const archives: WalArchive[] = [];
  for (const cluster of (await port.serves(kind, signal)) ? await port.list<PostgresCluster>(kind, {}, signal) : []) {
    const found = await readWalArchive(port, cluster, signal);
    if (found !== null) archives.push(found.archive);
  }
  return archives;
}
