import type { UnplacedWorkload } from '../../../activities/kubernetes/scheduler/contract.ts';
import { includesNamespace, maxBackupErrors } from '../../../contracts/backup-scope.ts';
import { computeCoverage, type NamespaceCoverage } from '../../shared/velero/coverage.ts';
import { addNodesAdvice, describeUnplaced } from '../../shared/volumes/placement.ts';
import {
  type Answer,
  type AnsweredTarget,
  adviseBackup,
  checkFreshness,
  checkPlan,
  checkRecentRestore,
  type FreshnessTargets,
  newestProof,
  no,
  partly,
  unknown,
  yes,
} from './answer.ts';
import { formatVelero } from './commands.ts';
import type { GapAdvice } from './contract.ts';
import type { BackupPreview, BackupPreviews, ReadinessFacts } from './facts.ts';

const mostErrors = 3;

/** Evaluates the critical namespaces in priority order. `now` is in milliseconds since the epoch. */
export function evaluateNamespaces(facts: ReadinessFacts, now: number): readonly AnsweredTarget[] {
  const { controlPlane, backups, proofs } = facts;
  const names = byPriority(controlPlane.criticalNamespaces);
  if (names.length === 0) return [noCriticalNamespaces];
  const answer = (name: string, source: string | null, ageSeconds: number | null, known: Known): AnsweredTarget => {
    const provedAt = newestProof(proofs, { kind: 'namespace', name });
    const isProved = proofs === null ? unknown(historyNotRead, 'Run `rekindle readiness`.') : null;
    return {
      ...{ kind: 'namespace', name, source, ageSeconds, provedAt },
      answers: { ...known, proved: isProved ?? checkRecentRestore(provedAt, restoreIt, now) },
    };
  };
  if (backups.kind === 'silence') {
    const recoverable = unknown(`the backups could not be read (${backups.because})`, backups.next);
    return names.map((name) => answer(name, null, null, { recoverable, fresh: null }));
  }
  const { standing, backups: seen } = backups.answer;
  // PVCs are evaluated separately.
  const sources = { standing: { ...standing, namespaces: names, claims: [] }, saved: {}, completedSnapshots: [] };
  return computeCoverage(sources, now).map((covered) => {
    const { namespace } = covered;
    const preview = seen.find(({ namespaces }) => namespaces.includes(namespace));
    const backup = preview?.skipped ? preview.name : covered.backup;
    const startedAt = standing.backups.find(({ name }) => name === backup)?.startedAt;
    const ageSeconds = startedAt ? Math.max(0, Math.round((now - Date.parse(startedAt)) / 1000)) : null;
    const stopped = explainStopped(covered, backups.answer, preview);
    return answer(namespace, backup, ageSeconds, {
      recoverable: checkRestorable(namespace, backup, preview, covered.schedules.length > 0),
      fresh: backup === null ? null : checkBackupAge({ ...covered, ageSeconds }, facts, stopped),
    });
  });
}

type Known = Omit<AnsweredTarget['answers'], 'proved'>;

const historyNotRead = 'past recoveries were not looked up';
const restoreIt: GapAdvice = {
  scenario: 'recovery-drill',
  next: 'Start recovery-drill. Alternatively, list it in `namespaces` of a cross-cluster-restore, or of a namespace-restore with `namespaceMapping`.',
};

export function byPriority(critical: ReadinessFacts['controlPlane']['criticalNamespaces']): readonly string[] {
  return critical.toSorted((left, right) => left.priority - right.priority).map(({ name }) => name);
}

/** An empty list of critical namespaces does not show that nothing is critical. */
const noCriticalNamespaces: AnsweredTarget = {
  ...{ kind: 'namespace', name: '*', source: null, ageSeconds: null, provedAt: null },
  answers: {
    recoverable: unknown(
      'the inventory lists no critical namespaces, so none was checked',
      "List them under the cluster's `criticalNamespaces` in the inventory.",
    ),
    fresh: null,
    proved: null,
  },
};

