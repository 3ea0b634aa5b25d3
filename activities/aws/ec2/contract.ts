import { z } from 'zod';
import type { attachmentStates, snapshotStates, volumeStates } from '../../../contracts/aws-states.ts';
import type { SnapshotMaker } from '../../../contracts/backup-tools.ts';
import type { Code } from '../../../errors/codes.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  awsId,
  claimName,
  count,
  identity,
  labels,
  name,
  objectName,
  region,
  seconds,
  text,
  texts,
} from '../../runtime/input-fields.ts';

/**
 * What the EC2 system returns and takes. Plain JSON: these shapes pass through Temporal's history.
 * Times are ISO 8601 in UTC, sizes GiB, throughput MiB/s.
 */

/** Where an answer came from. "Not found" proves a loss only if account and region are those that the volume lived in. */
export interface AwsVantage {
  readonly accountId: string;
  readonly region: string;
}

/** EC2's volume states. `missing` is ours: EC2 answered InvalidVolume.NotFound. An unknown word of EC2 becomes `unknown`. */
export type VolumeState = keyof typeof volumeStates | 'missing' | 'unknown';

export interface VolumeAttachment {
  readonly instanceId: string;
  readonly device: string;
  readonly state: keyof typeof attachmentStates | 'unknown';
  readonly attachedAt: string | null;
}

/** Type and performance, which a snapshot does not hold. Null where EC2 did not say. */
export interface VolumeShape {
  readonly type: string;
  readonly iops: number | null;
  readonly throughputMiBps: number | null;
  readonly sizeGiB: number;
  readonly encrypted: boolean;
  readonly kmsKeyId: string | null;
  /** Whether several instances may attach it at once; absent in what older workers read. */
  readonly multiAttach?: boolean;
}

export interface VolumeFacts {
  readonly volumeId: string;
  readonly state: VolumeState;
  readonly vantage: AwsVantage;
  /** EC2's own words when the state is `missing`, for the record of the proof. */
  readonly notFoundMessage: string | null;
  /** Null when the volume is missing. */
  readonly shape: VolumeShape | null;
  readonly zone: string | null;
  readonly createdAt: string | null;
  /** Snapshot that the volume was made from, or null. */
  readonly sourceSnapshotId: string | null;
  readonly attachments: readonly VolumeAttachment[];
  readonly tags: Readonly<Record<string, string>>;
  /**
   * Whether every block was fetched from the snapshot. `available` is not `initialized`: until then first reads are slow.
   * `unknown` where EC2 does not report it.
   */
  readonly initialization: VolumeInitialization;
  /** Absent if the status check found nothing, or does not apply. Only `readVolume` and `waitVolumeAvailable` report it. */
  readonly health?: VolumeHealth;
}

/** A finding of DescribeVolumeStatus. An impaired volume stays `available` or `in-use`. `unreadable`: the call failed. */
export interface VolumeHealth {
  readonly status: 'impaired' | 'warning' | 'unreadable';
  readonly isIoDisabled: boolean;
  /** The checks that did not pass and the events, or the error. */
  readonly detail: string;
}

export interface VolumeInitialization {
  readonly state: 'initialized' | 'initializing' | 'unknown';
  /** 0-100, or null where EC2 does not report it. */
  readonly progressPercent: number | null;
}

/** Which record connects a volume with the claim; several may. `named` = the operator named its id. */
export type VolumeMatch = 'named' | 'known-id' | 'created-for-pv' | 'created-for-claim';

/** A volume that may be the claim's own. */
export interface VolumeCandidate extends VolumeFacts {
  /** Cluster names that its tags carry; empty = unknown. */
  readonly clusters: readonly string[];
  /** Never empty. */
  readonly matches: readonly VolumeMatch[];
}

/** Everything by which volumes of a claim can be known. */
export interface VolumeSearch {
  readonly region: string;
  readonly claim: { readonly namespace: string; readonly name: string };
  /** PersistentVolumes that the claim has or had. */
  readonly pvNames: readonly string[];
  /** Volumes that a PersistentVolume, a saved definition or a snapshot of the claim names; handles of CSI and in-tree alike. */
  readonly volumeIds: readonly string[];
  /** Volume that the operator named. */
  readonly volumeId?: string | null;
}

