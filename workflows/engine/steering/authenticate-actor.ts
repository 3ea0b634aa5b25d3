import { ed25519 } from '@noble/curves/ed25519.js';
import { hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import type { Act, ActorProof, Verb } from '../../../contracts/recovery/actor-proof.ts';
import { readProof, signedText } from '../../../contracts/recovery/actor-proof.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import type { Acted, Approval, OperatorDecision } from '../../../contracts/recovery/messages.ts';
import { checkFormatPrefix } from '../../../errors/formats.ts';
import { getChildStepId } from '../child-questions.ts';
import { createAdvisedRejection } from '../failure.ts';
import type { Journal } from '../journal.ts';

type Message = Acted &
  Partial<Pick<Approval, 'planHash'> & Pick<OperatorDecision, 'stepId'>> & { readonly decision?: string };

/** Signatures for these must name the recovery id. The server signs other actions without looking it up. */
const verbsWithRecoveryId: readonly Verb[] = ['approve', 'decide'];

/** Authenticates the actor of each message. A signature is valid once, so one copied from the history is useless. */
export class ActorAuthenticator {
  readonly #identity: RecoveryIdentity;
  readonly #journal: Journal;
  readonly #settings: () => RunSettings | null;
  readonly #whole: RecoveryIdentity | null;

  /** @param whole - the parent recovery, or null */
  constructor(
    identity: RecoveryIdentity,
    journal: Journal,
    settings: () => RunSettings | null,
    whole: RecoveryIdentity | null = null,
  ) {
    this.#whole = whole;
    this.#identity = identity;
    this.#journal = journal;
    this.#settings = settings;
  }

  /** Throws a message for the sender if the inventory requires a signed approval and this one is not. */
  demandProof(approval: Approval): void {
    if (this.#settings()?.requireProof !== true || approval.decision !== 'approve') return;
    if (this.#proofOf('approve', approval) === 'server') return;
    checkFormatPrefix('actor-proof', 'the approval', String(approval.proof));
    throw createAdvisedRejection({
      reason: 'the inventory requires an authenticated approver',
      serviceAdvice: 'approve through `rekindle server`, in the browser or with `rekindle approve --server URL`',
    });
  }

  /** Runs `work`. Timeline entries that it writes before its first await record whether the actor was authenticated. */
  by<T>(verb: Verb, message: Message, work: () => T): T {
    const proof = this.#proofOf(verb, message);
    const { state } = this.#journal;
    if (proof === 'server' && message.proof !== undefined) state.proofs = [...(state.proofs ?? []), message.proof];
    return this.#journal.provedBy(proof, work);
  }

  #proofOf(verb: Verb, message: Message): ActorProof {
    if (this.#journal.state.proofs?.includes(message.proof ?? '') === true) return 'claimed';
    const { workflowId, recoveryId } = this.#identity;
    const { actor, account, decision, planHash, stepId, comment } = message;
    const act: Act = {
      ...{ verb, workflowId, actor, account, decision, planHash, stepId, comment },
      recoveryId: verbsWithRecoveryId.includes(verb) ? recoveryId : null,
    };
    // The answer may have been signed for the parent recovery.
    const there: Act | null =
      this.#whole === null || act.recoveryId === null
        ? null
        : {
            ...act,
            ...this.#whole,
            ...(stepId !== undefined && { stepId: getChildStepId(workflowId, stepId) }),
          };
    const keys = this.#settings()?.actorKeys ?? [];
    const proved = [act, there].some(
      (one) => one !== null && proofOf(keys, one, message.proof, Date.now()) === 'server',
    );
    return proved ? 'server' : 'claimed';
  }
}

/**
 * Validity of a signature that names no recovery: long enough for clock skew, too short for reuse in the next
 * recovery.
 */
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
  return keys.some((key) => isValidSignature(signed.signature, text, key)) ? 'server' : 'claimed';
}

function isValidSignature(signature: string, text: Uint8Array, key: string): boolean {
  try {
    return ed25519.verify(hexToBytes(signature), text, hexToBytes(key));
  } catch {
    return false; // the key or signature is not a point on the curve
  }
}
