/** The data loss and duration of a source. Pure. */
import type { Precondition, Verdict } from '../../../../contracts/recovery/plan.ts';
import { fieldsOf } from '../../../../lib/objects.ts';
import { formatAge } from '../../../shared/velero/coverage.ts';
import { copySeconds } from '../../../shared/volumes/snapshot-volume.ts';
import type { DataSource, RebindFacts, RebindPlanData } from '../model.ts';

export type Proceeding = Extract<Verdict<RebindPlanData>, { kind: 'proceed' }>;
type EbsSource = Extract<DataSource, { kind: 'ebs-snapshot' }>;

/** The complete plan for one source. */
export interface SourcePlan {
  readonly verdict: Proceeding;
  /** False if the data may belong to another PVC. */
  readonly certain: boolean;
}

/** A restored volume is usable before its blocks are fetched. */
const volumeSeconds = 30;
/** The maximum that AWS documents. */
const unarchiveSeconds = 72 * 3_600;

export function fetchSeconds({ fetch, volume }: EbsSource): number {
  if (fetch === undefined) return 0;
  return fetch.kind === 'copy' ? copySeconds(volume.sizeGiB) : unarchiveSeconds;
}

/** Time until a pod can read the data. */
export function estimateSeconds({ verdict: { work } }: SourcePlan): number {
  const { source } = work;
  if (source.kind === 'tool-copy') return source.seconds;
  return volumeSeconds + (source.kind === 'ebs-snapshot' ? fetchSeconds(source) : 0);
}

/** The time of the data in milliseconds since the epoch; 0 if unknown. */
export function timeOf({ verdict }: SourcePlan): number {
  return Date.parse(verdict.work.dataFrom) || 0;
}

export function describeSourcePlan(offer: SourcePlan): string {
  const { work, draft } = offer.verdict;
  const { seconds } = draft.recoveryPoint;
  const loss = seconds === null ? 'an unknown amount' : `up to ${formatAge(seconds)}`;
  return `${labelOf(work.source)} loses ${loss} of writes, ready in about ${formatAge(estimateSeconds(offer))}${offer.certain ? '' : ', may belong to another PVC'}`;
}

export function labelOf(source: DataSource): string {
  switch (source.kind) {
    case 'tool-copy':
      return source.label;
    case 'csi-snapshot':
      return source.snapshot.snapshotHandle;
    case 'ebs-volume':
      return source.volumeId;
    case 'ebs-snapshot':
      return source.volume.snapshotId;
  }
}

/** Describes when the new volume is fully initialized, which is after it becomes `available`. */
export function describeInitialization({ volume }: EbsSource, fastZones: readonly string[] | undefined): string {
  const { initializationRateMiBps: rate, sizeGiB, zone } = volume;
  const at = (mibps: number) => formatAge(Math.ceil((sizeGiB * 1024) / mibps));
  // Given both, EC2 uses the rate.
  if (rate) return `at most ${at(rate)} after it is available, at ${rate} MiB/s`;
  if (fastZones?.includes(zone))
    return `immediately: Fast Snapshot Restore is enabled in ${zone}, as long as its credits last`;
  const fast =
    fastZones === undefined ? '' : `; Fast Snapshot Restore is enabled in ${fastZones.join(', ') || 'no zone'}`;
  return `EC2 guarantees no time; \`initializationRateMiBps: 300\` would take at most ${at(300)}${fast}`;
}

interface Amendment {
  /** Reasons that require approval. */
  readonly doubts?: readonly string[];
  readonly conditions?: readonly Precondition[];
  readonly warnings?: readonly string[];
}

export function amendPlan(
  verdict: Proceeding,
  { doubts = [], conditions = [], warnings: added = [] }: Amendment,
): Proceeding {
  const { draft } = verdict;
  const approvalBecause = [draft.approvalBecause ?? [], doubts].flat().join('; ');
  const preconditions = [...draft.preconditions, ...conditions];
  const warnings = [...draft.warnings, ...added];
  return {
    ...verdict,
    draft: { ...draft, preconditions, warnings, ...(approvalBecause !== '' && { approvalBecause }) },
  };
}

/** The Ceph RBD pool from the PV or StorageClass, such as `rook-ceph/replicapool`; otherwise null. Pure. */
export function findRbdPool({ volume, storageClass }: RebindFacts['cluster']): string | null {
  const { driver = storageClass?.provisioner, volumeAttributes } = fieldsOf(fieldsOf(volume?.definition.spec).csi);
  const { clusterID, pool } = { ...storageClass?.parameters, ...fieldsOf(volumeAttributes) };
  return String(driver).endsWith('rbd.csi.ceph.com') && clusterID && pool ? `${clusterID}/${pool}` : null;
}

/** A mirror may be much newer than a snapshot. Promoting it risks split-brain, so that is left to an operator. Pure. */
export function withMirror(
  verdict: Verdict<RebindPlanData>,
  { cluster, mirrors = [] }: RebindFacts,
): Verdict<RebindPlanData> {
  const mirror = mirrors.find(({ pool }) => pool === findRbdPool(cluster));
  if (mirror === undefined) return verdict;
  const doubt = `pool ${mirror.pool} is mirrored, so its peer may have newer data (\`rbd mirror image status\`); Rekindle never promotes a mirror`;
  if (verdict.kind !== 'proceed') return { ...verdict, message: `${verdict.message}; ${doubt}` };
  const condition = {
    name: `RBD mirroring of ${mirror.pool} is healthy`,
    blocking: false,
    fix: `Check \`rbd mirror pool status ${mirror.pool}\` and the rbd-mirror daemon.`,
    met: mirror.healthy,
    detail: mirror.detail,
  };
  return amendPlan(verdict, { doubts: [doubt], conditions: [condition] });
}
