import type { ClusterSnapshot } from '../../../../activities/kubernetes/csi-snapshots/contract.ts';
import { epoch, explainEarlierPvc, type PvcIdentity } from '../../../../contracts/restore-points/lineage.ts';
import type { RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { type Candidate, rankRestorePoints } from '../../../../contracts/restore-points/select.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';

export type ClusterSnapshotChoice =
  /** `doubt`: why it may belong to an earlier PVC of the same name. */
  | { readonly kind: 'chosen'; readonly snapshot: ClusterSnapshot; readonly doubt: string | null }
  | { readonly kind: 'refused'; readonly code: RefusalCode; readonly message: string };

export interface ClusterSnapshotContext {
  readonly driver: string;
  readonly life: PvcIdentity;
  /** Name or handle that the operator gave. */
  readonly named: string | null;
}

export function fromCsiSnapshot({ content, object }: ClusterSnapshot): RestorePoint {
  const time = content.createdAt ?? object?.createdAt ?? epoch;
  return { id: content.snapshotHandle ?? content.name, volume: content.volumeHandle, time, backup: null };
}

export function toCsiCandidate(
  snapshot: ClusterSnapshot,
  driver: string,
  life: PvcIdentity,
): Candidate & { readonly snapshot: ClusterSnapshot; readonly doubt: string | null } {
  const point = fromCsiSnapshot(snapshot);
  const shown = { ...point, id: nameOf(snapshot), time: point.time === epoch ? null : point.time };
  return {
    ...{ ...point, snapshot, isUndated: shown.time === null },
    obstacle: findUnusableReason(snapshot, driver) ?? (snapshot.content.readyToUse ? null : 'is not ready yet'),
    doubt: snapshot.matches.includes('volume-handle') ? null : explainEarlierPvc(shown, life),
  };
}

/** The named snapshot, or else the best one of the PVC's driver. Pure. */
export function chooseClusterSnapshot(
  snapshots: readonly ClusterSnapshot[],
  context: ClusterSnapshotContext,
): ClusterSnapshotChoice {
  const { driver, life, named } = context;
  if (named !== null) return chooseNamed(snapshots, named, context);
  const candidates = snapshots.map((one) => toCsiCandidate(one, driver, life));
  const [chosen] = rankRestorePoints({ candidates });
  if (chosen !== undefined) return { kind: 'chosen', snapshot: chosen.snapshot, doubt: chosen.doubt };
  const reasons = candidates.map(({ snapshot, obstacle }) => `${nameOf(snapshot)} ${obstacle}`);
  const found = reasons.length === 0 ? '' : `: ${reasons.slice(0, 5).join('; ')}`;
  return { kind: 'refused', code: 'no-snapshot', message: `no usable snapshot for driver ${driver}${found}` };
}

function chooseNamed(
  snapshots: readonly ClusterSnapshot[],
  named: string,
  context: ClusterSnapshotContext,
): ClusterSnapshotChoice {
  const { driver } = context;
  const found = snapshots.filter(({ matches }) => matches.includes('named'));
  const snapshot = found.find((one) => findUnusableReason(one, driver) === null);
  if (snapshot !== undefined)
    return { kind: 'chosen', snapshot, doubt: toCsiCandidate(snapshot, driver, context.life).doubt };
  const others = snapshots
    .filter((one) => findUnusableReason(one, driver) === null && one.content.readyToUse)
    .map(nameOf);
  const known =
    others.length === 0 ? 'and the PVC has no other snapshot' : `but it has ${others.slice(0, 5).join(', ')}`;
  const [broken] = found;
  const why =
    broken === undefined
      ? `the cluster has no snapshot ${named}, ${known}`
      : `${named} ${findUnusableReason(broken, driver)}`;
  return { kind: 'refused', code: 'snapshot-unknown', message: why };
}

function findUnusableReason({ content }: ClusterSnapshot, driver: string): string | null {
  if (content.driver !== driver) return `belongs to driver ${content.driver}, not ${driver}`;
  if (content.error !== null) return `failed: ${content.error.slice(0, 200)}`;
  return content.snapshotHandle === null ? 'has no handle yet' : null;
}

function nameOf({ content, object }: ClusterSnapshot): string {
  return object?.name ?? content.snapshotHandle ?? content.name;
}
