/** What etcd's API can say, read from the etcd that runs: its program carries the descriptors of its messages, packed. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

export interface EtcdApi {
  /** Names of the values by enumeration. */
  readonly enums: Readonly<Record<string, readonly string[]>>;
  /** Names of the fields by message. */
  readonly messages: Readonly<Record<string, readonly string[]>>;
}

/** Field numbers of descriptor.proto. */
const file = { name: 1, message: 4, enumeration: 5 } as const;
const named = { name: 1, parts: 2 } as const;

const gzipHead = Buffer.from([0x1f, 0x8b, 0x08]);
const longestPacked = 2 ** 20;

/** Throws when the program has no descriptor of `rpc.proto`. */
export function readEtcdApi(program: string): EtcdApi {
  const bytes = readFileSync(program);
  for (let at = bytes.indexOf(gzipHead); at >= 0; at = bytes.indexOf(gzipHead, at + 1)) {
    const descriptor = unpacked(bytes.subarray(at, at + longestPacked));
    if (descriptor === null || textsOf(descriptor, file.name)[0] !== 'rpc.proto') continue;
    return { enums: partsOf(descriptor, file.enumeration), messages: partsOf(descriptor, file.message) };
  }
  throw new Error(`${program} has no descriptor of rpc.proto`);
}

function unpacked(packed: Buffer): Buffer | null {
  try {
    return gunzipSync(packed);
  } catch {
    return null;
  }
}

/** Both an enumeration and a message have a name, and parts that have one. */
function partsOf(descriptor: Buffer, field: number): Record<string, readonly string[]> {
  return Object.fromEntries(
    fieldsOf(descriptor, field).map((part) => [
      textsOf(part, named.name)[0] ?? '',
      fieldsOf(part, named.parts).map((inner) => textsOf(inner, named.name)[0] ?? ''),
    ]),
  );
}

function textsOf(message: Buffer, field: number): string[] {
  return fieldsOf(message, field).map((bytes) => bytes.toString('utf8'));
}

/** The contents of every field of that number that has bytes. */
function fieldsOf(message: Buffer, wanted: number): Buffer[] {
  const found: Buffer[] = [];
  let at = 0;
  const varint = (): number => {
    let value = 0;
    for (let power = 1; ; power *= 128) {
      const byte = message.readUInt8(at);
      at += 1;
      value += (byte & 127) * power;
      if (byte < 128) return value;
    }
  };
  while (at < message.length) {
    const tag = varint();
    const length = (tag & 7) === 2 ? varint() : 0;
    if ((tag & 7) === 0) varint();
    if (tag >> 3 === wanted && (tag & 7) === 2) found.push(message.subarray(at, at + length));
    at += length;
  }
  return found;
}
