/**
 * Runs database checks and evaluates their results against a baseline. Recoveries, drills and consistency-check share
 * this code.
 */

import { isCancellation, sleep } from '@temporalio/workflow';
import type { CheckAnswer, CheckDepth, LocatedCheck } from '../../../activities/databases/contract.ts';
import { type Advice, mergeNextActions } from '../../../contracts/recovery/advice.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import type { Finding, Judgement, Remarks } from '../../../contracts/recovery/result.ts';
import { formatList } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import { reportWait } from '../../engine/journal.ts';
import { type BaselineRequest, baselineOf, evaluateAgainstBaseline, noBaseline } from './baselines.ts';
import { type CheckResult, combineResults } from './evaluate.ts';
import { mustAwaitFullScan, startFullScan } from './full-scan.ts';
import { type RestoredConfig, requirePasswords } from './passwords.ts';
import { getLimitSeconds, locateChecks, runCheck } from './proxies.ts';

export interface RecoveredData extends BaselineRequest, RestoredConfig {
  readonly recoveryId: string;
  /** The recovered PVCs, as `namespace/name`. */
  readonly claims: readonly string[];
  /** Where to look for checks. Default: the namespaces of `claims`. */
  readonly namespaces?: readonly string[];
  /** Seconds for a detected database to start and respond. Configured checks have their own timeout. */
  readonly limitSeconds: number;
  /** Added to the advice of a check that finds damaged data. */
  readonly ifDamaged?: Advice | undefined;
  /** Counts an operator's retries. */
  readonly retry?: number;
  /** Receives the time that the recovery has waited for full scans. */
  readonly onScanned?: ((seconds: number) => void) | undefined;
}

/**
 * Checks the data of recovered PVCs with the configured checks and those of detected databases, against the last
 * baseline before the recovery point. A PVC to which no check applies gets a note, unless the inventory requires a check.
 */
export async function checkRecovered(data: RecoveredData, settings: RunSettings): Promise<Finding> {
  const { requireDataChecks = [] } = settings;
  const { cluster, claims } = data;
  const namespaceOf = (claim: string): string => claim.slice(0, claim.indexOf('/'));
  const namespaces = data.namespaces ?? [...new Set(claims.map(namespaceOf))].sort();
  const located = await locateChecks({ cluster, namespaces, checks: null });
  const concerned = located.checks.filter((check) => concerns(check, claims));
  const { judged, ...remarks } = await runChecks(concerned, data, settings, (check, answer) =>
    requirePasswords(check, answer, data),
  );
  const covered = new Set(concerned.flatMap((check) => check.claims.map((claim) => `${check.namespace}/${claim}`)));
  const uncovered = claims.filter((claim) => !covered.has(claim));
  const needsAll = !flags.allowsPvcsWithoutDataCheck.isOn() || located.isTruncated === true;
  const needsCheck = (claim: string): boolean => needsAll || requireDataChecks.includes(namespaceOf(claim));
  const explain = (claim: string): string =>
    `PVC ${claim}: ${located.unchecked.find((one) => one.claim === claim)?.why ?? 'no pod mounts it'}`;
  const open = uncovered.filter(needsCheck).map(explain);
  const notes = [...(remarks.notes ?? []), ...listUncheckedNotes(uncovered.filter((claim) => !needsCheck(claim)))];
  return judged.length + open.length === 0 && notes.length > 0
    ? { notes }
    : { ...combineResults(judged, open), ...remarks, notes };
}

export function listUncheckedNotes(claims: readonly string[]): string[] {
  if (claims.length === 0) return [];
  return [`The contents of PVC ${formatList(claims.toSorted())} were not checked, because no data check applies`];
}

/** The polling interval and count while waiting for restarted pods. */
const comingBack = { pause: '15 seconds', looks: 8 } as const;

export interface NamedData extends Omit<RecoveredData, 'claims' | 'dataFrom' | 'limitSeconds'> {
  readonly namespaces: readonly string[];
  /** PVCs and namespaces that child recoveries have already checked against their own recovery points. */
  readonly checked?: { readonly claims: readonly string[]; readonly namespaces: readonly string[] };
}

