/** The decisions of a follow-up. Pure. Times are in milliseconds since the epoch. */

import type { BackupPolicyFacts } from '../../../../activities/admission/contract.ts';
import type { OffsiteTarget } from '../../../../activities/offsite/contract.ts';
import type { RestoreTest, ScopeClaim } from '../../../../activities/velero/backup/contract.ts';
import type {
  FollowUpState,
  PolicyBackup,
  Requirement,
  StoredProblem,
} from '../../../../activities/velero/follow-up/contract.ts';
import { hasData, isRenewalDue, maxBackupsRead } from '../../../../contracts/last-copies.ts';
import { deadlines } from '../../../../contracts/protection/deadlines.ts';
import type { Judgement } from '../../../../contracts/recovery/result.ts';
import { claimsInScope } from '../decide.ts';
import type { CopyResult } from '../model.ts';

const hourMs = 3_600_000;
/** Another tool may meet a requirement at any time, and checking `other-region` lists all restore points. */
const recheckMs = hourMs;
/** Each test creates a volume, and a policy may take a backup every few minutes. */
const retestMs = 4 * hourMs;
/** Keeps the stored state far below the size of a ConfigMap. */
const maxDetailLength = 2_000;

/** The finished backups that this pass checks, newest first. After an outage, later passes check the rest. */
export function listUnchecked(backups: readonly PolicyBackup[]): PolicyBackup[] {
  return backups.filter(({ standing, isChecked }) => standing === 'ended' && !isChecked).slice(0, maxBackupsRead);
}

/** Whether the check of a backup still waits for its pending snapshots. */
export function mayStillUpload({ completedAt, startedAt }: PolicyBackup, now: number): boolean {
  return now - Date.parse(completedAt ?? startedAt ?? '') < deadlines.snapshot * 1000;
}

/** The PVCs that have data for the policy to protect. */
export function listProtectedClaims(policy: BackupPolicyFacts, claims: readonly ScopeClaim[]): ScopeClaim[] {
  return claimsInScope(policy, claims).filter(({ isOptedOut }) => !isOptedOut);
}

/** The PVCs that a backup must contain. */
export function listExpectedClaims(claims: readonly ScopeClaim[], { startedAt }: PolicyBackup): ScopeClaim[] {
  const isNewer = ({ createdAt }: ScopeClaim): boolean => Date.parse(createdAt ?? '') > Date.parse(startedAt ?? '');
  return claims.filter((claim) => claim.volume !== null && !isNewer(claim));
}

/**
 * The backups that may hold a PVC's last good copy, newest first; empty if the kept ones still do. Those that were
 * released earlier hold none.
 */
export function listKeepCandidates(backups: readonly PolicyBackup[], checkedNow: ReadonlySet<string>): string[] {
  const withData = backups.filter(hasData);
  const isFirstSearch = !withData.some(({ isKept }) => isKept);
  if (!isFirstSearch && checkedNow.size === 0) return [];
  return withData
    .filter(({ name, isKept }, index) => isKept || checkedNow.has(name) || (isFirstSearch && index < maxBackupsRead))
    .map(({ name }) => name);
}

/**
 * The backups to keep, or null if nothing changes. `lastCopies` is null if no search has replaced the earlier one. The
 * newest backup and the newest Completed one hold the objects.
 */
export function decideKeep(
  { keepLastGood }: BackupPolicyFacts,
  backups: readonly PolicyBackup[],
  lastCopies: readonly string[] | null,
  now: number,
): string[] | null {
  const kept = backups.filter(({ isKept }) => isKept).map(({ name }) => name);
  const newest = [backups.find(hasData), backups.find(({ phase }) => phase === 'Completed')];
  const wanted = new Set(keepLastGood ? [...(lastCopies ?? kept), ...newest.flatMap((one) => one?.name ?? [])] : []);
  const needsChange = ({ name, isKept, expiresAt }: PolicyBackup): boolean =>
    wanted.has(name) !== isKept || (isKept && isRenewalDue(expiresAt, now));
  return backups.some(needsChange) ? [...wanted] : null;
}

/** Drops what the policy no longer declares. */
export function pruneState(
  state: FollowUpState,
  { require = [], restoreTest }: BackupPolicyFacts,
  targets: readonly Pick<OffsiteTarget, 'destination'>[],
): FollowUpState {
  const isDeclared = ({ destination }: { readonly destination: string }): boolean =>
    targets.some((target) => target.destination === destination);
  return {
    ...state,
    required: state.required.filter((one) => require.includes(one)),
    copying: state.copying.filter(isDeclared),
    retests: restoreTest ? state.retests : [],
    problems: state.problems.filter((problem) => isDeclared(problem) || require.some((one) => one === problem.kind)),
  };
}

