/**
 * Copies Velero backups and their EBS snapshots to other regions and accounts, and lists and expires those copies.
 * Destinations come from the inventory, so no input can send data to another account.
 */

import { z } from 'zod';
import type { SavedRecord } from '../../contracts/restore-points/lineage-record.ts';
import type { Candidate } from '../../contracts/restore-points/select.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import {
  anyNamespace,
  awsId,
  count,
  name,
  objectName,
  ofCluster,
  recoveryId,
  region,
  sha256,
  text,
} from '../runtime/input-fields.ts';

const time = z.iso.datetime();
const short = z.string().max(2_048);
const pvc = { namespace: anyNamespace, claim: objectName } as const;

const copiedVolume = z.object({
  ...pvc,
  /** The PV's name. */
  volume: objectName,
  method: z.enum(['native-snapshot', 'csi-snapshot']),
  /** The ID in Velero's files. */
  sourceSnapshotId: awsId,
  /** The volume that it was taken of. Manifests of release 0.3.0 lack it. */
  sourceVolumeId: awsId.optional(),
  /** The copy in the destination. */
  snapshotId: awsId,
  /** When the source snapshot started: the time of the data. */
  takenAt: time,
  sizeGiB: count,
  /** Of the source volume; null if it is unknown. */
  zone: short.nullable(),
  volumeType: short.nullable(),
  iops: count.nullable(),
  /** The key of the copy. */
  kmsKeyId: short.nullable(),
});

const copiedFile = z.object({
  /** In `<prefix>/backups/<backup>/`. */
  name: short,
  bytes: count,
  /** Manifests of release 0.4.0 and earlier lack these two. */
  versionId: short.optional(),
  sha256: sha256.optional(),
});

/**
 * Stored at `manifests/<cluster>/<backup>.json` after everything that it names, with an HMAC if there are codec keys. Without it, a copy is
 * unfinished. Only its first version counts.
 */
export const manifestSchema = z.object({
  version: z.literal(1),
  cluster: name,
  policy: name,
  backup: objectName,
  /** Velero's phase. */
  phase: z.enum(['Completed', 'PartiallyFailed']),
  /** When the backup started: the time of the data. */
  takenAt: time,
  copiedAt: time,
  lockedUntil: time.nullable(),
  source: z.object({ accountId: short, region }),
  /** The namespaces of which the backup has objects. */
  namespaces: z.array(name).max(20_000),
  files: z.array(copiedFile).max(100),
  volumes: z.array(copiedVolume).max(20_000),
  /** PVCs in the backup whose data is not in the copy. With `notBackedUp`, it is not in the original either. */
  omitted: z.array(z.object({ ...pvc, reason: short, notBackedUp: z.exactOptional(z.literal(true)) })).max(20_000),
});

export type OffsiteManifest = Input<typeof manifestSchema>;
export type CopiedFile = OffsiteManifest['files'][number];
export type CopiedVolume = OffsiteManifest['volumes'][number];

/** `region`, `bucket` and `prefix` are a Velero `BackupStore`. */
export interface OffsiteLocation {
  /** Identifies the destination in activity inputs. */
  readonly destination: string;
  readonly accountId: string;
  readonly region: string;
  readonly bucket: string;
  readonly prefix: string;
}

export interface OffsiteCopy extends OffsiteManifest {
  readonly location: OffsiteLocation;
  /** Files and snapshots of the manifest that are missing or unusable now. Empty if the copy is intact. */
  readonly damage: readonly string[];
  /** Its files that were hidden or overwritten, and whose own versions remain. Absent if there are none. */
  readonly tampering?: readonly string[];
}

/** What a destination knows of a PVC, as `namespace/name`. */
export interface CopiedHistory {
  readonly pvc: string;
  readonly record: SavedRecord;
  readonly points: readonly Candidate[];
}

export interface OffsiteCopySummary
  extends Pick<OffsiteCopy, 'location' | 'policy' | 'backup' | 'phase' | 'takenAt' | 'copiedAt' | 'lockedUntil'> {
  readonly volumeCount: number;
  /** PVCs whose data is in the original backup only. */
  readonly omittedCount: number;
  /** The time of the newest snapshot, or of the backup if it has none. */
  readonly newestDataAt: string;
  readonly isIntact: boolean;
  readonly isTampered?: true;
}

export interface OffsiteListing {
  /** How many destinations the inventory has for the cluster. */
  readonly destinations: number;
  /** Newest data first: the newest 1,000, and each policy's newest. */
  readonly copies: readonly OffsiteCopySummary[];
  /** Destinations and manifests that could not be read. They may hold more copies. */
  readonly unread: readonly string[];
  /** What someone else has hidden, overwritten or forged, by destination. Absent if there is nothing. */
  readonly tampering?: Readonly<Record<string, readonly string[]>>;
}

/** An off-site snapshot as a restore point of its PVC. */
export interface OffsiteVolume
  extends Pick<CopiedVolume, 'namespace' | 'claim' | 'snapshotId' | 'sourceSnapshotId' | 'takenAt' | 'sizeGiB'>,
    Pick<OffsiteLocation, 'accountId' | 'region'>,
    Pick<OffsiteCopy, 'backup' | 'lockedUntil'> {
  /** Why the copy of its backup is not intact, or null. */
  readonly damage: string | null;
}

