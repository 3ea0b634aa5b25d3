/** Finds the backups of one PVC in Velero's repositories and in Kasten K10. */
import { z } from 'zod';
import { objectName } from '../../contracts/name-schemas.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import { type Artifact, claims } from '../kasten/artifacts.ts';
import { choosePoint } from '../kasten/choose-point.ts';
import { kastenKinds } from '../kasten/kinds.ts';
import { explainGroupFailure } from '../kubernetes/api/discovery.ts';
import type { KubernetesObject } from '../kubernetes/api/port.ts';
import { findDataMoverProblems } from '../restore/velero/file-volumes.ts';
import type { KopiaCopy } from '../velero/api/contract.ts';
import type { BackupObject, StorageLocationObject } from '../velero/api/objects.ts';
import { veleroKinds } from '../velero/api/objects.ts';
import { backupSummary } from '../velero/api/translate.ts';
import { backupKinds } from '../velero/backup/objects.ts';
import type { StagingContext } from './context.ts';
import type { ClaimCopies, ClaimCopy, FindCopiesInput, UnusableCopy } from './contract.ts';

type Found = ClaimCopy | UnusableCopy;

/** Checking each copy takes several API calls. */
const maxVeleroCopies = 5;

export async function findCopies(site: StagingContext, input: FindCopiesInput): Promise<ClaimCopies> {
  const found: Found[] = [];
  const unread: string[] = [];
  for (const [tool, find] of [
    ['Velero', findVeleroCopies],
    ['Kasten K10', findKastenCopies],
  ] as const) {
    try {
      found.push(...(await find(site, input)));
    } catch (error) {
      if (!(error instanceof RekindleError)) throw error;
      const down =
        find === findKastenCopies && explainGroupFailure(kastenKinds.restorePoint.apiVersion, error) !== null;
      if (!down && error.code !== 'forbidden') throw error;
      unread.push(
        `${tool} (${down ? 'its API is unavailable' : 'not installed, or the worker lacks read permission'})`,
      );
    }
  }
  return { copies: found.filter((one) => 'from' in one), unusable: found.filter((one) => 'why' in one), unread };
}

async function findKastenCopies(
  { port: cluster, pace }: StagingContext,
  { namespace, claim, backup, asOf }: FindCopiesInput,
): Promise<Found[]> {
  const signal = pace.signal();
  if (!(await cluster.serves(kastenKinds.restorePointContent, signal))) return [];
  const select = (all: readonly Artifact[]) => {
    if (all.some(({ resource, name }) => resource === claims && name === claim)) return [];
    throw new RekindleError('nothing-selected', 'it does not contain the PVC');
  };
  const input = {
    backup: backup ?? 'latest',
    profile: null,
    namespaceMapping: {},
    ...(asOf !== undefined && { asOf }),
  };
  const find = async (isAfter: boolean): Promise<Found[]> => {
    const { chosen, passedOver } = await choosePoint({ cluster, signal, input, select, isAfter }, namespace);
    const unusable = passedOver.filter(({ code }) => code !== 'nothing-selected');
    if (chosen === null) return unusable;
    const { name, takenAt, content, digest, profile } = chosen.point;
    return [...unusable, { name, takenAt, claimUid: null, from: { kind: 'kasten', content, digest, profile } }];
  };
  const next = asOf === undefined ? [] : await find(true);
  return [...next.filter((one) => 'from' in one), ...(await find(false))];
}

/** A PodVolumeBackup or DataUpload that has completed. */
const upload = z.object({
  metadata: z.object({
    labels: z.record(z.string(), z.string()),
    ownerReferences: z.tuple([z.object({ name: objectName })]),
  }),
  spec: z.object({
    backupStorageLocation: objectName,
    uploaderType: z.string().optional(),
    datamover: z.string().optional(),
  }),
  status: z.object({
    phase: z.literal('Completed'),
    snapshotID: z.string().regex(/^\w{1,128}$/),
    startTimestamp: z.iso.datetime(),
    progress: z.object({ totalBytes: z.int().min(0).optional() }).optional(),
  }),
});

type Upload = z.output<typeof upload> & Pick<KopiaCopy, 'kind'>;

async function findVeleroCopies(
  site: StagingContext,
  { namespace, claim, backup, asOf }: FindCopiesInput,
): Promise<Found[]> {
  const { port, pace, veleroNamespace } = site;
  const isOfClaim = ({ metadata, spec }: KubernetesObject) => {
    const {
      pod,
      sourceNamespace = fieldsOf(pod).namespace,
      sourcePVC = metadata.annotations?.['velero.io/pvc-name'],
    } = fieldsOf(spec);
    return sourceNamespace === namespace && sourcePVC === claim;
  };
  const uploads: Upload[] = [];
  for (const [kind, of] of [
    ['files', backupKinds.podVolumeBackup],
    ['moved', backupKinds.dataUpload],
  ] as const) {
    for (const object of (await port.list(of, { namespace: veleroNamespace }, pace.signal())).filter(isOfClaim)) {
      const { data } = upload.safeParse(object);
      if (data && (backup === null || data.metadata.ownerReferences[0].name === backup))
        uploads.push({ ...data, kind });
    }
  }
  uploads.sort((one, other) => other.status.startTimestamp.localeCompare(one.status.startTimestamp));
  const isLater = ({ status }: Upload) => asOf !== undefined && Date.parse(status.startTimestamp) > Date.parse(asOf);
  // A later upload may be of an earlier snapshot, so several are checked.
  const nearest = [
    ...uploads.filter(isLater).slice(-maxVeleroCopies),
    ...uploads.filter((one) => !isLater(one)).slice(0, maxVeleroCopies),
  ];
  return Promise.all(nearest.map((one) => checkUpload(site, namespace, one)));
}

async function checkUpload(
  site: StagingContext,
  from: string,
  { kind, metadata, spec, status }: Upload,
): Promise<Found> {
  const { port, pace, veleroNamespace: namespace } = site;
  const [{ name }] = metadata.ownerReferences;
  const { backupStorageLocation: location } = spec;
  const backup = await port.read<BackupObject>(veleroKinds.backup, { namespace, name }, pace.signal());
  const store = await port.read<StorageLocationObject>(
    veleroKinds.storageLocation,
    { namespace, name: location },
    pace.signal(),
  );
  const { phase = 'missing', startedAt = null } = backup === null ? {} : backupSummary(backup);
  const uploader = spec.uploaderType || spec.datamover || 'kopia';
  const [why] = [
    // A partially failed backup is usable, because this volume completed.
    ...(['Completed', 'PartiallyFailed'].includes(phase) ? [] : [`its Backup is ${phase}`]),
    ...(['kopia', 'velero', 'velero-fs'].includes(uploader)
      ? []
      : [`it was written by ${uploader}, and only kopia is supported`]),
    ...(store?.status?.phase === 'Available' ? [] : [`its storage location ${location} is not Available`]),
    ...(await findDataMoverProblems(port, [{ from, uploader: 'kopia' }], namespace, location)),
  ];
  // An upload may begin long after its snapshot was taken.
  const takenAt = (kind === 'moved' ? startedAt : null) ?? status.startTimestamp;
  if (why !== undefined) return { name, takenAt, why: vendorMessage(why) };
  return {
    ...{ name, takenAt, claimUid: metadata.labels['velero.io/pvc-uid'] ?? null },
    from: {
      kind,
      namespace: from,
      location,
      snapshotId: status.snapshotID,
      sizeBytes: status.progress?.totalBytes ?? 0,
    },
  };
}
