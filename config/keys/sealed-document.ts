import { z } from 'zod';
import { checkFormat } from '../../errors/formats.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { KeyRing } from './key-ring.ts';
import { decryptFor, encryptFor, openGcm } from './key-ring.ts';

const base64 = z.base64();
const documentSchema = z.union([
  z.strictObject({ version: z.literal(2).default(2), keyId: z.string(), sealed: base64 }),
  z.strictObject({ version: z.literal(1), keyId: z.string(), nonce: base64, tag: base64, sealed: base64 }),
]);

/** An encrypted S3 object. */
export type SealedDocument = z.infer<typeof documentSchema>;

/** Encrypts and binds the document to `place`, such as `hosts/prod/cp-1`. A moved document does not decrypt. */
export function seal(ring: KeyRing, place: string, bytes: Uint8Array): SealedDocument {
  const { current } = ring;
  return {
    version: 2,
    keyId: current.id,
    sealed: encryptFor(current, 'sealed-document', place, bytes).toString('base64'),
  };
}

/**
 * Decrypts a document. Version 1 used the master key and was not bound to a place. A version 2 document cannot be
 * downgraded to version 1, because it uses a derived key.
 *
 * @param location where the document is stored, for the message about a newer format
 * @throws RekindleError `format-unsupported`, `codec-key-missing`, `definitions-damaged`
 */
export function unsealed(ring: KeyRing, place: string, document: unknown, location: string = place): Buffer {
  checkFormat('sealed-document', location, document);
  const parsed = documentSchema.safeParse(document);
  if (!parsed.success) throw new RekindleError('definitions-damaged', `${place}: not an encrypted document`);
  const { data } = parsed;
  const key = ring.find(data.keyId);
  try {
    if (data.version === 2) return decryptFor(key, 'sealed-document', place, Buffer.from(data.sealed, 'base64'));
    const parts = [data.nonce, data.sealed, data.tag].map((part) => Buffer.from(part, 'base64'));
    if (parts[0]?.length !== 12 || parts[2]?.length !== 16) throw new Error('invalid nonce or tag length');
    return openGcm(key.bytes, new Uint8Array(), Buffer.concat(parts));
  } catch {
    throw new RekindleError(
      'definitions-damaged',
      `${place}: decryption with the key "${key.id}" failed: the object was modified, moved or encrypted with another key`,
    );
  }
}
