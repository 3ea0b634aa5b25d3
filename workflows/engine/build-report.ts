import type { DrillPhase, DrillProblem, DrillReport, EarlierDrill } from '../../contracts/recovery/drill.ts';
import type { Report, ReportHead } from '../../contracts/recovery/report.ts';
import type { Problem } from '../../contracts/recovery/result.ts';
import { hashJson } from '../../lib/canonical-json.ts';
import type { JournalState } from './journal.ts';
import type { ReportAddition } from './scenario.ts';
import { problemsOf } from './verify.ts';

export interface ReportTargets {
  readonly recoveryTimeSeconds: number | null;
  readonly recoveryPointSeconds: number | null;
}

/** Builds the report from the journal. The recovery time runs from the start of the recovery to the end of its verification; a drill measures its own. */
export function buildReport(
  head: ReportHead,
  journal: JournalState,
  targets: ReportTargets,
  now: number,
  { timeline: ofParts = [], recoveryPoint = journal.plan?.recoveryPoint, ...addition }: ReportAddition = {},
): Report {
  const { plan, verifiedAt, startedAt } = journal;
  const drill = drillReport(head, journal);
  const timeline = [...journal.timeline, ...ofParts].sort((left, right) => left.at - right.at);
  return {
    version: 1,
    ...head,
    target: journal.target,
    startedAt: new Date(startedAt).toISOString(),
    endedAt: journal.result === null ? null : new Date(now).toISOString(),
    result: journal.result,
    times: {
      recoveryTimeSeconds:
        drill !== null ? drill.recoveryTimeSeconds : verifiedAt === null ? null : (verifiedAt - startedAt) / 1000,
      recoveryTimePredictedSeconds: plan?.recoveryTimeSeconds ?? null,
      recoveryTimeTargetSeconds: targets.recoveryTimeSeconds,
      recoveryPointSeconds: drill !== null ? drill.recoveryPointSeconds : (recoveryPoint?.seconds ?? null),
      recoveryPointBasis: drill?.recoveryPointBasis ?? recoveryPoint?.basis ?? null,
      recoveryPointTargetSeconds: targets.recoveryPointSeconds,
    },
    plan,
    steps: journal.steps,
    evidence: journal.evidence,
    decisions: timeline.filter((entry) => entry.actor !== null),
    timeline,
    problems: journal.problems,
    undone: journal.undone,
    left: journal.left,
    ...addition,
    ...(journal.children !== undefined && { children: journal.children }),
    ...(journal.restoredFrom !== undefined && { restoredFrom: journal.restoredFrom }),
    ...(journal.effectsOf !== undefined && { effectsOf: journal.effectsOf }),
    ...(drill !== null && { drill }),
  };
}

type Found = Pick<DrillProblem, 'severity' | 'code' | 'target' | 'message' | 'next'> & { readonly about: string };

/** The drill section of a report; null for any other scenario. */
export function drillReport({ contacts }: Pick<ReportHead, 'contacts'>, journal: JournalState): DrillReport | null {
  const { drill, startedAt } = journal;
  if (drill === undefined) return null;
  const owner = contacts[0] ?? null;
  const started = new Date(startedAt).toISOString();
  const problems = collectDrillProblems(journal).map(({ about, ...problem }): DrillProblem => {
    const formerId = problemId(toFormerWording(about), drill.backup);
    const id = openSince(formerId, drill.previous) === null ? problemId(about, drill.backup) : formerId;
    return { id, owner, ...problem, openSince: openSince(id, drill.previous) ?? started };
  });
  return { ...drill, phases: phasesOf(journal), problems: [...new Map(problems.map((one) => [one.id, one])).values()] };
}

/** The refusal, the checks that did not pass, and all other problems. */
function collectDrillProblems({ evidence, problems, result }: JournalState): readonly Found[] {
  const open = evidence.filter(({ outcome }) => outcome !== 'proved');
  const unproved = open.flatMap((one) =>
    problemsOf([one]).map(
      (problem): Found => ({
        about: `${one.claim} ${one.target}`,
        severity: one.outcome === 'disproved' ? 'high' : 'medium',
        ...problem,
      }),
    ),
  );
  const others = problems
    .filter(({ code }) => code !== 'claim-unproved')
    .map(
      (problem: Problem): Found => ({
        about: `${problem.code} ${problem.target}`,
        severity: problem.code === 'step-skipped' ? 'low' : 'high',
        ...problem,
      }),
    );
  if (result?.status !== 'refused') return [...unproved, ...others];
  const { reason, message, next } = result;
  return [
    { about: reason, severity: 'high', code: reason, target: 'the drill itself', message, next },
    ...unproved,
    ...others,
  ];
}

/**
 * Counts, the backup name and run ids differ between drills, so they are not hashed. Twelve hex digits are enough for
 * a few hundred problems.
 */
function problemId(about: string, backup: string | null): string {
  const lasting = (backup === null ? about : about.replaceAll(backup, 'the backup'))
    // Stored drill reports hashed the earlier wording of these two targets.
    .replace(/^bound PVCs of /, 'bound claims of ')
    .replace(/^consistent PVC /, 'consistent claim ')
    .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '')
    .replaceAll(/(^|\s)\d+(?=\s|$)/g, '$1');
  return hashJson(lasting).slice(0, 12);
}

/** Problem ids hash the target's text. A problem that an earlier release reported keeps its id while it stays open. */
function toFormerWording(about: string): string {
  return about
    .replace(/is unreachable from (\S+) after the restore/, 'is out of reach of $1 for what came back')
    .replaceAll(/\bPVC(s?)\b/g, 'claim$1');
}

/** Since when consecutive earlier drills have reported the problem. */
function openSince(id: string, previous: readonly EarlierDrill[]): string | null {
  return previous[0]?.problems.find((problem) => problem.id === id)?.openSince ?? null;
}

function phasesOf({ steps }: JournalState): readonly DrillPhase[] {
  return steps.flatMap(({ id, title, startedAt, endedAt }) =>
    startedAt === null || endedAt === null ? [] : [{ id, title, seconds: (endedAt - startedAt) / 1000 }],
  );
}
