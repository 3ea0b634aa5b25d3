import { createHash, type Hash } from 'node:crypto';
import {
  createReadStream,
  createWriteStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { S3Region } from '../../../aws/s3/port.ts';
import { confirmAttempt } from '../../../runtime/attempt-fence.ts';
import type { SnapshotRecord } from '../../cluster/contract.ts';
import { parseExactJson, readStoredRecord, recordKey } from '../../cluster/snapshot-record.ts';
import type { CheckedRecord, CheckSnapshotInput, SnapshotAddress } from '../host/contract.ts';
import { etcdutl, type Host, joinWithin } from '../host/host.ts';
import { newestRevision, readKeys } from './bolt-keys.ts';
import { diskFullError, isDiskFull, reportsDiskFull } from './data-layout.ts';

/** Timeout for restoring one snapshot: 8 GiB at 10 MB/s. */
const restoreLimitSeconds = 900;
/** Space to leave free on the scratch disk. */
const spareBytes = 256 * 2 ** 20;
/** A plan that is unapproved for this long will not run, so its snapshot can be deleted. */
const keptHours = 24;

export interface SnapshotStatus {
  readonly revision: number;
  readonly totalKeys: number;
  readonly version: string;
}

function hashing(hash: Hash): Transform {
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      hash.update(chunk);
      done(null, chunk);
    },
  });
}

