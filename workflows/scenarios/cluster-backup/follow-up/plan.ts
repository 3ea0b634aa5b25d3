/** The planner of a follow-up. A pass that finds nothing new downloads none of a backup's files. */

import type { BackupPolicyFacts } from '../../../../activities/admission/contract.ts';
import type { RestoreTest, SavedVolume } from '../../../../activities/velero/backup/contract.ts';
import type { FollowUpState, PolicyBackup } from '../../../../activities/velero/follow-up/contract.ts';
import { findLastCopies, hasData } from '../../../../contracts/last-copies.ts';
import type { RecoveryIdentity } from '../../../../contracts/recovery/identity.ts';
import { canonicalJson } from '../../../../lib/canonical-json.ts';
import { tryRead } from '../../../engine/retries.ts';
import type { ScenarioContext } from '../../../engine/scenario.ts';
import { pathOf } from '../../../shared/restore-points/found-point.ts';
import { readVeleroSettings } from '../../../shared/velero/proxies.ts';
import { findSnapshots } from '../../../shared/volumes/proxies.ts';
import { planDestinations } from '../offsite.ts';
import { readBackupPolicy, readOffsiteTargets, readRestoreTests } from '../proxies.ts';
import { listWithinBudget, nextSample, restMs } from '../restore-test.ts';
import { BackupChecker, describeUnread } from './check-backups.ts';
import type { FollowUpInput } from './contract.ts';
import {
  decideKeep,
  findDueTest,
  isCopyDue,
  listDueRequirements,
  listExpectedClaims,
  listKeepCandidates,
  listUnchecked,
  pruneState,
} from './decide.ts';
import type { CheckedBackup, FollowUpPlan, Obstacle, PlannedPass } from './model.ts';
import { endedHolders, readFollowUp } from './proxies.ts';

export async function planFollowUp(input: FollowUpInput, context: ScenarioContext): Promise<PlannedPass> {
  const { cluster } = input;
  const policy = await readBackupPolicy(input);
  const record = await readFollowUp({ ...input, veleroNamespace: policy.veleroNamespace });
  const { backups, holder } = record;
  if (holder !== null && (await isRunning(holder))) return { heldBy: holder.workflowId };
  const now = Date.now();
  const identity = { recoveryId: context.recoveryId, workflowId: context.workflowId };
  const { region } = context.settings;
  const checker = new BackupChecker(cluster, policy, region, identity);
  const { checked, obstacle } = await checkNewBackups(checker, backups, now);
  const checkedNow = new Set(checked.map(({ name }) => name));
  const canSearch = policy.keepLastGood && obstacle === null;
  const lastCopies = canSearch ? await searchLastCopies(checker, listKeepCandidates(backups, checkedNow)) : null;
  const keep = decideKeep(policy, backups, lastCopies, now);

  const targets = policy.hasCopies ? await readOffsiteTargets(input) : [];
  const latest = backups.find((one) => hasData(one) && (one.isChecked || checkedNow.has(one.name)));
  const isNew = latest !== undefined && latest.uid !== record.state.newest;
  const stored = pruneState(record.state, policy, targets);
  const current = isNew ? { ...stored, newest: latest.uid, required: [] } : stored;
  const { retests, ...tests } = await planTest({
    cluster,
    region,
    policy,
    checker,
    latest,
    isNew,
    state: current,
    now,
  });
  const state = { ...current, retests };
  const destinations = planDestinations(targets.filter((target) => isCopyDue(target, state)));
  const requirements = latest === undefined ? [] : listDueRequirements(policy, state, now);
  const needsClaims = latest !== undefined && requirements.includes('other-region');
  const hasChanged = holder !== null || canonicalJson(state) !== canonicalJson(record.state);
  return {
    revision: record.revision,
    store: record.store,
    policy,
    applications: await listApplications(cluster, policy),
    state,
    checked,
    keep,
    newest: backups.find(hasData)?.name ?? null,
    destinations,
    requirements,
    claims: needsClaims ? listExpectedClaims(await checker.listClaims(), latest).map(pathOf) : [],
    ...tests,
    obstacle,
    hasWork: hasChanged || keep !== null || checked.length + destinations.length + requirements.length > 0,
  };
}

async function isRunning(holder: RecoveryIdentity): Promise<boolean> {
  return (await endedHolders({ holders: [holder], unknownIsEnded: true })).length === 0;
}

/** If the newest cannot be read, the others would wait for the same timeout. An older one must not block later checks. */
async function checkNewBackups(
  checker: BackupChecker,
  backups: readonly PolicyBackup[],
  now: number,
): Promise<{ checked: CheckedBackup[]; obstacle: Obstacle | null }> {
  const checked: CheckedBackup[] = [];
  for (const backup of listUnchecked(backups)) {
    const result = await tryRead(() => checker.check(backup, now));
    if (result.kind === 'answer') {
      if (result.answer !== null) checked.push(result.answer);
    } else if (checked.length > 0) checked.push(describeUnread(backup, 'unknown', result.because));
    else return { checked, obstacle: { because: `${backup.name}: ${result.because}`, next: result.next } };
  }
  return { checked, obstacle: null };
}

