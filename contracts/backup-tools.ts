/** What else than Velero and EBS saves volumes of a cluster, as far as the cluster itself knows it. */
export const backupTools = {
  'volume-snapshots': 'VolumeSnapshots',
  snapscheduler: 'SnapScheduler',
  'rook-ceph': 'Rook Ceph',
  'kasten-k10': 'Kasten K10',
} as const;

export type BackupTool = keyof typeof backupTools;

/** Who made a snapshot of EBS. */
export const snapshotMakers = {
  'aws-backup': 'AWS Backup',
  'data-lifecycle-manager': 'Data Lifecycle Manager',
  velero: 'Velero',
  'csi-driver': 'EBS CSI driver',
  unknown: 'unknown maker',
} as const;

export type SnapshotMaker = keyof typeof snapshotMakers;

type Tags = Readonly<Record<string, string>>;

const sourceOfAwsBackup = 'aws:backup:source-resource';

/**
 * By the tags. Those of AWS come first: nobody else can write them, while a policy may copy all others from the volume, those of an earlier
 * snapshot among them. Pure.
 */
export function snapshotMaker(tags: Tags): SnapshotMaker {
  if (tags[sourceOfAwsBackup] !== undefined) return 'aws-backup';
  if (tags['aws:dlm:lifecycle-policy-id'] !== undefined || tags['dlm:managed'] === 'true') {
    return 'data-lifecycle-manager';
  }
  if (tags['velero.io/backup'] !== undefined) return 'velero';
  return tags.CSIVolumeSnapshotName === undefined ? 'unknown' : 'csi-driver';
}

/** What EC2 writes as the source volume of a copied snapshot. */
export const unrelatedVolume = 'vol-ffffffff';

/** When the data of a snapshot was saved, ISO 8601. Null where nobody says so: what EC2 calls the start of a copy is when it was copied. Pure. */
export function dataTime(snapshot: { readonly volumeId: string | null; readonly startedAt: string | null }) {
  return snapshot.volumeId === unrelatedVolume ? null : snapshot.startedAt;
}

/**
 * The volume that AWS Backup names as the source; null where it names none. Copies keep the tag, also in other regions, where EC2 itself no longer
 * knows the volume. Pure.
 */
export function backedUpVolume(tags: Tags): string | null {
  return /(?:^|[/:])(vol-[0-9a-f]+)$/.exec(tags[sourceOfAwsBackup] ?? '')?.[1] ?? null;
}

/** Whether commands that were to quiesce the data before a snapshot failed, so that it is like one after a power cut. Pure. */
export function quiesceFailed(tags: Tags): boolean {
  return tags['aws:dlm:pre-script'] === 'FAILED';
}

/** How long a snapshot stays out of the archive tier: enough for the recovery, a weekend, and a second try. */
export const unarchivedDays = 7;
