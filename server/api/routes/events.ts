import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { z } from 'zod';
import { ClientError } from '../../../client/recoveries/client-error.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type Operation, operation } from '../operation.ts';
import type { ProgressCache, ProgressSnapshot } from '../progress-cache.ts';

const pollIntervalMs = 1_000;
/** Keep-alive interval. Proxies close a connection that is idle for a minute. */
const keepAliveMs = 15_000;
/** Maximum duration of a stream. The client then reconnects with `Last-Event-ID` and is authenticated again. */
const maxStreamMs = 15 * 60_000;
/** Each stream holds a connection and its buffers. */
const maxStreams = 5_000;

export const events: readonly Operation[] = [
  operation({
    id: 'followRecovery',
    method: 'GET',
    path: '/v1/recoveries/{workflowId}/events',
    summary: 'Follow a recovery by server-sent events: `timeline`, `progress`, `trouble`, and `end`',
    role: 'viewer',
    headers: {
      'last-event-id': {
        required: false,
        description: 'Id of the last event received. The stream resumes after it.',
      },
    },
    otherStatuses: { 204: 'The recovery has ended and its last event was delivered. Do not reconnect.' },
    answers: { 'text/event-stream': z.unknown().describe('`data` of each event is JSON.') },
    async handle({ looks, closing, metrics }, { workflowId, headers }) {
      const { 'last-event-id': last } = headers;
      const position = parseLastEventId(typeof last === 'string' ? last : undefined);
      const first = buildEventsAfter({ position, state: '' }, await looks.at(workflowId));
      // Tells a browser not to reconnect.
      if (first.ended && first.text === '') return { body: '', status: 204 };
      if (metrics.streams >= maxStreams) {
        throw new RekindleError('too-many-calls', `the limit of ${maxStreams} event streams is reached`, {
          details: { waitSeconds: 30 },
        });
      }
      const stream = Readable.from(follow(looks, workflowId, position, closing));
      metrics.recordStream(1);
      stream.once('close', () => metrics.recordStream(-1));
      return { body: stream, type: 'text/event-stream', headers: { 'x-accel-buffering': 'no' } };
    },
  }),
];

async function* follow(
  looks: ProgressCache,
  workflowId: string,
  position: Position | null,
  closing: AbortSignal,
): AsyncGenerator<string> {
  yield `retry: ${2 * pollIntervalMs}\n\n`;
  const until = Date.now() + maxStreamMs;
  let last: Pick<EventBatch, 'position' | 'state'> = { position, state: '' };
  let spokeAt = Date.now();
  while (!closing.aborted && Date.now() < until) {
    const sent = await readNextEvents(looks, workflowId, last);
    if (sent === null) return;
    const text = sent.text === '' && Date.now() - spokeAt > keepAliveMs ? ': still there\n\n' : sent.text;
    if (text !== '') {
      yield text;
      spokeAt = Date.now();
    }
    if (sent.ended) return;
    last = sent;
    await pause(pollIntervalMs, undefined, { signal: closing }).catch(() => {});
  }
}

/** Returns null if Temporal is unavailable. The client reconnects. */
async function readNextEvents(
  looks: ProgressCache,
  workflowId: string,
  last: Pick<EventBatch, 'position' | 'state'>,
): Promise<EventBatch | null> {
  try {
    return buildEventsAfter(last, await looks.at(workflowId));
  } catch (error) {
    if (error instanceof ClientError) return null;
    throw error;
  }
}

/** How often a `progress` event is sent if only the elapsed and remaining times change. */
const timesIntervalSeconds = 10;

/** A client's position: the recovery and the number of timeline entries sent, or `end` after the final event. */
export interface Position {
  readonly recoveryId: string;
  readonly sent: number | 'end';
}

/** The next server-sent events, and the client's position after them. */
export interface EventBatch {
  readonly text: string;
  readonly position: Position | null;
  /** The last state sent, to detect changes. */
  readonly state: string;
  readonly ended: boolean;
}

/** Parses `Last-Event-ID`. Returns null if it is absent or malformed. */
export function parseLastEventId(lastEventId: string | undefined): Position | null {
  const [, recoveryId, sent] = /^([\w-]{1,100}):(\d{1,6}|end)$/.exec(lastEventId ?? '') ?? [];
  if (recoveryId === undefined || sent === undefined) return null;
  return { recoveryId, sent: sent === 'end' ? 'end' : Number(sent) };
}

/**
 * Builds the events that a client has not received: new timeline entries, the state if it changed, then the end. A
 * client that followed an earlier recovery of the same target receives the whole timeline.
 */
export function buildEventsAfter(before: Pick<EventBatch, 'position' | 'state'>, look: ProgressSnapshot): EventBatch {
  const { progress, status, trouble, unreadableRunId } = look;
  if (unreadableRunId !== undefined && status !== 'running') {
    const sent = before.position?.recoveryId === unreadableRunId && before.position.sent === 'end';
    const text = sent ? '' : formatEvent('end', `${unreadableRunId}:end`, { status, result: null, error: trouble });
    return { ...before, position: { recoveryId: unreadableRunId, sent: 'end' }, text, ended: true };
  }
  if (progress === null) {
    const state = JSON.stringify({ status, trouble });
    return {
      ...before,
      state,
      ended: false,
      text: state === before.state ? '' : formatEvent('trouble', null, { status, detail: trouble }),
    };
  }
  const { recoveryId, timeline } = progress;
  const same = before.position?.recoveryId === recoveryId ? before.position.sent : 0;
  if (same === 'end') return { ...before, text: '', ended: true };
  const parts = timeline
    .slice(same)
    .map((entry, index) => formatEvent('timeline', `${recoveryId}:${same + index + 1}`, entry));
  const sent = Math.max(same, timeline.length);
  const { phase, standstill, steps, operatorRequest, result, plan, waits } = progress;
  const now = { status, phase, standstill, planHash: plan?.hash ?? null, steps, operatorRequest, waits };
  const { startedAt, elapsedSeconds, etaSeconds, lateSeconds, currentStep, children } = progress;
  const times = { startedAt, elapsedSeconds, etaSeconds, lateSeconds, currentStep, children };
  const tick = Math.floor(elapsedSeconds / timesIntervalSeconds);
  const state = JSON.stringify([now, currentStep, etaSeconds === null, children?.map((child) => child.status), tick]);
  if (state !== before.state) parts.push(formatEvent('progress', `${recoveryId}:${sent}`, { ...now, ...times }));
  const ended = status !== 'running';
  if (ended)
    parts.push(
      formatEvent('end', `${recoveryId}:end`, { status, result, ...(trouble !== null && { error: trouble }) }),
    );
  return { text: parts.join(''), position: { recoveryId, sent: ended ? 'end' : sent }, state, ended };
}

function formatEvent(name: string, id: string | null, data: unknown): string {
  return `event: ${name}\n${id === null ? '' : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`;
}