/** Whether a destination has a backup to copy, or a failure to retry. */
export function isCopyDue({ destination, uncopied, problem }: OffsiteTarget, state: FollowUpState): boolean {
  const isOwn = (one: { readonly destination: string }): boolean => one.destination === destination;
  const hasFailed = state.problems.some((one) => isOwn(one) && one.kind === 'copy-failed');
  return uncopied.length > 0 || problem !== null || hasFailed || state.copying.some(isOwn);
}

/** Each requirement is checked once for each new backup, and again while it is unmet. */
export function listDueRequirements(
  { require = [] }: BackupPolicyFacts,
  { newest, required, problems }: FollowUpState,
  now: number,
): Requirement[] {
  const isStale = (one: Requirement): boolean =>
    problems.some(({ kind, checkedAt }) => kind === one && now - Date.parse(checkedAt) >= recheckMs);
  return newest === null ? [] : require.filter((one) => !required.includes(one) || isStale(one));
}

/** `other-region` waits for the policy's own copies, whose failure is reported instead. */
export function awaitsCopies({ copying, problems }: FollowUpState): boolean {
  return copying.length > 0 || problems.some(({ kind }) => kind === 'copy-failed');
}

/** The first of these PVCs that may be tested now. One whose test has just failed stays in the queue. */
export function findDueTest(queue: readonly string[], failed: readonly RestoreTest[], now: number): string | undefined {
  return queue.find((one) => !failed.some(({ claim, at }) => claim === one && now - Date.parse(at) < retestMs));
}

type ProblemKey = Pick<StoredProblem, 'kind' | 'destination'>;

/** Opens, updates or resolves a problem. */
export function applyJudgement(state: FollowUpState, key: ProblemKey, found: Judgement, now: number): FollowUpState {
  const earlier = state.problems.find(({ kind, destination }) => kind === key.kind && destination === key.destination);
  const others = state.problems.filter((problem) => problem !== earlier);
  if (found.outcome === 'proved') return { ...state, problems: others };
  const checkedAt = new Date(now).toISOString();
  const problem = {
    ...key,
    isCertain: found.outcome === 'disproved',
    detail: found.detail.slice(0, maxDetailLength),
    next: found.next ?? 'Run `rekindle doctor`.',
    since: earlier?.since ?? checkedAt,
    checkedAt,
  };
  return { ...state, problems: [...others, problem] };
}

export interface CopyAttempt {
  readonly destination: string;
  /** The tag of the snapshots that it started. */
  readonly run: string;
  readonly result: CopyResult;
  /** The newest backup that has data. */
  readonly newest: string | null;
}

/**
 * A copy that is still running is no failure before its limit, and resolves none. The failure of an older backup does
 * not count once the newest is copied.
 */
export function applyCopyAttempt(
  state: FollowUpState,
  { destination, run, result, newest }: CopyAttempt,
  limitSeconds: number,
  now: number,
): FollowUpState {
  const pending = result.failures.find(({ isPending }) => isPending);
  const earlier = state.copying.find((one) => one.destination === destination && one.backup === pending?.backup);
  const since = earlier?.since ?? new Date(now).toISOString();
  const isRunning = pending !== undefined && now - Date.parse(since) < limitSeconds * 1000;
  const running =
    isRunning && pending.backup !== undefined ? [{ destination, backup: pending.backup, run, since }] : [];
  const next = { ...state, copying: [...state.copying.filter((one) => one.destination !== destination), ...running] };
  const failures = result.failures.filter(({ isPending }) => !(isPending && isRunning));
  const isNewestCopied = newest !== null && !result.uncopied?.includes(newest);
  const counted = failures.filter(({ backup }) => backup === undefined || !isNewestCopied);
  const key = { kind: 'copy-failed', destination } as const;
  const [first] = counted;
  if (first !== undefined) {
    const detail = counted.map(({ because }) => because).join('; ');
    return applyJudgement(next, key, { outcome: 'disproved', detail, next: first.next }, now);
  }
  if (isRunning && result.copied.length === 0) return next;
  return applyJudgement(next, key, { outcome: 'proved', detail: '' }, now);
}