function checkRestorable(
  namespace: string,
  backup: string | null,
  seen: BackupPreview | undefined,
  isScheduled: boolean,
): Answer {
  if (backup === null)
    return no(
      'no completed backup contains it',
      adviseBackup('Start cluster-backup with a policy that includes it.'),
      isScheduled ? 'back-up' : 'schedule',
    );
  if (seen === undefined) {
    const next = 'Back up several namespaces with one policy, or start a dry run of namespace-restore for it.';
    return unknown('its backup was not checked, because there are too many backups', next);
  }
  const { plan, empty, unserved = [] } = seen;
  const answer = checkPlan(plan);
  if (answer.outcome !== 'yes') return answer;
  if (empty.includes(namespace)) return no(`${backup} contains none of its objects`, adviseBackup(), 'back-up');
  const unplaced = listUnplaced(seen, namespace);
  if (unplaced.length > 0)
    return partly(`after a restore, ${unplaced.map(describeUnplaced).join('; ')}`, addNodesAdvice);
  if (unserved.length > 0) {
    const objects = unserved.slice(0, mostErrors).join('; ');
    return partly(`the cluster no longer serves the API version of objects in ${backup} (${objects})`, adviseBackup());
  }
  const isOfAnother = (error: string) =>
    seen.namespaces.some((one) => one !== namespace && error.startsWith(`${one}: `));
  // A list that was cut off may lack this namespace's errors.
  const errors = seen.errors.length < maxBackupErrors ? seen.errors.filter((one) => !isOfAnother(one)) : seen.errors;
  if (errors.length === 0) return yes;
  const description = errors.slice(0, mostErrors).join('; ');
  return partly(`${backup} has errors (${description})`, adviseBackup('Fix the errors, then start cluster-backup.'));
}

export function listUnplaced({ unplaced = [] }: BackupPreview, namespace: string): UnplacedWorkload[] {
  return unplaced.filter((one) => one.namespace === namespace);
}

function checkBackupAge(
  covered: NamespaceCoverage,
  { recoveryPointTargetSeconds }: ReadinessFacts,
  stopped: FreshnessTargets['stopped'],
): Answer {
  return checkFreshness(covered.ageSeconds, {
    stopped,
    scenario: 'cluster-backup',
    targetSeconds: recoveryPointTargetSeconds,
    intervalSeconds: null,
    overdueSince: covered.overdueSince,
    scheduled: covered.schedules.length > 0,
  });
}

function explainStopped(
  { namespace, schedules: active, overdueSince }: NamespaceCoverage,
  { standing, veleroNamespace }: BackupPreviews,
  preview: BackupPreview | undefined,
): FreshnessTargets['stopped'] {
  const velero = formatVelero(veleroNamespace);
  const schedules = standing.schedules.filter(({ namespaces }) => includesNamespace(namespaces, namespace));
  const stop = (detail: string, purpose: string, command: string) => ({
    detail,
    next: `${purpose} with \`${command}\`.`,
    command,
  });
  const paused = schedules.find((one) => one.paused);
  if (paused !== undefined && active.length === 0)
    return stop(`its Schedule ${paused.name} is paused`, 'Resume it', `${velero} schedule unpause ${paused.name}`);
  const [first] = schedules;
  if (first !== undefined && schedules.every(({ phase }) => phase === 'FailedValidation'))
    return stop(
      `Velero rejects its Schedule ${first.name}`,
      'Find the cause',
      `${velero} schedule describe ${first.name}`,
    );
  if (first?.narrowedTo && active.length === 0)
    return stop(
      `its Schedule ${first.name} covers only a part (${first.narrowedTo})`,
      'Check it',
      `${velero} schedule describe ${first.name}`,
    );
  const newest = standing.backups.find(({ namespaces }) => includesNamespace(namespaces, namespace));
  const inspect = `${velero} backup describe ${newest?.name}`;
  if (preview?.skipped !== undefined) return stop(describeSkipped(preview.skipped), 'Find the cause', inspect);
  return overdueSince !== null && newest?.phase.startsWith('Failed')
    ? stop(`its last backup, ${newest.name}, is ${newest.phase}`, 'Find the cause', inspect)
    : undefined;
}

export function describeSkipped([newest]: readonly string[]): string {
  return `a restore passes over its newer backups (${newest})`;
}
