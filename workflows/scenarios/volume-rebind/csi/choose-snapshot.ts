import type { ClusterSnapshot } from '../../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';
import { formatTime } from '../../../../lib/text.ts';

export type ClusterSnapshotChoice =
  /** `doubt`: why it may belong to an earlier PVC of the same name. */
  | { readonly kind: 'chosen'; readonly snapshot: ClusterSnapshot; readonly doubt: string | null }
  | { readonly kind: 'refused'; readonly code: RefusalCode; readonly message: string };

export interface ClusterSnapshotContext {
  readonly driver: string;
  /** Null if no remaining PV names the volume. */
  readonly volumeHandle: string | null;
  readonly claimCreatedAt: string | null;
  /** Name or handle that the operator gave. */
  readonly named: string | null;
}

/**
 * The named snapshot, or else the newest ready one of the PVC's driver, preferring this PVC to an earlier one. Pure.
 */
export function chooseClusterSnapshot(
  snapshots: readonly ClusterSnapshot[],
  context: ClusterSnapshotContext,
): ClusterSnapshotChoice {
  const { driver, named } = context;
  if (named !== null) return chooseNamed(snapshots, named, context);
  const ready = snapshots
    .filter((snapshot) => findUnusableReason(snapshot, driver) === null && snapshot.content.readyToUse)
    .toSorted((left, right) => createdAt(right).localeCompare(createdAt(left)));
  const chosen = ready.find((snapshot) => explainEarlierClaim(snapshot, context) === null) ?? ready[0];
  if (chosen !== undefined) return { kind: 'chosen', snapshot: chosen, doubt: explainEarlierClaim(chosen, context) };
  const reasons = snapshots.map(
    (snapshot) => `${nameOf(snapshot)} ${findUnusableReason(snapshot, driver) ?? 'is not ready yet'}`,
  );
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
  if (snapshot !== undefined) return { kind: 'chosen', snapshot, doubt: explainEarlierClaim(snapshot, context) };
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

/** PVC names are unique at any time, so a snapshot taken during this PVC's lifetime belongs to it. */
function explainEarlierClaim(
  snapshot: ClusterSnapshot,
  { claimCreatedAt, volumeHandle }: ClusterSnapshotContext,
): string | null {
  const { content, matches } = snapshot;
  if (matches.includes('volume-handle')) return null;
  const taken = createdAt(snapshot);
  if (claimCreatedAt !== null) {
    return taken !== '' && Date.parse(taken) < Date.parse(claimCreatedAt)
      ? `${nameOf(snapshot)} was taken at ${formatTime(taken)}, before the PVC was created (${formatTime(claimCreatedAt)}), so it belongs to an earlier PVC of this name`
      : null;
  }
  return volumeHandle !== null && content.volumeHandle !== null && content.volumeHandle !== volumeHandle
    ? `${nameOf(snapshot)} is a snapshot of volume ${content.volumeHandle}, but the PVC had ${volumeHandle}`
    : null;
}

function nameOf({ content, object }: ClusterSnapshot): string {
  return object?.name ?? content.snapshotHandle ?? content.name;
}

function createdAt({ content, object }: ClusterSnapshot): string {
  return content.createdAt ?? object?.createdAt ?? '';
}
