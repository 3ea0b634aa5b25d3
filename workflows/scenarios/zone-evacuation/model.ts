import type { ZoneStatus } from '../../../activities/aws/zonal-shift/contract.ts';
import type { FailingObject } from '../../../activities/kubernetes/health/contract.ts';
import type { StorageClassState } from '../../../activities/kubernetes/volumes/contract.ts';
import type {
  MovableVolume,
  ZoneGroup,
  ZoneSnapshot,
  ZoneSurvey,
  ZoneVolume,
} from '../../../activities/kubernetes/zones/contract.ts';
import type { PvcFacts } from '../../../activities/volume-sets/contract.ts';
import type { Advice } from '../../../contracts/recovery/advice.ts';
import type { RestorePoint } from '../../../contracts/restore-points/lineage-record.ts';
import { formatList } from '../../../lib/text.ts';
import type { SnapshotPatience } from '../../shared/volumes/fresh-snapshots.ts';
import type { VolumeStepState } from '../../shared/volumes/machine.ts';

export interface ZoneFacts {
  readonly failingBefore?: readonly FailingObject[];
  readonly survey: ZoneSurvey;
  readonly status: ZoneStatus;
  /** Empty when the evacuation is ended. */
  readonly volumes: readonly ZoneVolume[];
  readonly groups: readonly ZoneGroup[];
  /** The PVCs' lineage records that cannot be read. */
  readonly unreadRecords?: readonly string[];
  /** Why the Auto Scaling groups could not be read. */
  readonly groupsUnread?: string;
}

/** A PVC to move. `snapshot` is used if no fresh one completes. */
export interface PlannedMove extends MovableVolume, Omit<ZoneVolume, 'older'> {
  readonly namespace: string;
  readonly name: string;
  readonly set: string;
}

/** A PVC that stays in the zone. */
export interface LeftPvc extends Advice {
  /** `namespace/name` */
  readonly pvc: string;
  readonly cause: string;
}

export interface EvacuationPlanData {
  readonly kind: 'evacuate';
  readonly cluster: string;
  readonly region: string;
  readonly zone: string;
  /** ISO 8601. */
  readonly plannedAt: string;
  /** The cluster's name in AWS tags. */
  readonly clusterName: string;
  /** Null if no zonal shift is started. */
  readonly shiftMinutes: number | null;
  /** Instances to add to each Auto Scaling group. */
  readonly additions: readonly { readonly name: string; readonly count: number }[];
  /** Nothing shows an outage, so no pod is stopped before the new nodes are Ready. */
  readonly looksHealthy: boolean;
  /** No pod runs in the zone and EC2 reports its volumes, as when it has only run out of capacity. */
  readonly isIdle?: true;
  /** The PVCs of one set are adjacent, and pods with a higher priority come first. */
  readonly moves: readonly PlannedMove[];
  readonly left: readonly LeftPvc[];
  readonly storageClasses: readonly StorageClassState[];
  /** The uids of the controllers of the zone's pods. */
  readonly owners: readonly string[];
  /** Those of them whose pods keep running, because they have no other node. */
  readonly keptOwners?: readonly string[];
  readonly snapshotTimeoutSeconds: number;
  /** Absent if the operator has set that timeout. */
  readonly snapshotPatience?: SnapshotPatience;
  readonly readyTimeoutSeconds: number;
}

export interface EndPlanData {
  /** PVs whose volumes cannot be detached, because their nodes are not Ready. */
  readonly stuck?: readonly string[];
  readonly kind: 'end';
  readonly cluster: string;
  readonly zone: string;
  readonly cancelsShift: boolean;
  readonly leftovers?: ZoneSurvey['leftovers'];
}

export type ZonePlanData = EvacuationPlanData | EndPlanData;

/** The progress of one PVC. */
export interface MoveState {
  /** Its pod was not Ready in time. */
  isUnready?: boolean;
  /** It certainly had no writer when its fresh snapshot began. */
  isStopped?: boolean;
  /** Its pod is within its termination grace period, so its fresh snapshot must wait. */
  isStopping?: boolean;
  /** Taken while its pod still ran. */
  early?: ZoneSnapshot;
  fresh?: ZoneSnapshot;
  /** A fresh snapshot has made progress, so the volume can be read. */
  hasProgressed?: true;
  /** Other sets went ahead. Its set is `waiting` for snapshots or `ready`, or an operator was `asked` about older ones and `accepted`. */
  late?: 'waiting' | 'ready' | 'asked' | 'accepted';
  /** Why it was moved back. */
  failure?: string;
  /** It has its old volume again, because its pod could not be scheduled. */
  isReturned?: boolean;
}

export interface ZoneStepState extends VolumeStepState {
  /** By `namespace/name`. */
  readonly pvcs: Record<string, MoveState>;
  /** The groups as they were when this recovery suspended them. */
  groups: readonly ZoneGroup[];
  /** The added instances are needed from now on, and are no longer rolled back. */
  keepsCapacity: boolean;
  /** Nodes joined the zone after its pods were stopped, and can be emptied. */
  hasLateNodes?: true;
  shiftFailure?: string;
  snapshotError?: string;
  /** Until when a snapshot at 0% is worth waiting for, in epoch milliseconds. */
  snapshotDeadline?: number;
}

/** `namespace/name` */
export function keyOf({ namespace, name }: { readonly namespace: string; readonly name: string }): string {
  return `${namespace}/${name}`;
}

export function toRestorePoint(volume: string, { snapshotId, startedAt, backup }: ZoneSnapshot): RestorePoint {
  return { id: snapshotId, volume, time: startedAt, backup: backup ?? null };
}

export function stateOf(memory: ZoneStepState, move: PlannedMove): MoveState {
  const state = memory.pvcs[keyOf(move)] ?? {};
  memory.pvcs[keyOf(move)] = state;
  return state;
}

export function createMemory(): ZoneStepState {
  return { pvcs: {}, groups: [], keepsCapacity: false };
}

export function hasSeveralSets({ moves }: EvacuationPlanData): boolean {
  return moves[0]?.set !== moves.at(-1)?.set;
}

interface MoveProgress extends PvcFacts {
  /** Epoch milliseconds. */
  readonly movedAt: number | undefined;
  /** Why it is still in the zone. */
  readonly failure: string | undefined;
}

/** What the state machine has done for the PVC. */
export function getProgress(memory: ZoneStepState, move: PlannedMove): MoveProgress {
  const set = memory.volumeSets?.[move.set];
  const { isReturned, failure = set?.failure?.message } = stateOf(memory, move);
  return { ...memory.newVolumes?.[keyOf(move)], movedAt: isReturned ? undefined : set?.boundAt, failure };
}

/** The first few names, and how many more there are. */
export function formatNames(names: readonly string[], most = 10): string {
  return formatList(names, most);
}

/** How long a snapshot that EC2 has accepted may stay at 0%. */
export function getProgressSeconds({ snapshotTimeoutSeconds, snapshotPatience }: EvacuationPlanData): number {
  return snapshotTimeoutSeconds * (snapshotPatience?.waitsAtZero ?? 1);
}
