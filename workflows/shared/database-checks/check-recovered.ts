import { isCancellation, sleep } from '@temporalio/workflow';
import type {
  Baseline,
  CheckAnswer,
  FindBaselineInput,
  FoundBaseline,
  LocatedCheck,
} from '../../../activities/databases/contract.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import { entryOf } from '../../../errors/codes.ts';
import { ownValue } from '../../../lib/objects.ts';
import { failureFacts } from '../../engine/failure.ts';
import { reportWait } from '../../engine/journal.ts';
import { judge, together } from './judge.ts';
import { findBaseline, locateChecks, longestCheckSeconds, runCheck } from './proxies.ts';

export interface RecoveredData {
  readonly cluster: string;
  readonly recoveryId: string;
  /** Claims whose data came back, as `namespace/name`. */
  readonly claims: readonly string[];
  /** Seconds for a database that the inventory does not name to come up and answer; a check of the inventory has its own. */
  readonly limitSeconds: number;
  readonly baselines: BaselinesOfData;
  /** ISO 8601; `now` where the data was never away. */
  readonly dataFrom: string | 'now' | 'unknown';
}

/** Where the counts lie that were taken while the data was whole. */
export interface BaselinesOfData {
  readonly region: string;
  readonly bucket: string;
  /** Where the data lived before; absent: in the same cluster. */
  readonly cluster?: string;
  /** From what a namespace was called there to what it is called here; one that is not in it kept its name. */
  readonly namespaceMapping?: Readonly<Record<string, string>>;
}

/**
 * The data of recovered claims, by the checks of the inventory that concern them and by those of the databases that are recognised, measured
 * against the last baseline before the recovery point. Every claim is accounted for: by an answer, or by why there is none.
 */
export async function checkRecovered(data: RecoveredData): Promise<Judgement> {
  const { cluster, claims } = data;
  const namespaces = [...new Set(claims.map((claim) => claim.slice(0, claim.indexOf('/'))))].sort();
  const located = await locateChecks({ cluster, namespaces, checks: null });
  const concerned = located.checks.filter((check) => concerns(check, claims));
  const judged = await judgeAll(concerned, data);
  const covered = new Set(concerned.flatMap((check) => check.claims.map((claim) => `${check.namespace}/${claim}`)));
  const open = claims.filter((claim) => !covered.has(claim)).map((claim) => openBecause(claim, located.unchecked));
  return together(judged, open);
}

/** Between two looks for the pods of a cluster that comes back, and how many there are. */
const comingBack = { pause: '15 seconds', looks: 8 } as const;

export interface NamedData extends Omit<RecoveredData, 'claims' | 'dataFrom' | 'limitSeconds'> {
  readonly namespaces: readonly string[];
  /** What was brought back by recoveries that have checked it themselves, against what its recovery point had. */
  readonly checked?: { readonly claims: readonly string[]; readonly namespaces: readonly string[] };
}

/** The data of a cluster whose objects came back and whose volumes were never away, by the checks of the inventory alone. */
export async function checkNamed(data: NamedData): Promise<Judgement> {
  const { cluster, namespaces, checked = { claims: [], namespaces: [] } } = data;
  const isOpen = (check: LocatedCheck) =>
    check.declared &&
    !(check.claims.length > 0 && (checked.namespaces.includes(check.namespace) || concerns(check, checked.claims)));
  for (let look = 1; ; look += 1) {
    const located = (await locateChecks({ cluster, namespaces, checks: null })).checks;
    const named = located.filter(isOpen);
    if (named.length === 0 && located.some(({ declared }) => declared)) return alreadyChecked;
    const waits = named.some(({ pod }) => pod === null) && look < comingBack.looks;
    if (!waits) return together(await judgeAll(named, { ...data, dataFrom: 'now', limitSeconds: 0 }), []);
    const podless = named.filter(({ pod }) => pod === null).map(({ namespace, name }) => `${namespace}/${name}`);
    reportWait(`no Ready pod yet for the database checks ${podless.slice(0, 5).join(', ')}`);
    await sleep(comingBack.pause);
    reportWait(null);
  }
}

