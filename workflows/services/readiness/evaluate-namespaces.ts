import { deadlines } from '../../../contracts/protection/deadlines.ts';
import { addNodesAdvice, describeUnplaced } from '../../shared/volumes/placement.ts';
import {
  type Answer,
  type AnsweredTarget,
  about,
  adviseBackup,
  checkFreshness,
  checkPlan,
  checkRecentRestore,
  incomplete,
  newestProof,
  partly,
  secondsSince,
  unknown,
  unread,
  withCause,
  yes,
} from './answer.ts';
import { checkSchedules } from './check-schedules.ts';
import { checkVelero, explainEmpty, explainErrors, explainNamespace, withBackupAdvice } from './check-velero.ts';
import type { GapAdvice } from './contract.ts';
import type { BackupPreview, CheckedBackup, ReadinessFacts } from './facts.ts';
import type { NamespaceScope } from './namespace-scope.ts';
import { byPriority } from './objectives.ts';
import { awaitsFirstBackup, getBackupTime, getDataStart } from './progress.ts';

const mostNamed = 3;

const restoreIt: GapAdvice = {
  scenario: 'recovery-drill',
  next: 'Run `rekindle start recovery-drill`, or restore a copy with `rekindle recover namespace NAME --namespace-mapping NAME=COPY`. A restore into another cluster also counts.',
};

/** Work in progress, which is no finding. */
export const awaitingFirstBackup: Answer = partly(
  'it is newer than the last backup, and the next is not overdue',
  adviseBackup('Wait for the next scheduled backup, or take one now.'),
);

/** An empty list of critical namespaces does not show that nothing is critical. */
const noCriticalNamespaces: AnsweredTarget = {
  kind: 'namespace',
  name: '*',
  source: null,
  ageSeconds: null,
  provedAt: null,
  answers: {
    recoverable: withCause(
      unknown(
        'the inventory lists no critical namespaces, so none was checked',
        "List them under the cluster's `criticalNamespaces` in the inventory.",
      ),
      'no-critical-namespaces',
      'the inventory lists no critical namespaces',
    ),
    fresh: null,
    proved: null,
  },
};

/** Evaluates the critical namespaces in priority order. `now` is in milliseconds since the epoch. */
export function evaluateNamespaces(
  { controlPlane, backups, proofs }: ReadinessFacts,
  scopes: readonly NamespaceScope[],
  now: number,
): readonly AnsweredTarget[] {
  const names = byPriority(controlPlane.criticalNamespaces);
  if (names.length === 0) return [noCriticalNamespaces];
  const withProof = (name: string, known: Known): AnsweredTarget => {
    const provedAt = newestProof(proofs, { kind: 'namespace', name });
    const proved =
      proofs === null
        ? unknown('past recoveries were not looked up', 'Run `rekindle readiness`.')
        : checkRecentRestore(provedAt, restoreIt, now);
    return { ...known, kind: 'namespace', name, provedAt, answers: { ...known.answers, proved } };
  };
  if (backups.kind === 'answer') return scopes.map((scope) => withProof(scope.name, evaluateNamespace(scope, now)));
  const answers = { recoverable: unread('the backups could not be read', backups), fresh: null };
  return names.map((name) => withProof(name, { source: null, ageSeconds: null, answers }));
}

type Known = Omit<AnsweredTarget, 'kind' | 'name' | 'provedAt' | 'answers'> & {
  readonly answers: Omit<AnsweredTarget['answers'], 'proved'>;
};

function evaluateNamespace(scope: NamespaceScope, now: number): Known {
  const { name, source, preview } = scope;
  const stopped = about('fresh', [...checkVelero(scope), ...checkSchedules(scope)]);
  if (source === undefined || preview?.empty.includes(name)) {
    const isNew = isNewNamespace(scope, now);
    const recoverable = isNew ? awaitingFirstBackup : explainNoBackup(scope);
    const answers = { recoverable, fresh: null };
    return { source: null, ageSeconds: null, answers, further: stopped, ...(!isNew && { lastGood: null }) };
  }
  const ageSeconds = source.startedAt ? secondsSince(source.startedAt, now) : null;
  const [recoverable = yes, ...others] = checkRestorable(scope, source);
  const missesRpo = isBeyondRpo(scope, source, now);
  const fresh = checkFreshness(ageSeconds, {
    scenario: 'cluster-backup',
    targetSeconds: missesRpo ? scope.rpoSeconds : null,
    intervalSeconds: null,
    overdueSince: findOverdue(scope, source),
    // The Schedules have their own answers.
    scheduled: true,
    command: scope.backupCommand,
  });
  return {
    source: source.name,
    ageSeconds,
    answers: { recoverable, fresh },
    further: [...about('recoverable', others), ...stopped],
    missesRpo,
    ...(preview?.volumes.kind === 'answer' && { lastGood: { at: source.startedAt, backup: source.name } }),
  };
}

