import { setTimeout as pause } from 'node:timers/promises';
import type { Progress } from '../../contracts/recovery/progress.ts';
import type { leftRunning, RecoveryResult } from '../../contracts/recovery/result.ts';
import { ClientError, explainUnreadable, isUnreadable } from '../recoveries/client-error.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';
import type { RecoverySource, RunReader } from '../recoveries/recovery-source.ts';
import type { Painter, Screen } from './painters.ts';
import { printable } from './render/format.ts';
import { renderList, stateOf } from './render/list.ts';

/** Milliseconds between progress queries. */
const interval = 500;
/** Milliseconds before a retry when Temporal is unreachable. */
const retryDelayMs = 2_000;

/** When to stop following a recovery that is still running. */
export interface FollowLimits {
  /** Stop as soon as an operator must approve, decide or resume. */
  readonly untilPerson?: boolean;
  /** Milliseconds since the epoch; null for no limit. */
  readonly deadline?: number | null;
  readonly signal?: AbortSignal;
}

/** Errors are not shown for this long at first, because the worker may still be starting. */
const firstAnswerMs = 5_000;

/** During a rollout of a release or a key, one worker may fail on a run that the next one continues. */
const unreadableGraceMs = 10_000;

export type FollowOutcome =
  | { readonly kind: 'ended'; readonly result: RecoveryResult; readonly last: Progress | null }
  | { readonly kind: 'left'; readonly why: keyof typeof leftRunning; readonly last: Progress | null };

/**
 * Displays a recovery until it ends or a limit is reached. Waits out an unavailable worker or Temporal. Throws
 * `failed` if the workflow failed, and throws if the run stays unreadable.
 */
export async function follow(
  recoveries: RunReader,
  workflowId: string,
  painter: Painter,
  runId?: string,
  { untilPerson = false, deadline = null, signal }: FollowLimits = {},
): Promise<FollowOutcome> {
  const left = new AbortController();
  const ended = waitForResult(recoveries, workflowId, runId, left.signal);
  const begun = Date.now();
  let last: Progress | null = null;
  let unreadableSince: number | null = null;
  let over = false;
  const settled = ended.then(
    () => {
      over = true;
    },
    () => {
      over = true;
    },
  );
  const stopped = new Promise<null>((resolve) => signal?.addEventListener('abort', () => resolve(null)));
  for (;;) {
    const looked = await Promise.race([
      tryGetProgress(recoveries, workflowId, runId),
      settled.then(() => null),
      stopped,
    ]);
    if (over) break;
    if (isUnreadable(looked)) {
      unreadableSince ??= Date.now();
      if (Date.now() - unreadableSince >= unreadableGraceMs || (deadline !== null && Date.now() >= deadline)) {
        left.abort();
        throw looked;
      }
      painter.trouble(explainUnreadable(looked), looked);
    } else if (looked instanceof Error) {
      if (last !== null || Date.now() - begun > firstAnswerMs) painter.trouble(looked.message, looked);
    } else if (looked !== null) {
      last = looked;
      unreadableSince = null;
      painter.paint(looked);
    }
    const why = untilPerson && awaitsOperator(last) ? 'person' : null;
    if (why !== null || signal?.aborted || (deadline !== null && Date.now() >= deadline)) {
      left.abort();
      return { kind: 'left', why: why ?? (awaitsOperator(last) ? 'person' : 'timeout'), last };
    }
    await Promise.race([settled, delay(interval)]);
  }
  const final = await tryGetProgress(recoveries, workflowId, runId).catch(() => null);
  painter.finish(final instanceof Error ? null : final);
  return { kind: 'ended', result: await ended, last: final instanceof Error ? last : (final ?? last) };
}

export function awaitsOperator(progress: Progress | null): boolean {
  const standstill = progress?.standstill ?? null;
  return standstill === 'awaiting-approval' || standstill === 'needs-operator' || standstill === 'paused';
}

async function waitForResult(
  recoveries: RunReader,
  workflowId: string,
  runId: string | undefined,
  left: AbortSignal,
): Promise<RecoveryResult> {
  while (!left.aborted) {
    try {
      return await recoveries.result(workflowId, runId, left);
    } catch (error) {
      if (left.aborted) break;
      if (!isTransient(error)) throw error;
      await delay(retryDelayMs);
    }
  }
  // The caller has left, and another poll would keep the process alive.
  return new Promise(() => {});
}

async function tryGetProgress(recoveries: RunReader, workflowId: string, runId?: string): Promise<Progress | Error> {
  try {
    return await recoveries.progress(workflowId, runId);
  } catch (error) {
    if (isTransient(error) || isUnreadable(error)) return error;
    throw error;
  }
}

export function isTransient(error: unknown): error is ClientError {
  return error instanceof ClientError && (error.code === 'no-worker' || error.code === 'unreachable');
}

function delay(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

const intervalMs = 2_000;
/** Recoveries that wait for an operator are listed first. */
const maxListed = 200;

/** Displays all running recoveries until the deadline: redrawn on a terminal, otherwise one line per change. */
export async function watchAll(
  recoveries: Pick<RecoverySource, 'list'>,
  screen: Screen,
  deadline: number | null,
): Promise<void> {
  let drawn = 0;
  let before = new Map<string, string>();
  while (deadline === null || Date.now() < deadline) {
    const found = await tryListRunning(recoveries);
    if (found instanceof ClientError) {
      if (screen.size() === null) screen.write(`${printable(found.message)}\n`);
    } else if (screen.size() === null) {
      const now = new Map(found.map((one) => [one.workflowId, stateOf(one)]));
      const changed = [...now]
        .filter(([id, state]) => before.get(id) !== state)
        .map(([id, state]) => `${id}: ${state}`);
      const gone = [...before.keys()].filter((id) => !now.has(id)).map((id) => `${id}: ended`);
      if (changed.length + gone.length > 0) screen.write(`${printable([...changed, ...gone]).join('\n')}\n`);
      before = now;
    } else {
      const lines = found.length === 0 ? ['no running recoveries'] : renderList(printable(found), Date.now());
      const fitting = lines.slice(0, Math.max(2, (screen.size()?.rows ?? 24) - 1));
      screen.write(`${drawn > 0 ? `\u001b[${drawn}A\u001b[0J` : ''}${fitting.join('\n')}\n`);
      drawn = fitting.length;
    }
    await pause(Math.min(intervalMs, deadline === null ? intervalMs : Math.max(1, deadline - Date.now())));
  }
}

async function tryListRunning(
  recoveries: Pick<RecoverySource, 'list'>,
): Promise<readonly ListedRecovery[] | ClientError> {
  try {
    const found = await recoveries.list({ running: true, limit: maxListed });
    return found.toSorted((one, other) => Number(other.waitingFor !== null) - Number(one.waitingFor !== null));
  } catch (error) {
    if (isTransient(error)) return error;
    throw error;
  }
}
