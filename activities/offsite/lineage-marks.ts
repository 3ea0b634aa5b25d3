/**
 * Tells a destination which data a rollback has abandoned, because a failover cannot ask the source. Copies may be locked, so each
 * record is a new object: `manifests/<cluster>/lineage/<namespace>/<pvc>/<time>.json`. The newest one of a PVC counts.
 */

import pLimit from 'p-limit';
import { getManifestFolder } from '../../config/copy-destinations.ts';
import { signRecord } from '../../config/keys/signed-record.ts';
import { marks } from '../../contracts/marks.ts';
import type { Lineage, SavedRecord } from '../../contracts/restore-points/lineage-record.ts';
import { parseLineage, readLineage } from '../../contracts/restore-points/lineage-record.ts';
import { formats } from '../../errors/formats.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { fieldsOf, groupBy } from '../../lib/objects.ts';
import { s3Uri } from '../aws/s3/keys.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import type { CopiedHistory, CopiedVolume, OffsiteCopy } from './contract.ts';
import { callsAtOnce, type Destination, getLockEnd } from './destination.ts';
import { Manifests, readSignedDocument } from './manifests.ts';
import { readCopies } from './stored-copies.ts';
import { findFirstVersion, listVersionsByKey, type PinnedVersion } from './versions.ts';

/** A new PV without a commit may still be reverted. Earlier releases recorded no commit. */
const uncommittedMs = 86_400_000;

export interface LineageMark {
  /** `namespace/name` */
  readonly pvc: string;
  readonly lineage: Lineage;
}

/** The records of the bound PVs. `recoveryId`: a recovery that has finished its changes. */
export function listMarks(pvs: readonly PersistentVolume[], now: number, recoveryId?: string): LineageMark[] {
  return pvs.flatMap((pv) => {
    const { lineage } = readLineage([pv]);
    const { claimRef } = pv.spec;
    if (pv.status?.phase !== 'Bound' || claimRef === undefined || !lineage?.abandoned.length) return [];
    const annotations = pv.metadata.annotations ?? {};
    const isFinal =
      marks.committed in annotations ||
      Object.values(annotations).some((value) => value === recoveryId) ||
      now - Date.parse(lineage.recordedAt) > uncommittedMs;
    return isFinal ? { pvc: `${claimRef.namespace}/${claimRef.name}`, lineage } : [];
  });
}

export async function writeMarks(to: Destination, wanted: readonly LineageMark[]): Promise<void> {
  if (wanted.length === 0) return;
  const { bucket } = to.location;
  const stored = new Set((await listStored(to)).map(({ key }) => key));
  await forEachLimited(wanted, callsAtOnce, async ({ pvc, lineage }) => {
    const key = `${getFolder(to)}${pvc}/${Date.parse(lineage.recordedAt)}.json`;
    const body = JSON.stringify(signRecord(to.keys ?? null, key, { ...lineage, version: formats.lineage.current }));
    const lockedUntil = getLockEnd(to, Date.now());
    if (!stored.has(key))
      await to.bucket.objects.putIfAbsent({
        bucket,
        key,
        body,
        contentType: 'application/json',
        metadata: {},
        lockedUntil,
      });
  });
}

/** For each PVC of the copy's marked namespaces: its record, and its snapshots in this and the earlier copies. */
export async function readCopiedHistories(to: Destination, copy: OffsiteCopy): Promise<CopiedHistory[]> {
  const toPvc = (key: string): string => key.slice(getFolder(to).length, key.lastIndexOf('/'));
  const newest = new Map((await listStored(to)).map((one) => [toPvc(one.key), one]));
  const getPvc = ({ namespace, claim }: CopiedVolume): string => `${namespace}/${claim}`;
  // The other PVCs of a pod must go back to the same time.
  const namespaces = new Set(copy.volumes.flatMap((one) => (newest.has(getPvc(one)) ? one.namespace : [])));
  if (namespaces.size === 0) return [];
  const { copies } = await readCopies(to);
  const points = copies
    .filter(({ takenAt }) => Date.parse(takenAt) <= Date.parse(copy.takenAt))
    .flatMap(({ backup, volumes, damage }) =>
      volumes.map((one) => ({
        pvc: getPvc(one),
        id: one.snapshotId,
        volume: one.sourceVolumeId ?? null,
        time: one.takenAt,
        backup,
        obstacle: damage.find((finding) => finding.includes(one.snapshotId)) ?? null,
      })),
    );
  const byPvc = groupBy(points, ({ pvc }) => pvc);
  const pvcs = copy.volumes.filter(({ namespace }) => namespaces.has(namespace)).map(getPvc);
  const manifests = new Manifests(to);
  return pLimit(callsAtOnce).map(pvcs, async (pvc) => {
    const mark = newest.get(pvc);
    return { pvc, record: mark === undefined ? {} : await readMark(to, manifests, mark), points: byPvc.get(pvc) ?? [] };
  });
}

/** A backup that ran during the recovery still has the old volume, so the record counts from when it was stored. */
async function readMark(to: Destination, manifests: Manifests, version: PinnedVersion): Promise<SavedRecord> {
  const uri = s3Uri(to.location.bucket, version.key);
  const stored = await catchFailure(readSignedDocument(to, version));
  if (stored instanceof RekindleError) return { problem: stored.message };
  const doubt = stored && (await manifests.findDoubt(version, stored.authenticity));
  if (doubt) return { problem: `${uri} is not trusted: ${doubt}` };
  const { mac: _mac, ...record } = fieldsOf(stored?.document);
  return { ...parseLineage(JSON.stringify(record), uri), isConfirmed: true, endedAt: version.storedAt };
}

function getFolder({ settings }: Destination): string {
  return `${getManifestFolder(settings.cluster)}lineage/`;
}

/** The records of each PVC oldest first. */
async function listStored(to: Destination): Promise<PinnedVersion[]> {
  const stored = [...(await listVersionsByKey(to, getFolder(to))).values()].flatMap(
    (all) => findFirstVersion(all) ?? [],
  );
  return stored.sort((one, other) => one.key.localeCompare(other.key));
}
