/**
 * Handles PVCs in a file-system backup. Velero writes files through the restored pod: a new PVC without its pod stays
 * empty, and a new pod overwrites an existing PVC. Velero reports both as `Completed`.
 */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { readNamespaceContents } from '../../kubernetes/volumes/read-claim-facts.ts';
import { consumersOf } from '../../kubernetes/workloads/consumers.ts';
import type { KopiaCopy } from '../../velero/api/contract.ts';
import { veleroKind } from '../../velero/api/objects.ts';
import { parseVolumeRecords } from '../../velero/api/volume-infos.ts';
import { backupKinds } from '../../velero/backup/objects.ts';
import type { FailedObject, PlannedObject, RestoreSurvey, VerifyRestoreInput } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';

export const podVolumeRestore = veleroKind('PodVolumeRestore', 'podvolumerestores');

export interface FileVolume {
  /** The source and target namespaces. */
  readonly from: string;
  readonly namespace: string;
  readonly claim: string;
  readonly pod: string;
  /** The volume's name in the pod. */
  readonly volume: string;
  /** `kopia` or `restic` */
  readonly uploader: unknown;
  readonly snapshot: Pick<KopiaCopy, 'snapshotId' | 'sizeBytes'>;
  readonly newClaim: boolean;
  readonly newPod: boolean;
}

/** The volumes whose PVC or pod the plan creates. A PVC that several pods mount can appear more than once. */
export function fileVolumes(planned: readonly PlannedObject[], infos: string | null, backup: string): FileVolume[] {
  const records = parseVolumeRecords(infos, `BackupVolumeInfos of ${backup}`).filter(
    ({ backupMethod, pvcName, result, skipped }) =>
      backupMethod === 'PodVolumeBackup' && pvcName && result !== 'failed' && !skipped,
  );
  if (records.length === 0) return [];
  const created = new Map(
    planned
      .filter(({ action, data }) => (action === 'create' || action === 'recreate') && data?.source !== 'retained')
      .map(({ resource, from, name, namespace }) => [`${resource} ${from}/${name}`, namespace]),
  );
  return records.flatMap(({ pvcNamespace, pvcName, pvbInfo }) => {
    const { podName, volumeName, uploaderType: uploader, snapshotHandle, size } = fieldsOf(pvbInfo);
    const snapshot = { snapshotId: vendorMessage(String(snapshotHandle), 128), sizeBytes: Number(size) || 0 };
    const [from = '', claim = '', pod = '', volume = ''] = [pvcNamespace, pvcName, podName, volumeName].map((name) =>
      typeof name === 'string' ? vendorMessage(name, 253) : '',
    );
    const [claimIn, podIn] = [
      created.get(`persistentvolumeclaims ${from}/${claim}`),
      created.get(`pods ${from}/${pod}`),
    ];
    const namespace = claimIn ?? podIn;
    return namespace
      ? { from, namespace, claim, pod, volume, uploader, snapshot, newClaim: Boolean(claimIn), newPod: Boolean(podIn) }
      : [];
  });
}

/** The repositories of new PVCs whose snapshots the data mover uploaded. They need the node agent, but no pod. */
export function movedVolumes(
  planned: readonly PlannedObject[],
  infos: string | null,
  backup: string,
): Pick<FileVolume, 'from' | 'uploader'>[] {
  const records = parseVolumeRecords(infos, `BackupVolumeInfos of ${backup}`).filter(
    (one) => one.snapshotDataMoved === true,
  );
  const moved = new Set(records.map(({ pvcNamespace, pvcName }) => `${pvcNamespace}/${pvcName}`));
  return planned.flatMap(({ resource, action, from, name, data }) =>
    resource === 'persistentvolumeclaims' &&
    action === 'create' &&
    data?.volumeName === undefined &&
    moved.has(`${from}/${name}`)
      ? { from: from ?? '', uploader: 'kopia' }
      : [],
  );
}

export function kopiaCopies(volumes: readonly FileVolume[], location: string): { claim: string; from: KopiaCopy }[] {
  return volumes.map(({ claim, from: namespace, snapshot }) => ({
    claim,
    from: { kind: 'files', namespace, location, ...snapshot },
  }));
}

/** Describes PVCs and pods that would not be restored together. */
export function findSeparatedClaims(volumes: readonly FileVolume[]): string[] {
  const filled = new Set(volumes.flatMap(({ namespace, claim, newPod }) => (newPod ? `${namespace}/${claim}` : [])));
  return volumes.flatMap(({ namespace, claim, pod, newClaim }) => {
    const name = `${namespace}/${claim}`;
    if (!newClaim) {
      return `restoring pod ${pod} would overwrite existing PVC ${name} with old files: restore both, or leave pods out of \`resources\``;
    }
    return filled.has(name)
      ? []
      : `PVC ${name} would stay empty, because its files are restored through pod ${pod}: select that pod too, and delete its workload if it exists`;
  });
}

/**
 * The new PVCs that a live workload waits for. Its pod would start on the empty volume, and stopping it does not help: its controller
 * would adopt and delete the pod through which Velero writes the files.
 */
