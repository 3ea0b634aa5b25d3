import { condition, proxyActivities } from '@temporalio/workflow';
import type { CoordinationActivities } from '../../../activities/coordination/contract.ts';
import type { NotificationActivities } from '../../../activities/notifications/contract.ts';
import {
  type Escalation,
  isOfCluster,
  isSuperseded,
  type Notice,
  type NotificationSettings,
  wants,
} from '../../../contracts/notifications/contract.ts';
import { entryOf } from '../../../errors/codes.ts';
import { failureFacts } from '../../engine/failure.ts';
import { reading, waiting } from '../../engine/retries.ts';

/** A receiver that is slow must not get the same notice again while it still works on the first. */
const attempt = { ...reading, startToCloseTimeout: '1 minute' } as const;

/** One attempt: its failure is what the recovery's report shows. */
const { sendNotification: sendOnce } = proxyActivities<NotificationActivities>({
  ...attempt,
  scheduleToCloseTimeout: '2 minutes',
  retry: { maximumAttempts: 1 },
});

/** For a day: by then people know of the recovery in another way. */
const { sendNotification: sendPatiently } = proxyActivities<NotificationActivities>({
  ...attempt,
  scheduleToCloseTimeout: '24 hours',
  retry: { initialInterval: '1 second', backoffCoefficient: 2, maximumInterval: '1 minute' },
});

export const { endedHolders } = proxyActivities<CoordinationActivities>(waiting(120));

/** What became of a notice on a channel, in a sentence for the recovery's report; null when all is well. */
type Tell = (line: string | null) => void;

/**
 * Brings notices to one channel, one after the other: an incident must not be resolved before it was opened. While the channel is down the
 * first of them is tried again and again, and the others wait behind it.
 */
class Channel {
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

/** Tells the recovery, for its report, what became of a notice. */
export type Report = (noticeId: string, lines: readonly string[]) => Promise<void>;

/** Takes notices and brings each to whom it concerns; calls one contact after another while a question has no answer. */
export class NotificationDispatcher {
  readonly #settings: NotificationSettings;
  readonly #report: Report;
  /** What is being told to the recovery: a signal that is under way is lost with the workflow that sends it. */
  #telling: Promise<unknown> = Promise.resolve();
  readonly #channels = new Map<string, Channel>();
  /** Channels that were asked something, with the contacts whom they wrote to: they also hear of the answer and of the end. */
  readonly #asked = new Map<string, readonly string[]>();
  #question: Notice | null = null;
  /** The last title of each kind about a cluster: a schedule finds the same again each time. */
  readonly #found = new Map<string, string>();
  #over = false;

  constructor(settings: NotificationSettings, report: Report) {
    this.#settings = settings;
    this.#report = report;
  }

  /** Whether the recovery has ended. */
  get over(): boolean {
    return this.#over;
  }

  take(notice: Notice): void {
    if (isOfCluster(notice)) this.#takeFinding(notice);
    else this.#takeOfRecovery(notice);
  }

  #takeFinding(notice: Notice): void {
    const { kind, title } = notice;
    this.#over = kind === 'ready';
    if (this.#found.get(kind) === title) return;
    this.#found.set(kind, title);
    const subscribed = this.#subscribed(notice);
    this.#send(notice, kind === 'ready' ? [...this.#asked.keys()] : subscribed);
    for (const name of subscribed) this.#ask(name, null);
  }

  #takeOfRecovery(notice: Notice): void {
    const asks = notice.kind === 'approval' || notice.kind === 'operator';
    this.#question = asks ? notice : null;
    this.#over = notice.kind === 'ended';
    const subscribed = this.#subscribed(notice);
    this.#send(notice, asks ? subscribed : [...new Set([...subscribed, ...this.#asked.keys()])]);
    if (!asks) return;
    for (const name of subscribed) this.#ask(name, null);
    void this.#escalate(notice);
  }

  /** The titles of notices that a channel never took, by channel; once all were taken or given up. */
  async settled(): Promise<Readonly<Record<string, readonly string[]>>> {
    await Promise.all([...this.#channels.values()].map((channel) => channel.idle()));
    await this.#telling;
    const lost = [...this.#channels].filter(([, { undelivered }]) => undelivered.length > 0);
    return Object.fromEntries(lost.map(([name, { undelivered }]) => [name, undelivered]));
  }

  async #escalate(question: Notice): Promise<void> {
    for (const [index, next] of this.#settings.escalation.entries()) {
      if (this.#question !== question) return;
      const rest = Date.parse(question.at) + next.afterSeconds * 1000 - Date.now();
      if (rest > 0 && (await condition(() => this.#question !== question, rest))) return;
      const channels = next.channels ?? [...this.#asked.keys()];
      for (const name of channels) this.#ask(name, next.email);
      this.#send(escalated(question, next, index), channels);
    }
  }

  #subscribed(notice: Notice): readonly string[] {
    return this.#settings.channels.filter((channel) => wants(channel, notice)).map(({ name }) => name);
  }

  #ask(name: string, email: string | null): void {
    const before = this.#asked.get(name) ?? [];
    this.#asked.set(name, email === null || before.includes(email) ? before : [...before, email]);
  }

  #send(notice: Notice, names: readonly string[]): void {
    const later = (line: string | null) => {
      // Of no notice: one channel that took it late does not speak for the others.
      if (line !== null) this.#tell(this.#report('', [line]));
    };
    const first = names.map(
      (name) =>
        new Promise<string | null>((told) =>
          this.#channel(name).bring(notice, this.#asked.get(name) ?? [], told, later),
        ),
    );
    const told = Promise.all(first).then((lines) =>
      this.#report(
        notice.id,
        lines.filter((line) => line !== null),
      ),
    );
    this.#tell(told);
  }

  #tell(told: Promise<void>): void {
    this.#telling = Promise.all([this.#telling, told]);
  }

  #channel(name: string): Channel {
    const channel = this.#channels.get(name) ?? new Channel(name);
    this.#channels.set(name, channel);
    return channel;
  }
}

function escalated(question: Notice, { afterSeconds, contact }: Escalation, index: number): Notice {
  return {
    ...question,
    id: `${question.id}-${index + 1}`,
    kind: 'escalation',
    at: new Date(Date.now()).toISOString(),
    title: `Nobody has answered for ${Math.round(afterSeconds / 60)} min. Call ${contact}`,
    lines: [question.title, ...question.lines],
  };
}
