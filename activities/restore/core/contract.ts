import type { VolumeAttributes } from '../../../contracts/ebs-volume-types.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { ClaimDataOptions } from '../../../contracts/restore-selection.ts';
import type { Code } from '../../../errors/codes.ts';
import type { LabelSelector } from '../../kubernetes/api/label-selector.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import type { Reconciler } from '../../kubernetes/workloads/contract.ts';
import type { BackupStore, BackupSummary, KopiaCopy, RestoreSummary, VeleroPlace } from '../../velero/api/contract.ts';
import type { ClaimData, ClaimDataCheck, ClaimDataSurvey } from './volume-data-contract.ts';

export type { ClaimDataOptions } from '../../../contracts/restore-selection.ts';
export type { ClaimDataCheck, ClaimDataSurvey, ClaimReplacement, MismatchedClaim } from './volume-data-contract.ts';

import type { EngineChoice } from '../../../contracts/restore-selection.ts';

/**
 * What a restore does with one object.
 * - `create`: it does not exist.
 * - `same`: it matches the backup.
 * - `update`: it differs, the policy allows an update, and the API server accepts it.
 * - `recreate`: an immutable field differs, so it is saved, deleted and created.
 * - `keep`: it differs, and the policy keeps it.
 * - `conflict`: it differs and cannot be updated.
 * - `unserved`: its kind is unavailable, or not served in a saved version.
 * - `leave`: it is skipped, because a controller recreates it, it has finished, or it is specific to its cluster.
 */
export const plannedActions = [
  'create',
  'same',
  'update',
  'recreate',
  'keep',
  'conflict',
  'unserved',
  'leave',
] as const;
export type PlannedAction = (typeof plannedActions)[number];

export interface PlannedObject {
  /** Velero's resource name, such as `deployments.apps`. */
  readonly resource: string;
  readonly kind: string;
  /** The source namespace. Null for cluster-scoped kinds. */
  readonly from: string | null;
  /** The target namespace. */
  readonly namespace: string | null;
  readonly name: string;
  readonly action: PlannedAction;
  /** The reason for the action. Never contains a field value. */
  readonly why?: string;
  /** Paths of the fields that differ, at most ten. */
  readonly differs?: readonly string[];
  /** The engine of a changed object. Plans of earlier releases omit it and use Velero. */
  readonly engine?: 'direct' | 'velero';
  /** For a PVC: its data source. */
  readonly data?: ClaimData;
  /** Why Velero restores it. */
  readonly engineWhy?: string;
  /** With `leave`: a custom resource that may act outside the cluster. */
  readonly heldBack?: true;
  /** With `keep`: an object outside a namespace copy that the original still uses. */
  readonly shared?: true;
  /** The saved API version that is used, if the cluster no longer serves the backup's preferred one. */
  readonly apiVersion?: string;
}

/** The pods that the backup shows under a controller other than a restored Deployment, StatefulSet or DaemonSet. */
export interface ExpectedPods {
  readonly type: 'pods';
  /** API group, kind and name of the owner. */
  readonly group: string;
  readonly kind: string;
  readonly name: string;
  /** The target namespace of the pods. */
  readonly namespace: string;
  readonly pods: number;
  /** The owner's replica count in the backup, if it has one. */
  readonly replicas?: number;
}

/** A Service that has ready addresses in the backup. */
export interface ExpectedAddresses {
  readonly type: 'addresses';
  readonly namespace: string;
  readonly name: string;
  /** The workload behind it: `Deployment shop/web`. Absent if the Service has no selector. */
  readonly workload?: string;
}

export type Expectation = ExpectedPods | ExpectedAddresses;

export interface NamedObjects {
  readonly count: number;
  /** At most ten of their kinds, and at most ten of the objects. */
  readonly resources: readonly string[];
  readonly samples: readonly string[];
}

