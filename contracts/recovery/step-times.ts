/** Estimates a plan's steps from the times that like steps took in the cluster's earlier runs. Pure. */
import { median } from '../../lib/median.ts';
import type { Plan, PlanStep } from './plan.ts';
import type { StepProgress } from './progress.ts';
import type { Report } from './report.ts';

export interface StepTime {
  readonly kind: string;
  /** The estimate without any measurement, which grows with the amount of work. */
  readonly defaultSeconds: number;
  readonly seconds: number;
}

/** What makes two runs alike. */
export interface RunShape {
  readonly scenario: string;
  readonly target: string;
  readonly children: number;
}

export interface TimedRun extends RunShape {
  readonly recoveryId: string;
  readonly steps: readonly StepTime[];
}

type EstimatedStep = Pick<PlanStep, 'id' | 'timedAs' | 'expectedSeconds' | 'defaultSeconds'>;

const runsPerScenario = 10;
const runsPerEstimate = 5;
/** A longer gap between two steps was a pause or a question. */
const maxGapMs = 2_000;

function getKind(scenario: string, { id, timedAs }: EstimatedStep): string {
  return timedAs ?? `${scenario}/${id}`;
}

/** Null if its scenario does not use such times, if it did not succeed, or if it shared its worker with other child recoveries. */
export function measureRun(report: Report): TimedRun | null {
  const { slug: scenario, target, recoveryId, plan, result, parentWorkflowId } = report;
  if (plan?.estimateBasis === undefined || result?.status !== 'recovered' || parentWorkflowId !== undefined)
    return null;
  const steps = plan.steps.flatMap((step) => {
    const seconds = measureStep(step.id, report.steps);
    const { defaultSeconds = step.expectedSeconds } = step;
    return seconds === null ? [] : { kind: getKind(scenario, step), defaultSeconds, seconds };
  });
  return { scenario, target, recoveryId, children: plan.children?.length ?? 0, steps };
}

/** Includes the checkpoint before the step. */
function measureStep(id: string, steps: readonly StepProgress[]): number | null {
  const { state, startedAt = null, endedAt = null } = steps.find((step) => step.id === id) ?? {};
  if (state !== 'done' || startedAt === null || endedAt === null) return null;
  const ends = steps.flatMap(
    (step) => (step.id !== id && (step.endedAt ?? Infinity) <= startedAt && step.endedAt) || [],
  );
  const gapMs = ends.length === 0 ? 0 : Math.min(maxGapMs, startedAt - Math.max(...ends));
  return Math.max(0, endedAt - startedAt + gapMs) / 1000;
}

/** Newest first. A nightly scenario does not displace the others. */
export function addRun(earlier: readonly TimedRun[], run: TimedRun): TimedRun[] {
  const all = [run, ...earlier.filter(({ recoveryId }) => recoveryId !== run.recoveryId)];
  const displaced = all.filter(({ scenario }) => scenario === run.scenario).slice(runsPerScenario);
  return all.filter((one) => !displaced.includes(one));
}

function isSimilar(one: number, other: number): boolean {
  return Math.max(one, other) <= 1.5 * Math.min(one, other);
}

/** Prefers runs on the same target, then those of the same scenario. Null if no run has a like step with a similar amount of work. */
export function estimateStep(step: EstimatedStep, shape: RunShape, runs: readonly TimedRun[]): number | null {
  const kind = getKind(shape.scenario, step);
  const samples = runs
    .filter(({ children }) => isSimilar(children, shape.children))
    .flatMap((run) => {
      const time = run.steps.find((one) => one.kind === kind && isSimilar(one.defaultSeconds, step.expectedSeconds));
      if (time === undefined) return [];
      const scale = time.defaultSeconds === 0 ? 1 : step.expectedSeconds / time.defaultSeconds;
      const likeness = 2 * Number(run.target === shape.target) + Number(run.scenario === shape.scenario);
      return { seconds: time.seconds * scale, likeness };
    });
  const best = Math.max(...samples.map(({ likeness }) => likeness));
  const chosen = samples.filter(({ likeness }) => likeness === best).slice(0, runsPerEstimate);
  // Quarters add up without rounding errors.
  return chosen.length === 0 ? null : Math.round(4 * median(chosen.map(({ seconds }) => seconds))) / 4;
}

/** A plan's estimate is measured if the steps with at least half of its default time are. */
export function findEstimateBasis(steps: readonly EstimatedStep[]): NonNullable<Plan['estimateBasis']> {
  const measured = steps.reduce((sum, { defaultSeconds = 0 }) => sum + defaultSeconds, 0);
  const guessed = steps.reduce((sum, step) => sum + (step.defaultSeconds === undefined ? step.expectedSeconds : 0), 0);
  return measured > 0 && measured >= guessed ? 'measured' : 'guess';
}