export async function findAwaitedClaims(
  port: KubernetesPort,
  volumes: readonly FileVolume[],
  signal: AbortSignal,
): Promise<NonNullable<RestoreSurvey['awaitedClaims']>> {
  const awaited: { namespace: string; claim: string; consumer: string }[] = [];
  for (const [namespace, own] of groupBy(
    volumes.filter(({ newClaim }) => newClaim),
    (one) => one.namespace,
  )) {
    const contents = await readNamespaceContents(port, namespace, signal);
    for (const claim of new Set(own.map((one) => one.claim))) {
      const consumer = consumersOf(claim, contents).find(({ means }) => means.kind !== 'none');
      if (consumer !== undefined) awaited.push({ namespace, claim, consumer: `${consumer.kind} ${consumer.name}` });
    }
  }
  return awaited;
}

/**
 * Why the files cannot be restored. `location` is null for another cluster's backup, whose repositories are not known
 * here yet.
 */
export async function findDataMoverProblems(
  live: Pick<LiveKinds, 'list'>,
  volumes: readonly Pick<FileVolume, 'from' | 'uploader'>[],
  namespace: string,
  location: string | null,
): Promise<string[]> {
  if (volumes.length === 0) return [];
  const agents = await live.list(kinds.daemonSet, { namespace });
  const runs = agents.some(
    ({ metadata, status }) => metadata.name === 'node-agent' && Number(fieldsOf(status).numberReady) > 0,
  );
  const broken = (await live.list(backupKinds.repository, { namespace })).flatMap(({ metadata, spec, status }) => {
    const { volumeNamespace, backupStorageLocation, repositoryType } = fieldsOf(spec);
    const { phase, message = 'no reason given' } = fieldsOf(status);
    const needed =
      backupStorageLocation === location &&
      volumes.some(({ from, uploader }) => from === volumeNamespace && uploader === repositoryType);
    return needed && phase === 'NotReady'
      ? `repository ${metadata.name} is NotReady: ${vendorMessage(String(message), 300)}`
      : [];
  });
  return [...(runs ? [] : [`DaemonSet ${namespace}/node-agent has no ready pod to restore the files`]), ...broken];
}

/** The PVCs for which no PodVolumeRestore of this recovery completed. */
export async function findUnfilledClaims(
  cluster: KubernetesPort,
  volumes: readonly FileVolume[],
  { veleroNamespace, restores }: Pick<VerifyRestoreInput, 'veleroNamespace' | 'restores'>,
  signal: AbortSignal,
): Promise<FailedObject[]> {
  if (volumes.length === 0) return [];
  const all = await cluster.list(podVolumeRestore, { namespace: veleroNamespace }, signal);
  const ours = all.filter(({ metadata }) => restores.includes(metadata.labels?.['velero.io/restore-name'] ?? ''));
  return volumes
    .filter(({ newPod }) => newPod)
    .flatMap(({ namespace, claim, pod, volume }) => {
      const states = ours.flatMap(({ spec, status }) => {
        const into = fieldsOf(fieldsOf(spec).pod);
        return into.namespace === namespace && into.name === pod && fieldsOf(spec).volume === volume
          ? [fieldsOf(status)]
          : [];
      });
      if (states.some(({ phase }) => phase === 'Completed')) return [];
      const said = states.map(
        ({ phase = 'New', message = 'no message' }) => `${phase}: ${vendorMessage(String(message), 800)}`,
      );
      return {
        object: `files of PVC ${namespace}/${claim}`,
        reason: `they were not restored; ${said.join('; ') || 'Velero created no PodVolumeRestore'}`,
        next: `Do not restart pod ${pod}: it would run on incomplete data. Delete its workload and the PVC, then restore from another backup.`,
      };
    });
}

const maxNamed = 5;

/** Velero 1.19 removed restic. A version that cannot be parsed is assumed to have it. */
export function hasRestic(version: string): boolean {
  const [, major, minor] = /^v?(\d+)\.(\d+)\./.exec(version) ?? [];
  return major === undefined || Number(major) < 1 || (Number(major) === 1 && Number(minor) < 19);
}

/**
 * Without restic, Velero would restore the pods with empty volumes.
 * @throws RekindleError `backup-not-usable` if the restore needs restic data that this Velero cannot read
 */
export function assertUploaderSupported(
  planned: readonly PlannedObject[],
  { infos, file, version }: { readonly infos: string | null; readonly file: string; readonly version: string },
): void {
  if (hasRestic(version)) return;
  const created = new Set(
    planned.flatMap(({ resource, action, from, name }) =>
      action === 'create' && /^(persistentvolumeclaims|pods)$/.test(resource) ? `${resource} ${from}/${name}` : [],
    ),
  );
  const lost = parseVolumeRecords(infos, file).flatMap((record) => {
    const { uploaderType, podNamespace, podName, volumeName } = fieldsOf(record.pvbInfo);
    if (uploaderType !== 'restic') return [];
    const claim = `${record.pvcNamespace}/${record.pvcName}`;
    if (created.has(`persistentvolumeclaims ${claim}`)) return `PVC ${claim}`;
    return created.has(`pods ${podNamespace}/${podName}`)
      ? `volume ${volumeName} of pod ${podNamespace}/${podName}`
      : [];
  });
  if (lost.length === 0) return;
  const some = formatList(lost, maxNamed);
  const message = `the data of ${some} was backed up with restic, which Velero ${version} no longer supports: restore it with Velero 1.18`;
  throw new RekindleError('backup-not-usable', message);
}