/** Objects that the plan warns about. */
export interface SideEffects {
  /** Finished Jobs and one-time objects, which are left out. */
  readonly finished?: NamedObjects;
  /** Jobs and one-time objects that are restored. */
  readonly runAgain?: NamedObjects;
  /** Custom resources that are restored although their saved status is final. */
  readonly mayRunAgain?: NamedObjects;
  /** Service account token Secrets. */
  readonly newTokens?: NamedObjects;
  /** Custom resources that a namespace copy restores next to the original. */
  readonly copiedCustomResources?: NamedObjects;
}

/** Custom resources that are not restored because they may act outside the cluster. */
export interface HeldBack {
  readonly count: number;
  /** Their kinds, as `<plural>.<group>`. */
  readonly resources: readonly string[];
  /** At most 20. */
  readonly samples: readonly string[];
  /** At most 20 workloads that they own: `Pod shop/db-1 (Cluster db)`. */
  readonly dependents: readonly string[];
  readonly dependentCount: number;
  /** They are held back by default, because the restore copies a namespace that still exists. */
  readonly isCopy?: true;
}

/** How a plan is split between the engines. */
export interface EngineShare {
  /** The number of objects that each engine creates or changes. */
  readonly direct: number;
  readonly velero: number;
  /** Why Velero restores everything, or null. */
  readonly whole: string | null;
  /** The kinds that Velero restores, with the reason. `first` means that other objects depend on them. */
  readonly kinds: readonly { readonly resource: string; readonly why: string; readonly first: boolean }[];
  /** The number of directly restored objects that have ownerReferences. */
  readonly owned: number;
}

/** A list of objects stored in S3, because Temporal limits a payload to 2 MiB. */
export interface StoredList {
  readonly bucket: string;
  readonly key: string;
  readonly sha256: string;
  readonly objects: number;
  /** Set if the bucket was unreachable: the list then travels in the workflow history, and `key` does not exist. */
  readonly inline?: { readonly gzipBase64: string; readonly reason: string };
}

/** The bucket for a recovery's lists. */
export interface ListPlace {
  readonly region: string;
  readonly bucket: string;
}

export interface RestoreSelectionInput {
  /** As the backup has them; null: all. */
  readonly namespaces: readonly string[] | null;
  readonly resources: readonly string[] | null;
  readonly selector: string | null;
  readonly namespaceMapping: Readonly<Record<string, string>>;
  readonly existing: 'keep' | 'update' | 'recreate';
  readonly modifiers: readonly ModifierRule[];
  /** Kinds whose new objects get their status back, `*` for all; default none. */
  readonly restoreStatus?: readonly string[];
  /** Kinds whose failed Jobs and finished one-time objects are restored; default none. */
  readonly includeFinished?: readonly string[];
}

/** A Velero resource modifier rule. Only the conditions are typed. */
export interface ModifierRule {
  readonly conditions: {
    readonly groupResource: string;
    readonly namespaces?: readonly string[];
    readonly resourceNameRegex?: string;
    readonly labelSelector?: LabelSelector;
    /** Fields that must have these values. Non-string values are JSON. */
    readonly matches?: readonly { readonly path: string; readonly value?: string }[];
  };
  readonly [field: string]: unknown;
}

export interface SurveyInput extends VeleroPlace, RecoveryIdentity, RestoreSelectionInput, ClaimDataOptions {
  readonly backup: string;
  /** From the zone of a volume in the backup to that of its new volume; default none. */
  readonly zones?: Readonly<Record<string, string>>;
  readonly lists: ListPlace;
  /** Absent: Velero. */
  readonly engine?: EngineChoice;
  /** What makes `auto` leave everything to Velero. */
  readonly onlyVelero?: string;
  /** Of the server that answers, `v1.18.3`; absent: none does, or it is not known. */
  readonly veleroVersion?: string;
  /** Whether this recovery makes volumes from their snapshots by itself; default no. */
  readonly ownVolumes?: boolean;
  /** The snapshots of the backup may belong to another AWS account, which does not share their tags. */
  readonly isOtherAccount?: boolean;
  /** Whether the answer names the file-system backups. */
  readonly listFiles?: boolean;
  /** `server`: each creation is tried as a dry run. */
  readonly validate?: 'server';
  /** Whether custom resources are held back unless they are known or allowed. Absent: only a namespace copy holds back, and only known kinds. */
  readonly holdBack?: boolean;
}

