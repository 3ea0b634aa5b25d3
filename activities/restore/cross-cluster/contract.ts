/**
 * Restores another cluster's backup from its bucket. Objects that could act outside the target are neutralised until
 * an operator promotes them.
 */
import { z } from 'zod';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { NeededSnapshots } from '../../aws/snapshot-sharing/contract.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  anyNamespace,
  backupStore,
  identity,
  labels,
  name,
  objectName,
  ofCluster,
  seconds,
  text,
  texts,
  veleroPlace,
} from '../../runtime/input-fields.ts';
import type { BackupStore, VeleroPlace } from '../../velero/api/contract.ts';
import type {
  FindBackupInput,
  FoundBackup,
  ListPlace,
  ModifierRule,
  NamespaceOfClaims,
  RestoreSurvey,
  SnapshotVolume,
  StoredList,
  SurveyInput,
} from '../core/contract.ts';
import { selection, storedList, wanted } from '../input-schema.ts';

export interface FindStoredInput extends Omit<FindBackupInput, keyof VeleroPlace | 'fromBucket'> {
  readonly store: BackupStore;
}

export interface FoundStoredBackup extends FoundBackup {
  /** The source cluster's version, such as `v1.36.3`, if the backup records it. */
  readonly sourceVersion: string | null;
}

/** Changes that keep the target from duplicating the source's work while both run. */
export interface Neutralising {
  /** Suspends CronJobs, disables load balancers, Ingresses and DNS records, and holds back custom resources. */
  readonly outward: boolean;
  /** `zero` restores Deployments and StatefulSets with no replicas. */
  readonly replicas: 'keep' | 'zero';
  /** Source StorageClass to target StorageClass. */
  readonly storageClasses: Readonly<Record<string, string>>;
  /** Source zone to target zone. */
  readonly zones: Readonly<Record<string, string>>;
}

export interface SurveyStoredInput extends Omit<SurveyInput, 'modifiers'> {
  readonly store: BackupStore;
  readonly neutralising: Neutralising;
  readonly modifiers: readonly ModifierRule[];
  /** Asks for `neededSnapshots`. */
  readonly listSnapshots?: true;
}

export interface StoredSurvey extends RestoreSurvey {
  /** Absent unless asked for, and if no volume is created from an EBS snapshot. */
  readonly neededSnapshots?: NeededSnapshots;
  /** The input's modifier rules, followed by the neutralising ones. */
  readonly rules: readonly ModifierRule[];
  /** Up to 50 objects that are neutralised: `CronJob production/report: suspended`. */
  readonly neutralised: readonly string[];
  readonly neutralisedCount: number;
  /** Present if a neutralised Ingress names the placeholder IngressClass. */
  readonly needsIngressClass?: true;
  /** PVCs whose PV would point to the source's volume, so that both clusters would write to it. */
  readonly sharedVolumes: readonly string[];
  /** At most 50. `movedVolumeCount` has the total. */
  readonly movedVolumes: readonly SnapshotVolume[];
  readonly movedVolumeCount: number;
  /** Up to 50 workloads that move to another zone. */
  readonly movedWorkloads: readonly string[];
  /** Up to 50 workloads whose required zones have no node after the mapping. */
  readonly unplacedWorkloads: readonly string[];
}

export interface TargetFacts {
  /** Version of the newest kubelet; null without nodes. */
  readonly version: string | null;
  /** The storage location of the target's Backup of that name, or null if there is none. */
  readonly backupFrom: string | null;
}

export interface LocationInput extends VeleroPlace, RecoveryIdentity {
  readonly name: string;
  readonly store: BackupStore;
  /** Secret in Velero's namespace of the target with rights to read the bucket; null: those of Velero itself. */
  readonly credential: { readonly secret: string; readonly key: string } | null;
}

export interface NeutralisedObject {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

export interface RecordHeldBackInput extends VeleroPlace, RecoveryIdentity {
  readonly fromCluster: string;
  readonly lists: ListPlace;
  /** The planned objects. */
  readonly list: StoredList;
  readonly restoreInput: PendingRestore['input'];
}

export interface ListHeldBackInput extends VeleroPlace {
  readonly fromCluster: string;
  /** By their names in the target; null: all, and cluster-scoped objects. */
  readonly namespaces: readonly string[] | null;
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
  ensureIngressClass(input: RecoveryIdentity & { readonly cluster: string }): Promise<string>;
  recordHeldBack(input: RecordHeldBackInput): Promise<string>;
  listHeldBack(input: ListHeldBackInput): Promise<readonly PendingRestore[]>;
  findStoredBackup(input: FindStoredInput): Promise<FoundStoredBackup>;
  surveyStoredBackup(input: SurveyStoredInput): Promise<StoredSurvey>;
  readTarget(input: VeleroPlace & { readonly backup: string }): Promise<TargetFacts>;
  ensureReadOnlyLocation(input: LocationInput): Promise<'created' | 'as it was'>;
  ensureNamespace(
    input: RecoveryIdentity & { readonly cluster: string; readonly namespace: NamespaceOfClaims },
  ): Promise<'created' | 'as it was'>;
  removeReadOnlyLocation(input: LocationInput): Promise<string>;
  waitBackupSynced(
    input: VeleroPlace & { readonly name: string; readonly backup: string; readonly limitSeconds: number },
  ): Promise<{ readonly uid: string }>;
  listNeutralised(input: {
    readonly cluster: string;
    readonly namespaces: readonly string[] | null;
  }): Promise<readonly NeutralisedObject[]>;
  promoteNeutralised(
    input: RecoveryIdentity & { readonly cluster: string; readonly objects: readonly NeutralisedObject[] },
  ): Promise<{ readonly promoted: number; readonly gone: readonly string[] }>;
}

const store = z.object(backupStore);
const location = z.strictObject({
  ...veleroPlace,
  ...identity,
  name: objectName,
  store,
  credential: z.object({ secret: objectName, key: text }).nullable(),
});
const neutralising = z.object({
  outward: z.boolean(),
  replicas: z.enum(['keep', 'zero']),
  storageClasses: labels,
  zones: labels,
});

export const backupStoreInputs = inputsOf<BackupStoreActivities>()({
  ensureIngressClass: z.strictObject({ ...ofCluster, ...identity }),
  recordHeldBack: z.strictObject({
    ...veleroPlace,
    ...identity,
    fromCluster: name,
    lists: selection.lists,
    list: storedList,
    restoreInput: z.record(z.string(), z.unknown()),
  }),
  listHeldBack: z.strictObject({ ...veleroPlace, fromCluster: name, namespaces: texts.nullable() }),
  findStoredBackup: z.strictObject({ store, ...wanted }),
  surveyStoredBackup: z.strictObject({
    ...veleroPlace,
    ...identity,
    ...selection,
    store,
    neutralising,
    listSnapshots: z.exactOptional(z.literal(true)),
  }),
  readTarget: z.strictObject({ ...veleroPlace, backup: text }),
  ensureReadOnlyLocation: location,
  ensureNamespace: z.strictObject({
    ...ofCluster,
    ...identity,
    namespace: z.object({ name, labels, annotations: labels }),
  }),
  removeReadOnlyLocation: location,
  waitBackupSynced: z.strictObject({ ...veleroPlace, name: objectName, backup: objectName, limitSeconds: seconds }),
  listNeutralised: z.strictObject({ ...ofCluster, namespaces: texts.nullable() }),
  promoteNeutralised: z.strictObject({
    ...ofCluster,
    ...identity,
    objects: z.array(z.object({ kind: objectName, namespace: anyNamespace, name: objectName })),
  }),
});