/** Runs only the configured checks, for a cluster whose volumes were never lost. */
export async function runConfiguredChecks(data: NamedData, settings: RunSettings): Promise<Judgement & Remarks> {
  const { cluster, namespaces, checked = { claims: [], namespaces: [] } } = data;
  const isOpen = (check: LocatedCheck) =>
    check.declared &&
    !(check.claims.length > 0 && (checked.namespaces.includes(check.namespace) || concerns(check, checked.claims)));
  for (let look = 1; ; look += 1) {
    const located = (await locateChecks({ cluster, namespaces, checks: null })).checks;
    const named = located.filter(isOpen);
    if (named.length === 0 && located.some(({ declared }) => declared)) return alreadyChecked;
    const waits = named.some(({ pod }) => pod === null) && look < comingBack.looks;
    if (!waits) {
      const { judged, ...remarks } = await runChecks(named, { ...data, dataFrom: 'now', limitSeconds: 0 }, settings);
      return { ...combineResults(judged, []), ...remarks };
    }
    const podless = named.filter(({ pod }) => pod === null).map(({ namespace, name }) => `${namespace}/${name}`);
    reportWait(`no Ready pod yet for the database checks ${podless.slice(0, 5).join(', ')}`);
    await sleep(comingBack.pause);
    reportWait(null);
  }
}

const alreadyChecked: Judgement = {
  outcome: 'proved',
  detail: 'the child recoveries have already run every configured check',
};

const integrityQuestions: ReadonlySet<string> = new Set([
  'tables',
  'indexes',
  'index-pages',
  'checksums',
  'collections',
]);

/** The bounded checks decide. A database that passes one without having been read completely gets a full scan, now or afterwards. */
async function runChecks(
  checks: readonly LocatedCheck[],
  data: Omit<RecoveredData, 'claims'>,
  settings: RunSettings,
  amend: (check: LocatedCheck, answer: CheckAnswer) => CheckAnswer = (_check, answer) => answer,
): Promise<Remarks & { readonly judged: readonly Judgement[] }> {
  const { cluster, recoveryId, retry } = data;
  const found = checks.length === 0 ? Promise.resolve(noBaseline) : baselineOf(checks, data);
  const run = async (check: LocatedCheck, depth: CheckDepth): Promise<CheckRun> => {
    const limitSeconds = getLimitSeconds(check, depth === 'bounded' ? data.limitSeconds : undefined);
    const answer = await tryOrNull(async () =>
      amend(check, await runCheck({ cluster, recoveryId, check, limitSeconds, depth, ...(retry && { retry }) })),
    );
    const isPartlyDenied = answer?.findings.some(({ isDenied }) => isDenied);
    const isRequired = isPartlyDenied && settings.requireDataChecks?.includes(check.namespace);
    const result = evaluateAgainstBaseline(check, answer, await found, data.dataFrom !== 'now', isRequired);
    const isDamaged = answer?.findings.some(
      ({ question, outcome }) => outcome === 'disproved' && integrityQuestions.has(question),
    );
    if (isDamaged && data.ifDamaged !== undefined) {
      const { next, ...actions } = data.ifDamaged;
      return {
        check,
        result: { ...result, ...actions, next: `${result.next ?? ''} ${next}`.trim() },
        coverage: undefined,
      };
    }
    return { check, result, coverage: result.outcome === 'proved' ? answer?.coverage : undefined };
  };
  const complete = async ({ check, result, coverage }: CheckRun): Promise<Judgement & Remarks> => {
    if (coverage === undefined) return result;
    if (mustAwaitFullScan(check, settings)) return (await run(check, 'full')).result;
    const { notes = [], ...advice } = await startFullScan(check, coverage, data, settings);
    return { ...result, ...advice, notes: [...(result.notes ?? []), ...notes] };
  };
  const bounded = await Promise.all(checks.map((check) => run(check, 'bounded')));
  const decidedAt = Date.now();
  const judged = await Promise.all(bounded.map(complete));
  data.onScanned?.((Date.now() - decidedAt) / 1000);
  return { judged, notes: judged.flatMap(({ notes = [] }) => notes), ...mergeNextActions(judged) };
}

interface CheckRun {
  readonly check: LocatedCheck;
  readonly result: CheckResult;
  /** Set if it needs a full scan. */
  readonly coverage: string | undefined;
}

/**
 * A check that mounts no PVC, such as that of a Service, applies to its whole namespace. Any other check applies to
 * its pod's PVCs.
 */
export function concerns(check: LocatedCheck, claims: readonly string[]): boolean {
  const own = check.claims.map((claim) => `${check.namespace}/${claim}`);
  if (own.length === 0) return check.declared;
  return own.some((claim) => claims.includes(claim));
}

/** Returns null on failure, so that one unreachable database does not hide the other results. */
export async function tryOrNull<T>(ask: () => Promise<T>): Promise<T | null> {
  try {
    return await ask();
  } catch (error) {
    if (isCancellation(error)) throw error;
    return null;
  }
}
