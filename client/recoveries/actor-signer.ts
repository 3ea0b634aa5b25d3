import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { readPem, readPrivateFile } from '../../config/files/private-file.ts';
import { type Act, proofText, signedText } from '../../contracts/recovery/actor-proof.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** Signs actions, so that a recovery can verify that a server authenticated the actor. */
export class ActorSigner {
  readonly #key: KeyObject;
  /** 32 bytes in hex, as in `server.actorKeys` of the inventory. */
  readonly publicKey: string;

  /** @param pem - a private Ed25519 key from `openssl genpkey -algorithm ed25519` */
  constructor(pem: string) {
    this.#key = createPrivateKey(pem);
    if (this.#key.asymmetricKeyType !== 'ed25519') throw new Error('not an Ed25519 key');
    this.publicKey = createPublicKey(this.#key).export({ type: 'spki', format: 'der' }).subarray(-32).toString('hex');
  }

  proofOf(act: Act, now: number = Date.now()): string {
    const at = new Date(now).toISOString();
    return proofText({ at, signature: sign(null, Buffer.from(signedText(act, at)), this.#key).toString('hex') });
  }

  /** Signs the record of a deferred start. Otherwise any writer to Temporal could have a server vouch for any requester. */
  signDeferral(record: string): string {
    return sign(null, encodeDeferral(record), this.#key).toString('hex');
  }
}

/** @param keys - public keys of the inventory, 32 bytes in hex */
export function isSignedDeferral(keys: readonly string[], record: string, signature: unknown): boolean {
  if (typeof signature !== 'string') return false;
  return keys.some((hex) => {
    const key = { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(hex, 'hex').toString('base64url') };
    return verify(null, encodeDeferral(record), { key, format: 'jwk' }, Buffer.from(signature, 'hex'));
  });
}

function encodeDeferral(record: string): Buffer {
  return Buffer.from(JSON.stringify(['rekindle/deferred-start/v1', record]));
}

/** Reads REKINDLE_ACTOR_KEY. Throws `precondition-unmet` if the key is invalid or is not in `known`. */
export function readActorSigner(file: string, known: readonly string[]): ActorSigner {
  const pem = readPem(file, readPrivateFile).toString('utf8');
  let signer: ActorSigner;
  try {
    signer = new ActorSigner(pem);
  } catch {
    // The parser's message may quote the file.
    throw unmet(`${file}: not a private Ed25519 key. Create one: openssl genpkey -algorithm ed25519 -out ${file}`);
  }
  if (known.includes(signer.publicKey)) return signer;
  throw unmet(
    `this server’s key is not trusted. Add it to the inventory of the server and the workers: server: {actorKeys: ["${signer.publicKey}"]}`,
  );
}

function unmet(message: string): RekindleError {
  return new RekindleError('precondition-unmet', message);
}