/** The results of the server-side dry runs. */
export interface DryRunFindings {
  readonly accepted: number;
  readonly refused: number;
  /** The first ten, each with the reason. */
  readonly refusals: readonly string[];
  /** One count and reason per entry. */
  readonly untried: readonly string[];
}

export interface NamespaceState {
  readonly from: string;
  readonly name: string;
  readonly state: 'absent' | 'active' | 'terminating';
  /** The conditions that block a terminating namespace. */
  readonly held: readonly string[];
  /** Objects that are created, updated or recreated in it. */
  readonly changes: number;
}

/** An admission webhook that intercepts restored objects and whose backend is unavailable. */
export interface DeadWebhook {
  readonly kind: 'ValidatingWebhookConfiguration' | 'MutatingWebhookConfiguration';
  readonly configuration: string;
  readonly webhook: string;
  /** Why the backend is unavailable. */
  readonly why: string;
  /** It also intercepts what controllers create from the restored objects, such as pods. */
  readonly blocksControllers?: true;
}

export interface ClaimFinding {
  /** `namespace/name` in the target. */
  readonly claim: string;
  /** `namespace/name` in the backup, if the namespace is renamed. */
  readonly from?: string;
  readonly code: 'no-data' | 'no-storage-class' | 'zone-without-nodes' | 'volume-released';
  readonly detail: string;
  /** The PV is Released with reclaim policy Delete, so it disappears once its volume is deleted. */
  readonly leaving?: boolean;
}

