import { canonicalJson } from '../../lib/canonical-json.ts';
import type { KeyRing } from './key-ring.ts';
import { macFor, sameMac } from './key-ring.ts';

/** HMAC-SHA256 of a record and its place. */
export interface RecordMac {
  readonly keyId: string;
  readonly value: string;
}

/**
 * How far a record from a bucket can be trusted.
 *
 * - `authentic`: written with the codec keys, for this place.
 * - `unsigned`: it has no HMAC, or its key is not available.
 * - `forged`: the HMAC does not match, so the record was modified or belongs to another object.
 *
 * Any writer to the bucket can remove the HMAC. So a plan that relies on an `unsigned` record says so and requires
 * approval.
 */
export type Authenticity = 'authentic' | 'unsigned' | 'forged';

/** Adds the HMAC. `place` identifies the record, such as its object key, but not the bucket, which may change. */
export function signRecord<Record extends object>(
  ring: KeyRing | null,
  place: string,
  record: Record,
): Record & { readonly mac?: RecordMac } {
  if (ring === null) return record;
  const { current } = ring;
  return { ...record, mac: { keyId: current.id, value: macFor(current, 'record', place, canonicalJson(record)) } };
}

/** Pass the record as parsed from JSON: the HMAC also covers unknown fields. */
export function checkAuthenticity(ring: KeyRing | null, place: string, record: object): Authenticity {
  const { mac, ...rest } = record as { readonly mac?: unknown };
  if (mac === undefined) return 'unsigned';
  const { keyId, value } = (mac ?? {}) as { readonly keyId?: unknown; readonly value?: unknown };
  if (typeof keyId !== 'string' || typeof value !== 'string') return 'forged';
  const key = ring?.get(keyId) ?? null;
  if (key === null) return 'unsigned';
  return sameMac(macFor(key, 'record', place, canonicalJson(rest)), value) ? 'authentic' : 'forged';
}
