import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';

const runner = readFileSync(new URL('./scripts/detached.sh', import.meta.url), 'utf8');

/** Within one exec; an exec that stays silent for 5 minutes is cut by the API server. */
const waitSeconds = 20;
const execSeconds = 60;
const pauseMs = 1_000;
/** One that ended without an answer is begun again once: the container may have been short of memory for a moment. */
const mostLost = 2;

export interface DetachedScript {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string | null;
  /** The same for the same question, also after the worker that asked has died. */
  readonly id: string;
  readonly script: string;
  /** Names, numbers and queries; never a credential. */
  readonly args: readonly string[];
}

export type DetachedAnswer =
  | { readonly kind: 'done'; readonly exitCode: number; readonly text: string }
  | { readonly kind: 'unknown'; readonly why: string };

/** A name for the question, short and safe for a path. */
export function questionId(recoveryId: string, ...parts: readonly string[]): string {
  return createHash('sha256')
    .update(JSON.stringify([recoveryId, ...parts]))
    .digest('hex')
    .slice(0, 24);
}

/**
 * Has a script run inside a pod until it has answered, whatever becomes of the connections meanwhile. A connection that ends without a
 * status says nothing of the script, which is looked for again; when the time is over the answer is unknown.
 */
export async function askDetached(
  cluster: KubernetesPort,
  { namespace, pod, container, id, script, args }: DetachedScript,
  pace: ActivityRuntime,
  until: number,
): Promise<DetachedAnswer> {
  const command = ['sh', '-c', runner, 'rekindle-check', id, String(waitSeconds), script, ...args];
  let lost = 0;
  let why = 'no connection brought a status';
  for (;;) {
    const left = Math.max(1, Math.ceil((until - pace.now()) / 1000));
    const limitSeconds = Math.min(left, execSeconds);
    try {
      const outcome = await cluster.exec({ namespace, pod, container, command, limitSeconds, signal: pace.signal() });
      if (outcome.status === 'failure')
        return { kind: 'unknown', why: `its container has no shell (${outcome.exitCode})` };
      const answer = outcome.status === 'success' ? readAnswer(outcome.stdout) : 'silent';
      if (typeof answer === 'object') return answer;
      if (answer === 'lost') lost += 1;
      if (lost >= mostLost) return { kind: 'unknown', why: 'it ended without an answer, twice' };
      why = answer === 'running' ? 'it still runs' : (outcome.reason ?? 'its answer was cut off');
    } catch (error) {
      // A pod that is being replaced, or an unreachable API server, is one more answer that did not come.
      if (!(error instanceof RekindleError) || !(error.retryable || error.code === 'not-found')) throw error;
      why = error.message;
    }
    if (pace.now() + pauseMs >= until) return { kind: 'unknown', why: `no answer in time: ${why}` };
    pace.report(`check in ${namespace}/${pod}: ${why}`);
    await pace.sleep(pauseMs);
  }
}

/** What the runner said; `silent` where the sentinel line is missing. */
function readAnswer(stdout: string): DetachedAnswer | 'running' | 'lost' | 'silent' {
  const [state, ...lines] = stdout.trimEnd().split('\n');
  if (state === 'running' || state === 'lost') return state;
  const exitCode = /^end (\d{1,3})$/.exec(lines.at(-1) ?? '')?.[1];
  if (state !== 'done' || exitCode === undefined) return 'silent';
  return { kind: 'done', exitCode: Number(exitCode), text: lines.slice(0, -1).join('\n') };
}
