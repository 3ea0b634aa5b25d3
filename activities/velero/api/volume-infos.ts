/** Parses Velero's volume-info file (`BackupVolumeInfos`), which records how a backup saved each volume. */
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf, ownValue } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';

/** How a backup saved a volume's data. With `none`, the PVC is restored empty. */
export type BackupMethod = 'native-snapshot' | 'csi-snapshot' | 'file-system' | 'none';

const methods: Readonly<Record<string, BackupMethod>> = {
  NativeSnapshot: 'native-snapshot',
  CSISnapshot: 'csi-snapshot',
  PodVolumeBackup: 'file-system',
};

/** An EBS snapshot taken by Velero's AWS plugin. */
export interface NativeSnapshot {
  /** `snap-...` */
  readonly snapshotId: string;
  /** The volume type, such as `gp3`. */
  readonly type: string;
  readonly iops: number | null;
  /** The zone in which Velero creates the volume, if it recorded one. */
  readonly zone: string | null;
}

/** One entry of the file. Its fields are not validated. */
export interface VolumeInfo {
  readonly pvName?: string;
  readonly pvcNamespace?: string;
  readonly pvcName?: string;
  readonly backupMethod?: string;
  readonly result?: string;
  readonly skipped?: boolean;
  readonly skippedReason?: string;
  readonly snapshotDataMoved?: boolean;
  readonly pvbInfo?: { readonly snapshotHandle?: string };
  readonly snapshotDataMovementInfo?: { readonly snapshotHandle?: string };
  readonly csiSnapshotInfo?: { readonly snapshotHandle?: string };
  readonly nativeSnapshotInfo?: {
    readonly snapshotHandle?: string;
    readonly volumeType?: string;
    readonly volumeAZ?: string;
    readonly iops?: string;
  };
}

export function getBackupMethod({ skipped, backupMethod }: VolumeInfo): BackupMethod {
  return skipped ? 'none' : (ownValue(methods, String(backupMethod ?? '')) ?? 'none');
}

/**
 * The backup method by PV name. A failed snapshot counts as `none`. `text` is null for Velero before 1.13, which
 * writes no such file.
 * @throws RekindleError `velero-file-damaged`
 */
export function parseVolumeInfos(text: string | null, file: string): ReadonlyMap<string, BackupMethod> {
  const known = new Map<string, BackupMethod>();
  for (const info of parseVolumeRecords(text, file))
    if (typeof info.pvName === 'string')
      known.set(info.pvName, info.result === 'failed' ? 'none' : getBackupMethod(info));
  return known;
}

/** The native snapshots by PV name. @throws RekindleError `velero-file-damaged` */
export function parseNativeSnapshots(text: string | null, file: string): ReadonlyMap<string, NativeSnapshot> {
  const data = parseVolumeInfos(text, file);
  const known = new Map<string, NativeSnapshot>();
  for (const { pvName, nativeSnapshotInfo: info } of parseVolumeRecords(text, file)) {
    if (
      typeof pvName !== 'string' ||
      data.get(pvName) !== 'native-snapshot' ||
      typeof info?.snapshotHandle !== 'string' ||
      info.snapshotHandle === ''
    )
      continue;
    const { snapshotHandle, volumeType, volumeAZ, iops } = info;
    known.set(pvName, {
      snapshotId: snapshotHandle,
      type: volumeType || 'gp3',
      iops: Number(iops) > 0 ? Number(iops) : null,
      zone: volumeAZ || null,
    });
  }
  return known;
}

/** The EBS snapshots that hold the data of these PVs. One whose data was moved to the bucket is not needed. */
export function parseEbsSnapshots(text: string | null, file: string, volumeNames: ReadonlySet<string>) {
  const methods = parseVolumeInfos(text, file);
  const list = (method: BackupMethod, getHandle: (info: VolumeInfo) => unknown) =>
    parseVolumeRecords(text, file)
      .filter(({ pvName }) => typeof pvName === 'string' && volumeNames.has(pvName) && methods.get(pvName) === method)
      .map(getHandle)
      .filter((handle): handle is string => typeof handle === 'string' && /^snap-[0-9a-f]{8,17}$/.test(handle));
  return {
    snapshotIds: list('native-snapshot', (info) => info.nativeSnapshotInfo?.snapshotHandle),
    csiSnapshotIds: list(
      'csi-snapshot',
      (info) => info.snapshotDataMoved !== true && info.csiSnapshotInfo?.snapshotHandle,
    ),
  };
}

