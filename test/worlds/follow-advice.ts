/** Runs recoveries as an operator who approves every plan and does what the result advises. */
import { expect } from 'vitest';
import type { NextAction } from '../../contracts/recovery/advice.ts';
import { formatStartCommand } from '../../contracts/recovery/advice.ts';
import { detailOf, type RecoveryResult } from '../../contracts/recovery/result.ts';
import { scenarios } from '../../workflows/scenarios/index.ts';
import { approveWhenAsked } from '../matrix/approve.ts';
import { type RecoveryGround, resultOf } from './recovery-in-namespace.ts';

const timeoutMs = 420_000;

export async function recoverApproving(
  ground: RecoveryGround,
  { scenario, input }: NextAction,
): Promise<RecoveryResult> {
  const { workflowType, workflowId } = scenarios.find(({ slug }) => slug === scenario);
  const handle = await ground.start(workflowType, workflowId(input), input);
  await approveWhenAsked(handle, timeoutMs);
  return resultOf(handle, timeoutMs);
}

/** Starts each next action of a refusal or a partial result, and expects the last one to succeed. Returns their scenarios. */
export async function followAdvice(ground: RecoveryGround, result: RecoveryResult): Promise<string[]> {
  const { nextActions = [] } = result;
  expect(nextActions, detailOf(result)).not.toEqual([]);
  const printed = result.status === 'partial' ? result.problems.map(({ next }) => next).join() : result.next;
  expect(printed).toContain(formatStartCommand(nextActions[0]));
  const results: RecoveryResult[] = [];
  for (const action of nextActions) results.push(await recoverApproving(ground, action));
  expect(['recovered', 'nothing-to-do'], JSON.stringify(results)).toContain(results.at(-1)?.status);
  return nextActions.map(({ scenario }) => scenario);
}
