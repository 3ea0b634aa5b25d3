import type { SingleUse } from '../../../contracts/recovery/messages.ts';

interface Marked {
  readonly singleUse?: SingleUse;
}

/**
 * Whoever may read the Temporal namespace can record an encrypted message and send it again; without a key they cannot change it. So a
 * message names its recovery and its purpose, and is taken once. One without a mark is from a client of an earlier version, from the
 * Temporal UI, or was sent where no codec keys are configured.
 */
export class TakenMessages {
  readonly #recoveryId: string;
  readonly #ids: string[];

  /** `ids` grows with every message, and is to be kept with the recovery. */
  constructor(recoveryId: string, ids: string[]) {
    this.#recoveryId = recoveryId;
    this.#ids = ids;
  }

  /** Why the message must not act, as a sentence for its sender; null: it may. `name`: as what it arrived. */
  objection(name: string, { singleUse }: Marked): string | null {
    if (singleUse === undefined) return null;
    const { recoveryId, message, id } = singleUse;
    if (recoveryId !== this.#recoveryId) return 'this message was made for another recovery of the same target';
    if (message !== name) return `this message was made to ${message}, not to ${name}`;
    return this.#ids.includes(id) ? 'this message was taken before; send a new one' : null;
  }

  take({ singleUse }: Marked): void {
    if (singleUse !== undefined) this.#ids.push(singleUse.id);
  }
}
