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
 *
 * - `create`   it is not there
 * - `same`     it is there as it was saved; nothing is done
 * - `update`   it differs, the policy says so, and the API accepts the change
 * - `recreate` it differs in a field that cannot be changed: it is saved, deleted and created
 * - `keep`     it differs and stays as it is, by the policy
 * - `conflict` it differs, was to be changed, and cannot be
 * - `unserved` the cluster does not serve its kind in a version that the backup has, or does not answer for it
 * - `leave`    not restored on purpose: controllers make it, it is finished, or it means nothing elsewhere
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
  /** As Velero names it: `deployments.apps`. */
  readonly resource: string;
  readonly kind: string;
  /** As the backup has it; null for cluster-scoped kinds. */
  readonly from: string | null;
  /** As it is called in the cluster. */
  readonly namespace: string | null;
  readonly name: string;
  readonly action: PlannedAction;
  /** Why, where the action does not say it; never a value of a field. */
  readonly why?: string;
  /** Paths of the fields that differ, at most ten. */
  readonly differs?: readonly string[];
  /** Who brings it back, where it is changed. Absent in plans of earlier versions: Velero. */
  readonly engine?: 'direct' | 'velero';
  /** Of a PVC: the data that it has afterwards. */
  readonly data?: ClaimData;
  /** Why that is Velero. */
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
  /** Of the pods, in the cluster. */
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

/** How a plan is shared between the engines. */
export interface EngineShare {
  /** Objects that each creates or changes. */
  readonly direct: number;
  readonly velero: number;
  /** Why Velero restores everything; null: it does not. */
  readonly whole: string | null;
  /** Kinds that Velero restores, each with the reason; `first`: what comes after them needs them. */
  readonly kinds: readonly { readonly resource: string; readonly why: string; readonly first: boolean }[];
  /** Objects of ours that had owners, to whom they are given back. */
  readonly owned: number;
}

/** A list of objects on S3, since a history takes 2 MiB a message. */
export interface StoredList {
  readonly bucket: string;
  readonly key: string;
  readonly sha256: string;
  readonly objects: number;
  /** Set if the bucket was unreachable: the list then travels in the workflow history, and `key` does not exist. */
  readonly inline?: { readonly gzipBase64: string; readonly reason: string };
}

/** Where a run keeps its lists. */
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

