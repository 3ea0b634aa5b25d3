import type { BackupStoreFacts } from '../../../activities/admission/contract.ts';
import type { DrillClusterFacts, EarlierDrills, NamesInDrill } from '../../../activities/drills/contract.ts';
import type { BackupStore } from '../../../activities/velero/api/contract.ts';
import type { DrillFinding, DrillRecord, EarlierDrill } from '../../../contracts/recovery/drill.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import type { CrossFacts, CrossPlanData, CrossStepState } from '../cross-cluster-restore/model.ts';
import type { DrillKind } from './contract.ts';

/** The input of `decide`. */
export interface DrillFacts {
  /** By their names in the source cluster. */
  readonly namespaces: readonly string[];
  readonly store: BackupStoreFacts;
  /** Present if the drill restores off-site copies. */
  readonly usesCopies?: true;
  readonly earlier: EarlierDrills;
  /** Null if no namespace is selected. */
  readonly ground: DrillClusterFacts | null;
  /** The control-plane hosts of the drill cluster, for `kind: etcd`. */
  readonly etcdHosts: readonly string[];
  readonly names: NamesInDrill;
  /** The restore's verdict; null if an earlier check rules out the drill. */
  readonly restore: Verdict<CrossPlanData> | null;
  /** The facts behind `restore`; absent if that is null. */
  readonly restoreFacts?: CrossFacts;
  /** Why the assessment failed; null if it succeeded. */
  readonly silence: { readonly message: string; readonly next: string } | null;
}

/** The plan data that the steps need. JSON. */
export interface DrillPlanData {
  readonly source: string;
  readonly cluster: string;
  readonly names: NamesInDrill;
  /** The source cluster's Velero backup store, or that of its off-site copies. */
  readonly store: BackupStore;
  readonly restore: CrossPlanData & { readonly kind: 'restore' };
  /** The workloads that stay at 0 replicas; absent if there are none. */
  readonly skipped?: readonly string[];
  /** Ids of drills that ended without cleaning up. */
  readonly leftovers: readonly string[];
  /** The isolation checks that ran during the assessment. */
  readonly isolation: readonly DrillFinding[];
  readonly previous: readonly EarlierDrill[];
  /** The failure to inject, or null. */
  readonly chaos: Chaos | null;
  /** The median duration of each step in earlier drills, in seconds. */
  readonly expected: Readonly<Record<string, number>>;
}

export interface Chaos {
  readonly kind: DrillKind;
  /** Display text: `node ip-10-0-0-1`, `zone us-east-1a`. */
  readonly victim: string;
  readonly instanceIds: readonly string[];
  readonly namespaces: readonly string[];
  /** The host whose etcd loses its data; null for every other kind. */
  readonly host: string | null;
  /** For `zone-evacuation`: the candidates, of which one fails after the PVCs are restored. */
  readonly zones?: readonly Omit<EvacuatedZone, 'recoveryId'>[];
}

export interface EvacuatedZone {
  readonly zone: string;
  readonly instanceIds: readonly string[];
  /** Of the evacuation; null until it starts. */
  recoveryId: string | null;
}

/** Chosen after the PVCs are restored. */
export interface LostVolume {
  readonly namespace: string;
  readonly pvc: string;
  readonly volumeId: string;
  /** The snapshot that the volume was created from. */
  readonly snapshotId: string | null;
}

export interface DrillStepState {
  /** The time of the full scans, for which a real recovery would not wait. */
  scanSeconds?: number;
  readonly restore: CrossStepState;
  record: DrillRecord;
  evidence: Evidence[];
  /** Those of the restore or of the child recovery. */
  notes?: readonly string[];
  /** Ids of the drill's child recoveries. */
  children: string[];
  /** The EBS volumes that the drill created. */
  volumeIds: string[];
  lostVolume: LostVolume | null;
  evacuated?: EvacuatedZone;
  /** Auto Scaling groups whose ReplaceUnhealthy process the drill suspended. */
  heldGroups: readonly string[];
}

/** A drill record without measurements. */
export function newRecord(
  known: Pick<DrillRecord, 'source' | 'cluster' | 'backup' | 'isolation' | 'previous'>,
): DrillRecord {
  const measures = {
    declaredAt: null,
    recoveryTimeSeconds: null,
    recoveryPointSeconds: null,
    recoveryPointBasis: null,
  };
  return { ...known, cleanup: [], ...measures };
}
