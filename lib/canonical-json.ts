import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

const byCodeUnit = (left: string, right: string): number => (left < right ? -1 : 1);

/** JSON with sorted object keys. Stored hashes and signatures depend on the exact bytes. */
export function canonicalJson(value: unknown, compareKeys = byCodeUnit): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    inner !== null && typeof inner === 'object' && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([left], [right]) => compareKeys(left, right)))
      : inner,
  );
}

/** Hex SHA-256 of a JSON value, independent of the order of object keys. Pure JavaScript, so that workflow code may call it. */
export function hashJson(value: unknown): string {
  return bytesToHex(sha256(utf8ToBytes(canonicalJson(value))));
}
