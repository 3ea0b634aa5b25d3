/**
 * Keeps an activity attempt that Temporal has given up on from changing anything. The clients call `fenced` or `confirmAttempt`, so an
 * activity needs no code of its own. Outside of an activity both do nothing. See docs/decisions/stale-attempts-are-fenced.md.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Agent, ClientRequest } from 'node:http';
import { confirmationValidityMs } from '../../contracts/heartbeat.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** Requests share a confirmation. It is renewed at this age, but only for a request that needs it: Temporal Cloud bills each one. */
const renewAfterMs = 750;
const renewalCheckMs = 100;
/** A new request leaves itself this much of the validity to get a connection. */
const connectMs = 500;
/** How many confirmations may expire in transit before the attempt fails. */
const maxLateAnswers = 5;

/** Milliseconds on two clocks: the monotonic one stops while a machine is suspended, and the wall clock can be set back. */
export type Clocks = () => readonly [monotonic: number, wall: number];

/** The fence as one request sees it. */
interface SendingFence {
  findRefusal(): RekindleError | null;
  /** Call after the request's last check. It then needs no further confirmation, however long its reply takes. */
  stopRenewal(): void;
}

const attemptFence = new AsyncLocalStorage<AttemptFence>();
/** Set only while a change is being sent: reads use the same connections. */
const sendingFence = new AsyncLocalStorage<SendingFence>();

export class AttemptFence {
  readonly #askTemporal: () => Promise<void>;
  readonly #clocks: Clocks;
  readonly #pending = new Set<Promise<unknown>>();
  #confirmedAt: ReturnType<Clocks> | null = null;
  #asking: Promise<void> | null = null;
  #refusal: RekindleError | null = null;
  #ended = false;

  /** @param askTemporal - resolves if the attempt is current, also when it is cancelled; otherwise rejects with the reason */
  constructor(askTemporal: () => Promise<void>, clocks: Clocks = () => [performance.now(), Date.now()]) {
    this.#askTemporal = askTemporal;
    this.#clocks = clocks;
  }

  /**
   * Runs the attempt, and settles once none of its changes is in flight. If a change was refused, the attempt fails whatever the activity
   * made of that error: a refused request says nothing about its target.
   */
  async run<T>(activity: () => Promise<T>): Promise<T> {
    const [outcome] = await Promise.allSettled([attemptFence.run(this, async () => activity())]);
    const refusal = this.#refusal;
    this.#ended = true;
    await Promise.allSettled(this.#pending);
    if (refusal !== null) throw refusal;
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  }

  async confirm(): Promise<void> {
    let maxAgeMs = confirmationValidityMs - connectMs;
    for (let asked = 0; this.#isOpen() && asked < maxLateAnswers && this.#ageMs() >= maxAgeMs; asked++) {
      await this.#renew().catch((error: Error) => this.#refuse(error.message));
      maxAgeMs = confirmationValidityMs;
    }
    const refusal = this.findRefusal();
    if (refusal !== null) throw refusal;
  }

  /** Why a change must not be sent at this moment; null if it may. A refusal is final for the attempt. */
  findRefusal(): RekindleError | null {
    if (this.#ended) this.#refuse('the attempt has ended');
    if (this.#ageMs() >= confirmationValidityMs) {
      this.#refuse(`Temporal has not confirmed the attempt within the last ${confirmationValidityMs / 1000} s`);
    }
    return this.#refusal;
  }

  throwIfRefused(): void {
    if (this.#refusal !== null) throw this.#refusal;
  }

  async send<T>(request: () => Promise<T>): Promise<T> {
    await this.confirm();
    // The request may have to wait for a connection, and the next one should not have to wait for Temporal.
    this.#renewIfOld();
    const renewal = setInterval(() => this.#renewIfOld(), renewalCheckMs);
    const stopRenewal = () => clearInterval(renewal);
    const reply = sendingFence.run({ findRefusal: () => this.findRefusal(), stopRenewal }, async () => request());
    this.#pending.add(reply);
    try {
      return await reply;
    } finally {
      this.#pending.delete(reply);
      stopRenewal();
    }
  }

  /** If the renewal fails, the confirmation expires. */
  #renewIfOld(): void {
    if (this.#isOpen() && this.#asking === null && this.#ageMs() >= renewAfterMs) this.#renew().catch(() => {});
  }

  #renew(): Promise<void> {
    // The age counts from the request, because the process can freeze before it reads the response.
    const askedAt = this.#clocks();
    this.#asking ??= this.#askTemporal()
      .then(() => {
        this.#confirmedAt = askedAt;
      })
      .finally(() => {
        this.#asking = null;
      });
    return this.#asking;
  }

  #ageMs(): number {
    if (this.#confirmedAt === null) return Number.POSITIVE_INFINITY;
    const [monotonic, wall] = this.#clocks();
    return Math.max(monotonic - this.#confirmedAt[0], wall - this.#confirmedAt[1]);
  }

  #isOpen(): boolean {
    return !this.#ended && this.#refusal === null;
  }

  #refuse(reason: string): void {
    this.#refusal ??= new RekindleError('attempt-unconfirmed', `a change was not sent: ${reason}`);
  }
}

/** Call directly before a change that starts synchronously, with no other `await` in between. @throws RekindleError `attempt-unconfirmed` */
export async function confirmAttempt(): Promise<void> {
  await attemptFence.getStore()?.confirm();
}

/** Ends an attempt that can no longer change anything. Does not call Temporal. @throws RekindleError `attempt-unconfirmed` */
export function throwIfAttemptRefused(): void {
  attemptFence.getStore()?.throwIfRefused();
}

/** Sends one request that changes something. @throws RekindleError `attempt-unconfirmed` */
export function fenced<T>(request: () => Promise<T>): Promise<T> {
  return attemptFence.getStore()?.send(request) ?? request();
}

/** Inside `fenced`: the fence to check again when the connection is ready. */
export function getSendingFence(): SendingFence | undefined {
  return sendingFence.getStore();
}

/** Checks a fenced request again just before it is written: a process can also freeze while it waits for a socket or a TLS handshake. */
export function fenceAgent<Kind extends Agent>(agent: Kind): Kind {
  // Node.js calls `addRequest` from the constructor of each request. Its type declarations omit the method.
  const hooked = agent as unknown as { addRequest(request: ClientRequest, ...rest: unknown[]): void };
  const addRequest = hooked.addRequest.bind(agent);
  hooked.addRequest = (request, ...rest) => {
    const fence = getSendingFence();
    if (fence !== undefined) checkBeforeWrite(request, fence);
    addRequest(request, ...rest);
  };
  return agent;
}

function checkBeforeWrite(request: ClientRequest, fence: SendingFence): void {
  const check = () => {
    const refusal = fence.findRefusal();
    if (refusal !== null) request.destroy(refusal);
  };
  request.prependOnceListener('socket', (socket) => {
    check();
    socket.prependListener('connect', check).prependListener('secureConnect', check);
    const ready = 'encrypted' in socket ? 'secureConnect' : 'connect';
    if (request.reusedSocket) fence.stopRenewal();
    else socket.once(ready, fence.stopRenewal);
    request.once('close', () => socket.off('connect', check).off('secureConnect', check).off(ready, fence.stopRenewal));
  });
}
