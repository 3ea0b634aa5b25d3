/** Follows the recorded assessments and approvals of an earlier release, instead of deciding them again. */

import { CancellationScope, condition } from '@temporalio/workflow';
import { notificationsWorkflowType } from '../../../contracts/notifications/contract.ts';
import { isVolumeStepId } from '../../../contracts/recovery/earlier-releases.ts';
import type { Admitted, RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { Basis } from '../checkpoints/checkpoints.ts';
import { type PlanOutcome, requestPlan } from '../create-plan.ts';
import { attempt, createPlanRequest, endWithoutPlan, noteUnexpectedPlan, proposePlan } from '../plan-and-approve.ts';
import type { RecoveryRun } from '../recovery-run.ts';
import type { Scenario } from '../scenario.ts';
import type { Migration } from './migration.ts';
import { replayPlanner } from './replay-planner.ts';

/** `approved`: the run has not begun to execute, and plans again. It is the hash of the last approval, if there was one. */
export type Resumed<Work> = { work: Work } | { result: RecoveryResult } | { approved: string | null };

export async function resumePlanning<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  admitted: Admitted<Input>,
  run: RecoveryRun,
  migration: Migration,
): Promise<Resumed<Work>> {
  const { journal, gate } = run;
  const context = run.context(admitted.settings);
  let approvedFacts: Facts | undefined;
  const plan = (given: Admitted<Input>) =>
    requestPlan(scenario, createPlanRequest(scenario, given, run, approvedFacts), context);
  for (let milestone = migration.findNextMilestone(); milestone; milestone = migration.findNextMilestone()) {
    journal.enter('assessing');
    await gate.pass();
    const assessed = await attempt(run, 'assess', 'Assessment', async () => {
      milestone = migration.findNextMilestone();
      if (milestone === undefined) return null;
      if (!scenario.plansInActivity || migration.hasCalled('planRecovery')) return plan(admitted);
      return replayPlanner(migration, () => plan(withEarlierDefaults(scenario.slug, admitted, migration)));
    });
    if ('ended' in assessed) return { result: assessed.ended };
    if (milestone === undefined) break;
    const [outcome, { kind, task }] = [assessed.value, milestone];
    if (outcome?.outcomeScope) journal.state.outcomeScope = outcome.outcomeScope;
    if (kind === 'ended' && outcome !== null) {
      const result =
        outcome.kind === 'proceed' ? proposePlan(outcome, admitted, run) : await endWithoutPlan(outcome, run);
      if (result !== null) return { result };
    }
    await condition(() => migration.task >= task);
    if (kind === 'executed') {
      const resumed = resumeExecution(scenario, admitted, outcome, run, migration);
      if (resumed !== null) return resumed;
      break;
    }
    if (kind !== 'asked' || outcome?.kind !== 'proceed' || outcome.unmet !== null) {
      // The question that is skipped here has started the notifications.
      if (migration.hasCalled(notificationsWorkflowType)) journal.state.notices ??= 1;
      continue;
    }
    proposePlan(outcome, admitted, run);
    noteUnexpectedPlan(outcome.plan, admitted, run);
    journal.enter('awaiting-approval');
    const refused = await askWhileCurrent(run, migration, async () => {
      // Such an assessment has just been replayed in full, and an etcd assessment is too heavy to run twice at once.
      if (!scenario.plansInActivity) return true;
      const current = await plan(admitted);
      return current.kind === 'proceed' && current.plan.hash === outcome.plan.hash;
    });
    if (refused === 'outdated') return { approved: null };
    if (refused !== null) return { result: run.ending(refused.code, refused.message) };
    approvedFacts = outcome.facts;
  }
  return { approved: gate.approvedHash };
}

/** The checkpoint has the exact plan. Without one, the recorded reads give it. Null if neither does. */
function resumeExecution<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  admitted: Admitted<Input>,
  outcome: PlanOutcome<Facts, Work> | null,
  run: RecoveryRun,
  { recording, isRelease010, isBefore030 }: Migration,
): { work: Work } | null {
  const { state } = run.journal;
  const planned = outcome?.kind === 'proceed' ? outcome : null;
  const basis: Basis | null = JSON.parse(recording.basis ?? 'null');
  const source = basis ?? planned;
  if (source === null) return null;
  const work = source.work as Work;
  const leavesProof = scenario.scopes(work).length > 0 || state.checkpoints === 'kept';
  if (leavesProof && !recording.isExecutionProven) return null;
  // The hashes of 0.1.0 covered display text, and those of 0.2.0 other volume steps. There, the recorded calls confirm the snapshot or backup.
  const isHashComparable = !isRelease010 && !(isBefore030 && hasVolumeSteps(source.plan));
  const isApproved = (run.gate.approvedHash ?? source.plan.hash) === source.plan.hash;
  if (basis === null && !isApproved && isHashComparable) return null;
  if (source.outcomeScope) state.outcomeScope = source.outcomeScope;
  const approved = state.plan?.hash === source.plan.hash ? state.plan : source.plan;
  const plan = { ...approved, hash: basis?.plan.hash ?? run.gate.approvedHash ?? approved.hash };
  if (state.plan === null) proposePlan({ plan, reason: planned?.reason ?? plan.summary, unmet: null }, admitted, run);
  else run.journal.setPlan(plan);
  return { work };
}

function hasVolumeSteps({ steps, children = [] }: Plan): boolean {
  return children.length > 0 || steps.some(({ id }) => isVolumeStepId(id) || id === 'stop-pods');
}

/**
 * Asks for approval. If the question is still open when the recording ends, the run plans again beside it. So an unchanged plan keeps
 * its deadline and notifies no operator a second time.
 */
async function askWhileCurrent(
  run: RecoveryRun,
  migration: Migration,
  isCurrent: () => Promise<boolean>,
): Promise<Awaited<ReturnType<RecoveryRun['askFor']>> | 'outdated'> {
  const scope = new CancellationScope();
  let isOutdated = false;
  const withdrawIfOutdated = async (): Promise<void> => {
    await migration.waitUntilLive();
    isOutdated = !(await isCurrent());
    if (isOutdated) scope.cancel();
  };
  try {
    return await scope.run(() => {
      // The assessment after the approval reports a failure.
      withdrawIfOutdated().catch(() => {});
      return run.askFor();
    });
  } catch (error) {
    if (!isOutdated) throw error;
    run.journal.stand(null);
    run.journal.note('The plan has changed since the earlier release proposed it');
    return 'outdated';
  } finally {
    scope.cancel();
  }
}

/** Release 0.1.0 replaced nodes in waves of a fixed size. */
function withEarlierDefaults<Input extends RecoveryInput>(
  slug: string,
  admitted: Admitted<Input>,
  { isRelease010 }: Migration,
): Admitted<Input> {
  if (slug !== 'node-replacement' || !isRelease010) return admitted;
  return { ...admitted, input: { maxParallel: 10, maxPodsPerWave: 300, ...admitted.input } };
}