/** A rule of Velero's resource modifiers, in the parts that decide what it matches; the rest travels along. */
export interface ModifierRule {
  readonly conditions: {
    readonly groupResource: string;
    readonly namespaces?: readonly string[];
    readonly resourceNameRegex?: string;
    readonly labelSelector?: LabelSelector;
    /** Fields that must have these values, as JSON where they are no strings. */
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

/** What the API server said to dry runs of the creations. */
export interface DryRunFindings {
  readonly accepted: number;
  readonly refused: number;
  /** The first ten, each with the reason. */
  readonly refusals: readonly string[];
  /** `12 whose namespace does not exist yet`. */
  readonly untried: readonly string[];
}

export interface NamespaceState {
  readonly from: string;
  readonly name: string;
  readonly state: 'absent' | 'active' | 'terminating';
  /** What keeps a terminating namespace, in the API's words. */
  readonly held: readonly string[];
  /** Objects that are created, updated or recreated in it. */
  readonly changes: number;
}

/** A webhook that must answer for objects of the restore and whose backend is not there. */
export interface DeadWebhook {
  readonly kind: 'ValidatingWebhookConfiguration' | 'MutatingWebhookConfiguration';
  readonly configuration: string;
  readonly webhook: string;
  /** `service system/policy has no endpoint`. */
  readonly why: string;
  /** It also intercepts what controllers create from the restored objects, such as pods. */
  readonly blocksControllers?: true;
}

export interface ClaimFinding {
  /** As it is to be called in the cluster: `namespace/name`. */
  readonly claim: string;
  /** As the backup has it, where its namespace gets another name. */
  readonly from?: string;
  readonly code: 'no-data' | 'no-storage-class' | 'zone-without-nodes' | 'volume-released';
  readonly detail: string;
  /** It goes by itself: a released PersistentVolume whose policy is Delete, once its volume is detached and deleted. */
  readonly leaving?: boolean;
}

export interface NamespaceOfClaims {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** A volume of the backup whose data is in a snapshot of the cloud. */
export interface SnapshotVolume {
  readonly snapshotId: string;
  /** Of the former volume: `gp3`. */
  readonly type: string;
  readonly iops: number | null;
  /** What the PVC requests beyond them. */
  readonly attributes?: VolumeAttributes;
  /** The target cluster's name in tags; default: its inventory name. */
  readonly awsClusterName?: string;
  readonly fromZone: string;
  /** Where the new one is made. */
  readonly zone: string;
  /** As the backup has them, with the storage classes of the restore. */
  readonly volume: PersistentVolume;
  readonly claim: PersistentVolumeClaim;
  readonly namespace: NamespaceOfClaims;
}

export interface NodePortFindings {
  /** Services that come back and had ports on the nodes. */
  readonly services: number;
  /** Of their ports those that another Service has by now, at most 20: `Service shop/web: 30080 is that of Service blog/web`. */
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

/** Everything of a restore that can be known before it: bounded in size, with the objects themselves in `list`. */
export interface RestoreSurvey {
  readonly backup: BackupSummary;
  /** SHA-256 of the tarball that the plan is made from. Absent in answers of earlier versions. */
  readonly content?: string;
  /** Errors of the backup itself, at most 20. */
  readonly backupErrors: readonly string[];
  readonly counts: Readonly<Record<PlannedAction, number>>;
  /** Up to ten objects of each action, by `Deployment production/web`, with why or what differs. */
  readonly samples: Readonly<Record<PlannedAction, readonly string[]>>;
  readonly list: StoredList;
  /** SHA-256 of every object and its action, without the explanations that `list` also holds. Absent in results of release 0.1.0. */
  readonly actionsSha256?: string;
  readonly namespaces: readonly NamespaceState[];
  /** Kinds that the Restore must not touch, as Velero names them. */
  readonly excludedResources: readonly string[];
  /** The kinds that were asked for, by their full names; null: all. */
  readonly includedResources: readonly string[] | null;
  readonly labelSelector: LabelSelector | null;
  /** The kinds that get their status back, by their full names or `*`; absent: none was asked for. */
  readonly restoreStatus?: readonly string[];
  readonly unservedKinds: readonly string[];
  /** Definitions of kinds that are gone and come back before everything else. */
  readonly definitions: number;
  readonly nodePorts: NodePortFindings;
  /** Namespaces that were asked for and of which the backup has no object. */
  readonly emptyNamespaces: readonly string[];
  /** What did not answer and was passed over, by name with the reason, at most 20. */
  readonly silences: readonly string[];
  readonly webhooks: readonly DeadWebhook[];
  /** At most 50. */
  readonly claims: readonly ClaimFinding[];
  /** Claims that come back with data of the backup. */
  readonly claimsWithData: number;
  /** Absent if no PVC with a volume is selected. */
  readonly claimData?: ClaimDataSurvey<SnapshotVolume>;
  /** Options that match nothing, one sentence each; absent if there are none. */
  readonly unusedOptions?: readonly string[];
  /** Why the files of a file-system backup would not come back, or would do harm; at most 20, absent for none. */
  readonly fileObstacles?: readonly string[];
  /** With `listFiles`: the file-system backups that would be restored. */
  readonly files?: readonly { readonly claim: string; readonly from: KopiaCopy }[];
  /** Claims and workloads that are to be there afterwards, and can be asked how they are. */
  readonly expected: { readonly claims: number; readonly workloads: number };
  /** Absent where Velero restores everything unasked. */
  readonly engines?: EngineShare;
  /** With `ownVolumes`: those that are to be made, at most 50, and how many they are. */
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
  /** What the backup lacks of what is wanted, by its specification: `only the kinds configmaps`; null for nothing. */
  readonly lacks?: string | null;
  /** Whether `latest` had to be one that lacks something which an older one has. */
  readonly olderHoldsMore?: boolean;
  /** Newer ones that were passed over, with the reason, at most ten; for a name that is not there, the names that are. */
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

/** Deleted objects that were made again, and those that could not be, with the reason. */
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
  /** Those that had not begun and were taken away. */
  readonly withdrawn: readonly string[];
  /** Those that still run: Velero knows no cancel. */
  readonly running: readonly string[];
  readonly created: number;
  readonly samples: readonly string[];
  /** Kinds that did not answer, at most ten: what was created of them is not among these. */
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
 * - `created`  by this recovery
 * - `changed`  it was there, and is now as saved
 * - `there`    somebody has created it meanwhile, as it was saved
 * - `left`     not touched, by the policy or because the cluster makes its own
 * - `failed`   see `code` and `why`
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
  /** How it was when it was created, so that a change by somebody else shows. */
  readonly mark?: string;
  readonly code?: Code;
  readonly why?: string;
}

export interface AppliedChunk extends Readonly<Record<AppliedOutcome, number>> {
  /** Fewer than were asked for only after a cancel, or where the worker was shut down. */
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
  /** What this recovery has created and is still there. */
  readonly left: number;
  /** Up to ten of these, with the reason. */
  readonly samples: readonly string[];
  /** PersistentVolumes among them. */
  readonly volumes: readonly string[];
  /** Kinds that did not answer, at most ten. */
  readonly silences: readonly string[];
  readonly list: StoredList | null;
}

/** An object that is not as the plan wanted it. */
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
  /** Whether files of a file-system backup are among them: their pods will never start. */
  readonly filesMissing?: true;
  /** What was looked for and not compared, with the reason: `2 PersistentVolume looked for alone`; at most 20. */
  readonly notCompared?: readonly string[];
  /** What Velero said about nothing that was planned, at most 20. */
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

/** Lists name at most 20, and then how many more there are. */
export interface Readiness {
  readonly claims: { readonly bound: number; readonly missing: readonly string[] };
  readonly workloads: {
    readonly ready: number;
    readonly missing: readonly string[];
    /** Those that run nothing as they were saved. */
    readonly idle: readonly string[];
    readonly idleCount: number;
  };
  /** Custom controllers, Services, and workloads that the plan kept unchanged; absent if there are none. */
  readonly others?: { readonly ready: number; readonly missing: readonly string[] };
  /** What to do about the first workloads and others that are missing. */
  readonly next?: string;
  /** Claims that came back with data, as `namespace/name`. */
  readonly filledClaims: readonly string[];
  /** Those of them whose data is from a retained PV, not from the backup; absent: none. */
  readonly retainedClaims?: readonly string[];
  /** Absent if the plan promises no data. */
  readonly data?: ClaimDataCheck;
}

/** Names here are Temporal activity types. */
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
