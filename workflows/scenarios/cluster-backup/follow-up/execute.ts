/** Carries out the plan of a follow-up with the steps of cluster-backup. One that fails does not stop the others. */

import { CancellationScope } from '@temporalio/workflow';
import type { RestoreTest } from '../../../../activities/velero/backup/contract.ts';
import type { FollowUpState, Requirement } from '../../../../activities/velero/follow-up/contract.ts';
import type { Evidence } from '../../../../contracts/recovery/result.ts';
import { plural } from '../../../../lib/text.ts';
import { tryRead } from '../../../engine/retries.ts';
import type { ScenarioContext } from '../../../engine/scenario.ts';
import { verifyAll } from '../../../engine/verify.ts';
import { stagingUndo } from '../../../shared/volumes/stage-copy.ts';
import type { OffsitePlan } from '../model.ts';
import { copyBackups, expireCopies, offsiteChecks } from '../offsite.ts';
import { limits, recordRestoreTest } from '../proxies.ts';
import { restoreTestChecks, testRestore } from '../restore-test.ts';
import { planRequirements, requiredChecks } from '../safeguards.ts';
import { applyCopyAttempt, applyJudgement, awaitsCopies } from './decide.ts';
import type { FollowUpPlan, Obstacle, PlannedTest } from './model.ts';
import { keepPolicyBackups } from './proxies.ts';

/** A longer copy continues in the next pass, so that new backups are still checked and kept. */
const copyWaitMs = 10 * 60_000;

/** What a pass has found so far. */
export interface PassOutcome {
  state: FollowUpState;
  /** Whether the planned backups are now kept. */
  isKept?: true;
  failedTests: readonly RestoreTest[];
  readonly evidence: Evidence[];
  readonly obstacles: Obstacle[];
}

export function createOutcome({ state, failedTests, checked, obstacle }: FollowUpPlan): PassOutcome {
  // A newer backup replaces the older ones that failed.
  const evidence = checked.filter((_, index) => index === 0).flatMap((backup) => backup.evidence);
  return { state, failedTests, evidence, obstacles: obstacle === null ? [] : [obstacle] };
}

interface Pass {
  readonly cluster: string;
  readonly plan: FollowUpPlan;
  readonly outcome: PassOutcome;
  readonly context: ScenarioContext;
}

/** In order. The caller may pause between them. */
export function listTasks(pass: Pass): readonly (() => Promise<void>)[] {
  const { keep, destinations, requirements, test } = pass.plan;
  return [
    ...(keep === null ? [] : [() => keepBackups(pass, keep)]),
    ...destinations.map((destination) => () => copyTo(pass, destination)),
    ...requirements.map((requirement) => () => checkRequirement(pass, requirement)),
    ...(test === null ? [] : [() => runRestoreTest(pass, test)]),
  ];
}

async function keepBackups({ cluster, plan, outcome, context }: Pass, backups: readonly string[]): Promise<void> {
  const { name: policy, veleroNamespace } = plan.policy;
  await keepPolicyBackups({ cluster, veleroNamespace, policy, backups });
  outcome.isKept = true;
  context.report(`Kept from expiring: ${backups.join(', ') || 'none'}`);
}

async function copyTo({ cluster, plan, outcome, context }: Pass, target: OffsitePlan): Promise<void> {
  const { destination } = target;
  const { newest } = plan;
  const place = { cluster, policy: plan.policy.name, destination };
  const running = outcome.state.copying.find((one) => one.destination === destination);
  // Under another ID, a copy that has failed since would be restarted instead of reported.
  const run = running?.run ?? context.recoveryId;
  const result = await copyBackups(place, running?.backup ?? null, { ...context, recoveryId: run }, copyWaitMs);
  outcome.state = applyCopyAttempt(outcome.state, { destination, run, result, newest }, limits.copies, Date.now());
  if (result.copied.length === 0) return;
  context.report(`${plural(result.copied.length, 'backup')} copied to ${destination}`);
  context.report(`Expired copies in ${destination}: ${await expireCopies(place)}`);
  const latest = [newest, running?.backup].find((backup) => result.copied.includes(backup ?? ''));
  if (!latest) return;
  const offsite = { [destination]: { copied: [latest], failures: [] } };
  const { evidence } = await verifyAll(offsiteChecks({ ...place, offsite: [target] }, { offsite }));
  for (const found of evidence) {
    outcome.evidence.push(found);
    if (found.outcome !== 'unknown')
      outcome.state = applyJudgement(outcome.state, { kind: 'copy-incomplete', destination }, found, Date.now());
  }
}

async function checkRequirement({ cluster, plan, outcome, context }: Pass, kind: Requirement): Promise<void> {
  if (kind === 'other-region' && awaitsCopies(outcome.state)) return;
  const { policy, store, claims } = plan;
  const bucket = { region: store?.region ?? context.settings.region, bucket: store?.bucket ?? '' };
  const required = planRequirements({ ...policy, require: [kind] }, bucket);
  const { evidence } = await verifyAll(requiredChecks({ cluster, ...required }, claims));
  outcome.evidence.push(...evidence);
  const [found = { outcome: 'proved', detail: 'the policy has no PVC' } as const] = evidence;
  const state = applyJudgement(outcome.state, { kind, destination: '' }, found, Date.now());
  outcome.state = { ...state, required: [...new Set([...state.required, kind])] };
}

async function runRestoreTest({ cluster, plan, outcome, context }: Pass, test: PlannedTest): Promise<void> {
  const place = { cluster, recoveryId: context.recoveryId, workflowId: context.workflowId };
  const staging: { staged?: true } = {};
  try {
    const { veleroNamespace } = plan.policy;
    const found = await testRestore(cluster, { ...test, veleroNamespace }, staging, context);
    if (found === null) return;
    const tested = (await recordRestoreTest({ ...place, veleroNamespace, test: found })) ?? found;
    const others = outcome.failedTests.filter(({ claim }) => claim !== test.claim);
    outcome.failedTests = tested.outcome === 'proved' ? others : [...others, tested];
    outcome.evidence.push(
      ...(await verifyAll(restoreTestChecks({ cluster, policy: plan.policy.name }, { tested }))).evidence,
    );
  } finally {
    if (staging.staged) await CancellationScope.nonCancellable(() => deleteScratchNamespace(place, outcome));
  }
}

async function deleteScratchNamespace(place: Parameters<typeof stagingUndo>[0], outcome: PassOutcome): Promise<void> {
  const removal = await tryRead(() => stagingUndo(place).run());
  const next = `Run \`rekindle cleanup --cluster ${place.cluster}\`.`;
  if (removal.kind === 'silence')
    outcome.obstacles.push({ because: `the scratch namespace was not deleted: ${removal.because}`, next });
  else if (typeof removal.answer !== 'string') outcome.obstacles.push({ because: removal.answer.left, next });
}
