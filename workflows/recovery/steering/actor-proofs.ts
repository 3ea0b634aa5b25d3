import { ed25519 } from '@noble/curves/ed25519.js';
import { hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import { type Act, type ActorProof, readProof, signedText } from '../../../contracts/recovery/actor-proof.ts';

/** For acts that name no recovery: long enough for clocks that differ, too short to keep one for the next recovery. */
const freshMs = 5 * 60_000;

/**
 * Whether the server has authenticated who acts. Pure: the same answer in a replay.
 *
 * @param keys - public keys of the inventory, 32 bytes in hex
 * @param now - milliseconds since the epoch, workflow time
 */
export function proofOf(keys: readonly string[], act: Act, proof: unknown, now: number): ActorProof {
  const signed = readProof(proof);
  if (signed === null) return 'claimed';
  if (act.recoveryId === null && !(Math.abs(now - Date.parse(signed.at)) <= freshMs)) return 'claimed';
  const text = utf8ToBytes(signedText(act, signed.at));
  return keys.some((key) => verified(signed.signature, text, key)) ? 'server' : 'claimed';
}

function verified(signature: string, text: Uint8Array, key: string): boolean {
  try {
    return ed25519.verify(hexToBytes(signature), text, hexToBytes(key));
  } catch {
    return false; // what is no point of the curve signs nothing
  }
}
