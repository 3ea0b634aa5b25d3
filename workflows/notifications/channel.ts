import { isSuperseded, type Notice } from '../../contracts/notifications/contract.ts';
import { entryOf } from '../../errors/codes.ts';
import { failureFacts } from '../recovery/failure.ts';
import { sendOnce, sendPatiently } from './proxies.ts';

/** What became of a notice on a channel, in a sentence for the recovery's report; null when all is well. */
type Tell = (line: string | null) => void;

/**
 * Brings notices to one channel, one after the other: an incident must not be resolved before it was opened. While the channel is down the
 * first of them is tried again and again, and the others wait behind it.
 */
export class Channel {
  readonly #name: string;
  #last: Promise<void> = Promise.resolve();
  #down = false;
  /** Urgent notices that the channel may have received, and that no delivered notice has superseded. */
  #open: readonly Notice[] = [];
  /** Notices that it never took, by title. */
  readonly undelivered: string[] = [];

  constructor(name: string) {
    this.#name = name;
  }

  /** `first` is told at once, or after one attempt; `later` of what changed since. */
  bring(notice: Notice, emails: readonly string[], first: Tell, later: Tell): void {
    if (this.#down) first(`Notifications: ${this.#name} is still down; "${notice.title}" waits`);
    const told = this.#down ? later : first;
    this.#last = this.#last.then(() => this.#send(notice, emails, told, later));
  }

  /** Once everything so far was taken, or given up. */
  idle(): Promise<void> {
    return this.#last;
  }

  async #send(notice: Notice, emails: readonly string[], first: Tell, later: Tell): Promise<void> {
    const supersedes = this.#open.filter((earlier) => isSuperseded(earlier, notice)).map(({ id }) => id);
    const request = { channel: this.#name, notice, emails, ...(supersedes.length > 0 && { supersedes }) };
    const closeSuperseded = () => {
      this.#open = this.#open.filter(({ id }) => !supersedes.includes(id));
    };
    // Before it is sent: an attempt that fails may still have arrived.
    if (notice.urgent) this.#open = [...this.#open, notice];
    const began = Date.now();
    try {
      await sendOnce(request);
      closeSuperseded();
      first(null);
      return;
    } catch (error) {
      if (this.#givenUp(notice, error, first)) return;
      this.#down = true;
      first(`Notifications: ${this.#name} is down (${failureFacts(error).message}); "${notice.title}" is sent again`);
    }
    try {
      await sendPatiently(request);
      closeSuperseded();
      later(`Notifications: ${this.#name} took "${notice.title}" after ${Math.round((Date.now() - began) / 1000)} s`);
    } catch (error) {
      if (!this.#givenUp(notice, error, later)) this.#giveUp(notice, 'it was down for a day', later);
    } finally {
      this.#down = false;
    }
  }

  /** Whether a repeat could not help. */
  #givenUp(notice: Notice, error: unknown, tell: Tell): boolean {
    const { code, message } = failureFacts(error);
    if (entryOf(code).retryable) return false;
    this.#giveUp(notice, message, tell);
    return true;
  }

  #giveUp({ title }: Notice, why: string, tell: Tell): void {
    this.undelivered.push(title);
    tell(`Notifications: ${this.#name} never got "${title}": ${why}`);
  }
}
