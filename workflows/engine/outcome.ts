import { isCancellation, proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { Outcome, OutcomeActivities } from '../../activities/kubernetes/outcome/contract.ts';
import { mergeNextActions } from '../../contracts/recovery/advice.ts';
import type { Evidence } from '../../contracts/recovery/result.ts';
import { proxyReads } from './direct-calls.ts';
import { failureFacts } from './failure.ts';
import { flags } from './flags.ts';
import { setActivitySummary } from './journal.ts';
import type { RecoveryRun } from './recovery-run.ts';
import { reading, waiting } from './retries.ts';
import { waitWhileStarting } from './slow-starts.ts';
import { problemsOf } from './verify.ts';

/** A minute more than the longest wait of the activity. */
export const { checkOutcome } = proxyActivities<OutcomeActivities>(waiting(360));

export const { findFailingWorkloads } = proxyReads<OutcomeActivities>(reading);

/** The memo of a child recovery whose parent checks the outcome after all its children have finished. */
export const parentChecksOutcome = { parentChecksOutcome: true } as const;

/** The same if the parent first recovers the nodes, so that the child need not wait for dead nodes to become NotReady. */
export const parentRecoversNodes = { ...parentChecksOutcome, parentRecoversNodes: true } as const;

export function doesParentRecoverNodes(): boolean {
  const { parent, memo } = workflowInfo();
  return parent !== undefined && memo?.parentRecoversNodes === true;
}

const source = 'GET workloads, pods, nodes, PVCs, PVs, Services, EndpointSlices';

/**
 * Checks that the applications in the scenario's scope work, whatever the plan changed, and adds each one that does not to the run's evidence and
 * problems. It runs after a scenario's own checks, and before a run ends with nothing to do. Returns whether the check ran and passed.
 */
export async function verifyOutcome(
  run: RecoveryRun,
  state: 'after-change' | 'unchanged',
  restored: readonly string[] | undefined,
): Promise<boolean> {
  const { cluster, journal, settings } = run;
  const { outcomeScope: scope, startedAt } = journal.state;
  const { parent, memo } = workflowInfo();
  if (scope === undefined || settings === null) return false;
  if (parent !== undefined && memo?.parentChecksOutcome === true) {
    journal.note(
      `The result covers this layer only. ${parent.workflowId} checks the applications after its last layer`,
    );
    return false;
  }
  if (!flags.checksOutcome.isOn()) return false;
  setActivitySummary('Check the applications');
  const failed = journal.state.evidence.filter(({ outcome }) => outcome === 'disproved');
  const wait = failed.some(({ claim }) => claim === 'ready' || claim === 'bound') ? 'none' : state;
  let evidence: readonly Evidence[];
  try {
    const outcome = await waitWhileStarting(() =>
      checkOutcome({
        cluster,
        region: settings.region,
        scope,
        startedAt,
        wait,
        ...(restored && { restored }),
      }),
    );
    for (const line of outcome.ignored) journal.note(`Not counted as a problem: ${line}`);
    run.remark({ notes: outcome.ignored, ...mergeNextActions(outcome.problems) });
    journal.note(describeOutcome(outcome));
    evidence = listEvidence(outcome).filter((one) => !isReported(one, failed));
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message, next } = failureFacts(error);
    const detail = `the applications could not be checked: ${code}: ${message}`;
    evidence = [{ claim: 'ready', target: `cluster ${cluster}`, outcome: 'unknown', detail, source, next }];
  }
  journal.state.evidence.push(...evidence);
  journal.state.problems.push(...problemsOf(evidence));
  return evidence.length === 0;
}

/** Whether a check of the scenario has already named the object, and knows more about it. */
function isReported({ target, outcome }: Evidence, failed: readonly Evidence[]): boolean {
  const name = target.slice(target.indexOf(' ') + 1);
  const words = failed.flatMap((one) => `${one.target} ${one.detail}`.split(/[\s,:;()]+/));
  return outcome === 'disproved' && name.includes('/') && words.some((word) => `/${word}`.endsWith(`/${name}`));
}

function describeOutcome({ checked: { workloads, pods, pvcs, services }, problemCount }: Outcome): string {
  const counts = `workloads: ${workloads}, pods: ${pods}, PVCs: ${pvcs}, Services: ${services}`;
  return `Application check ${problemCount === 0 ? 'passed' : `failed for ${problemCount} of the objects`} (${counts})`;
}

function listEvidence({ problems, problemCount }: Outcome): readonly Evidence[] {
  const unlisted = problemCount - problems.length;
  return problems.map(({ target, type, cause, next }, index) => ({
    claim: type === 'not-bound' ? 'bound' : 'ready',
    outcome: type === 'not-checked' ? 'unknown' : 'disproved',
    detail: unlisted > 0 && index === problems.length - 1 ? `${cause}; ${unlisted} more objects are unhealthy` : cause,
    ...{ target, source, next },
  }));
}
