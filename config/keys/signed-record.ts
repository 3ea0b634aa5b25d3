import { canonicalJson } from '../../lib/canonical-json.ts';
import type { KeyRing } from './key-ring.ts';
import { macFor, sameMac } from './key-ring.ts';

/** HMAC-SHA256 over a record and its place, by the key `keyId`. */
export interface RecordMac {
  readonly keyId: string;
  readonly value: string;
}

/**
 * How far a record that was read from a bucket can be trusted.
 *
 * - `authentic`: written by somebody with the codec keys, for this place.
 * - `unsigned`: it has no code, or none that can be checked here: written before there were codes, without keys, or by anybody.
 * - `forged`: its code is wrong: it was changed, or made for another cluster or another object.
 *
 * Anybody who may write to the bucket can turn `authentic` into `unsigned` by taking the code away. So `unsigned` is never enough to act
 * on: a plan says so and asks for an approval.
 */
export type Authenticity = 'authentic' | 'unsigned' | 'forged';

/** The record with its code. `place` names what it is and where it lies, such as its key in the bucket; the bucket itself may change. */
export function signedRecord<Record extends object>(
  ring: KeyRing | null,
  place: string,
  record: Record,
): Record & { readonly mac?: RecordMac } {
  if (ring === null) return record;
  const { current } = ring;
  return { ...record, mac: { keyId: current.id, value: macFor(current, 'record', place, canonicalJson(record)) } };
}

/** Of a record as it was parsed from JSON: fields that the reader does not know count as well. */
export function authenticityOf(ring: KeyRing | null, place: string, record: object): Authenticity {
  const { mac, ...rest } = record as { readonly mac?: unknown };
  if (mac === undefined) return 'unsigned';
  const { keyId, value } = (mac ?? {}) as { readonly keyId?: unknown; readonly value?: unknown };
  if (typeof keyId !== 'string' || typeof value !== 'string') return 'forged';
  const key = ring?.get(keyId) ?? null;
  if (key === null) return 'unsigned';
  return sameMac(macFor(key, 'record', place, canonicalJson(rest)), value) ? 'authentic' : 'forged';
}