export interface VolumeSearchResult {
  readonly vantage: AwsVantage;
  /** Newest first, in every state. */
  readonly candidates: readonly VolumeCandidate[];
}

/** Why a snapshot may belong to the claim; several may hold at once. `named` = the operator named its id. */
export type SnapshotMatch =
  | 'named'
  | 'volume-id'
  /** AWS Backup names the volume as its source; copies in other regions keep that. */
  | 'backed-up-volume'
  | 'csi-snapshot-handle'
  | 'created-for-claim'
  | 'created-for-pv'
  | 'velero-pv';

export type SnapshotState = keyof typeof snapshotStates | 'missing' | 'unknown';

/** A snapshot as EC2 describes it. */
export interface SnapshotFacts {
  readonly snapshotId: string;
  readonly state: SnapshotState;
  readonly progressPercent: number | null;
  readonly ownerAccountId: string;
  readonly startedAt: string | null;
  readonly completedAt: string | null;
  /** Volume that it was taken of. CopySnapshot results carry an arbitrary id here. */
  readonly volumeId: string | null;
  readonly sizeGiB: number;
  readonly encrypted: boolean;
  readonly kmsKeyId: string | null;
  readonly description: string;
  readonly tags: Readonly<Record<string, string>>;
  /** `archive` needs a restore of hours before it can be used. */
  readonly storageTier: 'standard' | 'archive' | 'unknown';
}

export interface SnapshotCandidate extends SnapshotFacts {
  readonly region: string;
  /** Cluster names that its tags carry (`kubernetes.io/cluster/<name>`, `KubernetesCluster`, EKS's); empty = unknown. */
  readonly clusters: readonly string[];
  /** Backup of Velero that made it, or null. */
  readonly veleroBackup: string | null;
  /** Never empty. */
  readonly matches: readonly SnapshotMatch[];
}

/** What is known of the claim whose snapshots are sought. Every given field adds a search; none given is an error. */
export interface SnapshotSearch {
  readonly region: string;
  /** Old handle, `vol-...`, from either CSI or in-tree (`aws://zone/vol-...` is accepted). */
  readonly volumeId?: string | null;
  readonly pvName?: string | null;
  readonly claim?: { readonly namespace: string; readonly name: string } | null;
  /** Handles of VolumeSnapshotContents that the cluster knows for this claim. */
  readonly snapshotHandles?: readonly string[];
  /** Snapshot that the operator named; may be owned by another account, which the candidate then shows. */
  readonly snapshotId?: string | null;
  /** Accounts whose shared snapshots are named. They may have many: ask for them alone, so that nothing else waits. */
  readonly sharedBy?: readonly string[];
}

export interface SnapshotSearchResult {
  readonly vantage: AwsVantage;
  /** Newest first (by `startedAt`); in every state, so that the reason for refusing one can be given. */
  readonly candidates: readonly SnapshotCandidate[];
  /** Named or known ids that EC2 does not know here. */
  readonly missing: readonly string[];
  /**
   * What other accounts share, the newest ten of the 5,000 that EC2 lists first: whose volumes they are of is not told, because tags are not shared.
   * Absent where nobody asked.
   */
  readonly shared?: readonly SnapshotFacts[];
}

export interface SnapshotSurveyInput {
  readonly region: string;
  /** At most 400 in one call: the answer must fit into one message of Temporal. */
  readonly volumeIds: readonly string[];
  /** That other records name: their volume may be gone, and a CSI driver writes no claim on them. */
  readonly snapshotIds: readonly string[];
  /** At most 1,000, whose claims are looked for by tags, whether or not their volumes are still known. */
  readonly namespaces: readonly string[];
}

export interface SurveyedSnapshot
  extends Pick<
    SnapshotFacts,
    'snapshotId' | 'state' | 'progressPercent' | 'ownerAccountId' | 'startedAt' | 'volumeId' | 'sizeGiB' | 'storageTier'
  > {
  readonly maker: SnapshotMaker;
  /** Whether `startedAt` says when it was copied: its data is older. */
  readonly isCopy: boolean;
  /** That its tags name. */
  readonly claim: { readonly namespace: string; readonly name: string } | null;
  /** Cluster names that its tags carry; empty = unknown. */
  readonly clusters: readonly string[];
}

