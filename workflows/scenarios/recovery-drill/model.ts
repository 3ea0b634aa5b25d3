import type { BackupStoreFacts } from '../../../activities/admission/contract.ts';
import type { DrillGround, EarlierDrills, NamesInDrill } from '../../../activities/drills/contract.ts';
import type { BackupStore } from '../../../activities/velero/api/contract.ts';
import type { DrillFinding, DrillRecord, EarlierDrill } from '../../../contracts/recovery/drill.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import type { CrossFacts, CrossMemory, CrossWork } from '../cross-cluster-restore/part.ts';
import type { DrillKind } from './contract.ts';

/** Everything that `decide` looks at. */
export interface DrillFacts {
  /** Of the source. */
  readonly namespaces: readonly string[];
  readonly store: BackupStoreFacts;
  readonly earlier: EarlierDrills;
  /** Null where no namespace is to be rehearsed. */
  readonly ground: DrillGround | null;
  /** Control-plane hosts of the drill cluster, where its etcd is to be broken. */
  readonly etcdHosts: readonly string[];
  readonly names: NamesInDrill;
  /** What the restore would do; null where it was not asked, because a drill is out of the question. */
  readonly restore: Verdict<CrossWork> | null;
  /** What `restore` was decided from; absent where that is null. */
  readonly restoreFacts?: CrossFacts;
  /** Why nothing could be found out; null: everybody has answered. */
  readonly silence: { readonly message: string; readonly next: string } | null;
}

/** All that the steps need; JSON. */
export interface DrillWork {
  readonly source: string;
  readonly cluster: string;
  readonly names: NamesInDrill;
  /** Where the source's Velero keeps its backups. */
  readonly store: BackupStore;
  readonly restore: CrossWork & { readonly kind: 'restore' };
  /** Ids of drills that ended without cleaning up. */
  readonly leftovers: readonly string[];
  /** What was found out about the drill cluster before anything was made there. */
  readonly isolation: readonly DrillFinding[];
  readonly previous: readonly EarlierDrill[];
  /** What is broken once it all runs; null: nothing. */
  readonly chaos: Chaos | null;
  /** Medians of earlier drills by step, seconds. */
  readonly expected: Readonly<Record<string, number>>;
}

export interface Chaos {
  readonly kind: DrillKind;
  /** For people: `node ip-10-0-0-1`, `zone us-east-1a`. */
  readonly victim: string;
  readonly instanceIds: readonly string[];
  readonly namespaces: readonly string[];
  /** Control-plane host whose etcd loses its data; null for every other kind. */
  readonly host: string | null;
}

/** Chosen once there are claims to choose from. */
export interface LostVolume {
  readonly namespace: string;
  readonly pvc: string;
  readonly volumeId: string;
  /** What the volume was made from. */
  readonly snapshotId: string | null;
}

export interface DrillMemory {
  readonly restore: CrossMemory;
  record: DrillRecord;
  evidence: Evidence[];
  /** Ids of the recoveries that the drill has started. */
  children: string[];
  /** Volumes of EC2 that the drill had. */
  volumeIds: string[];
  lostVolume: LostVolume | null;
  /** Auto Scaling groups that replace no dead nodes while the drill is under way. */
  heldGroups: readonly string[];
}

/** The record of a drill that has measured nothing yet. */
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
