import { createHash } from 'node:crypto';
import { createReadStream, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { S3Region } from '../../../aws/s3/port.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import type { SnapshotRecord } from '../../cluster/contract.ts';
import {
  keyEnding,
  readStoredRecord,
  recordKey,
  snapshotObjectKey,
  storedRecord,
} from '../../cluster/snapshot-record.ts';
import type { TakeSnapshotInput } from '../host/contract.ts';
import { etcdctl, type Host } from '../host/host.ts';
import { readHostFacts } from './facts.ts';
import { createScratchFolder, readSnapshotStatus, sha256OfFile, testRestore } from './snapshot-files.ts';

const saveLimitSeconds = 600;
const day = 24 * 60 * 60 * 1000;

/**
 * Takes a snapshot of this host's member, test-restores it, uploads it, reads it back, and writes the record last. A
 * retry that finds this recovery's record takes no second snapshot.
 */
export async function takeSnapshot(
  host: Host,
  store: S3Region,
  input: TakeSnapshotInput & { readonly kmsDemanded: boolean },
  pace: ActivityRuntime,
): Promise<SnapshotRecord> {
  const { bucket, recoveryId } = input;
  const cluster = host.settings.cluster;
  const done = await recordOfRecovery(host, store, { bucket, recoveryId }, pace.signal());
  if (done !== null) return done;
  if (input.kmsDemanded && !(await store.encryptsWithKms(bucket, pace.signal()))) {
    throw new RekindleError('bucket-without-kms', `bucket ${bucket} does not use KMS encryption by default`, {
      details: { bucket },
    });
  }
  const facts = await readHostFacts(host, pace.signal());
  const { status, clientUrl, initialCluster, name } = facts.etcd;
  if (status === null) throw new RekindleError('unavailable', `member ${name} does not respond`);
  const scratch = createScratchFolder(host, 'backup');
  try {
    const file = join(scratch, 'snapshot.db');
    const takenAt = new Date(pace.now()).toISOString();
    pace.report('saving the snapshot');
    const saved = await etcdctl(host, [clientUrl], ['snapshot', 'save', file], saveLimitSeconds, pace.signal());
    if (saved.exitCode !== 0)
      throw new RekindleError('unavailable', `etcdctl snapshot save exited with code ${saved.exitCode}`);
    pace.report('running a test restore');
    const seen = await readSnapshotStatus(host, file, pace.signal());
    await testRestore(host, file, scratch, pace.signal());
    const sha256 = await sha256OfFile(file);
    const { size: bytes } = statSync(file);
    const key = snapshotObjectKey(cluster, takenAt, recoveryId);
    const lockedUntil = input.lockDays > 0 ? new Date(pace.now() + input.lockDays * day) : null;
    pace.report(`uploading ${bytes} bytes`);
    const metadata = { sha256, 'recovery-id': recoveryId, revision: String(seen.revision) };
    const contentType = 'application/octet-stream';
    const body = createReadStream(file);
    try {
      await store.upload({ bucket, key, body, contentType, metadata, lockedUntil }, pace.signal());
    } finally {
      // While a file is open its deletion frees no space, which etcd may need.
      body.destroy();
    }
    pace.report('verifying the upload');
    await verifyUpload(store, bucket, key, sha256, pace.signal());
    const record: SnapshotRecord = {
      version: 1,
      cluster,
      takenAt,
      recoveryId,
      key,
      bytes,
      sha256,
      tried: true,
      revision: seen.revision,
      totalKeys: seen.totalKeys,
      etcdVersion: status.version,
      kubernetesVersion: facts.kubernetesVersion,
      clusterId: status.clusterId,
      takenFrom: name,
      members: initialCluster,
      encryptionKeys: facts.encryptionKeys,
      serviceAccountKey: facts.serviceAccountKey,
    };
    await store.put({
      bucket,
      key: recordKey(key),
      body: storedRecord(host.keys ?? null, record),
      contentType: 'application/json',
      metadata: {},
      lockedUntil,
    });
    return record;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function verifyUpload(store: S3Region, bucket: string, key: string, sha256: string, signal: AbortSignal) {
  const stored = await store.download(bucket, key, signal);
  const hash = createHash('sha256');
  if (stored !== null) for await (const chunk of stored.body) hash.update(chunk as Buffer);
  if (hash.digest('hex') !== sha256) {
    throw new RekindleError('unavailable', `s3://${bucket}/${key} does not match the uploaded snapshot`);
  }
}

async function recordOfRecovery(
  { settings: { cluster }, keys = null }: Host,
  store: S3Region,
  { bucket, recoveryId }: Pick<TakeSnapshotInput, 'bucket' | 'recoveryId'>,
  signal: AbortSignal,
): Promise<SnapshotRecord | null> {
  const ending = recordKey(keyEnding(recoveryId));
  const listed = await store.list(bucket, `etcd/${cluster}/snapshots/`, signal);
  for (const { key } of listed.filter(({ key }) => key.endsWith(ending))) {
    const text = await store.getText(bucket, key, signal);
    if (text === null) continue;
    const { unsigned, ...record } = readStoredRecord(keys, key.replace(/\.json$/, ''), text, bucket);
    // If codec keys exist, an unsigned record is no evidence of a snapshot.
    if (record.recoveryId === recoveryId && (keys === null || unsigned === undefined)) return record;
  }
  return null;
}
