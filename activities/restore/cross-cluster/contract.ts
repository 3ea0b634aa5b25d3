/**
 * Restores another cluster's backup from its bucket. Objects that could act outside the target are neutralised until
 * an operator promotes them.
 */

import { z } from 'zod';
import type { NeededSnapshots } from '../../aws/snapshot-sharing/contract.ts';
import type { Placement } from '../../kubernetes/scheduler/contract.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import {
  anyNamespace,
  awsId,
  backupStore,
  count,
  identity,
  labels,
  name,
  objectName,
  ofCluster,
  region,
  seconds,
  text,
  texts,
  veleroPlace,
} from '../../runtime/input-fields.ts';
import type { FoundBackup, ModifierRule, RestoreSurvey, SnapshotVolume } from '../core/contract.ts';
import { selection, storedList, wanted } from '../core/contract.ts';

export interface FoundStoredBackup extends FoundBackup {
  /** The source cluster's version, such as `v1.36.3`, if the backup records it. */
  readonly sourceVersion: string | null;
}

export interface StoredSurvey extends RestoreSurvey {
  /** Absent unless asked for, and if no volume is created from an EBS snapshot. */
  readonly neededSnapshots?: NeededSnapshots;
  /** The input's modifier rules, followed by the neutralising ones. */
  readonly rules: readonly ModifierRule[];
  /** Up to 50 objects that are neutralised: `CronJob production/report: suspended`. */
  readonly neutralised: readonly string[];
  readonly neutralisedCount: number;
  /** The number of objects whose references the inventory’s mapping changes; absent: none. */
  readonly translatedCount?: number;
  /** Present if the target has workloads at 0 replicas that only `existing: update` starts. */
  readonly hasStoppedWorkloads?: true;
  /** Present if a neutralised Ingress names the placeholder IngressClass. */
  readonly needsIngressClass?: true;
  /** PVCs whose PV would point to the source's volume, so that both clusters would write to it. */
  readonly sharedVolumes: readonly string[];
  /** At most 50. `movedVolumeCount` has the total. */
  readonly movedVolumes: readonly SnapshotVolume[];
  readonly movedVolumeCount: number;
  /** Up to 50 workloads that move to another zone. */
  readonly movedWorkloads: readonly string[];
  /** Surveys that 0.2.0 recorded have this instead of `placement`. */
  readonly unplacedWorkloads?: readonly string[];
  /** Present for an off-site copy. */
  readonly relocation?: Relocation;
}

export interface Relocation {
  /** The mappings that the survey added to those of the input. */
  readonly zones: Readonly<Record<string, string>>;
  readonly storageClasses: Readonly<Record<string, string>>;
  /** Restored StorageClasses that lose their KMS key. */
  readonly classesWithoutKey: readonly string[];
  /** Up to 50 selected PVCs whose data is only in the original backup. */
  readonly uncopiedClaims: readonly string[];
}

export interface TargetFacts {
  /** Version of the newest kubelet; null without nodes. */
  readonly version: string | null;
  /** The storage location of the target's Backup of that name, or null if there is none. */
  readonly backupFrom: string | null;
}

