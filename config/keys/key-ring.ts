/**
 * The codec keys and the cryptography built on them. The other files in this folder encrypt documents, and sign and
 * verify records and reports.
 */
import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** An entry of the key file. The id is public and is stored with everything that the key protects. */
export interface MasterKey {
  readonly id: string;
  /** 32 bytes, from which a key is derived for each purpose. */
  readonly bytes: Uint8Array;
}

/**
 * The first key encrypts and signs; all keys decrypt and verify. To rotate, add a new key at the front. Remove an old
 * key only when no data encrypted with it is retained.
 */
export class KeyRing {
  readonly #keys: ReadonlyMap<string, MasterKey>;
  readonly current: MasterKey;

  constructor(keys: readonly MasterKey[]) {
    const [first] = keys;
    if (first === undefined) throw new RekindleError('codec-keys-unusable', 'the key ring is empty');
    this.current = first;
    this.#keys = new Map(keys.map((key) => [key.id, key]));
  }

  get ids(): readonly string[] {
    return [...this.#keys.keys()];
  }

  get(id: string): MasterKey | null {
    return this.#keys.get(id) ?? null;
  }

  /** Throws `codec-key-missing`. */
  find(id: string): MasterKey {
    const key = this.#keys.get(id);
    if (key !== undefined) return key;
    const asked = JSON.stringify(id.slice(0, 80));
    const message = `a payload is encrypted with the key ${asked}, but the key file has only ${this.ids.join(', ')}`;
    throw new RekindleError('codec-key-missing', message, {
      details: { missing: id.slice(0, 80), present: this.ids },
    });
  }
}

/**
 * Each purpose has its own derived key, so data of one purpose never decrypts or verifies as another. Renaming a
 * purpose would make existing data unreadable.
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

/** AES-256-GCM: nonce (12) + ciphertext + tag (16). Purpose, key id and place are authenticated data. */
export function encryptFor(key: MasterKey, purpose: Purpose, place: string, plain: Uint8Array): Buffer {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv(algorithm, deriveKey(key, purpose), nonce, { authTagLength: tagBytes });
  cipher.setAAD(encodeContext(key, purpose, place));
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

/** Throws if the key, purpose, place or data differs. */
export function decryptFor(key: MasterKey, purpose: Purpose, place: string, data: Uint8Array): Buffer {
  return openGcm(deriveKey(key, purpose), encodeContext(key, purpose, place), data);
}

/** Exported for legacy formats, which were encrypted with the master key itself. */
export function openGcm(key: Uint8Array, authenticated: Uint8Array, data: Uint8Array): Buffer {
  if (data.length < nonceBytes + tagBytes) throw new Error('too short');
  const decipher = createDecipheriv(algorithm, key, data.subarray(0, nonceBytes), { authTagLength: tagBytes });
  decipher.setAAD(authenticated).setAuthTag(data.subarray(-tagBytes));
  return Buffer.concat([decipher.update(data.subarray(nonceBytes, -tagBytes)), decipher.final()]);
}

/** Hex HMAC-SHA256 of `text`, bound to `place`. */
export function macFor(key: MasterKey, purpose: Purpose, place: string, text: string): string {
  return createHmac('sha256', deriveKey(key, purpose))
    .update(encodeContext(key, purpose, place))
    .update('\0')
    .update(text, 'utf8')
    .digest('hex');
}

/** Constant-time comparison. */
export function sameMac(left: string, right: string): boolean {
  const [one, other] = [Buffer.from(left, 'utf8'), Buffer.from(right, 'utf8')];
  return one.length === other.length && timingSafeEqual(one, other);
}

/** JSON keeps the encoding unambiguous. */
function encodeContext({ id }: MasterKey, purpose: Purpose, place: string): Buffer {
  return Buffer.from(JSON.stringify([purpose, id, place]), 'utf8');
}
