import type { Readable } from 'node:stream';
import { signRecord } from '../../config/keys/signed-record.ts';
import { formats } from '../../errors/formats.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { requireGzip } from '../../lib/streams.ts';
import { describeStore } from '../velero/api/stored-backups.ts';
import { type CopiedFile, type CopiedVolume, manifestSchema, type OffsiteManifest } from './contract.ts';
import { inspectSnapshots, listCopiesBySource, type Route } from './copy-snapshots.ts';
import { callsAtOnce, getBackupFolder, getLockEnd } from './destination.ts';
import { getManifestKey } from './manifests.ts';
import { type FinishedBackup, readContent, type SourceCluster } from './source-backup.ts';
import { computeDigest, listVersionsByKey, withDigest } from './versions.ts';

/** A file of an earlier attempt is kept if its lock ends at most this much earlier. S3 times have a resolution of 1 s. */
const lockSlackMs = 3_600_000;
/** EC2 takes at most 200 values in one filter. */
const valuesPerFilter = 200;

/** Copies Velero's files, locks everything, and writes the manifest last. The snapshots must be copied already. */
export async function finishCopy(route: Route, source: SourceCluster, backup: FinishedBackup): Promise<void> {
  const { from, to, pace } = route;
  const { cluster, policy, lockDays } = to.settings;
  const { namespaces, volumes, omitted } = await describeContent(route, source, backup);
  const { files, lockEnds } = await copyFiles(route, source, backup, getLockEnd(to, pace.now()));
  if (lockDays !== null) lockEnds.push(...(await lockSnapshots(route, volumes, lockDays)));
  const manifest: OffsiteManifest = manifestSchema.parse({
    version: formats['offsite-manifest'].current,
    ...{ cluster, policy, backup: backup.backup, phase: backup.phase, takenAt: backup.takenAt },
    copiedAt: new Date(pace.now()).toISOString(),
    lockedUntil: lockDays === null ? null : new Date(Math.min(...lockEnds)).toISOString(),
    source: { accountId: from.accountId, region: from.region },
    ...{ namespaces, files, volumes, omitted },
  });
  const key = getManifestKey(to, backup.backup);
  await to.bucket.objects.putIfAbsent({
    bucket: to.location.bucket,
    key,
    body: JSON.stringify(signRecord(to.keys, key, manifest), null, 2),
    contentType: 'application/json',
    metadata: {},
    lockedUntil: getLockEnd(to, pace.now()),
  });
}

async function describeContent(route: Route, source: SourceCluster, backup: FinishedBackup) {
  const { from, to, pace } = route;
  const saved = await readContent(source, backup);
  const { sources, omitted } = await inspectSnapshots(route, saved.volumes);
  const copies = await listCopiesBySource(to.site, to, backup.backup);
  // Velero records no zone or type for a CSI snapshot.
  const volumeIds = sources.flatMap(({ volume, snapshot }) => (volume.zone === null ? (snapshot.volumeId ?? []) : []));
  const originals = [];
  for (let start = 0; start < volumeIds.length; start += valuesPerFilter)
    originals.push(
      ...(await from.ec2.volumesLike({ 'volume-id': volumeIds.slice(start, start + valuesPerFilter) }, pace.signal())),
    );
  const byId = new Map(originals.map((volume) => [volume.volumeId, volume]));
  const volumes = sources.map(({ volume, snapshot }): CopiedVolume => {
    const [copy] = copies.get(snapshot.snapshotId) ?? [];
    if (copy?.state !== 'completed')
      throw new RekindleError('snapshot-unusable', `${snapshot.snapshotId} has no completed copy in ${to.site.region}`);
    const original = byId.get(snapshot.volumeId ?? '');
    return {
      ...volume,
      ...(original !== undefined && {
        zone: original.zone,
        volumeType: original.shape.type,
        iops: original.shape.iops,
      }),
      ...(snapshot.volumeId && { sourceVolumeId: snapshot.volumeId }),
      snapshotId: copy.snapshotId,
      takenAt: snapshot.startedAt ?? backup.takenAt,
      sizeGiB: copy.sizeGiB,
      kmsKeyId: copy.kmsKeyId,
    };
  });
  return { namespaces: saved.namespaces, volumes, omitted: [...omitted, ...saved.omitted] };
}