/** A namespace is often created some time before anything is deployed to it. */
function isNewNamespace(scope: NamespaceScope, now: number): boolean {
  const { live, claims } = scope;
  if (live === undefined || live.isExcluded) return false;
  const [firstData] = claims.flatMap((claim) => getDataStart(claim) ?? []).sort();
  return [live.createdAt, firstData].some((since) => awaitsFirstBackup(since, scope, now));
}

function explainNoBackup(scope: NamespaceScope): Answer {
  if (scope.source !== undefined) return explainEmpty(scope.source.name, scope);
  const cause = {
    code: 'backup-missing',
    subject: '',
    summary: 'no completed backup exists',
    isSymptom: true,
  } as const;
  const answer = explainNamespace(scope) ?? withBackupAdvice(cause, scope, 'Check that a backup policy includes it');
  return { ...answer, detail: 'no completed backup contains it' };
}

/** With a nightly backup and an RPO of 24 h, the last one is a little too old while the next is being taken. */
function isBeyondRpo({ rpoSeconds, working, inProgress }: NamespaceScope, source: CheckedBackup, now: number): boolean {
  if (rpoSeconds === null) return false;
  const getExcess = (at: number): number => (at - getBackupTime(source)) / 1000 - rpoSeconds;
  if (getExcess(now) <= (working.length > 0 ? deadlines.creation : 0)) return false;
  return inProgress === undefined || getExcess(Date.parse(inProgress.createdAt ?? '') || now) > deadlines.start;
}

/** A run that another backup has made up for, or that is in progress, is not overdue. */
function findOverdue({ working, inProgress }: NamespaceScope, source: CheckedBackup): string | null {
  if (inProgress !== undefined) return null;
  const due = working.flatMap(({ overdueSince }) => overdueSince ?? []);
  return due.filter((at) => Date.parse(at) >= getBackupTime(source)).sort()[0] ?? null;
}

/** Everything that would keep the restore from working. */
function checkRestorable(scope: NamespaceScope, { name: backup }: CheckedBackup): Answer[] {
  const { name, preview } = scope;
  if (preview === undefined) {
    const next = 'Run `rekindle recover namespace NAME --dry-run` for it.';
    return [unread('its backup was not checked', { because: 'there are too many backups', next })];
  }
  const { plan, volumes, unserved = [] } = preview;
  const planned = plan === undefined ? yes : checkPlan(plan);
  if (volumes.kind === 'silence')
    return [planned.outcome === 'yes' ? unread(`${backup} could not be read`, volumes) : planned];
  const unplaced = (preview.unplaced ?? []).filter(({ namespace }) => namespace === name).map(describeUnplaced);
  const objects = unserved.slice(0, mostNamed).join('; ');
  const notServed = `the cluster no longer serves the API version of objects in ${backup} (${objects})`;
  return [
    ...(planned.outcome === 'yes' ? [] : [planned]),
    ...(unplaced.length > 0 ? [incomplete('nodes', `after a restore, ${unplaced.join('; ')}`, addNodesAdvice)] : []),
    ...(unserved.length > 0 ? [incomplete('API versions', notServed, adviseBackup())] : []),
    ...explainErrors(backup, listErrors(preview, name), scope).map((one) => ({ ...one, outcome: 'partly' as const })),
  ];
}

/** Those of the namespace, and those that name none of the backup's namespaces. */
export function listErrors({ errors, namespaces }: BackupPreview, namespace: string): string[] {
  if (errors.length === 0) return [];
  const others = new Set(namespaces);
  return errors.flatMap((error) => {
    const prefix = error.slice(0, Math.max(0, error.indexOf(': ')));
    if (prefix === namespace) return error.slice(prefix.length + 2);
    return others.has(prefix) ? [] : error;
  });
}
