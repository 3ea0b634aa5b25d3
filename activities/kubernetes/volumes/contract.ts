import { z } from 'zod';
import type { AttributesClasses } from '../../../contracts/ebs-volume-types.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Code } from '../../../errors/codes.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  anyNamespace,
  awsId,
  claimName,
  count,
  definition,
  identity,
  name,
  objectName,
  ofCluster,
  recoveryId,
  seconds,
  text,
} from '../../runtime/input-fields.ts';
import type { KubernetesObject, PersistentVolume, PersistentVolumeClaim } from '../api/objects.ts';
import type { ImportSnapshotInput } from '../csi-snapshots/contract.ts';
import { importSnapshot } from '../csi-snapshots/contract.ts';
import type {
  Consumer,
  HeldWorkload,
  HoldWorkloadInput,
  PauseInput,
  Reconciler,
  ReleasedWorkload,
  ReleaseWorkloadInput,
  ResumedReconcilers,
  WorkloadRef,
} from '../workloads/contract.ts';
import { reconcilerKinds } from '../workloads/contract.ts';

/** What holds or would hold a claim, as JSON: it passes through Temporal's history. Definitions carry no secret: no kind here has one. */
export interface ClaimFacts {
  readonly namespaceFound: boolean;
  readonly claim: ClaimState | null;
  /** The PersistentVolume that the claim names; or, when the claim is gone, the one whose claimRef names it. */
  readonly volume: VolumeState | null;
  readonly storageClass: StorageClassState | null;
  /** Absent if the PVC and its PV exist and neither names a VolumeAttributesClass. */
  readonly attributesClasses?: AttributesClasses;
  /** CSIDriver objects of the cluster, by name. */
  readonly csiDrivers: readonly string[];
  readonly consumers: readonly Consumer[];
  /** The other PVCs that its pods write to, sorted. Absent in what release 0.1.0 read. */
  readonly siblings?: readonly string[];
  readonly attachments: readonly AttachmentState[];
  readonly zones: readonly ZoneFit[];
  /** What the cluster last warned of for the claim and its pods, newest last; for people only. */
  readonly warnings: readonly string[];
}

export interface ClaimState {
  readonly uid: string;
  readonly phase: string;
  readonly volumeName: string | null;
  /** Deleted, but held by what still uses it. */
  readonly terminating: boolean;
  readonly createdAt: string | null;
  readonly requestBytes: number | null;
  readonly storageClassName: string | null;
  readonly accessModes: readonly string[];
  readonly volumeMode: 'Filesystem' | 'Block';
  /** Absent in what older workers read. */
  readonly finalizers?: readonly string[];
  /** Without what the API server owns (uid, resourceVersion, status, ...). */
  readonly definition: KubernetesObject;
}

export type VolumeSource =
  | { readonly kind: 'csi'; readonly driver: string; readonly handle: string }
  /** `handle` as written: `vol-...` or `aws://zone/vol-...`. */
  | { readonly kind: 'in-tree-ebs'; readonly handle: string }
  | { readonly kind: 'other'; readonly plugin: string };

export interface VolumeState {
  readonly name: string;
  readonly uid: string;
  readonly phase: string;
  readonly terminating: boolean;
  readonly source: VolumeSource;
  readonly reclaimPolicy: string;
  readonly zone: string | null;
  readonly capacityBytes: number | null;
  readonly claimUid: string | null;
  readonly finalizers: readonly string[];
  /** Recovery that made it, or null. */
  readonly madeByRecovery: string | null;
  readonly definition: KubernetesObject;
}

export interface StorageClassState {
  readonly name: string;
  readonly provisioner: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly bindingMode: string;
  readonly mountOptions: readonly string[];
}

export interface AttachmentState {
  readonly name: string;
  readonly node: string;
  readonly attached: boolean;
  readonly error: string | null;
}

export interface ZoneFit {
  readonly zone: string;
  readonly nodes: number;
  /** Nodes that take every consumer, their other volumes minded. */
  readonly fittingNodes: number;
  /** The same without minding other volumes. */
  readonly fittingAlone: number;
  readonly reasons: readonly string[];
}