export interface SnapshotSurvey {
  readonly vantage: AwsVantage;
  /** The newest of each volume, and the newest that can be used; newest first. */
  readonly snapshots: readonly SurveyedSnapshot[];
  readonly omitted: number;
  /** Of the ids that were asked for, those that EC2 does not know here. */
  readonly missing: readonly string[];
  /** Volumes that are there and that a recovery made of one of the snapshots. */
  readonly restored: readonly { readonly snapshotId: string; readonly recoveryId: string }[];
}

export interface CreateVolumeInput {
  readonly region: string;
  readonly recoveryId: string;
  readonly workflowId: string;
  /** Counts up from 1 whenever a volume ended in `error`: a failed creation burns its client token for about 12 hours. */
  readonly attempt: number;
  readonly pvName: string;
  readonly snapshotId: string;
  readonly zone: string;
  readonly sizeGiB: number;
  readonly type: string;
  /** Left to EC2's default of the type when null. */
  readonly iops?: number | null;
  readonly throughputMiBps?: number | null;
  readonly encrypted: boolean;
  /** Null: the key of the snapshot, or the account's default. */
  readonly kmsKeyId?: string | null;
  /** Several instances may attach the volume at once; EC2 allows it for io1 and io2. */
  readonly multiAttach?: boolean;
  /** 100-300; null = no paid initialization rate. */
  readonly initializationRateMiBps?: number | null;
  /** EC2 Name tag. */
  readonly name: string;
  /** Tags of the old volume or snapshot worth keeping; those that would confuse the CSI driver or EC2 are dropped. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Which data earlier rollbacks gave up. Never dropped in favour of `tags`. */
  readonly lineageTags?: Readonly<Record<string, string>>;
}

/** `refused` holds what a person must fix first; what passes by itself (throttling, an outage) is thrown and tried again. */
export type CreationRehearsal =
  | { readonly outcome: 'accepted' }
  | { readonly outcome: 'refused'; readonly code: Code; readonly message: string };

export interface CreatedVolume {
  readonly volumeId: string;
  readonly state: VolumeState;
  readonly zone: string;
  readonly attempt: number;
  /** True when an earlier try of this very step had made it already. */
  readonly alreadyThere: boolean;
}

export interface WaitVolumeInput {
  readonly region: string;
  readonly volumeId: string;
  /** Seconds until `not-yet` is thrown. */
  readonly limitSeconds: number;
}

/** How a creation ended. `failed` is a result, because the next attempt is the workflow's decision. */
export type VolumeSettled =
  | { readonly outcome: 'available'; readonly volume: VolumeFacts }
  | {
      readonly outcome: 'failed';
      readonly state: 'error' | 'missing' | 'deleting' | 'deleted';
      readonly volume: VolumeFacts;
    };

export interface DeleteRecoveryVolumeInput {
  readonly region: string;
  readonly recoveryId: string;
  readonly workflowId: string;
  /** Volume to delete; or null to delete all that this recovery made for the PV (and attempt, if given). */
  readonly volumeId: string | null;
  readonly pvName: string;
  readonly attempt?: number;
}

export interface DeletedVolumes {
  readonly deleted: readonly string[];
  readonly alreadyGone: readonly string[];
}

/** What must happen to a snapshot before a volume can be made of it. */
export type SnapshotFetch =
  | { readonly kind: 'unarchive'; readonly snapshotId: string }
  | {
      readonly kind: 'copy';
      readonly snapshotId: string;
      readonly fromRegion: string;
      readonly encrypted: boolean;
      /** Null: the default key of the account. */
      readonly kmsKeyId: string | null;
    };

export interface FetchInput extends Pick<CreateVolumeInput, 'region' | 'recoveryId' | 'workflowId' | 'pvName'> {
  readonly fetch: SnapshotFetch;
}

export interface SnapshotName {
  readonly region: string;
  readonly snapshotId: string;
}

