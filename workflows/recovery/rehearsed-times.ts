import type { EarlierDrill } from '../../contracts/recovery/drill.ts';
import type { Step } from './scenario.ts';

/** Of each step over the drills that came to their last question, seconds: one that missed its target is the most informative. Pure. */
export function medians(drills: readonly EarlierDrill[]): Readonly<Record<string, number>> {
  const found = new Map<string, number[]>();
  const measured = drills.filter(({ recoveryTimeSeconds }) => recoveryTimeSeconds !== null);
  for (const { id, seconds } of measured.flatMap(({ phases }) => phases)) {
    found.set(id, [...(found.get(id) ?? []), seconds]);
  }
  return Object.fromEntries([...found].map(([id, all]) => [id, median(all)]));
}

function median(all: readonly number[]): number {
  const sorted = all.toSorted((left, right) => left - right);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? 0;
  return Math.ceil(sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? upper) + upper) / 2);
}

/** What drills have measured is expected of a step, before what the scenario assumes. Pure. */
export function asRehearsed(step: Step, measured: Readonly<Record<string, number>> = {}): Step {
  return { ...step, expectedSeconds: measured[step.id] ?? step.expectedSeconds };
}
