import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** A key of the key file and the name under which whatever was made with it refers to it. The name is public, the bytes are not. */
export interface MasterKey {
  readonly id: string;
  /** 32 bytes. Never used themselves: `derive.ts` makes a key for each purpose from them. */
  readonly bytes: Uint8Array;
}

/**
 * The keys in the order of their file: the first encrypts and signs, all decrypt and verify. To rotate, put a new key in front; an
 * old key may leave once nothing that it encrypted is kept any more.
 */
export class KeyRing {
  readonly #keys: ReadonlyMap<string, MasterKey>;
  readonly current: MasterKey;

  constructor(keys: readonly MasterKey[]) {
    const [first] = keys;
    if (first === undefined) throw new RekindleError('codec-keys-unusable', 'the key ring holds no key');
    this.current = first;
    this.#keys = new Map(keys.map((key) => [key.id, key]));
  }

  get ids(): readonly string[] {
    return [...this.#keys.keys()];
  }

  /** The key of that name, or null. */
  get(id: string): MasterKey | null {
    return this.#keys.get(id) ?? null;
  }

  /** The key of that name; throws `codec-key-missing` that names it and those which are there. */
  find(id: string): MasterKey {
    const key = this.#keys.get(id);
    if (key !== undefined) return key;
    const asked = JSON.stringify(id.slice(0, 80));
    const message = `a payload is encrypted with the key ${asked}, the key file holds ${this.ids.join(', ')}`;
    throw new RekindleError('codec-key-missing', message, {
      details: { missing: id.slice(0, 80), present: this.ids },
    });
  }
}

/**
 * What a key is used for. Each purpose has a key of its own, so that what was made for one never opens, or counts as authentic, for
 * another. A purpose never changes its name: what exists could not be read any more.
 */
export type Purpose = 'temporal-payload' | 'sealed-document' | 'record' | 'digest' | 'console';

const keyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;
const algorithm = 'aes-256-gcm';

/** Deriving a key costs more than encrypting a payload with it. */
const derived = new WeakMap<MasterKey, Partial<Record<Purpose, Buffer>>>();

/** HKDF-SHA256 of the master key. */
function deriveKey(key: MasterKey, purpose: Purpose): Buffer {
  const known = derived.get(key) ?? {};
  derived.set(key, known);
  known[purpose] ??= Buffer.from(hkdfSync('sha256', key.bytes, new Uint8Array(), `rekindle/${purpose}/v2`, keyBytes));
  return known[purpose];
}

/** AES-256-GCM: nonce (12) + ciphertext + tag (16). Purpose, key and place are authenticated: elsewhere it does not open. */
export function encryptFor(key: MasterKey, purpose: Purpose, place: string, plain: Uint8Array): Buffer {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv(algorithm, deriveKey(key, purpose), nonce, { authTagLength: tagBytes });
  cipher.setAAD(boundTo(key, purpose, place));
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

/** Throws, without a reason, when key, purpose, place or bytes are others. */
export function decryptFor(key: MasterKey, purpose: Purpose, place: string, data: Uint8Array): Buffer {
  return openGcm(deriveKey(key, purpose), boundTo(key, purpose, place), data);
}

/** For what was encrypted before purposes had keys of their own; see the callers for what still does that, and how long. */
export function openGcm(key: Uint8Array, authenticated: Uint8Array, data: Uint8Array): Buffer {
  if (data.length < nonceBytes + tagBytes) throw new Error('too short');
  const decipher = createDecipheriv(algorithm, key, data.subarray(0, nonceBytes), { authTagLength: tagBytes });
  decipher.setAAD(authenticated).setAuthTag(data.subarray(-tagBytes));
  return Buffer.concat([decipher.update(data.subarray(nonceBytes, -tagBytes)), decipher.final()]);
}

/** Hex HMAC-SHA256 over text at a place. */
export function macFor(key: MasterKey, purpose: Purpose, place: string, text: string): string {
  return createHmac('sha256', deriveKey(key, purpose))
    .update(boundTo(key, purpose, place))
    .update('\0')
    .update(text, 'utf8')
    .digest('hex');
}

/** In the same time whatever differs. */
export function sameMac(left: string, right: string): boolean {
  const [one, other] = [Buffer.from(left, 'utf8'), Buffer.from(right, 'utf8')];
  return one.length === other.length && timingSafeEqual(one, other);
}

/** As JSON, so that no two triples give the same bytes. */
function boundTo({ id }: MasterKey, purpose: Purpose, place: string): Buffer {
  return Buffer.from(JSON.stringify([purpose, id, place]), 'utf8');
}