/** Streams each file through the worker, so that neither account needs access to the other's bucket. */
async function copyFiles(
  { to, pace }: Route,
  source: SourceCluster,
  { store, backup }: FinishedBackup,
  lockedUntil: Date | null,
): Promise<{ files: CopiedFile[]; lockEnds: number[] }> {
  const [origin, target] = [source.stores.region(store.region), to.bucket.objects];
  const { bucket } = to.location;
  const [fromFolder, toFolder] = [getBackupFolder(store, backup), getBackupFolder(to.location, backup)];
  const files = (await origin.list(store.bucket, fromFolder, pace.signal())).map(({ key, bytes }) => ({
    name: key.slice(fromFolder.length),
    bytes,
  }));
  const missing = (name: string) =>
    new RekindleError('velero-file-missing', `${describeStore(store)} has no ${name} for backup ${backup}`);
  const archive = `${backup}.tar.gz`;
  const damaged = ({ message }: Error): RekindleError =>
    new RekindleError('velero-file-damaged', `${archive} in ${describeStore(store)} is damaged: ${message}`);
  for (const required of [record, archive]) if (!files.some(({ name }) => name === required)) throw missing(required);
  const open = async (name: string): Promise<Readable> => {
    const file = await origin.download(store.bucket, `${fromFolder}${name}`, pace.signal());
    if (file === null) throw missing(name);
    return file.body;
  };
  const earlier = new Map((await target.list(bucket, toFolder, pace.signal())).map((one) => [one.key, one]));
  const lockEnds = lockedUntil === null ? [] : [lockedUntil.getTime()];
  const digests = new Map<string, string>();
  // Velero lists a backup as soon as its record exists.
  for (const { name, bytes } of files.toSorted(
    (left, right) => Number(left.name === record) - Number(right.name === record),
  )) {
    const key = `${toFolder}${name}`;
    const stored = earlier.get(key);
    const ageMs = pace.now() - Date.parse(stored?.storedAt ?? '');
    if (stored?.bytes === bytes && (lockedUntil === null || ageMs < lockSlackMs)) {
      digests.set(name, await computeDigest(await open(name)));
      const copied = await target.download(bucket, key, pace.signal());
      if (copied !== null && (await computeDigest(copied.body)) === digests.get(name)) {
        if (lockedUntil !== null) lockEnds.push(lockedUntil.getTime() - lockSlackMs - ageMs);
        continue;
      }
    }
    pace.report(`copying ${name} to s3://${bucket}`);
    const original = withDigest(await open(name), (sha256) => digests.set(name, sha256));
    // A copy of a damaged archive would count as the last good one, and let the earlier copies expire.
    const body = name === archive ? requireGzip(original, damaged) : original;
    const object = { bucket, key, body, contentType: 'application/octet-stream', metadata: {}, lockedUntil };
    await target.upload(object, pace.signal()).finally(() => original.destroy());
  }
  const versions = await listVersionsByKey(to, toFolder);
  const pinned = files.map(({ name, bytes }): CopiedFile => {
    const current = versions.get(`${toFolder}${name}`)?.find(({ isCurrent }) => isCurrent);
    if (current?.bytes !== bytes) throw new RekindleError('not-yet', `${name} changed while it was copied`);
    return { name, bytes, versionId: current.versionId, sha256: digests.get(name) };
  });
  return { files: pinned, lockEnds };
}

const record = 'velero-backup.json';

/** Returns when each lock ends, as EC2 reports it. */
async function lockSnapshots(
  { to: { site } }: Route,
  volumes: readonly CopiedVolume[],
  days: number,
): Promise<number[]> {
  const ids = [...new Set(volumes.map(({ snapshotId }) => snapshotId))];
  const locks = new Map(await site.listLocks(ids));
  await forEachLimited(ids, callsAtOnce, async (id) => {
    if (!locks.has(id)) locks.set(id, await site.lockSnapshot(id, days));
  });
  return [...locks.values()].map((end) => Date.parse(end));
}