/** Names here are Temporal activity types. */
export interface ClaimActivities {
  readClaimFacts(input: ReadClaimFactsInput): Promise<ClaimFacts>;
  readVolumeUsers(input: ReadVolumeUsersInput): Promise<VolumeUsers>;
  readClaimUse(input: ReadinessInput): Promise<ClaimUse>;
  /** What the API server says to the changes that a plan would make, and to those of its undos. */
  dryRunChanges(input: DryRunInput): Promise<DryRunOutcome>;
  holdWorkload(input: HoldWorkloadInput): Promise<HeldWorkload>;
  releaseWorkload(input: ReleaseWorkloadInput): Promise<ReleasedWorkload>;
  /** Returns those that exist. */
  pauseReconcilers(input: PauseInput): Promise<readonly string[]>;
  /** Which of them are no longer paused, and by which field manager; null if all are paused. */
  findRevertedPauses(input: PauseInput): Promise<string | null>;
  resumeReconcilers(input: PauseInput): Promise<ResumedReconcilers>;
  waitWorkloadQuiet(input: WaitQuietInput): Promise<string>;
  retainVolume(input: RetainVolumeInput): Promise<{ readonly former: string }>;
  restoreReclaimPolicy(input: RestoreReclaimPolicyInput): Promise<string>;
  swapPersistentVolume(input: SwapVolumeInput): Promise<SwappedVolume>;
  restorePersistentVolume(input: RestoreVolumeInput): Promise<string>;
  recreateClaim(input: RecreateClaimInput): Promise<RecreatedClaim>;
  restoreClaim(input: RestoreClaimInput): Promise<string>;
  waitClaimBound(input: WaitBoundInput): Promise<ClaimBinding>;
  waitWorkloadReady(input: WaitReadyInput): Promise<WorkloadReadiness>;
}

/** The claim as it is now, and the pods that use it. */
export interface ClaimUse {
  readonly binding: ClaimBinding | null;
  readonly readiness: WorkloadReadiness & { readonly missing: string | null };
}

export interface ReadClaimFactsInput {
  readonly cluster: string;
  readonly namespace: string;
  readonly claim: string;
}

export interface ReadVolumeUsersInput {
  readonly cluster: string;
  /** EBS volumes, `vol-...`. */
  readonly volumeIds: readonly string[];
  /** Instances that they are attached to. */
  readonly instanceIds: readonly string[];
}

/** A PersistentVolume that stands for one of the volumes. */
export interface VolumeUser {
  readonly volumeId: string;
  readonly name: string;
  readonly phase: string;
  readonly reclaimPolicy: string;
  readonly claim: { readonly namespace: string; readonly name: string } | null;
}

/** Who in the cluster uses given EBS volumes. */
export interface VolumeUsers {
  readonly objects: readonly VolumeUser[];
  /** Those of the instances that are nodes of this cluster. */
  readonly nodes: readonly { readonly instanceId: string; readonly name: string }[];
  /** Nodes that name no instance: an instance that is missing above may be one of them. */
  readonly nodesWithoutInstance: readonly string[];
  /** PersistentVolumes that could not be read, each with its reason: one of them may stand for the volume. */
  readonly skipped?: readonly string[];
}

/** The inputs that the steps and their undos will have; null for those that the plan does without. */
export interface DryRunInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly retain: RetainVolumeInput | null;
  readonly holds: readonly Pick<HoldWorkloadInput, 'workload' | 'reconcilers' | 'pod'>[];
  readonly importSnapshot: ImportSnapshotInput | null;
  readonly recreateClaim: RecreateClaimInput | null;
  readonly restoreClaim: RestoreClaimInput | null;
  readonly swap: SwapVolumeInput | null;
  readonly restoreVolume: RestoreVolumeInput | null;
}

export interface DryRunOutcome {
  /** Changes that the API server was asked about. */
  readonly asked: number;
  readonly refused: readonly { readonly change: string; readonly code: Code; readonly message: string }[];
  /** What the API server cannot say without doing it, and why. */
  readonly unanswered: readonly string[];
}

export interface RetainVolumeInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly name: string;
  readonly uid: string;
}

export interface RestoreReclaimPolicyInput {
  readonly cluster: string;
  readonly recoveryId: string;
  readonly name: string;
}

