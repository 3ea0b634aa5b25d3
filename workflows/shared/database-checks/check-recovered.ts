/**
 * Runs database checks and evaluates their results against a baseline. Recoveries, drills and consistency-check share
 * this code.
 */

import { isCancellation, sleep } from '@temporalio/workflow';
import type {
  Baseline,
  CheckAnswer,
  FindBaselineInput,
  FoundBaseline,
  LocatedCheck,
} from '../../../activities/databases/contract.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import type { Finding, Judgement } from '../../../contracts/recovery/result.ts';
import { entryOf } from '../../../errors/codes.ts';
import { ownValue } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { failureFacts } from '../../engine/failure.ts';
import { reportWait } from '../../engine/journal.ts';
import { findMigration } from '../../engine/migration/migration.ts';
import { combineResults, evaluateCheck } from './evaluate.ts';
import { findBaseline, locateChecks, longestCheckSeconds, runCheck } from './proxies.ts';

export interface RecoveredData {
  readonly cluster: string;
  readonly recoveryId: string;
  /** The recovered PVCs, as `namespace/name`. */
  readonly claims: readonly string[];
  /** Where to look for checks. Default: the namespaces of `claims`. */
  readonly namespaces?: readonly string[];
  /** Seconds for a detected database to start and respond. Configured checks have their own timeout. */
  readonly limitSeconds: number;
  readonly baselines: BaselinesOfData;
  /** ISO 8601; `now` if the data was not restored. */
  readonly dataFrom: string | 'now' | 'unknown';
}

/** Where the baselines are stored. */
export interface BaselinesOfData {
  readonly region: string;
  readonly bucket: string;
  /** The source cluster; absent if it is the same. */
  readonly cluster?: string;
  /** The bucket must not be called, because its region may be lost. */
  readonly isUnavailable?: boolean;
  /** Maps source namespaces to their new names. Others keep their names. */
  readonly namespaceMapping?: Readonly<Record<string, string>>;
}

/**
 * Checks the data of recovered PVCs with the configured checks and those of detected databases, against the last
 * baseline before the recovery point. A PVC to which no check applies gets a note, unless the inventory requires a check.
 */
export async function checkRecovered(data: RecoveredData, { requireDataChecks = [] }: RunSettings): Promise<Finding> {
  const { cluster, claims } = data;
  const namespaceOf = (claim: string): string => claim.slice(0, claim.indexOf('/'));
  const namespaces = data.namespaces ?? [...new Set(claims.map(namespaceOf))].sort();
  const located = await locateChecks({ cluster, namespaces, checks: null });
  const concerned = located.checks.filter((check) => concerns(check, claims));
  const judged = await runChecks(concerned, data);
  const covered = new Set(concerned.flatMap((check) => check.claims.map((claim) => `${check.namespace}/${claim}`)));
  const uncovered = claims.filter((claim) => !covered.has(claim));
  // Earlier releases needed a check for every PVC, and their results stand.
  const needsAll = findMigration()?.isBefore030 === true || located.isTruncated === true;
  const needsCheck = (claim: string): boolean => needsAll || requireDataChecks.includes(namespaceOf(claim));
  const explain = (claim: string): string =>
    `PVC ${claim}: ${located.unchecked.find((one) => one.claim === claim)?.why ?? 'no pod mounts it'}`;
  const open = uncovered.filter(needsCheck).map(explain);
  const notes = listUncheckedNotes(uncovered.filter((claim) => !needsCheck(claim)));
  return judged.length + open.length === 0 && notes.length > 0 ? { notes } : { ...combineResults(judged, open), notes };
}

export function listUncheckedNotes(claims: readonly string[]): string[] {
  if (claims.length === 0) return [];
  return [`The contents of PVC ${formatList(claims)} were not checked, because no data check applies`];
}

/** The polling interval and count while waiting for restarted pods. */
const comingBack = { pause: '15 seconds', looks: 8 } as const;

export interface NamedData extends Omit<RecoveredData, 'claims' | 'dataFrom' | 'limitSeconds'> {
  readonly namespaces: readonly string[];
  /** PVCs and namespaces that child recoveries have already checked against their own recovery points. */
  readonly checked?: { readonly claims: readonly string[]; readonly namespaces: readonly string[] };
}

