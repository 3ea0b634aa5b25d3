import type {
  CreateVolumeInput,
  CreationRehearsal,
  SnapshotFetch,
  SnapshotSearchResult,
  VolumeFacts,
  VolumeSearchResult,
} from '../../../activities/aws/ec2/contract.ts';
import type { MirroredPool } from '../../../activities/backup-tools/contract.ts';
import type {
  KubernetesDefinition,
  PersistentVolume,
  PersistentVolumeClaim,
} from '../../../activities/kubernetes/api/objects.ts';
import type { ClusterSnapshots, ImportSnapshotInput } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ClaimFacts, DryRunOutcome, VolumeUsers } from '../../../activities/kubernetes/volumes/contract.ts';
import type { PodHold, Reconciler, WorkloadRef } from '../../../activities/kubernetes/workloads/contract.ts';
import type { ClaimCopies, Staging, StagingState } from '../../../activities/volume-staging/contract.ts';
import type { VolumeAttributes } from '../../../contracts/ebs-volume-types.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { RevertMemory } from '../../shared/volumes/paused-workloads.ts';
import type { VolumeObjectPlan } from '../../shared/volumes/volume-object.ts';
import type { Lineage } from './lineage/record.ts';

/** Everything that `decide` looks at. */
export interface RebindFacts {
  readonly cluster: ClaimFacts;
  /** Definitions that an earlier recovery saved; read only when the claim or its PersistentVolume is gone. */
  readonly saved: readonly KubernetesDefinition[];
  /** When they were saved; what is younger may have replaced what they name. */
  readonly savedAt?: string | null;
  /** Where they lie, when nothing proves that a recovery saved them. */
  readonly savedByAnybody?: string;
  /** EBS volume behind the claim, or null when it is no EBS volume or its id is not known. */
  readonly ec2Volume: VolumeFacts | null;
  /** How the volume's id came to be known. */
  readonly volumeIdBasis: 'PersistentVolume' | 'saved definition' | 'snapshot' | null;
  /** Every volume that some record connects with the claim; absent when the driver is not EBS. */
  readonly volumes?: VolumeSearchResult;
  /** Who in the cluster uses those that are alive; absent when none is. */
  readonly volumeUsers?: VolumeUsers;
  /** Null when the driver is not EBS. */
  readonly ec2Snapshots: SnapshotSearchResult | null;
  /** Copies in other regions, one answer a region; absent where the inventory names none. */
  readonly copies?: readonly SnapshotSearchResult[];
  readonly clusterSnapshots: ClusterSnapshots;
  /** The facts of the pod's other PVCs, as far as they could be read; only if data is restored. */
  readonly siblings?: readonly { readonly claim: string; readonly facts: RebindFacts }[];
  /** What backup tools hold of the claim; absent in runs that began before sources were compared. */
  readonly tools?: ClaimCopies;
  /** Set by the decision itself, to plan with snapshots as they would be once fetched. */
  readonly fetched?: SnapshotSearchResult;
  /** Zones with Fast Snapshot Restore for the chosen snapshot; absent where that is not known. */
  readonly fastZones?: readonly string[];
  /** What the worker lacks to restore the chosen copy of a tool. */
  readonly missingRights?: readonly string[];
  /** Absent unless the claim lies on Ceph RBD. */
  readonly mirrors?: readonly MirroredPool[];
  /** What could not be read and was left out, one line each. */
  readonly unread?: readonly string[];
  /** What EC2 would say to the creation that the other facts lead to; absent where they lead to none. */
  readonly rehearsal?: CreationRehearsal;
  /** What the API server would say to the changes of the plan that the other facts lead to; absent where they lead to none. */
  readonly dryRun?: DryRunOutcome;
}

/** A workload that is stopped while its volume is exchanged. */
export interface HeldWorkloadPlan {
  readonly workload: WorkloadRef;
  readonly reconcilers: readonly Reconciler[];
  /** Replicas that come back; null where the kind has none. */
  readonly replicas: number | null;
  readonly minimumReady: number;
  /** Set if only this pod of a StatefulSet is restarted. */
  readonly pod?: PodHold;
}

/** Where the data comes from. */
export type DataSource =
  | {
      readonly kind: 'ebs-snapshot';
      readonly volume: Omit<CreateVolumeInput, 'recoveryId' | 'workflowId' | 'attempt' | 'region'>;
      /** Absent where the snapshot can be used as it is. */
      readonly fetch?: SnapshotFetch;
    }
  /** The volume is there; only its claim or its PersistentVolume is gone. */
  | { readonly kind: 'ebs-volume'; readonly volumeId: string }
  | {
      readonly kind: 'csi-snapshot';
      readonly snapshot: Pick<ImportSnapshotInput, 'driver' | 'snapshotHandle' | 'sourceVolumeMode' | 'snapshotClass'>;
      /** With `WaitForFirstConsumer` the claim is bound only once a pod asks for it. */
      readonly boundBeforeStart: boolean;
    }
  | { readonly kind: 'tool-copy'; readonly label: string; readonly staging: Staging; readonly seconds: number };

