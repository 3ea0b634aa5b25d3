/** Corrects the times in a recovery's progress. A workflow's clock does not advance between two of its tasks. Pure. */
import { listUnplannedSteps } from '../../contracts/recovery/earlier-releases.ts';
import {
  type ChildProgress,
  getCurrentStep,
  isBehindPlan,
  listOwnWaits,
  type Progress,
  toChildProgress,
} from '../../contracts/recovery/progress.ts';

export const noAnswer = 'no worker has answered a progress query';

/** The progress at `now`, in milliseconds since the epoch. Time never goes back, even if this machine's clock is behind. */
export function advanceClock(progress: Progress, now: number): Progress {
  const { startedAt, elapsedSeconds, result, children } = progress;
  if (result !== null) return progress;
  const lag = Math.max(0, (now - startedAt) / 1000 - elapsedSeconds);
  const at = startedAt + (elapsedSeconds + lag) * 1000;
  const advanced = {
    ...progress,
    elapsedSeconds: elapsedSeconds + lag,
    ...advanceEstimate(progress, at, lag),
    ...(children !== undefined && { children: children.map((child) => toChildProgress(child, at)) }),
  };
  return isEstimable(advanced) ? advanced : { ...advanced, etaSeconds: null };
}

function advanceEstimate(
  { steps, plan, etaSeconds, standstill }: Progress,
  now: number,
  lag: number,
): Partial<Pick<Progress, 'etaSeconds' | 'lateSeconds'>> {
  const running = steps.find(({ state }) => state === 'running');
  if (running?.startedAt == null || etaSeconds === null || standstill !== null) return {};
  const expected = plan?.steps.find(({ id }) => id === running.id)?.expectedSeconds ?? 0;
  const overrun = (now - running.startedAt) / 1000 - expected;
  const used = Math.min(lag, Math.max(0, lag - overrun));
  return { etaSeconds: Math.max(0, etaSeconds - used), lateSeconds: Math.max(0, overrun) };
}

/** The plan estimates only its steps: not the verification, a rollback, or work that is planned later. */
function isEstimable(progress: Progress): boolean {
  const { phase, plan, steps } = progress;
  if (phase === 'verifying' || phase === 'undoing' || phase === 'reporting' || isBehindPlan(progress)) return false;
  const unplanned = plan === null ? [] : listUnplannedSteps(plan);
  return !steps.some(({ id, state }) => unplanned.includes(id) && (state === 'pending' || state === 'running'));
}

/** Adds the answers of the running child recoveries, by workflow id. Null stands for a child that did not answer. */
export function addChildren(parent: Progress, answers: ReadonlyMap<string, Progress | null>): Progress {
  const recorded = parent.children ?? [];
  const isRunning = (id: string) => recorded.some(({ workflowId, endedAt }) => workflowId === id && endedAt === null);
  const stepId = parent.steps.find(({ state }) => state === 'running')?.id ?? null;
  const now = parent.startedAt + parent.elapsedSeconds * 1000;
  // A worker of an earlier release does not record its children.
  const unrecorded = [...answers].flatMap(([workflowId, child]) =>
    child === null || isRunning(workflowId)
      ? []
      : toChildProgress({ workflowId, stepId, status: 'running', startedAt: child.startedAt, endedAt: null }, now),
  );
  const children = [...recorded, ...unrecorded].map((child) => {
    const answer = child.endedAt === null ? answers.get(child.workflowId) : undefined;
    if (answer === undefined) return child;
    return answer === null ? { ...child, waitingFor: [noAnswer] } : describeChild(child, answer);
  });
  if (children.length === 0) return parent;
  return { ...parent, children, etaSeconds: estimateWithChildren(parent.etaSeconds, [...answers.values()]) };
}

function describeChild(recorded: ChildProgress, child: Progress): ChildProgress {
  const { phase, standstill, startedAt, elapsedSeconds, etaSeconds, children } = child;
  return {
    ...recorded,
    ...{ phase, standstill, startedAt, elapsedSeconds, etaSeconds },
    currentStep: getCurrentStep(child),
    waitingFor: listOwnWaits(child),
    ...(children !== undefined && { children }),
  };
}

/** A parent cannot end before its children, so its remaining time is unknown while one is blocked, late or silent. */
function estimateWithChildren(own: number | null, children: readonly (Progress | null)[]): number | null {
  const isStalled = (child: Progress | null) => child === null || child.standstill !== null || isBehindPlan(child);
  if (own === null || children.some(isStalled)) return null;
  return Math.max(own, ...children.map((child) => child?.etaSeconds ?? 0));
}
