import type { EarlierDrill } from '../../contracts/recovery/drill.ts';
import { sumSeconds } from '../../contracts/recovery/plan.ts';
import { estimateStep, type RunShape, type TimedRun } from '../../contracts/recovery/step-times.ts';
import { median } from '../../lib/median.ts';
import type { JournalState } from './journal.ts';
import type { Step } from './scenario.ts';

/**
 * Remaining seconds; null without a plan, while blocked, and at the end. A step that repeats in waves (`launch-1`,
 * `launch-2`, ...) is estimated from the earlier waves, and any other step from the plan.
 */
export function etaSeconds(state: JournalState, now: number): number | null {
  if (state.plan === null || state.standstill !== null || state.result !== null) return null;
  const taken = new Map<string, number[]>();
  for (const { id, state: end, startedAt, endedAt } of state.steps) {
    if (end !== 'done' || startedAt === null || endedAt === null) continue;
    const alike = taken.get(stemOf(id)) ?? [];
    alike.push((endedAt - startedAt) / 1000);
    taken.set(stemOf(id), alike);
  }
  const planned = new Map(state.plan.steps.map((step) => [step.id, step]));
  return sumSeconds(
    state.steps.map(({ id, state: standing, startedAt }) => {
      const isOpen = standing === 'pending' || standing === 'running';
      const expected = meanOf(taken.get(stemOf(id))) ?? planned.get(id)?.expectedSeconds ?? 0;
      const elapsed = standing === 'running' && startedAt !== null ? (now - startedAt) / 1000 : 0;
      return { ...planned.get(id), expectedSeconds: isOpen ? Math.max(0, expected - elapsed) : 0 };
    }),
  );
}

/** Seconds by which the running step exceeds its estimate, or 0. */
export function lateSeconds(state: JournalState, now: number): number {
  if (state.plan === null || state.standstill !== null || state.result !== null) return 0;
  const planned = new Map(state.plan.steps.map(({ id, expectedSeconds }) => [id, expectedSeconds]));
  const late = state.steps
    .filter(({ state: standing, startedAt }) => standing === 'running' && startedAt !== null)
    .map(({ id, startedAt }) => (now - (startedAt ?? now)) / 1000 - (planned.get(id) ?? 0));
  return Math.max(0, ...late);
}

function stemOf(id: string): string {
  return id.replace(/-\d+$/, '');
}

function meanOf(values: readonly number[] | undefined): number | null {
  return values === undefined ? null : values.reduce((sum, value) => sum + value, 0) / values.length;
}

/**
 * The median duration of each step in seconds, over the drills that measured a recovery time, including those that
 * missed their target.
 */
export function medians(drills: readonly EarlierDrill[]): Readonly<Record<string, number>> {
  const found = new Map<string, number[]>();
  const measured = drills.filter(({ recoveryTimeSeconds }) => recoveryTimeSeconds !== null);
  for (const { id, seconds } of measured.flatMap(({ phases }) => phases)) {
    found.set(id, [...(found.get(id) ?? []), seconds]);
  }
  return Object.fromEntries([...found].map(([id, all]) => [id, Math.ceil(median(all))]));
}

/** Replaces a step's estimate with the duration that drills measured. */
export function withMeasuredDuration(step: Step, measured: Readonly<Record<string, number>> = {}): Step {
  return withEstimate(step, measured[step.id] ?? null);
}

/** Uses the times of earlier runs, except for a step that drills have measured or whose time depends on how much data changes. */
export function withLearnedDuration(step: Step, shape: RunShape, runs: readonly TimedRun[]): Step {
  const isSettled = step.defaultSeconds !== undefined || step.assumption !== undefined;
  return isSettled ? step : withEstimate(step, estimateStep(step, shape, runs));
}

function withEstimate(step: Step, seconds: number | null): Step {
  return seconds === null ? step : { ...step, expectedSeconds: seconds, defaultSeconds: step.expectedSeconds };
}
