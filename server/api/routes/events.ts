import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { z } from 'zod';
import { ClientError } from '../../../client/recoveries/client-error.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type Operation, operation } from '../operation.ts';
import type { Look, Looks } from '../progress-cache.ts';

const intervalMs = 1_000;
/** Keep-alive interval. Proxies close a connection that is idle for a minute. */
const silenceMs = 15_000;
/** Maximum duration of a stream. The client then reconnects with `Last-Event-ID` and is authenticated again. */
const longestMs = 15 * 60_000;
/** Each stream holds a connection and its buffers. */
const mostStreams = 5_000;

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
        description: 'Id of the last event that was read: what came after it is sent.',
      },
    },
    otherStatuses: { 204: 'It is over, and its end was read: do not ask again.' },
    answers: { 'text/event-stream': z.unknown().describe('`data` of each event is JSON.') },
    async handle({ looks, closing, metrics }, { workflowId, headers }) {
      const { 'last-event-id': last } = headers;
      const position = positionOf(typeof last === 'string' ? last : undefined);
      const first = eventsAfter({ position, state: '' }, await looks.at(workflowId));
      // Tells a browser not to reconnect.
      if (first.ended && first.text === '') return { body: '', status: 204 };
      if (metrics.streams >= mostStreams) {
        throw new RekindleError('too-many-calls', `${mostStreams} follow recoveries already`, {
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
  looks: Looks,
  workflowId: string,
  position: Position | null,
  closing: AbortSignal,
): AsyncGenerator<string> {
  yield `retry: ${2 * intervalMs}\n\n`;
  const until = Date.now() + longestMs;
  let last: Pick<Sent, 'position' | 'state'> = { position, state: '' };
  let spokeAt = Date.now();
  while (!closing.aborted && Date.now() < until) {
    const sent = await next(looks, workflowId, last);
    if (sent === null) return;
    const text = sent.text === '' && Date.now() - spokeAt > silenceMs ? ': still there\n\n' : sent.text;
    if (text !== '') {
      yield text;
      spokeAt = Date.now();
    }
    if (sent.ended) return;
    last = sent;
    await pause(intervalMs, undefined, { signal: closing }).catch(() => {});
  }
}

/** Returns null if Temporal is unavailable. The client reconnects. */
async function next(looks: Looks, workflowId: string, last: Pick<Sent, 'position' | 'state'>): Promise<Sent | null> {
  try {
    return eventsAfter(last, await looks.at(workflowId));
  } catch (error) {
    if (error instanceof ClientError) return null;
    throw error;
  }
}

/** A client's position: the recovery and the number of timeline entries sent, or `end` after the final event. */
export interface Position {
  readonly recoveryId: string;
  readonly sent: number | 'end';
}

/** The next server-sent events, and the client's position after them. */
export interface Sent {
  readonly text: string;
  readonly position: Position | null;
  /** The last state sent, to detect changes. */
  readonly state: string;
  readonly ended: boolean;
}

/** Parses `Last-Event-ID`. Returns null if it is absent or malformed. */
export function positionOf(lastEventId: string | undefined): Position | null {
  const [, recoveryId, sent] = /^([\w-]{1,100}):(\d{1,6}|end)$/.exec(lastEventId ?? '') ?? [];
  if (recoveryId === undefined || sent === undefined) return null;
  return { recoveryId, sent: sent === 'end' ? 'end' : Number(sent) };
}

/**
 * Builds the events that a client has not received: new timeline entries, the state if it changed, then the end. A
 * client that followed an earlier recovery of the same target receives the whole timeline.
 */
export function eventsAfter(before: Pick<Sent, 'position' | 'state'>, look: Look): Sent {
  const { progress, status, trouble, unreadableRunId } = look;
  if (unreadableRunId !== undefined && status !== 'running') {
    const sent = before.position?.recoveryId === unreadableRunId && before.position.sent === 'end';
    const text = sent ? '' : event('end', `${unreadableRunId}:end`, { status, result: null, error: trouble });
    return { ...before, position: { recoveryId: unreadableRunId, sent: 'end' }, text, ended: true };
  }
  if (progress === null) {
    const state = JSON.stringify({ status, trouble });
    return {
      ...before,
      state,
      ended: false,
      text: state === before.state ? '' : event('trouble', null, { status, detail: trouble }),
    };
  }
  const { recoveryId, timeline } = progress;
  const same = before.position?.recoveryId === recoveryId ? before.position.sent : 0;
  if (same === 'end') return { ...before, text: '', ended: true };
  const parts = timeline
    .slice(same)
    .map((entry, index) => event('timeline', `${recoveryId}:${same + index + 1}`, entry));
  const sent = Math.max(same, timeline.length);
  const { phase, standstill, steps, operatorRequest, result, plan, waits } = progress;
  const now = { status, phase, standstill, planHash: plan?.hash ?? null, steps, operatorRequest, waits };
  const state = JSON.stringify(now);
  if (state !== before.state)
    parts.push(event('progress', `${recoveryId}:${sent}`, { ...now, etaSeconds: progress.etaSeconds }));
  const ended = status !== 'running';
  if (ended)
    parts.push(event('end', `${recoveryId}:end`, { status, result, ...(trouble !== null && { error: trouble }) }));
  return { text: parts.join(''), position: { recoveryId, sent: ended ? 'end' : sent }, state, ended };
}

function event(name: string, id: string | null, data: unknown): string {
  return `event: ${name}\n${id === null ? '' : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`;
}