export interface NamespaceOfClaims {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** A volume that is restored from an EBS snapshot. */
export interface SnapshotVolume {
  readonly snapshotId: string;
  /** The type of the saved volume, such as `gp3`. */
  readonly type: string;
  readonly iops: number | null;
  /** What the PVC requests beyond that type and IOPS. */
  readonly attributes?: VolumeAttributes;
  /** The target cluster's name in tags; default: its inventory name. */
  readonly awsClusterName?: string;
  readonly fromZone: string;
  /** The zone of the new volume. */
  readonly zone: string;
  /** The saved PV and PVC, with StorageClasses mapped. */
  readonly volume: PersistentVolume;
  readonly claim: PersistentVolumeClaim;
  readonly namespace: NamespaceOfClaims;
}

export interface NodePortFindings {
  /** The number of restored Services that had node ports. */
  readonly services: number;
  /** At most 20 of their ports that another Service now uses. */
  readonly taken: readonly string[];
}

/** The GitOps controllers that manage the objects or namespaces of a restore. */
export interface GitOpsSurvey {
  /** Those to pause, in that order. */
  readonly reconcilers: readonly Reconciler[];
  /** Those that cannot be paused, each with the reason; at most 20. */
  readonly unpaused: readonly string[];
  /** Those that saved objects name and that are not in this cluster; at most 20. */
  readonly externalManagers: readonly string[];
}

/** The plan of a restore. Its size is bounded, and the objects are in `list`. */
export interface RestoreSurvey {
  readonly backup: BackupSummary;
  /** SHA-256 of the planned tarball. Absent in results of earlier releases. */
  readonly content?: string;
  /** Errors of the backup itself, at most 20. */
  readonly backupErrors: readonly string[];
  readonly counts: Readonly<Record<PlannedAction, number>>;
  /** Up to ten objects per action, each with its reason or differing fields. */
  readonly samples: Readonly<Record<PlannedAction, readonly string[]>>;
  readonly list: StoredList;
  /** SHA-256 of every object and its action, without the explanations that `list` also holds. Absent in results of release 0.1.0. */
  readonly actionsSha256?: string;
  readonly namespaces: readonly NamespaceState[];
  /** The resources that the Velero Restore excludes. */
  readonly excludedResources: readonly string[];
  /** The requested resources, by full name. Null means all. */
  readonly includedResources: readonly string[] | null;
  readonly labelSelector: LabelSelector | null;
  /** The resources whose status is restored, by full name or `*`. */
  readonly restoreStatus?: readonly string[];
  readonly unservedKinds: readonly string[];
  /** The number of missing CRDs, which are restored first. */
  readonly definitions: number;
  readonly nodePorts: NodePortFindings;
  /** Requested namespaces that have no objects in the backup. */
  readonly emptyNamespaces: readonly string[];
  /** At most 20 API groups and kinds that could not be read, each with the reason. */
  readonly silences: readonly string[];
  readonly webhooks: readonly DeadWebhook[];
  /** At most 50. */
  readonly claims: readonly ClaimFinding[];
  /** The number of PVCs that are restored with data. */
  readonly claimsWithData: number;
  /** Absent if no PVC with a volume is selected. */
  readonly claimData?: ClaimDataSurvey<SnapshotVolume>;
  /** Options that match nothing, one sentence each; absent if there are none. */
  readonly unusedOptions?: readonly string[];
  /** At most 20 reasons why a file-system restore would fail or overwrite data. */
  readonly fileObstacles?: readonly string[];
  /** With `listFiles`: the file-system backups that would be restored. */
  readonly files?: readonly { readonly claim: string; readonly from: KopiaCopy }[];
  /** The number of PVCs and workloads that verification checks. */
  readonly expected: { readonly claims: number; readonly workloads: number };
  /** Absent if the input names no engine. */
  readonly engines?: EngineShare;
  /** With `ownVolumes`: at most 50 of the volumes to create, and their total. */
  readonly volumes?: readonly SnapshotVolume[];
  readonly volumeCount?: number;
  /** With `validate`. */
  readonly dryRuns?: DryRunFindings;
  /** Absent if nothing is held back. */
  readonly heldBack?: HeldBack;
  /** Cluster-scoped kinds that a namespace copy may create but must not update; absent if there are none. */
  readonly createOnlyResources?: readonly string[];
  /** A list of `Expectation`; absent if there are none. */
  readonly expectations?: StoredList;
  /** Only if the plan changes nothing: controllers that lack the pods which the backup shows. */
  readonly missingPods?: { readonly missing: readonly string[]; readonly next: string };
  readonly sideEffects?: SideEffects;
  /** Absent if no GitOps controller is involved. */
  readonly gitOps?: GitOpsSurvey;
  /** Modifiers that keep single objects out of Velero's Restores; absent if none are needed. */
  readonly veleroExclusions?: readonly ModifierRule[];
}

export interface FindBackupInput extends VeleroPlace {
  /** `latest` or a name. */
  readonly backup: string;
  readonly namespaces: readonly string[] | null;
  /** Kinds that are wanted; default all. */
  readonly resources?: readonly string[] | null;
  /** Whether Velero is out of reach, so that the bucket of the inventory is asked; default no. */
  readonly fromBucket?: boolean;
  /** Backups that were looked into, and hold nothing of a namespace that is wanted: `latest` is another one. */
  readonly empty?: readonly string[];
  /** Likewise those that could not be read, each with the reason. */
  readonly unreadable?: Readonly<Record<string, string>>;
}

export interface FoundBackup {
  readonly backup: BackupSummary | null;
  /** What the backup's spec excludes of the selection, or null. */
  readonly lacks?: string | null;
  /** Whether `latest` chose a backup that lacks something an older one has. */
  readonly olderHoldsMore?: boolean;
  /** At most ten newer backups that were skipped, with the reason. For an unknown name, the existing names. */
  readonly others: readonly string[];
}

export interface WatchRestoreInput extends VeleroPlace {
  readonly name: string;
  /** Items that were seen restored; null at the first look. */
  readonly seen: number | null;
  readonly limitSeconds: number;
}

export interface RestoreProgress extends RestoreSummary {
  readonly itemsRestored: number;
}

export interface HoldWebhooksInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly webhooks: readonly DeadWebhook[];
}

export interface ListedObjectsInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly lists: ListPlace;
  readonly list: StoredList;
}