/** The entries of the file, or none if there is no file. @throws RekindleError `velero-file-damaged` */
export function parseVolumeRecords(text: string | null, file: string): readonly VolumeInfo[] {
  if (text === null) return [];
  let infos: unknown;
  try {
    infos = JSON.parse(text);
  } catch (cause) {
    throw new RekindleError(
      'velero-file-damaged',
      `${file} cannot be read: ${vendorMessage((cause as Error).message)}`,
      { cause, details: { file } },
    );
  }
  // Velero writes `null` for a backup without volumes.
  if (infos !== null && !Array.isArray(infos))
    throw new RekindleError('velero-file-damaged', `${file} is not a JSON array`, { details: { file } });
  return objectsOf(infos) as readonly VolumeInfo[];
}

type VolumeFile = 'BackupVolumeSnapshots' | 'PodVolumeBackups';

/**
 * Builds BackupVolumeInfos for Velero 1.12 from its other files, as later Velero versions do. Null if the backup has
 * no PVC.
 * @throws RekindleError `velero-file-damaged`
 */
export async function deriveVolumeInfos(
  objects: readonly { resource: string; namespace: string | null; name: string; object: KubernetesObject }[],
  backup: string,
  read: (kind: VolumeFile) => Promise<string | null>,
): Promise<string | null> {
  const claims = objects.filter(({ resource }) => resource === 'persistentvolumeclaims');
  if (claims.length === 0) return null;
  const listCompleted = async (kind: VolumeFile) =>
    (parseVolumeRecords(await read(kind), `${kind} of ${backup}`) as readonly Partial<KubernetesObject>[])
      .map(({ metadata, spec, status }) => ({ metadata, spec: fieldsOf(spec), status: fieldsOf(status) }))
      .filter(({ status }) => status.phase === 'Completed');
  const [snapshots, copies] = [await listCompleted('BackupVolumeSnapshots'), await listCompleted('PodVolumeBackups')];
  const infos = claims.flatMap(({ namespace: pvcNamespace, name: pvcName, object }): object[] => {
    const pvName = fieldsOf(object.spec).volumeName;
    const about = { pvcNamespace, pvcName, pvName, result: 'succeeded' };
    const snapshot = snapshots.find(({ spec }) => spec.persistentVolumeName === pvName);
    if (snapshot !== undefined) {
      const { volumeType, volumeAZ, volumeIOPS: iops } = snapshot.spec;
      const nativeSnapshotInfo = { snapshotHandle: snapshot.status.providerSnapshotID, volumeType, volumeAZ, iops };
      return [{ ...about, backupMethod: 'NativeSnapshot', nativeSnapshotInfo }];
    }
    const copy = copies.find(
      ({ metadata, spec }) =>
        metadata?.annotations?.['velero.io/pvc-name'] === pvcName && fieldsOf(spec.pod).namespace === pvcNamespace,
    );
    if (copy !== undefined) {
      const { pod, volume: volumeName, uploaderType } = copy.spec;
      const pvbInfo = { podName: fieldsOf(pod).name, volumeName, uploaderType, snapshotHandle: copy.status.snapshotID };
      return [{ ...about, backupMethod: 'PodVolumeBackup', pvbInfo }];
    }
    const { annotations = {} } = object.metadata;
    const snapshotDataMoved = 'velero.io/data-upload-name' in annotations;
    const isByCsi = snapshotDataMoved || 'velero.io/volume-snapshot-name' in annotations;
    return isByCsi ? [{ ...about, backupMethod: 'CSISnapshot', snapshotDataMoved }] : [];
  });
  return JSON.stringify(infos);
}