export interface RecreateClaimInput extends RecoveryIdentity {
  readonly cluster: string;
  /** The whole claim but for the recovery's marks. */
  readonly desired: PersistentVolumeClaim;
  /** Claim of the name that is deleted first (its spec cannot be changed); null when it is gone already. */
  readonly replaceUid: string | null;
  /** The pod that this recovery stopped. It still references the PVC, so PVC protection must be lifted for the deletion. */
  readonly heldPod?: string;
}

export interface RecreatedClaim {
  readonly uid: string;
  readonly alreadyThere: boolean;
}

export interface RestoreClaimInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly namespace: string;
  readonly name: string;
  /** The claim as it is recreated, naming its volume; null when there was none before the recovery. */
  readonly original: PersistentVolumeClaim | null;
  /** See `RecreateClaimInput`. */
  readonly heldPod?: string;
}

export interface SwapVolumeInput extends RecoveryIdentity {
  readonly cluster: string;
  /** Object that is replaced; null when there is none of the name. */
  readonly oldUid: string | null;
  /** The claim that must still be there; null when it is created later. */
  readonly claim: { readonly namespace: string; readonly name: string; readonly uid: string } | null;
  /** The whole new object but for the recovery's marks: a crash between deletion and creation loses nothing. */
  readonly desired: PersistentVolume;
  /** Reclaim policy that the old object had before the recovery, kept for people; null when it is not known. */
  readonly formerPolicy: string | null;
}

export interface SwappedVolume {
  readonly name: string;
  readonly uid: string;
  readonly alreadyThere: boolean;
}

export interface RestoreVolumeInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly name: string;
  /** The object as it was, or null when there was none before the recovery. */
  readonly original: PersistentVolume | null;
  readonly claim: { readonly namespace: string; readonly name: string };
}

export interface ClaimName {
  readonly cluster: string;
  readonly namespace: string;
  readonly claim: string;
}

export interface WaitQuietInput extends ClaimName {
  /** Null when the PersistentVolume is gone: then nothing can be attached through it. */
  readonly volumeName: string | null;
  /** Completed pods keep a claim from being deleted, but use nothing: they count only where the claim must go. */
  readonly completedPodsCount: boolean;
  readonly limitSeconds: number;
  /** The workloads that were stopped; absent in runs that began before it was asked for. */
  readonly workloads?: readonly (WorkloadRef & { readonly reconcilers?: readonly Reconciler[] })[];
  /** The StatefulSet pod that was stopped alone, and the recovery that stopped it. */
  readonly heldPod?: { readonly name: string; readonly recoveryId: string };
}

export interface WaitBoundInput extends ClaimName {
  /** Volume object that the claim must be bound to; null: whichever its driver makes. */
  readonly volumeName: string | null;
  readonly limitSeconds: number;
}

export interface ClaimBinding {
  readonly claimUid: string;
  readonly phase: string;
  readonly volumeName: string;
  readonly volumePhase: string;
  /** CSI handle or in-tree volume id. */
  readonly handle: string | null;
  /** VolumeSnapshot that the claim names as its source; absent in what older workers read. */
  readonly snapshotName?: string | null;
  /** The lineage annotation of the PV, else of the PVC. */
  readonly lineage?: string;
}

export interface AwaitedWorkload extends WorkloadRef {
  /** Pods that must be ready at least; more than the workload's own replicas are never asked for. */
  readonly minimumReady: number;
}

export interface WaitReadyInput extends ClaimName {
  readonly recoveryId: string;
  readonly workloads: readonly AwaitedWorkload[];
  readonly limitSeconds: number;
  /** Returns after so long while others hold the workload, to let their runs be looked at; null: waits for them to the limit. */
  readonly heldLimitSeconds: number | null;
  /** Other PVCs of the pod with their lost volumes. The wait ends early if no recovery replaces one of them. */
  readonly lostSiblings?: readonly { readonly claim: string; readonly volume: string | null }[];
}

export interface WorkloadReadiness {
  /** Ready pods that use the claim. */
  readonly pods: readonly string[];
  readonly detail: string;
  /** Recoveries that keep the workload from starting: then nothing is ready yet. */
  readonly heldBy: readonly RecoveryIdentity[];
  /** Set if only other replicas of the workloads are left to wait for. */
  readonly unreadyReplicas?: string;
  /** Another recovery has stopped one of those replicas. */
  readonly isReplicaHeld?: true;
}