export async function sha256OfFile(file: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

/** Reads a snapshot's record. Throws `no-etcd-snapshot`, `snapshot-broken` or `snapshot-tampered`. */
async function readRecord(host: Host, store: S3Region, address: SnapshotAddress, signal?: AbortSignal) {
  const uri = `s3://${address.bucket}/${address.key}`;
  const text = await store.getText(address.bucket, recordKey(address.key), signal);
  if (text === null) throw new RekindleError('no-etcd-snapshot', `${uri} or its record (.json) does not exist`);
  try {
    return readStoredRecord(host.keys ?? null, address.key, text, address.bucket);
  } catch (cause) {
    if (cause instanceof RekindleError) throw cause;
    throw new RekindleError('snapshot-broken', `the record of ${uri} cannot be read`, { cause });
  }
}

/** Streams the snapshot to `file`, verifies its SHA-256 and returns its size. */
export async function downloadSnapshot(
  store: S3Region,
  address: SnapshotAddress,
  sha256: string,
  file: string,
  signal: AbortSignal,
): Promise<number> {
  const uri = `s3://${address.bucket}/${address.key}`;
  const found = await store.download(address.bucket, address.key, signal);
  if (found === null) throw new RekindleError('no-etcd-snapshot', `${uri} does not exist`);
  await confirmAttempt().catch((refusal: unknown) => {
    found.body.destroy();
    throw refusal;
  });
  const hash = createHash('sha256');
  try {
    // Create the file first: a stream that fails immediately could otherwise create it after the cleanup.
    writeFileSync(file, '', { mode: 0o600 });
    await pipeline(found.body, hashing(hash), createWriteStream(file, { flags: 'r+' }), { signal });
  } catch (cause) {
    found.body.destroy();
    rmSync(file, { force: true });
    if (signal.aborted) throw cause;
    const message = `${uri} could not be copied to the host`;
    if (isDiskFull(cause)) throw diskFullError(message, dirname(file), cause);
    throw new RekindleError('unavailable', message, { cause });
  }
  const digest = hash.digest('hex');
  if (digest !== sha256) {
    rmSync(file, { force: true });
    throw new RekindleError('snapshot-tampered', `${uri} has SHA-256 ${digest}, but its record has ${sha256}`, {
      details: { uri, digest, recorded: sha256 },
    });
  }
  return statSync(file).size;
}

/**
 * Runs `etcdutl snapshot status`. Throws `snapshot-broken` if the file is corrupt or lacks its trailer. Only a test
 * restore verifies the hash in the trailer.
 */
export async function readSnapshotStatus(host: Host, file: string, signal: AbortSignal): Promise<SnapshotStatus> {
  const { size } = statSync(file);
  if (size % 512 !== 32) {
    throw new RekindleError(
      'snapshot-broken',
      `the snapshot is truncated: its ${size} bytes do not end with an integrity hash`,
    );
  }
  const answer = await etcdutl(host, ['snapshot', 'status', file, '--write-out=json'], restoreLimitSeconds, signal);
  if (answer.exitCode !== 0) throw new RekindleError('snapshot-broken', 'etcdutl snapshot status: the file is damaged');
  const status = parseExactJson(answer.stdout) as { revision?: number; totalKey?: number; version?: string };
  return { revision: status.revision ?? 0, totalKeys: status.totalKey ?? 0, version: status.version ?? '' };
}

/** Restores the file to a temporary directory. Throws `snapshot-broken`. */
export async function testRestore(host: Host, file: string, scratch: string, signal: AbortSignal): Promise<void> {
  const trial = join(scratch, 'trial');
  rmSync(trial, { recursive: true, force: true });
  try {
    const args = ['snapshot', 'restore', file, `--data-dir=${trial}`];
    const { exitCode, stderr } = await etcdutl(host, args, restoreLimitSeconds, signal);
    // A full disk says nothing about the snapshot: `snapshot-broken` would send the recovery to an older one.
    if (exitCode !== 0 && reportsDiskFull(stderr)) {
      throw new RekindleError(
        'host-not-ready',
        `${host.settings.host}: the test restore failed because the disk that holds ${host.settings.scratch} is full`,
      );
    }
    if (exitCode !== 0) throw new RekindleError('snapshot-broken', 'the test restore with etcdutl failed');
  } finally {
    rmSync(trial, { recursive: true, force: true });
  }
}

/**
 * Downloads a snapshot to the scratch directory and test-restores it. With `keep`, the file stays for the real
 * restore, which runs on this host before anything is stopped. The test restore is then skipped if the record shows
 * that the same bytes passed one during the backup.
 */
export async function checkSnapshot(
  host: Host,
  store: S3Region,
  { keep = false, findAgent = false, ...address }: CheckSnapshotInput,
  signal: AbortSignal,
): Promise<CheckedRecord> {
  const record = await readRecord(host, store, address, signal);
  const scratch = createScratchFolder(host, 'check');
  try {
    requireDiskSpace(host, scratch, record);
    const file = join(scratch, 'snapshot.db');
    await downloadSnapshot(store, address, record.sha256, file, signal);
    const triedNext = keep && record.tried === true;
    const revision = triedNext ? await revisionOf(file) : (await readSnapshotStatus(host, file, signal)).revision;
    if (revision !== record.revision) {
      throw new RekindleError(
        'snapshot-tampered',
        `the snapshot is at revision ${revision}, but its record has ${record.revision}`,
      );
    }
    if (!triedNext) await testRestore(host, file, scratch, signal);
    const agent = findAgent ? await findAgentDaemonSet(host, file) : {};
    await confirmAttempt();
    if (keep) keepSnapshot(host, file, record.sha256);
    return { ...record, ...agent };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Empty when the agent is no pod, or the keys cannot be read. */
async function findAgentDaemonSet({ settings }: Host, file: string): Promise<Pick<CheckedRecord, 'hasAgentDaemonSet'>> {
  if (settings.daemonSet === undefined) return {};
  const key = `/registry/daemonsets/${settings.daemonSet}`;
  const keys = await readKeys(file, key).catch(() => null);
  return keys === null ? {} : { hasAgentDaemonSet: keys.has(key) };
}

async function revisionOf(file: string): Promise<number> {
  try {
    return await newestRevision(file);
  } catch (cause) {
    throw new RekindleError('snapshot-broken', 'the file is not a valid etcd database', { cause });
  }
}

/** Requires space for the download and the test restore: a full disk would also stop the host's etcd. */
function requireDiskSpace(host: Host, folder: string, { bytes, key }: SnapshotRecord): void {
  const { bavail, bsize } = statfsSync(folder);
  const needed = bytes * 2 + spareBytes;
  if (bavail * bsize >= needed) return;
  throw new RekindleError(
    'host-not-ready',
    `${host.settings.host}: the download and test restore of ${key} need ${Math.ceil(needed / 2 ** 20)} MiB in ${host.settings.scratch}, but only ` +
      `${Math.floor((bavail * bsize) / 2 ** 20)} MiB are free`,
  );
}

function keptFolder(host: Host): string {
  return join(host.settings.scratch, 'kept');
}

/** The snapshot with this digest that a check kept on this host, or null. Only root and the agent can access it. */
export function findKeptSnapshot(host: Host, sha256: string): string | null {
  if (!existsSync(keptFolder(host))) return null;
  const file = joinWithin(keptFolder(host), `${sha256}.db`);
  return existsSync(file) ? file : null;
}

export function dropKeptSnapshots(host: Host): void {
  rmSync(keptFolder(host), { recursive: true, force: true });
}

/** Keeps at most one snapshot, because only one restore runs in a cluster at a time. */
function keepSnapshot(host: Host, file: string, sha256: string): void {
  dropKeptSnapshots(host);
  mkdirSync(keptFolder(host), { recursive: true, mode: 0o700 });
  renameSync(file, join(keptFolder(host), `${sha256}.db`));
}

/** A new directory for each use, because a retry may start before the previous attempt has ended. */
export function createScratchFolder(host: Host, purpose: string): string {
  const own = join(host.settings.scratch, String(process.pid));
  mkdirSync(own, { recursive: true, mode: 0o700 });
  return mkdtempSync(join(own, `${purpose}-`));
}

/** Deletes the scratch files of killed agents, and a kept snapshot that was never restored. */
export function clearScratch(host: Host, now = Date.now()): void {
  if (!existsSync(host.settings.scratch)) return;
  for (const name of readdirSync(host.settings.scratch)) {
    if (!/^\d+$/.test(name) || existsSync(`/proc/${name}`)) continue;
    rmSync(join(host.settings.scratch, name), { recursive: true, force: true });
  }
  const kept = keptFolder(host);
  if (existsSync(kept) && now - statSync(kept).mtimeMs > keptHours * 3_600_000) {
    rmSync(kept, { recursive: true, force: true });
  }
}
