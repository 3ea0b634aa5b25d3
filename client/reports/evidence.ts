import { findScenario } from '../../contracts/catalogue.ts';
import type { TimelineEntry } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import { groupBy } from '../../lib/objects.ts';
import { plural } from '../../lib/text.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';

/** A recovery in the period, with its report file if that could be read. */
export interface CollectedRun {
  readonly listed: ListedRecovery;
  readonly report: CollectedReport | null;
  readonly file: { readonly name: string; readonly sha256: string; readonly source: ReportSource } | null;
}

interface CollectedReport extends Pick<Report, 'dryRun' | 'requestedBy' | 'decisions'> {
  readonly plan: { readonly hash: string } | null;
  readonly times?: Pick<Report['times'], 'recoveryTimeSeconds' | 'recoveryPointSeconds'>;
}

/** Only a file from the bucket carries the HMAC and the signature that `report verify` checks. */
export type ReportSource = 'bucket' | 'temporal';

export interface EvidenceHead {
  readonly madeAt: string;
  readonly drillSchedule: string | null;
  readonly hasCodecKeys: boolean;
  /** Why runs or reports may be missing, or cannot be trusted. */
  readonly problems: readonly string[];
}

export interface Period {
  readonly cluster: string;
  /** ISO 8601; `to` is exclusive. */
  readonly from: string;
  readonly to: string;
}

export interface EvidenceRun {
  readonly workflowId: string;
  readonly runId: string;
  readonly scenario: string;
  readonly target: string;
  readonly startedAt: string;
  readonly endedAt: string | null;
  /** `recovered`, `partial`, ...; the workflow status if the run ended without a result. */
  readonly result: string;
  readonly requestedBy: string | null;
  readonly planHash: string | null;
  /** Approvals and other operator decisions. */
  readonly decisions: readonly { readonly at: string; readonly actor: string; readonly what: string }[];
  /** Null when the report could not be read; `limits` says why. */
  readonly report: { readonly file: string; readonly sha256: string; readonly source: ReportSource } | null;
  /** Why the stored report cannot be verified or read. Such a run does not count as a recovered drill. */
  readonly unverified?: string;
}

export interface DrillQuarter {
  /** `2026-Q4` */
  readonly quarter: string;
  readonly drills: number;
  readonly recovered: number;
}

/** The restore tests of one PVC or namespace. */
export interface TestedTarget {
  readonly target: string;
  readonly tests: number;
  readonly passed: number;
  /** `seconds` covers the whole test, with its checks. */
  readonly lastPassed: {
    readonly at: string;
    readonly seconds: number | null;
    readonly dataLossSeconds: number | null;
  } | null;
}

/** The audit summary of a period. The reports are stored next to it. */
export interface Evidence extends Period {
  readonly version: 1;
  readonly madeAt: string;
  /** The drill schedule in the inventory; null if there is none. */
  readonly drillSchedule: string | null;
  /** Every quarter that overlaps the period. A quarter without a passed drill is a gap. */
  readonly drillsByQuarter: readonly DrillQuarter[];
  readonly restoreTests: readonly TestedTarget[];
  readonly runs: readonly EvidenceRun[];
  /** False when a source or a report could not be read or verified. */
  readonly complete: boolean;
  /** Messages about data that may be missing. */
  readonly limits: readonly string[];
}

export function buildEvidence(
  period: Period,
  runs: readonly CollectedRun[],
  { madeAt, drillSchedule, hasCodecKeys, problems }: EvidenceHead,
): Evidence {
  const without = runs.filter(({ report }) => report === null).length;
  const executed = runs.filter(({ report }) => report?.dryRun !== true);
  const drills = executed.filter(({ listed }) => findScenario(listed.scenario)?.kind === 'drill');
  const tests = executed.filter(({ listed }) => findScenario(listed.scenario)?.isRestoreTest);
  return {
    version: 1,
    ...period,
    madeAt,
    drillSchedule,
    drillsByQuarter: quartersOf(period).map((quarter) => {
      const own = drills.filter(({ listed }) => quarterOf(listed.startedAt) === quarter);
      return {
        quarter,
        drills: own.length,
        recovered: own.filter(hasPassed).length,
      };
    }),
    restoreTests: [...groupBy(tests, ({ listed }) => listed.target)].map(([target, own]) =>
      summarizeTests(target, own),
    ),
    runs: runs.map(toEvidenceRun),
    complete: problems.length === 0 && without === 0,
    limits: [
      ...problems,
      ...(without === 0 ? [] : [`The report is missing for ${plural(without, 'run')}.`]),
      ...(hasCodecKeys ? [] : ['No codec keys are configured, so the origin of the reports was not verified.']),
      'A run that was terminated, or refused for its input, stores no report. It is listed only until Temporal deletes it.',
    ],
  };
}

function hasPassed({ listed }: CollectedRun): boolean {
  return listed.result === 'recovered' && listed.unverified === undefined;
}

function summarizeTests(target: string, runs: readonly CollectedRun[]): TestedTarget {
  const passed = runs.filter(hasPassed);
  const [last] = passed.toSorted((one, other) => Number(other.listed.startedAt) - Number(one.listed.startedAt));
  const { recoveryTimeSeconds: seconds = null, recoveryPointSeconds: dataLossSeconds = null } =
    last?.report?.times ?? {};
  const lastPassed = last ? { at: last.listed.startedAt.toISOString(), seconds, dataLossSeconds } : null;
  return { target, tests: runs.length, passed: passed.length, lastPassed };
}

function toEvidenceRun({ listed, report, file }: CollectedRun): EvidenceRun {
  const { workflowId, runId, scenario, target, startedAt, closedAt, status, unverified } = listed;
  return {
    ...{ workflowId, runId, scenario, target },
    startedAt: startedAt.toISOString(),
    endedAt: closedAt?.toISOString() ?? null,
    result: listed.result ?? status,
    requestedBy: report?.requestedBy ?? null,
    planHash: report?.plan?.hash ?? null,
    decisions: (report?.decisions ?? []).flatMap(toDecision),
    report: file === null ? null : { file: file.name, sha256: file.sha256, source: file.source },
    ...(unverified !== undefined && { unverified }),
  };
}

function toDecision({ at, actor, what }: TimelineEntry): EvidenceRun['decisions'] {
  return actor === null ? [] : [{ at: new Date(at).toISOString(), actor, what }];
}

function quarterOf(date: Date): string {
  return `${date.getUTCFullYear()}-Q${Math.floor(date.getUTCMonth() / 3) + 1}`;
}

function quartersOf({ from, to }: Period): readonly string[] {
  const quarters: string[] = [];
  const start = new Date(from);
  const end = Date.parse(to);
  for (
    let at = Date.UTC(start.getUTCFullYear(), Math.floor(start.getUTCMonth() / 3) * 3);
    at < end;
    at = Date.UTC(new Date(at).getUTCFullYear(), new Date(at).getUTCMonth() + 3)
  ) {
    quarters.push(quarterOf(new Date(at)));
  }
  return quarters;
}