const alreadyChecked: Judgement = {
  outcome: 'proved',
  detail: 'every check of the inventory is about data that came back, and was made by its recovery',
};

function judgeAll(checks: readonly LocatedCheck[], data: Omit<RecoveredData, 'claims'>): Promise<readonly Judgement[]> {
  const { cluster, recoveryId, limitSeconds } = data;
  const found = checks.length === 0 ? Promise.resolve(noBaseline) : baselineOf(checks, data);
  return Promise.all(
    checks.map(async (check) => {
      const limit = check.declared ? longestCheckSeconds : limitSeconds;
      const answer = await answered(() => runCheck({ cluster, recoveryId, check, limitSeconds: limit }));
      return judgeAgainst(check, answer, await found, data.dataFrom !== 'now');
    }),
  );
}

/** A check of a Service or without a pod concerns its whole namespace; any other one the claims that its pod mounts. Pure. */
export function concerns(check: LocatedCheck, claims: readonly string[]): boolean {
  const own = check.claims.map((claim) => `${check.namespace}/${claim}`);
  if (own.length === 0) return check.declared;
  return own.some((claim) => claims.includes(claim));
}

/** The last one before the recovery point: what was written after it is lost by the plan, and is no finding. */
async function baselineOf(
  checks: readonly LocatedCheck[],
  { cluster, baselines, dataFrom }: Pick<RecoveredData, 'cluster' | 'baselines' | 'dataFrom'>,
): Promise<BaselineSearch> {
  if (dataFrom === 'unknown') return noBaseline;
  const { region, bucket, cluster: source = cluster, namespaceMapping = {} } = baselines;
  const before = dataFrom === 'now' ? null : dataFrom;
  const former = new Map(Object.entries(namespaceMapping).map(([from, to]) => [to, from]));
  const wanted = checks.map(({ namespace, name }) => ({ namespace: former.get(namespace) ?? namespace, name }));
  const found = await searchBaseline({ cluster: source, region, bucket, before, checks: wanted });
  return { ...found, baseline: found.baseline === null ? null : renamed(found.baseline, namespaceMapping) };
}

export interface BaselineSearch extends FoundBaseline {
  /** The message about a baseline that a newer release wrote. */
  readonly unsupported?: string;
}

export const noBaseline: BaselineSearch = { baseline: null, skipped: [] };

/** A bucket that does not answer gives no baseline. */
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
export function judgeAgainst(
  check: LocatedCheck,
  answer: CheckAnswer | null,
  { baseline, skipped, unsupported }: BaselineSearch,
  restored = true,
): Judgement {
  const judged = judge(check, answer, baseline !== null && hasFigures(baseline, check) ? baseline : null, {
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

/** The baseline as it would be of the namespaces as they are called now. Pure. */
function renamed(baseline: Baseline, mapping: Readonly<Record<string, string>>): Baseline {
  const checks = baseline.checks.map((one) => ({
    ...one,
    namespace: ownValue(mapping, one.namespace) ?? one.namespace,
  }));
  return { ...baseline, checks };
}

/** Without a baseline a recovery is judged by what the check itself finds. */
function hasFigures(baseline: Baseline, { namespace, name }: LocatedCheck): boolean {
  return baseline.checks.some((one) => one.namespace === namespace && one.name === name);
}

function openBecause(claim: string, unchecked: readonly { readonly claim: string; readonly why: string }[]): string {
  return `claim ${claim}: ${unchecked.find((one) => one.claim === claim)?.why ?? 'no pod mounts it'}`;
}

/** One database that cannot be asked leaves the answers of the others. */
export async function answered<T>(ask: () => Promise<T>): Promise<T | null> {
  try {
    return await ask();
  } catch (error) {
    if (isCancellation(error)) throw error;
    return null;
  }
}
