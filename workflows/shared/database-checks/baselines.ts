/** Finds the baseline of restored data, and judges a check against it. */

import { isCancellation } from '@temporalio/workflow';
import type {
  Baseline,
  CheckAnswer,
  FindBaselineInput,
  FoundBaseline,
  LocatedCheck,
} from '../../../activities/databases/contract.ts';
import { entryOf } from '../../../errors/codes.ts';
import { ownValue } from '../../../lib/objects.ts';
import { failureFacts } from '../../engine/failure.ts';
import { type CheckResult, evaluateCheck } from './evaluate.ts';
import { findBaseline } from './proxies.ts';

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

export interface BaselineRequest {
  readonly cluster: string;
  readonly baselines: BaselinesOfData;
  /** ISO 8601; `now` if the data was not restored. */
  readonly dataFrom: string | 'now' | 'unknown';
}

/** The last baseline before the recovery point. The plan already accepts the loss of later writes. */
export async function baselineOf(
  checks: readonly LocatedCheck[],
  { cluster, baselines, dataFrom }: BaselineRequest,
): Promise<BaselineSearch> {
  if (dataFrom === 'unknown' || baselines.isUnavailable) return noBaseline;
  const { region, bucket, cluster: source = cluster, namespaceMapping = {} } = baselines;
  const before = dataFrom === 'now' ? null : dataFrom;
  const former = new Map(Object.entries(namespaceMapping).map(([from, to]) => [to, from]));
  const wanted = checks.map(({ namespace, name }) => ({ namespace: former.get(namespace) ?? namespace, name }));
  const found = await searchBaseline({
    cluster: source,
    region,
    bucket,
    before,
    checks: wanted,
    ...(before !== null && { withTests: true }),
  });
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
  isRequired = false,
): CheckResult {
  const judged = evaluateCheck(check, answer, baseline !== null && hasFigures(baseline, check) ? baseline : null, {
    restored,
    isRequired,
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