export interface OffsiteSurvey extends OffsiteListing {
  /** The newest few of each PVC. */
  readonly volumes: readonly OffsiteVolume[];
  readonly omitted: number;
}

/** A destination of one policy. */
export interface OffsiteTarget {
  readonly destination: string;
  readonly region: string;
  /** Null: the account of the worker. */
  readonly accountId: string | null;
  readonly ttlHours: number;
  readonly lockDays: number | null;
  /** Set if the copies are time-based. */
  readonly completionMinutes?: number;
  /** The backups that the next run copies, newest first. */
  readonly uncopied: readonly string[];
  /** Why EBS copies whole snapshots instead of their changed blocks; absent if it need not. */
  readonly fullCopies?: 'first' | 'aws-managed-key';
  /** Why copies will fail, or null. */
  readonly problem: string | null;
}

export interface CopyProgress {
  readonly total: number;
  readonly pending: number;
  readonly failed: number;
  /** At most 20. */
  readonly failures: readonly string[];
}

export interface Expiry {
  readonly deleted: number;
  /** Copies that were due, each with the reason why it remains. */
  readonly kept: readonly string[];
}

type InputOf<Name extends keyof typeof offsiteInputs> = Input<(typeof offsiteInputs)[Name]>;

export interface OffsiteActivities {
  /** Like `listOffsiteCopies`, with only the newest copies, and with their snapshots. */
  surveyOffsiteCopies(input: InputOf<'surveyOffsiteCopies'>): Promise<OffsiteSurvey>;
  readOffsiteTargets(input: InputOf<'readOffsiteTargets'>): Promise<readonly OffsiteTarget[]>;
  /** Creates the default bucket, or checks the configured one. */
  prepareOffsiteBucket(input: InputOf<'prepareOffsiteBucket'>): Promise<Pick<OffsiteTarget, 'uncopied'>>;
  /** Works for up to a minute. Call it until nothing is pending. */
  copyOffsiteSnapshots(input: InputOf<'copyOffsiteSnapshots'>): Promise<CopyProgress>;
  /** Copies Velero's files, locks the copy and writes its manifest. */
  finishOffsiteCopy(input: InputOf<'finishOffsiteCopy'>): Promise<void>;
  /** Stops sharing snapshots with the destination, and deletes those that were re-encrypted for it. */
  releaseOffsiteSource(input: InputOf<'releaseOffsiteSource'>): Promise<{ readonly released: number }>;
  /** Deletes the unfinished copies of a run. */
  discardOffsiteCopies(input: InputOf<'discardOffsiteCopies'>): Promise<Expiry>;
  expireOffsiteCopies(input: InputOf<'expireOffsiteCopies'>): Promise<Expiry>;
  /** Calls only the destinations, with their own credentials. `cluster` is the source. */
  listOffsiteCopies(input: InputOf<'listOffsiteCopies'>): Promise<OffsiteListing>;
  /** Calls only the destination. Throws `not-found`. */
  readOffsiteCopy(
    input: InputOf<'readOffsiteCopy'>,
  ): Promise<OffsiteCopy & { readonly histories?: readonly CopiedHistory[] }>;
  /** Makes the pinned versions of a copy's files current again, because Velero reads no others. Returns how many it wrote. */
  reinstateOffsiteFiles(input: InputOf<'reinstateOffsiteFiles'>): Promise<number>;
  /** Tells every destination which data the cluster's recoveries have abandoned. Returns the policies that have copies. */
  markOffsiteCopies(
    input: InputOf<'markOffsiteCopies'>,
  ): Promise<{ readonly policies: readonly string[]; readonly failures: readonly string[] }>;
}

const place = { ...ofCluster, policy: name, destination: text } as const;

export const offsiteInputs = {
  surveyOffsiteCopies: z.strictObject(ofCluster),
  /** With `namespaces`, a PVC in them that cannot be copied is a `problem`. */
  readOffsiteTargets: z.strictObject({
    ...ofCluster,
    policy: name,
    namespaces: z.exactOptional(z.array(name).readonly()),
  }),
  prepareOffsiteBucket: z.strictObject(place),
  copyOffsiteSnapshots: z.strictObject({ ...place, backup: objectName, recoveryId }),
  finishOffsiteCopy: z.strictObject({ ...place, backup: objectName }),
  releaseOffsiteSource: z.strictObject({ ...place, keepsPending: z.exactOptional(z.literal(true)) }),
  discardOffsiteCopies: z.strictObject({ ...place, recoveryId }),
  expireOffsiteCopies: z.strictObject(place),
  listOffsiteCopies: z.strictObject({
    ...ofCluster,
    /** Only copies that have objects of all these namespaces. */
    namespaces: z.exactOptional(z.array(name)),
    /** Only these destinations, by ID. A restore must not wait for one in a lost region. */
    destinations: z.exactOptional(z.array(text)),
    /** Also lists the copy of this backup, or the newest ones before this time, however many are newer. */
    reaching: z.exactOptional(text),
  }),
  readOffsiteCopy: z.strictObject({
    ...ofCluster,
    destination: text,
    backup: objectName,
    withHistories: z.exactOptional(z.literal(true)),
  }),
  reinstateOffsiteFiles: z.strictObject({ ...ofCluster, destination: text, backup: objectName }),
  markOffsiteCopies: z.strictObject({ ...ofCluster, recoveryId }),
};