/** The result of recreating deleted objects. `left` lists the failures. */
export interface PutBack {
  readonly detail: string;
  readonly left: readonly string[];
}

export interface PutModifiersInput extends VeleroPlace, RecoveryIdentity {
  readonly name: string;
  readonly rules: readonly ModifierRule[];
}

export interface SettleRestoreInput extends VeleroPlace, RecoveryIdentity {
  /** Restores of this recovery, in the order in which they were made. */
  readonly names: readonly string[];
  readonly lists: ListPlace;
  readonly limitSeconds: number;
}

export interface SettledRestores {
  /** Restores that had not started and were deleted. */
  readonly withdrawn: readonly string[];
  /** Restores that are still running. Velero cannot cancel them. */
  readonly running: readonly string[];
  readonly created: number;
  readonly samples: readonly string[];
  /** At most ten kinds that could not be listed. Their objects are not counted. */
  readonly silences?: readonly string[];
  readonly list: StoredList | null;
}

export interface JudgeInput extends ListedObjectsInput, VeleroPlace {
  readonly restores: readonly string[];
  readonly backup: string;
  /** The bucket of another cluster, whose backup it is; default: the cluster's own. */
  readonly store?: BackupStore;
  /** SHA-256 of the tarball that was approved. Absent in plans of earlier versions. */
  readonly content?: string;
  readonly modifiers: readonly ModifierRule[];
  /** Whether Services are to have the node ports of the backup; default no. */
  readonly nodePorts?: boolean;
  /** What this recovery itself has done, by chunk; default nothing. */
  readonly applied?: readonly StoredList[];
}

/** What the steps of the direct engine have in common. */
export interface DirectInput extends ListedObjectsInput, VeleroPlace {
  readonly backup: string;
  /** The bucket of another cluster, whose backup it is; default: the cluster's own. */
  readonly store?: BackupStore;
  /** SHA-256 of the tarball that was approved. */
  readonly content: string;
  readonly namespaceMapping: Readonly<Record<string, string>>;
  /** Namespaces as the backup has them, the most urgent first. */
  readonly priorities: readonly (readonly string[])[];
}

export type ReserveVolumesInput = DirectInput & Pick<ApplyInput, 'restoreName' | 'modifiers'>;

export interface ApplyInput extends DirectInput {
  /** In a label of all that is created, as with a Velero Restore of that name. */
  readonly restoreName: string;
  readonly modifiers: readonly ModifierRule[];
  readonly existing: 'keep' | 'update' | 'recreate';
  /** Whether Services get the node ports that the old cluster gave out. */
  readonly keepNodePorts: boolean;
  /** Kinds that get their status back, by their full names, `*` for all; default none. */
  readonly restoreStatus?: readonly string[];
  /** By PersistentVolume the volume that was made for it: `vol-...`. */
  readonly made?: Readonly<Record<string, string>>;
  /** The part that is applied, by positions in the order of creation. */
  readonly from: number;
  readonly count: number;
}

/**
 * - `created`: by this recovery.
 * - `changed`: it existed and was updated.
 * - `there`: another client created an identical object.
 * - `left`: skipped by policy, or because Kubernetes creates it.
 * - `failed`: see `code` and `why`.
 */
export const appliedOutcomes = ['created', 'changed', 'there', 'left', 'failed'] as const;
export type AppliedOutcome = (typeof appliedOutcomes)[number];

export interface AppliedObject {
  readonly resource: string;
  readonly kind: string;
  readonly namespace: string | null;
  readonly name: string;
  readonly outcome: AppliedOutcome;
  readonly uid?: string;
  /** The content digest at creation, used to detect later changes. */
  readonly mark?: string;
  readonly code?: Code;
  readonly why?: string;
}

export interface AppliedChunk extends Readonly<Record<AppliedOutcome, number>> {
  /** Less than requested only after a cancellation or a worker shutdown. */
  readonly done: number;
  readonly list: StoredList | null;
}