/** A backup that cannot be read may hold a last good copy, so it is kept too. */
async function searchLastCopies(checker: BackupChecker, candidates: readonly string[]): Promise<string[] | null> {
  if (candidates.length === 0) return null;
  const claims = (await checker.listClaims()).map(pathOf);
  const unread: string[] = [];
  const found = await findLastCopies(candidates, claims, async (backup) => {
    const usable = await tryRead(() => checker.listUsable(backup));
    if (usable.kind === 'answer') return [...usable.answer.keys()];
    unread.push(backup);
    return [];
  });
  return [...found, ...unread];
}

interface TestFacts {
  readonly cluster: string;
  readonly region: string;
  readonly policy: BackupPolicyFacts;
  readonly checker: BackupChecker;
  /** The newest checked backup that has data. */
  readonly latest: PolicyBackup | undefined;
  readonly isNew: boolean;
  readonly state: FollowUpState;
  readonly now: number;
}

/** A pass tests one PVC: with a new backup the first that is due, and then the others in turn. */
async function planTest(facts: TestFacts) {
  const { cluster, policy, checker, latest, isNew, state, now } = facts;
  type Planned = Pick<FollowUpPlan, 'test' | 'failedTests'> & Pick<FollowUpState, 'retests'>;
  if (!policy.restoreTest) return { test: null, failedTests: [], retests: [] } satisfies Planned;
  const stored = await readRestoreTests({ cluster, veleroNamespace: policy.veleroNamespace });
  const tests = stored.filter((one): one is RestoreTest => 'claim' in one);
  const notPassed = tests.filter(({ outcome }) => outcome !== 'proved');
  const needsClaims = isNew || notPassed.length + state.retests.length > 0;
  const own = new Set(needsClaims ? (await checker.listClaims()).map(pathOf) : []);
  const failedTests = notPassed.filter(({ claim }) => own.has(claim));
  // A test covers all PVCs of its pod.
  const hasJustPassed = (claim: string): boolean =>
    tests.some((one) => one.claim === claim && one.outcome === 'proved' && now - Date.parse(one.at) < restMs);
  const waiting = state.retests.filter((claim) => own.has(claim) && !hasJustPassed(claim));
  if (latest === undefined || (!isNew && findDueTest(waiting, failedTests, now) === undefined))
    return { test: null, failedTests, retests: waiting } satisfies Planned;
  // Readiness reports a missing or archived copy. A test of it would add a finding that outlasts the repair.
  const saved = await checker.listTestable(latest.name);
  const failed = failedTests.map(({ claim }) => claim);
  const candidates = [...own].filter((claim) => saved.has(claim) && !failed.includes(claim));
  const wanted = isNew ? [...(await listSamples(facts, candidates, saved, tests)), ...failed] : waiting;
  const queue = wanted.filter((one) => saved.has(one));
  const claim = findDueTest(queue, failedTests, now);
  const retests = queue.filter((one) => one !== claim);
  const test = claim === undefined ? null : { claim, backup: latest.name, saved: saved.get(claim) };
  return { test, failedTests, retests } satisfies Planned;
}

/** A budget goes to the critical namespaces, if the policy has any. */
async function listSamples(
  { cluster, region, policy, now }: TestFacts,
  claims: readonly string[],
  saved: ReadonlyMap<string, SavedVolume>,
  tests: readonly RestoreTest[],
): Promise<string[]> {
  if (typeof policy.restoreTest !== 'object') return [nextSample(claims, tests, now) ?? []].flat();
  const { gibPerDay } = policy.restoreTest;
  const applications = await listApplications(cluster, policy);
  const wanted = claims.filter(
    (claim) => applications.length === 0 || applications.includes(claim.split('/')[0] ?? ''),
  );
  const getHandle = (claim: string): string => saved.get(claim)?.handle ?? '';
  const snapshotHandles = wanted.map(getHandle).filter((handle) => handle.startsWith('snap-'));
  const { candidates = [] } = snapshotHandles.length === 0 ? {} : await findSnapshots({ region, snapshotHandles });
  const sizes = new Map(candidates.map(({ snapshotId, sizeGiB }) => [snapshotId, sizeGiB]));
  // The size of any other copy is not known, so it takes a whole day.
  const byClaim = new Map(wanted.map((claim) => [claim, sizes.get(getHandle(claim)) ?? gibPerDay]));
  return listWithinBudget(byClaim, tests, gibPerDay, now);
}

async function listApplications(cluster: string, { namespaces }: BackupPolicyFacts): Promise<string[]> {
  const { criticalNamespaces } = await readVeleroSettings({ cluster });
  return criticalNamespaces.map(({ name }) => name).filter((name) => namespaces?.includes(name) ?? true);
}
