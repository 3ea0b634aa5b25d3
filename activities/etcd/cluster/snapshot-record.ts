import { z } from 'zod';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import { authenticityOf, signedRecord } from '../../../config/keys/signed-record.ts';
import { snapshotPrefix } from '../../../contracts/etcd-snapshots.ts';
import { objectKey, sha256 } from '../../../contracts/name-schemas.ts';
import { checkFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { s3Uri } from '../../aws/s3/keys.ts';
import type { SnapshotRecord } from './contract.ts';

export { snapshotPrefix };

/** Sorts by time; the recovery's id keeps two that were taken in one second apart. */
export function snapshotObjectKey(cluster: string, takenAt: string, recoveryId: string): string {
  return `${snapshotPrefix(cluster)}${takenAt.replace(/\.\d+Z$/, 'Z').replaceAll(':', '-')}${keyEnding(recoveryId)}`;
}

/** By the end of the id, which is random. Temporal's run ids are UUIDv7: their first eight digits are the same for 65 seconds. */
export function keyEnding(recoveryId: string): string {
  return `-${recoveryId.slice(-8)}.db`;
}

/** When a snapshot was taken, by its key, milliseconds since the epoch; null when the key is none of ours. */
export function takenAtOf(key: string): number | null {
  const [, day, time] = /\/(\d{4}-\d{2}-\d{2})T(\d{2}-\d{2}-\d{2})Z-[^/]+\.db$/.exec(key) ?? [];
  const takenAt = Date.parse(`${day}T${time?.replaceAll('-', ':')}Z`);
  return Number.isNaN(takenAt) ? null : takenAt;
}

/** A snapshot as the listing of the bucket shows it. */
export interface StoredSnapshot {
  readonly key: string;
  /** Whether its record is there: without it the snapshot is not taken for whole. */
  readonly recorded: boolean;
}

export function storedSnapshots(keys: readonly string[]): StoredSnapshot[] {
  const all = new Set(keys);
  return keys.filter((key) => key.endsWith('.db')).map((key) => ({ key, recorded: all.has(recordKey(key)) }));
}

export function recordKey(key: string): string {
  return `${key}.json`;
}

/** More than the largest record has: 50 members with their addresses. */
const longestRecord = 100_000;
const count = z.int().min(0);

/** What is stored comes from whoever may write to the bucket. */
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

/** Throws `format-unsupported` for a newer record, and with what is wrong when the text is no record. */
export function parseSnapshotRecord(text: string, location = 'the record'): SnapshotRecord {
  const value: unknown = JSON.parse(text);
  checkFormat('etcd-snapshot-record', location, value);
  if (text.length > longestRecord) throw new Error('the record is too long');
  const { tried, ...record } = recordSchema.parse(value);
  return { ...record, ...(tried !== undefined && { tried }) };
}

/** The record as it is stored, with its code; whoever may write to the bucket can write records as well. */
export function storedRecord(keys: KeyRing | null, record: SnapshotRecord): string {
  return `${JSON.stringify(signedRecord(keys, recordKey(record.key), record), null, 2)}\n`;
}

/** The record that lies beside `key`. Throws like `parseSnapshotRecord`, and `snapshot-tampered` when it was changed or moved. */
export function readStoredRecord(keys: KeyRing | null, key: string, text: string, bucket?: string): SnapshotRecord {
  const record = parseSnapshotRecord(text, bucket === undefined ? recordKey(key) : s3Uri(bucket, recordKey(key)));
  const authenticity = authenticityOf(keys, recordKey(key), JSON.parse(text));
  if (authenticity === 'forged') {
    throw new RekindleError('snapshot-tampered', `the record of ${key} was changed, or made for another snapshot`);
  }
  return authenticity === 'authentic' ? record : { ...record, unsigned: true };
}

/** Whether the record is that of the object beside which it lies: of this cluster, this key, and the time in the key. Pure. */
export function isRecordOf(record: SnapshotRecord, key: string, cluster: string): boolean {
  const second = Math.floor(Date.parse(record.takenAt) / 1000) * 1000;
  return record.key === key && record.cluster === cluster && (takenAtOf(key) ?? second) === second;
}

/**
 * Parses JSON whose whole numbers may exceed 2^53: etcd's ids are uint64. Those become strings, digit for digit;
 * everything else, a large revision included, is as by JSON.parse.
 */
export function parseExactJson(text: string): unknown {
  const guarded = text.replace(/"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, (token) =>
    /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token,
  );
  return JSON.parse(guarded);
}

/** An id of etcd as text in decimal digits, whichever way it was parsed. */
export function idText(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '0';
}
