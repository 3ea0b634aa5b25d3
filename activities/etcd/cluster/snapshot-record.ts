import { z } from 'zod';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { checkAuthenticity, signRecord } from '../../../config/keys/signed-record.ts';
import { snapshotPrefix } from '../../../contracts/etcd-snapshots.ts';
import { objectKey, sha256 } from '../../../contracts/name-schemas.ts';
import { checkFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { s3Uri } from '../../aws/s3/keys.ts';
import type { SnapshotRecord } from './contract.ts';

export { snapshotPrefix };

/** Keys sort by time. The recovery id distinguishes snapshots taken in the same second. */
export function snapshotObjectKey(cluster: string, takenAt: string, recoveryId: string): string {
  return `${snapshotPrefix(cluster)}${takenAt.replace(/\.\d+Z$/, 'Z').replaceAll(':', '-')}${keyEnding(recoveryId)}`;
}

/** Uses the random end of the id. Run ids are UUIDv7, whose first eight digits change only every 65 seconds. */
export function keyEnding(recoveryId: string): string {
  return `-${recoveryId.slice(-8)}.db`;
}

/** The time in a snapshot's key, in epoch milliseconds. Null for a foreign key. */
export function takenAtOf(key: string): number | null {
  const [, day, time] = /\/(\d{4}-\d{2}-\d{2})T(\d{2}-\d{2}-\d{2})Z-[^/]+\.db$/.exec(key) ?? [];
  const takenAt = Date.parse(`${day}T${time?.replaceAll('-', ':')}Z`);
  return Number.isNaN(takenAt) ? null : takenAt;
}

export interface StoredSnapshot {
  readonly key: string;
  /** Whether the record exists. Without it, the snapshot counts as incomplete. */
  readonly recorded: boolean;
}

export function storedSnapshots(keys: readonly string[]): StoredSnapshot[] {
  const all = new Set(keys);
  return keys.filter((key) => key.endsWith('.db')).map((key) => ({ key, recorded: all.has(recordKey(key)) }));
}

export function recordKey(key: string): string {
  return `${key}.json`;
}

/** Above the size of a record with 50 members. */
const longestRecord = 100_000;
const count = z.int().min(0);

/** Records are untrusted: anyone with write access to the bucket can create them. */
const recordSchema = z.object({
  version: z.literal(1).default(1),
  cluster: z.string().max(63),
  takenAt: z.iso.datetime(),
  recoveryId: z.string().max(100),
  key: objectKey,
  bytes: count,
  sha256,
  tried: z.boolean().optional(),
  revision: count,
  totalKeys: count,
  etcdVersion: z
    .string()
    .regex(/^\d+\.\d+\.\d+/)
    .max(60),
  kubernetesVersion: z
    .string()
    .regex(/^\d+\.\d+\.\d+/)
    .max(60)
    .nullable(),
  clusterId: z.string().regex(/^\d{1,20}$/),
  takenFrom: z.string().max(253),
  members: z.array(z.object({ name: z.string().max(253), peerUrl: z.string().max(330) })).max(50),
  encryptionKeys: z.array(z.string().max(400)).max(100),
  serviceAccountKey: sha256.nullable(),
});

/** Throws `format-unsupported` for a newer format, and a validation error for an invalid record. */
export function parseSnapshotRecord(text: string, location = 'the record'): SnapshotRecord {
  const value: unknown = JSON.parse(text);
  checkFormat('etcd-snapshot-record', location, value);
  if (text.length > longestRecord) throw new Error('the record is too long');
  const { tried, ...record } = recordSchema.parse(value);
  return { ...record, ...(tried !== undefined && { tried }) };
}

/** Serialises the record with an HMAC. */
export function storedRecord(keys: KeyRing | null, record: SnapshotRecord): string {
  return `${JSON.stringify(signRecord(keys, recordKey(record.key), record), null, 2)}\n`;
}

/**
 * Parses and authenticates the record of the snapshot `key`. Throws `snapshot-tampered` if it was modified or moved.
 */
export function readStoredRecord(keys: KeyRing | null, key: string, text: string, bucket?: string): SnapshotRecord {
  const record = parseSnapshotRecord(text, bucket === undefined ? recordKey(key) : s3Uri(bucket, recordKey(key)));
  const authenticity = checkAuthenticity(keys, recordKey(key), JSON.parse(text));
  if (authenticity === 'forged') {
    throw new RekindleError('snapshot-tampered', `the record of ${key} was modified, or belongs to another snapshot`);
  }
  return authenticity === 'authentic' ? record : { ...record, unsigned: true };
}

/** Whether the record matches the cluster, the key and the time in the key. */
export function isRecordOf(record: SnapshotRecord, key: string, cluster: string): boolean {
  const second = Math.floor(Date.parse(record.takenAt) / 1000) * 1000;
  return record.key === key && record.cluster === cluster && (takenAtOf(key) ?? second) === second;
}

/** Like JSON.parse, but returns integers above 2^53 as exact strings, because etcd's ids are uint64. */
export function parseExactJson(text: string): unknown {
  const guarded = text.replace(/"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, (token) =>
    /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token,
  );
  return JSON.parse(guarded);
}

/** An etcd id as a decimal string. */
export function idText(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '0';
}
