/** Starts the child recoveries of a layer, each as soon as its dependencies allow, and records their results. */

import { condition, isCancellation } from '@temporalio/workflow';
import { mergeNextActions, mergeUndo } from '../../../contracts/recovery/advice.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { PartReport, PartResult } from '../../../contracts/recovery/report.ts';
import { detailOf, type Remarks } from '../../../contracts/recovery/result.ts';
import { formatList } from '../../../lib/text.ts';
import { type ChildRecovery, isAlreadyStarted, runChildRecovery } from '../../engine/child-recovery.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { failureFacts } from '../../engine/failure.ts';
import { flags } from '../../engine/flags.ts';
import { parentChecksOutcome, parentRecoversNodes } from '../../engine/outcome.ts';
import { takeOverRun } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { startOf, subjectOf } from './children.ts';
import type { Layer } from './contract.ts';
import type { ChildOutcome, ClusterStepState, PlannedChild } from './model.ts';
import { type BatchStart, maxOpenVolumes, runBatch } from './run-batch.ts';

/** The approved children of each layer that have not ended. A layer has no entry until it starts them. */
export type OpenChildren = Map<Layer, Set<PlannedChild>>;

interface Run {
  readonly memory: ClusterStepState;
  readonly context: ScenarioContext;
  readonly open: OpenChildren;
  /** Whether an operator has approved the children's plans. */
  readonly agreed: boolean;
}

/** The limit on child events in the combined report. Each child's own report has all of them. */
const mostEntries = 1_000;

/** The maximum number of concurrent child recoveries of one rank. */
const maxConcurrentChildren = 20;

/**
 * Stores the children's results in `memory`. A failed child does not throw. Volumes do not depend on each other, so their ranks only order
 * the starts. Other children wait for all lower ranks: a namespace may need their CRDs, webhooks or databases.
 */
export async function runChildren(layer: Layer, parts: readonly PlannedChild[], run: Run): Promise<void> {
  const { context } = run;
  run.open.set(layer, new Set(parts));
  const report = (some: readonly PlannedChild[]): void =>
    context.report(
      `Under way: ${formatList(
        some.map(({ part }) => startOf(part).workflowId),
        maxConcurrentChildren,
      )}`,
    );
  const ordered = parts.toSorted((one, other) => one.part.rank - other.part.rank);
  if (parts.length > 1 && parts.every(({ part }) => part.slug === 'volume-rebind')) {
    report(ordered);
    const start = (planned: PlannedChild, inBatch?: BatchStart): Promise<void> =>
      runChild(layer, planned, run, inBatch);
    if (!flags.recoversVolumesTogether.isOn()) return runLimited(ordered, maxOpenVolumes, start);
    return runBatch(ordered, { context, start, getInput: (planned) => inputOf(planned, run) });
  }
  for (const rank of new Set(ordered.map(({ part }) => part.rank))) {
    if (layer === 'applications' && awaitsVolumes(rank, run)) {
      context.report('Waiting for the volumes of namespaces with a higher priority');
      await condition(() => !awaitsVolumes(rank, run));
    }
    const ofRank = parts.filter(({ part }) => part.rank === rank);
    for (let from = 0; from < ofRank.length; from += maxConcurrentChildren) {
      const some = ofRank.slice(from, from + maxConcurrentChildren);
      report(some);
      await Promise.all(some.map((planned) => runChild(layer, planned, run)));
    }
  }
}

function awaitsVolumes(rank: number, { context, open }: Run): boolean {
  if (!context.isStepOpen?.('data')) return false;
  const volumes = open.get('data');
  return volumes === undefined || [...volumes].some(({ part }) => part.rank < rank);
}