/** Names here are Temporal activity types. */
export interface Ec2Activities {
  /** A missing volume is an answer (`state: 'missing'`), not an error. Also used to verify a recovered volume. */
  readVolume(input: { readonly region: string; readonly volumeId: string }): Promise<VolumeFacts>;
  /** Volumes that any record connects with the claim: those that are there, whatever the cluster still knows of them. */
  findVolumes(input: VolumeSearch): Promise<VolumeSearchResult>;
  findSnapshots(input: SnapshotSearch): Promise<SnapshotSearchResult>;
  /** The snapshots of many volumes at once, whoever made them. */
  surveySnapshots(input: SnapshotSurveyInput): Promise<SnapshotSurvey>;
  /** What EC2 would answer to the creation (permission, zone, type, snapshot), without making anything. */
  rehearseCreateVolume(input: CreateVolumeInput): Promise<CreationRehearsal>;
  /** Zones in which Fast Snapshot Restore is enabled for it. */
  findFastRestores(input: SnapshotName): Promise<readonly string[]>;
  rehearseSnapshotFetch(input: FetchInput): Promise<CreationRehearsal>;
  /** Returns the snapshot to wait for: the copy, or the same one. */
  startSnapshotFetch(input: FetchInput): Promise<string>;
  waitSnapshotFetched(input: SnapshotName & { readonly limitSeconds: number }): Promise<void>;
  /** Returns those that were deleted. */
  deleteSnapshotCopies(input: Omit<FetchInput, 'fetch'>): Promise<readonly string[]>;
  createVolumeFromSnapshot(input: CreateVolumeInput): Promise<CreatedVolume>;
  waitVolumeAvailable(input: WaitVolumeInput): Promise<VolumeSettled>;
  deleteRecoveryVolume(input: DeleteRecoveryVolumeInput): Promise<DeletedVolumes>;
}

const id = z.exactOptional(awsId.nullable());
const number = z.exactOptional(count.nullable());

const createVolume = z.strictObject({
  region,
  ...identity,
  attempt: count,
  pvName: objectName,
  snapshotId: awsId,
  zone: text,
  sizeGiB: count,
  type: text,
  iops: number,
  throughputMiBps: number,
  encrypted: z.boolean(),
  kmsKeyId: z.exactOptional(text.nullable()),
  multiAttach: z.exactOptional(z.boolean()),
  initializationRateMiBps: number,
  name: text,
  tags: z.exactOptional(labels),
  lineageTags: z.exactOptional(labels),
});

const madeFor = z.strictObject({ region, ...identity, pvName: objectName });
const fetchSnapshot = madeFor.extend({
  fetch: z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.literal('unarchive'), snapshotId: awsId }),
    z.strictObject({
      kind: z.literal('copy'),
      snapshotId: awsId,
      fromRegion: region,
      encrypted: z.boolean(),
      kmsKeyId: text.nullable(),
    }),
  ]),
});

export const ec2Inputs = inputsOf<Ec2Activities>()({
  readVolume: z.strictObject({ region, volumeId: awsId }),
  findVolumes: z.strictObject({ region, claim: claimName, pvNames: texts, volumeIds: texts, volumeId: id }),
  findSnapshots: z.strictObject({
    region,
    volumeId: id,
    pvName: z.exactOptional(objectName.nullable()),
    claim: z.exactOptional(claimName.nullable()),
    snapshotHandles: z.exactOptional(texts),
    snapshotId: id,
    sharedBy: z.exactOptional(texts),
  }),
  surveySnapshots: z.strictObject({
    region,
    volumeIds: z.array(awsId).max(400),
    snapshotIds: texts,
    namespaces: z.array(name).max(1_000),
  }),
  findFastRestores: z.strictObject({ region, snapshotId: awsId }),
  rehearseSnapshotFetch: fetchSnapshot,
  startSnapshotFetch: fetchSnapshot,
  waitSnapshotFetched: z.strictObject({ region, snapshotId: awsId, limitSeconds: seconds }),
  deleteSnapshotCopies: madeFor,
  rehearseCreateVolume: createVolume,
  createVolumeFromSnapshot: createVolume,
  waitVolumeAvailable: z.strictObject({ region, volumeId: awsId, limitSeconds: seconds }),
  deleteRecoveryVolume: z.strictObject({
    region,
    ...identity,
    volumeId: awsId.nullable(),
    pvName: objectName,
    attempt: z.exactOptional(count),
  }),
});
