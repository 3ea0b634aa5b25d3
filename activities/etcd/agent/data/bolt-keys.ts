/**
 * Reads key names and revisions, never values, from an etcd db file that is not being written: a snapshot, or the data
 * of a stopped member.
 * The file is a bbolt database. Pages have a 16-byte header. Of the two meta pages, the valid one with the higher
 * transaction id applies. Buckets are trees of branch and leaf pages. The bucket `key` maps revisions to
 * mvccpb.KeyValue.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { varint } from './varint.ts';

const header = 16;
/** Far above any real page size. A corrupt length could request a 2 GiB read, which aborts the Node.js process. */
const maxPageBytes = 2 ** 28;
const magic = 0xed0cdaed;
const flags = { branch: 0x01, leaf: 0x02, meta: 0x04 } as const;

interface Database {
  readonly file: FileHandle;
  readonly pageSize: number;
  /** Detects cycles in a corrupt file. */
  readonly visited: Set<number>;
}

/** Whether the file's meta page and root page can be read. */
export async function opensAsDatabase(path: string): Promise<boolean> {
  try {
    const file = await open(path, 'r');
    try {
      const { pageSize, root } = await newestMeta(file);
      await readPage({ file, pageSize, visited: new Set() }, root);
      return true;
    } finally {
      await file.close();
    }
  } catch {
    return false;
  }
}

/** The latest revision of each key under `prefix`. Throws if the file is corrupt. */
export async function readKeys(path: string, prefix: string): Promise<Map<string, number>> {
  return withKeyBucket(path, async (database, root) => {
    const keys = new Map<string, number>();
    for await (const entry of entries(database, root)) apply(keys, entry, prefix);
    return keys;
  });
}

/**
 * The latest revision, as `etcdutl snapshot status` reports it. Reads one page per tree level, and throws if one is
 * corrupt.
 */
export async function newestRevision(path: string): Promise<number> {
  return withKeyBucket(path, async (database, root) => {
    for (let pageId = root; ; ) {
      const page = await readPage(database, pageId);
      const last = [...entriesOf(page, pageId)].at(-1);
      if (last === undefined) return 0;
      if ('child' in last) pageId = last.child;
      else return Number(last.key.readBigUInt64BE(0));
    }
  });
}

/** Calls `use` with the root page of the bucket `key`. */
async function withKeyBucket<T>(path: string, use: (database: Database, root: number) => Promise<T>): Promise<T> {
  const file = await open(path, 'r');
  try {
    const { pageSize, root } = await newestMeta(file);
    const database = { file, pageSize, visited: new Set<number>() };
    for await (const { key, value, bucket } of entries(database, root)) {
      if (bucket && key.toString() === 'key') return await use(database, Number(value.readBigUInt64LE(0)));
    }
    throw new Error('the file has no `key` bucket');
  } finally {
    await file.close();
  }
}

/** Revisions are in ascending order, so the last entry for a key wins. */
function apply(keys: Map<string, number>, { key: revision, value }: Entry, prefix: string): void {
  if (revision.length < 17 || value[0] !== 0x0a) return;
  const [length, start] = varint(value, 1);
  const name = value.toString('utf8', start, start + length);
  if (!name.startsWith(prefix)) return;
  // The byte after the revision marks a deletion.
  if (revision.length > 17) keys.delete(name);
  else keys.set(name, Number(revision.readBigUInt64BE(0)));
}

interface Entry {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly bucket: boolean;
}

async function* entries(database: Database, pageId: number): AsyncGenerator<Entry> {
  const page = await readPage(database, pageId);
  for (const entry of entriesOf(page, pageId)) {
    if ('child' in entry) yield* entries(database, entry.child);
    else yield entry;
  }
}

/** The children of a branch page or the entries of a leaf page, in key order. */
function* entriesOf(page: Buffer, pageId: number): Generator<Entry | { readonly child: number }> {
  const kind = page.readUInt16LE(8);
  const count = page.readUInt16LE(10);
  for (let index = 0; index < count; index += 1) {
    const at = header + index * 16;
    if ((kind & flags.branch) !== 0) {
      yield { child: Number(page.readBigUInt64LE(at + 8)) };
    } else if ((kind & flags.leaf) !== 0) {
      const keyAt = at + page.readUInt32LE(at + 4);
      const valueAt = keyAt + page.readUInt32LE(at + 8);
      const key = page.subarray(keyAt, valueAt);
      const value = page.subarray(valueAt, valueAt + page.readUInt32LE(at + 12));
      yield { key, value, bucket: (page.readUInt32LE(at) & 1) !== 0 };
    } else {
      throw new Error(`page ${pageId} is neither branch nor leaf`);
    }
  }
}

/** Reads a page and its overflow pages. */
async function readPage({ file, pageSize, visited }: Database, pageId: number): Promise<Buffer> {
  if (visited.has(pageId)) throw new Error(`page ${pageId} is reached twice`);
  visited.add(pageId);
  const first = await readAt(file, pageId * pageSize, pageSize);
  if (Number(first.readBigUInt64LE(0)) !== pageId) throw new Error(`page ${pageId} is damaged`);
  const overflow = first.readUInt32LE(12);
  if (overflow * pageSize > maxPageBytes) throw new Error(`page ${pageId} is damaged`);
  return overflow === 0 ? first : readAt(file, pageId * pageSize, (overflow + 1) * pageSize);
}

async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { bytesRead, buffer } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  if (bytesRead < length) throw new Error(`the file ends within the page at ${position}`);
  return buffer;
}

/** The meta pages are the first two pages. The page size depends on the machine that created the file. */
async function newestMeta(file: FileHandle): Promise<{ pageSize: number; root: number }> {
  const found: { pageSize: number; root: number; transaction: bigint }[] = [];
  for (const position of [0, 4_096, 16_384, 65_536]) {
    const page = await readAt(file, position, 4_096).catch(() => null);
    if (page === null || (page.readUInt16LE(8) & flags.meta) === 0 || page.readUInt32LE(header) !== magic) continue;
    const body = page.subarray(header, header + 64);
    if (body.readBigUInt64LE(56) !== fnv1a(body.subarray(0, 56))) continue;
    found.push({
      pageSize: body.readUInt32LE(8),
      root: Number(body.readBigUInt64LE(16)),
      transaction: body.readBigUInt64LE(48),
    });
  }
  const [newest] = found.sort((left, right) => (left.transaction < right.transaction ? 1 : -1));
  if (newest === undefined) throw new Error('neither meta page is valid');
  return newest;
}

function fnv1a(bytes: Buffer): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}