async function runChild(
  layer: Layer,
  planned: PlannedChild,
  run: Run,
  { state, onStart }: BatchStart = {},
): Promise<void> {
  const { memory, context } = run;
  const { workflowType, workflowId } = startOf(planned.part);
  const before = memory.ended[workflowId];
  const subject = { layer, ...subjectOf(planned.part), seconds: null, recoveryPoint: null } as const;
  let ended: ChildOutcome;
  try {
    // A workload may need several child recoveries before it works.
    const memo = layer === 'control-plane' && context.isStepOpen?.('nodes') ? parentRecoversNodes : parentChecksOutcome;
    const child = { workflowType, workflowId, input: inputOf(planned, run), memo, state };
    const result = await runOrTakeOver(child, context, onStart);
    ended = { ...subject, ...summarizeResult(result), ...getMeasurements(result.report) };
    remember(workflowId, result.report, memory);
  } catch (error) {
    if (isCancellation(error)) ended = { ...subject, status: 'cancelled', detail: 'cancelled before it started' };
    else if (isAlreadyStarted(error)) ended = { ...subject, ...describeOtherRun(workflowId) };
    else {
      const { code, message, next } = failureFacts(error);
      ended = { ...subject, status: 'failed', detail: `${code}: ${message}`, next };
    }
  }
  run.open.get(layer)?.delete(planned);
  // Keep the first attempt's result: a retry finds nothing to do.
  if (before?.status === 'recovered' && ended.status === 'nothing-to-do') return;
  memory.ended[workflowId] = ended;
}

/** The same recovery may have been started separately, as by an alert. If it has changed nothing yet, this one replaces it. */
async function runOrTakeOver(
  child: ChildRecovery,
  context: ScenarioContext,
  onStart: BatchStart['onStart'],
): Promise<PartResult> {
  try {
    return await runChildRecovery(child, context, onStart);
  } catch (error) {
    onStart?.(null);
    if (!isAlreadyStarted(error) || !flags.takesOverOpenChildren.isOn()) throw error;
    if (!(await takeOverRun({ workflowId: child.workflowId, by: context.workflowId }))) throw error;
    return runChildRecovery({ ...child, state: null }, context);
  }
}

function describeOtherRun(workflowId: string): Pick<ChildOutcome, 'status' | 'detail' | 'next'> {
  return {
    status: 'refused',
    detail: 'scope-held: the same recovery was started separately and is still running',
    next: `Follow it with \`rekindle watch ${workflowId}\`. If it does not recover, re-run this recovery.`,
  };
}

function getMeasurements(report: PartReport | undefined): Partial<Pick<ChildOutcome, 'seconds' | 'recoveryPoint'>> {
  if (report === undefined) return {};
  const { startedAt, verifiedAt, recoveryPoint } = report;
  return { seconds: verifiedAt === null ? null : (verifiedAt - startedAt) / 1000, recoveryPoint };
}

function remember(workflowId: string, report: PartReport | undefined, { timeline }: ClusterStepState): void {
  const room = Math.max(0, mostEntries - timeline.length);
  const entries = (report?.timeline ?? []).slice(0, room);
  // The parent records its own event for each question and answer of a child.
  timeline.push(
    ...entries.map(({ event: _event, planHash: _planHash, ...entry }) => ({
      ...entry,
      what: `${workflowId}: ${entry.what}`,
    })),
  );
}

/**
 * An operator's approval covers only this plan hash. If the plan has changed, the child asks again while the others
 * continue.
 */
function inputOf({ part, planHash }: PlannedChild, { agreed, context }: Run): RecoveryInput {
  const { workflowId } = context;
  const asked = { ...part.input, reason: `part of ${workflowId}`, requestedBy: context.requestedBy ?? workflowId };
  // The zone was chosen for a lost volume. If the volume is back, the same input would move it.
  const isFixed = agreed || (part.slug === 'volume-rebind' && part.input.zone !== undefined);
  return { ...asked, ...(isFixed ? { approval: 'required', planHash } : { approval: 'automatic' }) };
}

function summarizeResult(
  result: PartResult,
): Pick<ChildOutcome, 'status' | 'refusal' | 'detail' | 'next' | 'undone' | 'stays' | keyof Remarks> {
  const { status, notes } = result;
  const ended = {
    status,
    detail: detailOf(result),
    ...(notes && { notes }),
    ...mergeNextActions([result]),
    ...mergeUndo([result]),
  };
  if (result.status === 'refused') return { ...ended, refusal: result.reason, next: result.next };
  if (result.status === 'cancelled') return { ...ended, undone: result.undone, stays: result.left };
  const [first] = result.status === 'partial' ? result.problems : [];
  return { ...ended, ...(first !== undefined && { next: first.next }) };
}