/** Runs only the configured checks, for a cluster whose volumes were never lost. */
export async function runConfiguredChecks(data: NamedData): Promise<Judgement> {
  const { cluster, namespaces, checked = { claims: [], namespaces: [] } } = data;
  const isOpen = (check: LocatedCheck) =>
    check.declared &&
    !(check.claims.length > 0 && (checked.namespaces.includes(check.namespace) || concerns(check, checked.claims)));
  for (let look = 1; ; look += 1) {
    const located = (await locateChecks({ cluster, namespaces, checks: null })).checks;
    const named = located.filter(isOpen);
    if (named.length === 0 && located.some(({ declared }) => declared)) return alreadyChecked;
    const waits = named.some(({ pod }) => pod === null) && look < comingBack.looks;
    if (!waits) return combineResults(await runChecks(named, { ...data, dataFrom: 'now', limitSeconds: 0 }), []);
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

function runChecks(
  checks: readonly LocatedCheck[],
  data: Omit<RecoveredData, 'claims'>,
): Promise<readonly Judgement[]> {
  const { cluster, recoveryId, limitSeconds } = data;
  const found = checks.length === 0 ? Promise.resolve(noBaseline) : baselineOf(checks, data);
  return Promise.all(
    checks.map(async (check) => {
      const limit = check.declared ? longestCheckSeconds : limitSeconds;
      const answer = await tryOrNull(() => runCheck({ cluster, recoveryId, check, limitSeconds: limit }));
      return evaluateAgainstBaseline(check, answer, await found, data.dataFrom !== 'now');
    }),
  );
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

/** The last baseline before the recovery point. The plan already accepts the loss of later writes. */
async function baselineOf(
  checks: readonly LocatedCheck[],
  { cluster, baselines, dataFrom }: Pick<RecoveredData, 'cluster' | 'baselines' | 'dataFrom'>,
): Promise<BaselineSearch> {
  if (dataFrom === 'unknown' || baselines.isUnavailable) return noBaseline;
  const { region, bucket, cluster: source = cluster, namespaceMapping = {} } = baselines;
  const before = dataFrom === 'now' ? null : dataFrom;
  const former = new Map(Object.entries(namespaceMapping).map(([from, to]) => [to, from]));
  const wanted = checks.map(({ namespace, name }) => ({ namespace: former.get(namespace) ?? namespace, name }));
  const found = await searchBaseline({ cluster: source, region, bucket, before, checks: wanted });
  return { ...found, baseline: found.baseline === null ? null : mapNamespaces(found.baseline, namespaceMapping) };
}

export interface BaselineSearch extends FoundBaseline {
  /** The message about a baseline that a newer release wrote. */
  readonly unsupported?: string;
}

export const noBaseline: BaselineSearch = { baseline: null, skipped: [] };

/** Returns no baseline if the bucket cannot be read. */
export async function searchBaseline(input: FindBaselineInput): Promise<BaselineSearch> {
  try {
    return await findBaseline(input);
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { code, message } = failureFacts(error);
    return code === 'format-unsupported' ? { ...noBaseline, unsupported: message } : noBaseline;
  }
}

/** Judges a check against the baseline, and names the baselines that could not be read. Pure. */
export function evaluateAgainstBaseline(
  check: LocatedCheck,
  answer: CheckAnswer | null,
  { baseline, skipped, unsupported }: BaselineSearch,
  restored = true,
): Judgement {
  const judged = evaluateCheck(check, answer, baseline !== null && hasFigures(baseline, check) ? baseline : null, {
    restored,
    purpose: 'recovery',
  });
  if (unsupported !== undefined && judged.outcome === 'proved') {
    const detail = `${judged.detail}; not compared with the baseline: ${unsupported}`;
    return { outcome: 'unknown', detail, next: entryOf('format-unsupported').next };
  }
  if (skipped.length === 0) return judged;
  return {
    ...judged,
    detail: `${judged.detail}; unreadable baselines skipped: ${skipped.length}, such as ${skipped[0]}`,
  };
}

/** Applies the namespace mapping to a baseline. */
function mapNamespaces(baseline: Baseline, mapping: Readonly<Record<string, string>>): Baseline {
  const checks = baseline.checks.map((one) => ({
    ...one,
    namespace: ownValue(mapping, one.namespace) ?? one.namespace,
  }));
  return { ...baseline, checks };
}

/** Without a baseline, only the check's own findings count. */
function hasFigures(baseline: Baseline, { namespace, name }: LocatedCheck): boolean {
  return baseline.checks.some((one) => one.namespace === namespace && one.name === name);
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
