/**
 * Reads a member's Raft position from its WAL, without running the member or reading key values. Committed entries are
 * identical on all members, so the WAL with the highest commit index contains all that the others have committed.
 * A segment is a sequence of frames: 8 bytes (length in the lower 56 bits, padding above), then walpb.Record {1 type,
 * 2 crc, 3 data}. Segments are preallocated, and a zero length marks the end.
 */
import { existsSync, readdirSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import type { RaftLog } from '../host/contract.ts';
import { varint } from './varint.ts';

/** The member that owns a WAL. Ids are decimal strings because they exceed 2^53. */
export interface LogOwner {
  readonly memberId: string;
  readonly clusterId: string;
}

const recordTypes = { metadata: 1, entry: 2, state: 3 } as const;
/** Enough for the fields before an entry's data. */
const headBytes = 96;

function segmentsIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => name.endsWith('.wal'))
    .sort();
}

/**
 * Reads the metadata at the start of the last segment, even while the member runs. Null if it is missing or
 * unreadable.
 */
export async function readLogOwner(folder: string): Promise<LogOwner | null> {
  const segment = segmentsIn(folder).at(-1);
  if (segment === undefined) return null;
  const file = await open(join(folder, segment), 'r');
  try {
    for (let at = 0, records = 0; records < 3; records += 1) {
      const { record, next } = await readFrame(file, at);
      if (record === null) return null;
      const { 1: type, 3: start } = fieldsOf(record);
      // etcdserverpb.Metadata {1 node, 2 cluster}
      if (type === recordTypes.metadata && start !== undefined) return ownerIn(record.subarray(start));
      at = next;
    }
    return null;
  } finally {
    await file.close();
  }
}

function ownerIn(metadata: Buffer): LogOwner | null {
  const ids: string[] = [];
  for (let at = 0, field = 1; field <= 2; field += 1) {
    if (metadata.at(at) !== field << 3) return null;
    let id = 0n;
    for (let shift = 0n; ; shift += 7n) {
      at += 1;
      const byte = metadata.at(at);
      if (byte === undefined || shift > 63n) return null;
      id |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) break;
    }
    ids.push(String(id));
    at += 1;
  }
  const [memberId = '', clusterId = ''] = ids;
  return { memberId, clusterId };
}

/** `folder` is the WAL directory. Null if the WAL is missing or unreadable. */
export async function readRaftLog(folder: string): Promise<RaftLog | null> {
  let log: RaftLog | null = null;
  for (const segment of segmentsIn(folder)) {
    const file = await open(join(folder, segment), 'r');
    try {
      log = await readSegment(file, log);
    } finally {
      await file.close();
    }
  }
  return log;
}

async function readSegment(file: FileHandle, before: RaftLog | null): Promise<RaftLog | null> {
  let log = before;
  for (let at = 0; ; ) {
    const { record, next } = await readFrame(file, at);
    if (record === null) return log;
    log = apply(log, record);
    at = next;
  }
}

/** The head of the record at `at` (null at the end of the segment), and the offset of the next record. */
async function readFrame(file: FileHandle, at: number): Promise<{ record: Buffer | null; next: number }> {
  const frame = Buffer.alloc(8 + headBytes);
  const { bytesRead } = await file.read(frame, 0, frame.length, at);
  const field = frame.readBigUInt64LE(0);
  const length = Number(field & 0x00ffffffffffffffn);
  if (bytesRead < 8 || length === 0) return { record: null, next: at };
  const padding = field >> 63n === 1n ? Number((field >> 56n) & 0x7n) : 0;
  return { record: frame.subarray(8, 8 + Math.min(length, headBytes)), next: at + 8 + length + padding };
}

function apply(log: RaftLog | null, record: Buffer): RaftLog | null {
  const { 1: type, 3: start } = fieldsOf(record);
  if (start === undefined) return log;
  const { 1: first = 0, 2: second = 0, 3: third = 0 } = fieldsOf(record.subarray(start));
  const known = log ?? { term: 0, lastIndex: 0, commitIndex: 0 };
  // raftpb.HardState {1 term, 2 vote, 3 commit}, raftpb.Entry {1 type, 2 term, 3 index, 4 data}.
  if (type === recordTypes.state) return { ...known, term: first, commitIndex: Math.max(known.commitIndex, third) };
  // A later entry of the same index replaces it, and all after it.
  if (type === recordTypes.entry) return { ...known, term: Math.max(known.term, second), lastIndex: third };
  return log;
}

/** Protobuf fields by number: a varint's value, or the offset of a bytes field. Stops where the buffer is truncated. */
function fieldsOf(message: Buffer): Record<number, number> {
  const found: Record<number, number> = {};
  for (let at = 0; at < message.length; ) {
    const tag = message.readUInt8(at);
    try {
      const [value, next] = varint(message, at + 1);
      const bytes = (tag & 7) === 2;
      found[tag >> 3] = bytes ? next : value;
      at = bytes ? next + value : next;
    } catch {
      return found;
    }
  }
  return found;
}
