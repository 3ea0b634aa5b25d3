import type { KeyRing } from '../../config/keys/key-ring.ts';
import { getFormerPolicy } from '../../contracts/pv-rules.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { findExistingVolumes, maxFilterValues } from '../aws/ec2/deletion.ts';
import type { Ec2Region, Ec2Regions, Ec2Snapshot } from '../aws/ec2/port.ts';
import type { S3Regions } from '../aws/s3/port.ts';
import { formerPolicyAnnotation } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { findMissingPermissions } from '../kubernetes/api/permissions.ts';
import type { KubernetesClusters, KubernetesPort } from '../kubernetes/api/port.ts';
import { includeInBackups } from '../kubernetes/volumes/leftover-label.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import type { FindInput, Leftover, LeftoverActivities, LeftoverSurvey } from './contract.ts';
import { listLeftovers, type Storage } from './inspect.ts';
import { type Replacement, readReplacements } from './records.ts';

export interface LeftoverDependencies {
  readonly clusters: KubernetesClusters;
  readonly regions: Ec2Regions;
  readonly stores: S3Regions;
  readonly keys: () => KeyRing | null;
  readonly pace?: ActivityRuntime;
}

/** No such resource exists. Recoveries may delete PVs too, so this tells the two permissions apart. */
const permission = { verb: 'delete', group: 'rekindle.io', resource: 'leftovers' };

export function createLeftoverActivities({
  clusters,
  regions,
  stores,
  keys,
  pace = activityRuntime,
}: LeftoverDependencies): LeftoverActivities {
  async function survey({
    cluster,
    region,
    bucket,
    namespaces,
  }: FindInput): Promise<LeftoverSurvey & Pick<Storage, 'pvs'>> {
    const port = clusters.cluster(cluster);
    const { replacements, unread } = await readReplacements(
      { s3: stores.region(region), bucket, keys: keys() },
      cluster,
    );
    const storage = await readStorage(port, regions.region(region), replacements, pace.signal());
    const leftovers = listLeftovers(replacements, storage).filter(
      ({ namespace }) => namespaces?.includes(namespace) ?? true,
    );
    const missing = await findMissingPermissions(port, [permission]);
    return { leftovers, unread, mayDelete: missing.length === 0, pvs: storage.pvs };
  }

  return {
    /** Safe to retry: reads only. */
    async findLeftovers(input) {
      const { pvs: _pvs, ...found } = await survey(input);
      return found;
    },

    /** Safe to retry: removes only what a report still records, still exists, and nothing uses. */
    async removeLeftovers({ leftovers: approved, ...place }) {
      const { leftovers, mayDelete, pvs } = await survey(place);
      if (!mayDelete)
        throw new RekindleError('forbidden', 'the worker lacks the permissions of deploy/rbac/cleanup.yaml');
      const due = leftovers.filter(
        (one) => one.obstacle === undefined && approved.some(({ kind, id }) => kind === one.kind && id === one.id),
      );
      for (const [index, one] of due.entries()) {
        pace.signal().throwIfAborted();
        pace.report(`${one.id}, ${index + 1} of ${due.length}`);
        const own = pvs.filter(({ metadata }) => one.pvs.includes(metadata.name));
        await remove(clusters.cluster(place.cluster), regions.region(place.region), one, own);
      }
      return `${due.length} of ${approved.length}`;
    },
  };
}

async function readStorage(
  port: KubernetesPort,
  ec2: Ec2Region,
  replacements: readonly Replacement[],
  signal: AbortSignal,
): Promise<Storage> {
  const ids = new Set(replacements.flatMap(({ volumeId, oldVolumeId = '' }) => [volumeId, oldVolumeId]));
  const volumes = await findExistingVolumes(
    ec2,
    [...ids].filter((id) => id.startsWith('vol-')),
    signal,
  );
  const queries = {
    'snapshot-id': replacements.flatMap(({ snapshotIds }) => snapshotIds),
    'volume-id': replacements.flatMap(({ oldVolumeId = '' }) => (volumes.has(oldVolumeId) ? oldVolumeId : [])),
  };
  const snapshots = new Map<string, Ec2Snapshot>();
  for (const [filter, values] of Object.entries(queries)) {
    for (let from = 0; from < values.length; from += maxFilterValues) {
      const filters = { [filter]: values.slice(from, from + maxFilterValues) };
      for (const one of await ec2.snapshots({ owner: 'self', filters }, signal)) snapshots.set(one.snapshotId, one);
    }
  }
  const pvs = await port.list<PersistentVolume>(kinds.volume, {}, signal);
  // A deleted PV lingers until its finalizers are removed.
  const isGone = ({ metadata, status }: PersistentVolume): boolean =>
    metadata.deletionTimestamp !== undefined && status?.phase === 'Released';
  return { volumes, snapshots: [...snapshots.values()], pvs: pvs.filter((pv) => !isGone(pv)) };
}

/** The PVs go first, and only as they were seen, so that no PVC can bind a volume that is about to be deleted. */
async function remove(
  port: KubernetesPort,
  ec2: Ec2Region,
  { kind, id, sizeGiB }: Leftover,
  pvs: readonly PersistentVolume[],
): Promise<void> {
  for (const pv of pvs) {
    const { name, uid = '', resourceVersion = '' } = pv.metadata;
    if (kind === 'exclusion') await includeInBackups(port, pv);
    if (kind === 'volume') await port.remove(kinds.volume, { name }, { uid, resourceVersion });
    if (kind !== 'policy') continue;
    const patch = {
      metadata: { annotations: { [formerPolicyAnnotation]: null } },
      spec: { persistentVolumeReclaimPolicy: getFormerPolicy(pv) },
    };
    await port.patch(kinds.volume, { name }, patch, { uid, resourceVersion });
  }
  try {
    if (kind === 'volume' && sizeGiB !== undefined) await ec2.deleteVolume(id);
    if (kind === 'snapshot') await ec2.deleteSnapshot(id);
  } catch (error) {
    if (!(error instanceof RekindleError) || error.code !== 'forbidden') throw error;
    const advice =
      'Set `Cleanup=true` on the stack of the cluster, or attach deploy/iam/cleanup.json to its role. Then retry.';
    throw new RekindleError('forbidden', error.message, { advice });
  }
}
