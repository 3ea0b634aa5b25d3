import { isCancellation } from '@temporalio/workflow';
import { mergeNextActions, mergeUndo } from '../../contracts/recovery/advice.ts';
import type { Evidence, Problem, Remarks } from '../../contracts/recovery/result.ts';
import { failureFacts } from './failure.ts';
import { flags } from './flags.ts';
import type { Check } from './scenario.ts';
import type { Gate } from './steering/gate.ts';

export interface Verification extends Remarks {
  readonly evidence: readonly Evidence[];
  /** Checks have failed, but only those of capacity. */
  readonly lacksOnlyCapacity?: true;
}

interface Outcome {
  readonly check: Check;
  readonly found: Awaited<ReturnType<Check['run']>>;
  /** The error, if the check could not run because the worker's login needs an operator. */
  readonly loginFailure?: unknown;
}

/**
 * Runs all checks concurrently. A check that throws is `unknown`. With a gate, a failed login waits for an operator:
 * `retry` repeats the affected checks, and `skip` leaves them `unknown`.
 */
export async function verifyAll(checks: readonly Check[], gate?: Gate): Promise<Verification> {
  let outcomes = await Promise.all(checks.map(verifyOne));
  while (gate !== undefined) {
    const failure = outcomes.find(({ loginFailure }) => loginFailure !== undefined)?.loginFailure;
    if (failure === undefined || !flags.verificationWaitsForLogin.isOn()) break;
    if ((await gate.park('verify', 'Verification', failure, ['retry', 'skip'])) === 'skip') break;
    await gate.pass();
    outcomes = await Promise.all(outcomes.map((one) => (one.loginFailure === undefined ? one : verifyOne(one.check))));
  }
  return combineOutcomes(outcomes);
}

function combineOutcomes(outcomes: readonly Outcome[]): Verification {
  const all = outcomes.map(({ found }) => found);
  const failed = outcomes.filter(({ found: { outcome } }) => outcome !== undefined && outcome !== 'proved');
  return {
    ...(failed.length > 0 && failed.every(({ check }) => check.isAboutCapacity) && { lacksOnlyCapacity: true }),
    evidence: all.flatMap(({ notes: _notes, nextActions: _actions, undo: _undo, ...one }) =>
      one.outcome === undefined ? [] : one,
    ),
    notes: all.flatMap(({ notes = [] }) => notes),
    ...mergeUndo(all),
    ...mergeNextActions(all.filter(({ outcome, notes = [] }) => outcome !== 'proved' || notes.length > 0)),
  };
}

async function verifyOne(check: Check): Promise<Outcome> {
  try {
    return { check, found: await check.run() };
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message } = failureFacts(error);
    const { claim, target } = check;
    return {
      check,
      found: { claim, target, outcome: 'unknown', detail: `${code}: ${message}`, source: 'none' },
      ...((code === 'unauthenticated' || code === 'kubeconfig-unusable') && { loginFailure: error }),
    };
  }
}

/** One problem for each check that did not pass. */
export function problemsOf(evidence: readonly Evidence[]): Problem[] {
  return evidence
    .filter(({ outcome }) => outcome !== 'proved')
    .map(({ claim, target, outcome, detail, next }) => ({
      code: 'claim-unproved',
      target,
      message: `the "${claim}" check ${outcome === 'disproved' ? 'failed' : 'was inconclusive'}: ${detail}`,
      next: next ?? 'Verify it manually. The evidence in the report shows the result and the call that produced it.',
    }));
}