export interface NeutralisedObject {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** Objects that one restore held back and that the target still lacks. */
export interface PendingRestore {
  /** The ConfigMap that records them, as `namespace/name`. */
  readonly record: string;
  /** Input of the cross-cluster-restore that restores them. */
  readonly input: Readonly<Record<string, unknown>>;
  readonly count: number;
  /** At most 20. */
  readonly samples: readonly string[];
}

export interface BackupStoreActivities {
  ensureIngressClass(input: Input<typeof backupStoreInputs.ensureIngressClass>): Promise<string>;
  recordHeldBack(input: RecordHeldBackInput): Promise<string>;
  listHeldBack(input: ListHeldBackInput): Promise<readonly PendingRestore[]>;
  findStoredBackup(input: FindStoredInput): Promise<FoundStoredBackup>;
  surveyStoredBackup(input: SurveyStoredInput): Promise<StoredSurvey>;
  placeLiveWorkloads(input: PlaceLiveInput): Promise<Placement>;
  readTarget(input: Input<typeof backupStoreInputs.readTarget>): Promise<TargetFacts>;
  ensureReadOnlyLocation(input: LocationInput): Promise<'created' | 'as it was'>;
  removeReadOnlyLocation(input: LocationInput): Promise<string>;
  waitBackupSynced(input: Input<typeof backupStoreInputs.waitBackupSynced>): Promise<{ readonly uid: string }>;
  listNeutralised(input: Input<typeof backupStoreInputs.listNeutralised>): Promise<readonly NeutralisedObject[]>;
  promoteNeutralised(
    input: Input<typeof backupStoreInputs.promoteNeutralised>,
  ): Promise<{ readonly promoted: number; readonly gone: readonly string[] }>;
}

const store = z.object(backupStore);
const location = z.strictObject({
  ...veleroPlace,
  ...identity,
  name: objectName,
  store,
  /** A Secret in the target's Velero namespace that can read the bucket. Null uses Velero's own credentials. */
  credential: z.object({ secret: objectName, key: text }).nullable(),
});
/** Changes that keep the target from duplicating the source's work while both run. */
const neutralising = z.object({
  /** Suspends CronJobs, disables load balancers, Ingresses and DNS records, and holds back custom resources. */
  outward: z.boolean(),
  /** `zero` restores Deployments and StatefulSets with no replicas. */
  replicas: z.enum(['keep', 'zero']),
  /** Source StorageClass to target StorageClass. */
  storageClasses: labels,
  /** Source zone to target zone. */
  zones: labels,
});

const copiedSnapshot = z.object({
  /** The PV's name. */
  volume: objectName,
  snapshotId: awsId,
  zone: z.string().nullable(),
  volumeType: z.string().nullable(),
  iops: count.nullable(),
});

export const backupStoreInputs = {
  ensureIngressClass: z.strictObject({ ...ofCluster, ...identity }),
  recordHeldBack: z.strictObject({
    ...veleroPlace,
    ...identity,
    fromCluster: name,
    lists: selection.lists,
    list: storedList,
    restoreInput: z.record(z.string(), z.unknown()),
  }),
  listHeldBack: z.strictObject({
    ...veleroPlace,
    fromCluster: name,
    /** Target namespaces. Null means all, including cluster-scoped objects. */
    namespaces: texts.nullable(),
  }),
  findStoredBackup: z.strictObject({
    store,
    ...wanted,
    /** In a store of off-site copies: the finished ones. The others are ignored. */
    only: z.exactOptional(z.array(objectName)),
  }),
  surveyStoredBackup: z.strictObject({
    ...veleroPlace,
    ...identity,
    ...selection,
    store,
    neutralising,
    /** Absent in a workflow that an earlier release started. */
    fromCluster: z.exactOptional(name),
    excludeNamespaces: z.exactOptional(texts),
    /** A drill or a readiness check, for which the source counts as lost. */
    isRehearsal: z.exactOptional(z.literal(true)),
    /** Requests `neededSnapshots`. */
    listSnapshots: z.exactOptional(z.literal(true)),
    /** Requests reserved PVs in place of `movedVolumes`. */
    mayReserve: z.exactOptional(z.literal(true)),
    /** The store holds off-site copies. */
    offsite: z.exactOptional(
      z.object({ sourceRegion: region, snapshots: z.array(copiedSnapshot), histories: selection.offsiteHistories }),
    ),
  }),
  placeLiveWorkloads: z.strictObject({
    ...ofCluster,
    fromCluster: name,
    namespaces: texts,
    modifiers: selection.modifiers,
    zones: labels,
    /** For off-site copies, whose zones are mapped by default: the source's region to the target's. */
    regions: z.exactOptional(labels),
  }),
  readTarget: z.strictObject({ ...veleroPlace, backup: text }),
  ensureReadOnlyLocation: location,
  removeReadOnlyLocation: location,
  waitBackupSynced: z.strictObject({ ...veleroPlace, name: objectName, backup: objectName, limitSeconds: seconds }),
  listNeutralised: z.strictObject({ ...ofCluster, namespaces: texts.nullable(), fromCluster: z.exactOptional(name) }),
  promoteNeutralised: z.strictObject({
    ...ofCluster,
    ...identity,
    objects: z.array(z.object({ kind: objectName, namespace: anyNamespace, name: objectName })),
  }),
};

export type CopiedSnapshot = Input<typeof copiedSnapshot>;
export type FindStoredInput = Input<typeof backupStoreInputs.findStoredBackup>;
export type SurveyStoredInput = Input<typeof backupStoreInputs.surveyStoredBackup>;
export type LocationInput = Input<typeof backupStoreInputs.ensureReadOnlyLocation>;
export type RecordHeldBackInput = Input<typeof backupStoreInputs.recordHeldBack>;
export type ListHeldBackInput = Input<typeof backupStoreInputs.listHeldBack>;
export type PlaceLiveInput = Input<typeof backupStoreInputs.placeLiveWorkloads>;