export type ReadinessInput = Omit<WaitReadyInput, 'limitSeconds' | 'heldLimitSeconds' | 'lostSiblings'>;

const ofClaim = { ...ofCluster, namespace: name, claim: objectName } as const;
const workload = { kind: objectName, namespace: anyNamespace, name: objectName, uid: text } as const;
const awaited = z.array(z.object({ ...workload, minimumReady: count }));
const reconcilers = z.array(z.object({ kind: z.enum(reconcilerKinds), namespace: name, name: objectName }));
const volume = definition<PersistentVolume>();
const claim = definition<PersistentVolumeClaim>();

const pod = z.exactOptional(z.strictObject({ name: objectName, overridesBudget: z.boolean() }));
const heldPod = z.exactOptional(objectName);
const held = { workload: z.object(workload), reconcilers, pod } as const;
const holdWorkload = z.strictObject({ ...ofCluster, ...identity, ...held });
const pause = z.strictObject({ ...ofCluster, ...identity, reconcilers });
const retainVolume = z.strictObject({ ...ofCluster, ...identity, name: objectName, uid: text });
const swapVolume = z.strictObject({
  ...ofCluster,
  ...identity,
  oldUid: text.nullable(),
  claim: claimName.extend({ uid: text }).nullable(),
  desired: volume,
  formerPolicy: text.nullable(),
});
const restoreVolume = z.strictObject({
  ...ofCluster,
  ...identity,
  name: objectName,
  original: volume.nullable(),
  claim: claimName,
});
const recreateClaim = z.strictObject({
  ...ofCluster,
  ...identity,
  desired: claim,
  replaceUid: text.nullable(),
  heldPod,
});
const restoreClaim = z.strictObject({
  ...ofCluster,
  ...identity,
  namespace: name,
  name: objectName,
  original: claim.nullable(),
  heldPod,
});

export const claimInputs = inputsOf<ClaimActivities>()({
  readClaimFacts: z.strictObject(ofClaim),
  readVolumeUsers: z.strictObject({ ...ofCluster, volumeIds: z.array(awsId), instanceIds: z.array(awsId) }),
  readClaimUse: z.strictObject({ ...ofClaim, recoveryId, workloads: awaited }),
  dryRunChanges: z.strictObject({
    ...ofCluster,
    ...identity,
    retain: retainVolume.nullable(),
    holds: z.array(z.object(held)),
    importSnapshot: importSnapshot.nullable(),
    recreateClaim: recreateClaim.nullable(),
    restoreClaim: restoreClaim.nullable(),
    swap: swapVolume.nullable(),
    restoreVolume: restoreVolume.nullable(),
  }),
  holdWorkload,
  releaseWorkload: holdWorkload.extend({ unlessReverted: z.exactOptional(z.literal(true)) }),
  pauseReconcilers: pause,
  findRevertedPauses: pause,
  resumeReconcilers: pause,
  waitWorkloadQuiet: z.strictObject({
    ...ofClaim,
    volumeName: objectName.nullable(),
    completedPodsCount: z.boolean(),
    limitSeconds: seconds,
    workloads: z.exactOptional(z.array(z.object({ ...workload, reconcilers: z.exactOptional(reconcilers) }))),
    heldPod: z.exactOptional(z.strictObject({ name: objectName, recoveryId })),
  }),
  retainVolume,
  restoreReclaimPolicy: z.strictObject({ ...ofCluster, recoveryId, name: objectName }),
  swapPersistentVolume: swapVolume,
  restorePersistentVolume: restoreVolume,
  recreateClaim,
  restoreClaim,
  waitClaimBound: z.strictObject({ ...ofClaim, volumeName: objectName.nullable(), limitSeconds: seconds }),
  waitWorkloadReady: z.strictObject({
    ...ofClaim,
    recoveryId,
    workloads: awaited,
    limitSeconds: seconds,
    heldLimitSeconds: seconds.nullable(),
    lostSiblings: z.exactOptional(z.array(z.strictObject({ claim: objectName, volume: text.nullable() }))),
  }),
});