export interface TakeBackInput extends ListedObjectsInput {
  readonly restoreName: string;
  readonly applied: readonly StoredList[];
  /** Whether what was created is deleted again, or only listed. */
  readonly way: 'take-back' | 'leave';
}

export interface TakenBack {
  readonly removed: number;
  /** The number of created objects that still exist. */
  readonly left: number;
  /** Up to ten of these, with the reason. */
  readonly samples: readonly string[];
  /** PersistentVolumes among them. */
  readonly volumes: readonly string[];
  /** At most ten kinds that could not be listed. */
  readonly silences: readonly string[];
  readonly list: StoredList | null;
}

/** An object that does not match the plan. */
export interface FailedObject {
  readonly object: string;
  readonly reason: string;
  readonly next: string;
}

export interface Judgement {
  readonly restored: number;
  readonly asSaved: number;
  readonly left: number;
  readonly failed: number;
  /** At most 50; all of them are in `list`. */
  readonly failures: readonly FailedObject[];
  /** Whether a file-system restore failed, so that its pods will never start. */
  readonly filesMissing?: true;
  /** At most 20 counts of objects that were checked only for existence, with the reason. */
  readonly notCompared?: readonly string[];
  /** At most 20 Velero messages that match no planned object. */
  readonly otherMessages: readonly string[];
  readonly list: StoredList | null;
}

export interface ReadinessInput {
  readonly cluster: string;
  readonly lists: ListPlace;
  readonly list: StoredList;
  /** Claims that are known to come back empty, as `namespace/name`. */
  readonly withoutData?: readonly string[];
  /** A list of `Expectation`; default none. */
  readonly expectations?: StoredList;
  readonly limitSeconds: number;
}

/** Each list has at most 20 entries, followed by the number of the rest. */
export interface Readiness {
  readonly claims: { readonly bound: number; readonly missing: readonly string[] };
  readonly workloads: {
    readonly ready: number;
    readonly missing: readonly string[];
    /** Workloads that were saved with no replicas. */
    readonly idle: readonly string[];
    readonly idleCount: number;
  };
  /** Custom controllers, Services, and workloads that the plan kept unchanged; absent if there are none. */
  readonly others?: { readonly ready: number; readonly missing: readonly string[] };
  /** What to do about the first workloads and others that are missing. */
  readonly next?: string;
  /** PVCs that were restored with data, as `namespace/name`. */
  readonly filledClaims: readonly string[];
  /** Those of them whose data is from a retained PV, not from the backup; absent: none. */
  readonly retainedClaims?: readonly string[];
  /** Absent if the plan promises no data. */
  readonly data?: ClaimDataCheck;
}

/** These names are Temporal activity types. */
export interface RestoreActivities {
  findBackup(input: FindBackupInput): Promise<FoundBackup>;
  surveyRestore(input: SurveyInput): Promise<RestoreSurvey>;
  holdWebhooks(input: HoldWebhooksInput): Promise<string>;
  releaseWebhooks(input: HoldWebhooksInput): Promise<string>;
  saveReplaced(input: ListedObjectsInput): Promise<StoredList>;
  removeReplaced(input: ListedObjectsInput & { readonly saved: StoredList }): Promise<string>;
  putBackReplaced(input: ListedObjectsInput & { readonly saved: StoredList | null }): Promise<PutBack>;
  putResourceModifiers(input: PutModifiersInput): Promise<string>;
  removeResourceModifiers(input: PutModifiersInput): Promise<string>;
  watchRestore(input: WatchRestoreInput): Promise<RestoreProgress>;
  settleRestores(input: SettleRestoreInput): Promise<SettledRestores>;
  judgeRestored(input: JudgeInput): Promise<Judgement>;
  waitRestoredReady(input: ReadinessInput): Promise<Readiness>;
  reserveVolumes(input: ReserveVolumesInput): Promise<string>;
  applyObjects(input: ApplyInput): Promise<AppliedChunk>;
  linkOwners(input: DirectInput): Promise<string>;
  takeBackCreated(input: TakeBackInput): Promise<TakenBack>;
}
