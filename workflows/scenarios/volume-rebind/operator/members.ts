/** What a request means for each member of a database. Pure. */
import type { Consumer } from '../../../../activities/kubernetes/workloads/contract.ts';
import type { DatabaseMember, ManagedDatabase } from '../../../../activities/operators/core/contract.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindRequest } from '../model.ts';
import type { Removal } from './model.ts';

export interface Members {
  /** The member of the requested PVC; undefined if the operator has already replaced it. */
  readonly own: DatabaseMember | undefined;
  /** They lost a volume or their zone, or `force` gives up their data. */
  readonly lost: readonly DatabaseMember[];
  readonly survivors: readonly DatabaseMember[];
  /** The request asks for older data than the survivors have. */
  readonly goesBack: boolean;
}

export function findNamedSource({ snapshotId, backup, volumeId }: VolumeRebindInput): string | undefined {
  return snapshotId ?? backup ?? volumeId;
}

export function hasLoss({ pvcs }: DatabaseMember): boolean {
  return pvcs.some(({ loss }) => loss !== null);
}

export function sortMembers(input: VolumeRebindInput, { members }: ManagedDatabase): Members {
  const own = members.find(({ pvcs }) => pvcs.some(({ name }) => name === input.pvc));
  const lost = members.filter((one) => hasLoss(one) || one.lostZone !== null || (input.force && one === own));
  const survivors = members.filter((one) => !lost.includes(one));
  const isNamed = findNamedSource(input) !== undefined && (input.force === true || survivors.length === 0);
  return { own, lost, survivors, goesBack: isNamed || input.asOf !== undefined };
}

/** The members of which one must get a restored volume. The primary comes first, and so wins among equally new ones. */
export function listRestorable(input: VolumeRebindInput, database: ManagedDatabase): readonly DatabaseMember[] {
  const { own, survivors, goesBack } = sortMembers(input, database);
  const { members, postgresql } = database;
  if (postgresql === undefined || (!goesBack && survivors.length > 0)) return [];
  if (findNamedSource(input) !== undefined) return own === undefined ? [] : [own];
  return members.toSorted(
    (one, other) => Number(other.name === postgresql.primary) - Number(one.name === postgresql.primary),
  );
}

/** The request to restore the member's PVCs together, with its whole Cluster stopped. */
export function toMemberRequest(
  request: RebindRequest,
  database: ManagedDatabase,
  member: DatabaseMember,
): RebindRequest {
  const { ref, instances, reconcilers } = database;
  const pvcs = member.pvcs.map(({ name }) => name);
  // A data directory does not fit the WAL of another time.
  const isPartlyLost = hasLoss(member) && member.pvcs.some(({ loss }) => loss === null);
  const cluster: Consumer = {
    ...{ ...ref, replicas: instances, reconcilers, idleAutoscalers: [], heldBy: [], pods: [] },
    ...{ retentionWhenScaled: null, claimTemplate: null },
    means: { kind: 'scale' },
    database: { kind: 'postgresql', container: 'postgres', basis: 'CloudNativePG' },
  };
  return {
    ...request,
    input: { ...request.input, pvc: member.name, ...(isPartlyLost && { force: true }) },
    member: { cluster, pvcs },
  };
}

export function planRemoval({ ref, instances }: ManagedDatabase, members: readonly DatabaseMember[]): Removal {
  const pvcs = members.flatMap((member) => member.pvcs);
  return {
    ...{ database: ref, instances, removed: pvcs.map(({ name, uid }) => ({ name, uid })) },
    retained: pvcs.flatMap(({ pv, loss }) => (pv !== null && !loss?.startsWith('EBS volume') ? pv : [])),
  };
}