export interface DatabasePlan {
  readonly kind: string;
  readonly container: string;
}

/** What all routes need. */
interface CommonWork {
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
  readonly namespace: string;
  readonly claim: string;
  /** Uid of the claim that stays; null when it is recreated. */
  readonly claimUid: string | null;
  /** The claim as the undo creates it; null when there was none, or it was being deleted. */
  readonly undoClaim: PersistentVolumeClaim | null;
  readonly oldVolume: {
    readonly name: string;
    readonly uid: string;
    readonly reclaimPolicy: string;
    readonly definition: PersistentVolume;
  } | null;
  readonly workloads: readonly HeldWorkloadPlan[];
  readonly save: readonly KubernetesDefinition[];
  readonly database: DatabasePlan | null;
  /** When the snapshot was begun; `now` where the volume itself is bound again. */
  readonly dataFrom: string | 'now' | 'unknown';
  /** The type and performance that the PVC requests for a new EBS volume; absent if it requests none. */
  readonly attributes?: VolumeAttributes;
  /** Written on the new PV or PVC; absent if there is nothing to record. */
  readonly lineage?: Lineage;
  /** Other PVCs of the pod that still need a recovery, each with its lost volume and the snapshot that matches this one. */
  readonly lostSiblings?: readonly {
    readonly claim: string;
    readonly volume: string | null;
    readonly snapshot: string | null;
  }[];
  /** Identifies the reasons why the data may be inconsistent or unwanted, for the plan hash. */
  readonly dataRisks?: readonly string[];
}

interface NewClaim {
  readonly desired: PersistentVolumeClaim;
  /** Uid of the claim that it takes the place of; null when there is none. */
  readonly replaceUid: string | null;
}

/** Through EC2: a volume, and the PersistentVolume that stands for it, are put under the claim. */
export interface EbsWork extends CommonWork {
  /** Null when the claim stays. */
  readonly newClaim: NewClaim | null;
  readonly volumeObject: VolumeObjectPlan;
  readonly source: Extract<DataSource, { kind: 'ebs-snapshot' | 'ebs-volume' }>;
}

/** Through a snapshot of the cluster: a new claim names it, and the driver makes volume and PersistentVolume. */
export interface SnapshotWork extends CommonWork {
  readonly newClaim: NewClaim;
  readonly volumeObject: null;
  readonly source: Extract<DataSource, { kind: 'csi-snapshot' }>;
}

/** Through a backup tool: it fills a volume in a scratch namespace, which a new claim takes over. */
export interface CopyWork extends Omit<SnapshotWork, 'source'> {
  readonly source: Extract<DataSource, { kind: 'tool-copy' }>;
  /** The old PersistentVolume, where EC2 proves its volume lost. */
  readonly lostVolume: string | null;
}

export function isCopyWork(work: RebindWork): work is CopyWork {
  return work.source.kind === 'tool-copy';
}

/** All that the steps need, by the route; JSON, and stable while the plan waits for its approval. */
export type RebindWork = EbsWork | SnapshotWork | CopyWork;

/** What the steps learn. */
export interface RebindMemory extends RevertMemory {
  /** Counts up when EC2 gave a volume up: its client token is burnt. */
  attempt: number;
  /** EBS id or CSI handle of the volume that the claim is bound to in the end; of a local volume, the name of its PersistentVolume. */
  volumeId: string | null;
  /** Claim that was created, or the surviving one. */
  claimUid: string | null;
  volumeName: string | null;
  snapshotName: string | null;
  definitionsUri: string | null;
  /** A pod may have started since the workloads were stopped, so they are stopped again before each further change. */
  isStopUnsure?: true;
  /** The snapshot that was fetched: the copy, where one was made. */
  fetchedId?: string;
  /** How the restore by a tool ended. */
  staged?: StagingState;
}

/** What every effect on the cluster carries. */
export function identityOf({ cluster }: RebindWork, { recoveryId, workflowId }: RecoveryIdentity) {
  return { cluster, recoveryId, workflowId };
}

export function claimTarget({ namespace, claim }: RebindWork): string {
  return `claim ${namespace}/${claim}`;
}

/** `pvc-<uid>`, as provisioners name what they make: no two PersistentVolumes ever share it. */
export function isGeneratedName(value: string): boolean {
  return /^pvc-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/.test(value);
}
