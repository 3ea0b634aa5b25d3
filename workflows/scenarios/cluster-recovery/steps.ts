import { ApplicationFailure, CancellationScope, CancelledFailure, isCancellation } from '@temporalio/workflow';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { PartReport, PartResult } from '../../../contracts/recovery/report.ts';
import { detailOf } from '../../../contracts/recovery/result.ts';
import type { Code } from '../../../errors/codes.ts';
import { hashJson } from '../../../lib/canonical-json.ts';
import { runChildRecovery } from '../../engine/child-recovery.ts';
import { failureFacts } from '../../engine/failure.ts';
import { type ActivityCall, logActivities } from '../../engine/legacy/activity-log.ts';
import { findLegacyLayerHash, isReplayingLegacyPlan } from '../../engine/legacy/legacy-plans.ts';
import { parentChecksOutcome } from '../../engine/outcome.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { type AssessmentScope, createLayerContext, previewLayer } from './assess.ts';
import { type ChildSpec, startOf, subjectOf } from './children.ts';
import type { Layer } from './contract.ts';
import { anyChildNeedsApproval, leftParts, plannedParts } from './decide.ts';
import { draftOf } from './draft.ts';
import type {
  ChildOutcome,
  ChildPreview,
  ClusterPlanData,
  ClusterStepState,
  LayerPlanData,
  PlannedChild,
} from './model.ts';
import { hasEvacuation, layerNames } from './model.ts';

/** The ETA estimate for a layer that is not planned yet. */
const unknownSeconds = 300;

const layerTitles: Readonly<Record<Layer, string>> = {
  'control-plane': 'Recover the control plane (may replace etcd data with a snapshot)',
  nodes: 'Replace dead nodes (terminates their instances and force-deletes their pods)',
  data: 'Restore lost volumes (deletes and recreates their PVCs and PVs)',
  applications: 'Restore deleted critical namespaces from the latest backup',
};

/** One step for each layer. Its child recoveries have their own rollbacks and reports. */
export function steps(work: ClusterPlanData, memory: ClusterStepState, context: ScenarioContext): readonly Step[] {
  return work.layers.map(
    (layer): Step => ({
      id: layer.layer,
      title: getTitle(layer),
      target: targetOf(layer),
      effect: layer.parts?.length === 0 ? 'read' : 'change',
      expectedSeconds: expectedOf(layer),
      skippable: true,
      undo: {
        kind: 'revert',
        title: `Cancel the recovery of the ${layerNames[layer.layer]}`,
        run: async () => describeCancelledLayer(layer.layer, memory),
      },
      run: () => recover(layer, work, memory, context),
    }),
  );
}

function getTitle(layer: LayerPlanData): string {
  const title = layerTitles[layer.layer];
  if (!hasEvacuation(layer)) return title;
  const evacuate = 'Evacuate the impaired zone (force-deletes its pods and moves its PVCs to new volumes)';
  return layer.parts?.every(({ part }) => part.slug === 'zone-evacuation') ? evacuate : `${evacuate}. ${title}`;
}

/** Idempotent: a child that succeeded in an earlier attempt has nothing to do. */
async function recover(
  { layer, parts, left }: LayerPlanData,
  work: ClusterPlanData,
  memory: ClusterStepState,
  context: ScenarioContext,
): Promise<string> {
  const startedAt = memory.times[layer]?.startedAt ?? Date.now();
  memory.times[layer] = { startedAt, provedAt: null };
  // Per-layer approval covers the layer's current state. Approval of the whole plan does not cover a layer that was
  // not planned yet.
  const look = parts === null || work.approval === 'each';
  const assessLayer = async () =>
    previewLayer(layer, await createLayerContext(getAssessmentScope(work), context), context);
  const { result: seen, calls } = look ? await logActivities(assessLayer) : { result: null, calls: [] };
  const open = seen === null ? (parts ?? []) : plannedParts(seen);
  for (const { part, workflowId, code, next } of seen === null ? left : leftParts(seen)) {
    memory.ended[workflowId] = { ...notRun(layer, part), detail: `cannot be recovered: ${code}`, next };
  }
  const asks = seen !== null && open.length > 0 && (work.approval !== 'policy' || anyChildNeedsApproval(seen));
  const plan = asks ? await keepLegacyHash(planOfLayer(layer, seen), { layer, work, calls }, context) : null;
  const refused = plan === null ? null : await context.approvalOf(plan);
  if (refused === null) await runChildren(layer, open, { memory, context, agreed: asks || work.approval === 'whole' });
  for (const { part } of refused === null ? [] : open) {
    const detail = `${refused?.code}: ${refused?.message}`;
    const next = 'Re-run the recovery when you are ready to approve it.';
    memory.ended[startOf(part).workflowId] = { ...notRun(layer, part), detail, next };
  }
  if (CancellationScope.current().consideredCancelled)
    throw new CancelledFailure(`cancelled during the recovery of the ${layerNames[layer]}`);
  requireLayerRecovered(layer, memory);
  if (!memory.through.includes(layer)) memory.through.push(layer);
  memory.times[layer] = { startedAt, provedAt: Date.now() };
  const ended = endedIn(layer, memory);
  if (ended.length === 0) return 'nothing is lost';
  return ended.map(([workflowId, { status }]) => `${workflowId}: ${status}`).join('; ');
}

/** A layer that release 0.1.0 asked about keeps the hash that its approver was given. */
async function keepLegacyHash(
  plan: Plan,
  {
    layer,
    work,
    calls,
  }: { readonly layer: Layer; readonly work: ClusterPlanData; readonly calls: readonly ActivityCall[] },
  context: ScenarioContext,
): Promise<Plan> {
  const hash = isReplayingLegacyPlan()
    ? await findLegacyLayerHash(layer, getAssessmentScope(work), context, calls)
    : null;
  return hash === null ? plan : { ...plan, hash };
}

function notRun(layer: Layer, part: ChildSpec) {
  return { layer, ...subjectOf(part), status: 'refused', seconds: null, recoveryPoint: null } as const;
}

function getAssessmentScope({ cluster, namespaces, onlyLayers, asOf }: ClusterPlanData): AssessmentScope {
  return {
    cluster,
    ...(namespaces !== null && { namespaces }),
    ...(onlyLayers !== undefined && { layers: onlyLayers }),
    ...(asOf !== undefined && { asOf }),
  };
}

function targetOf({ parts, left }: LayerPlanData): string {
  if (parts === null) return 'determined after the control plane is restored';
  return [
    ...parts.map(({ part }) => startOf(part).workflowId),
    ...left.map(({ workflowId }) => `${workflowId} (cannot be recovered)`),
  ].join(', ');
}

/** Children of the same rank run concurrently. */
function expectedOf({ parts }: LayerPlanData): number {
  if (parts === null) return unknownSeconds;
  const longest = new Map<number, number>();
  for (const { part, expectedSeconds } of parts) {
    longest.set(part.rank, Math.max(longest.get(part.rank) ?? 0, expectedSeconds));
  }
  return [...longest.values()].reduce((sum, seconds) => sum + seconds, 0);
}

/**
 * The state of a layer after a cancel. Finished children are not rolled back; cancelled ones report their own state.
 */
function describeCancelledLayer(layer: Layer, memory: ClusterStepState): string | { readonly left: string } {
  const ended = endedIn(layer, memory);
  const left = ended.flatMap(([workflowId, { status, stays = [] }]) => {
    if (status === 'cancelled') return stays.map((line) => `${workflowId}: ${line}`);
    return status === 'refused' || status === 'nothing-to-do' ? [] : [`${workflowId}: ${status}`];
  });
  const undone = ended.flatMap(([workflowId, one]) => (one.undone ?? []).map((line) => `${workflowId}: ${line}`));
  if (left.length > 0) return { left: [...left, ...undone.map((line) => `rolled back: ${line}`)].join('; ') };
  return undone.length === 0 ? 'nothing was changed' : undone.join('; ');
}

function endedIn(layer: Layer, { ended }: ClusterStepState): readonly (readonly [string, ChildOutcome])[] {
  return Object.entries(ended).filter(([, one]) => one.layer === layer);
}

/** One layer as a separate plan for approval. Its hash covers the plan hashes of its children. */
export function planOfLayer(layer: Layer, seen: readonly ChildPreview[]): Plan {
  const parts = plannedParts(seen);
  const { summary, ...draft } = draftOf(
    { layers: [{ layer, parts, left: [] }], checkedNamespaces: [], approval: 'whole' },
    { layers: [{ layer, kind: 'seen', parts: seen }] },
  );
  const steps = parts.map(({ part, expectedSeconds }) => ({
    id: startOf(part).workflowId,
    title: `Run ${part.slug}`,
    target: startOf(part).workflowId,
    effect: 'change' as const,
    undo: 'handled by the child recovery',
    expectedSeconds,
    pointOfNoReturn: null,
  }));
  return {
    ...draft,
    summary: `${layerNames[layer]}: ${summary}`,
    hash: hashJson({ layer, parts: parts.map(({ planHash }) => planHash) }),
    steps,
    // Children of the same rank run concurrently, so the longest determines the estimate.
    recoveryTimeSeconds: Math.max(0, ...parts.map(({ expectedSeconds }) => expectedSeconds)),
  };
}

interface Run {
  readonly memory: ClusterStepState;
  readonly context: ScenarioContext;
  /** Whether an operator has approved the children's plans. */
  readonly agreed: boolean;
}

/** The limit on child events in the combined report. Each child's own report has all of them. */
const mostEntries = 1_000;

/** The maximum number of concurrent child recoveries. */
const maxConcurrentChildren = 20;

/** Runs the children rank by rank and stores their results in `memory`. A failed child does not throw. */
async function runChildren(layer: Layer, parts: readonly PlannedChild[], run: Run): Promise<void> {
  const ranks = [...new Set(parts.map(({ part }) => part.rank))].sort((left, right) => left - right);
  for (const rank of ranks) {
    const open = parts.filter(({ part }) => part.rank === rank);
    for (let from = 0; from < open.length; from += maxConcurrentChildren) {
      const some = open.slice(from, from + maxConcurrentChildren);
      run.context.report(`Under way: ${some.map(({ part }) => startOf(part).workflowId).join(', ')}`);
      await Promise.all(some.map((planned) => runChild(layer, planned, run)));
    }
  }
}

async function runChild(layer: Layer, planned: PlannedChild, run: Run): Promise<void> {
  const { memory, context } = run;
  const { workflowType, workflowId } = startOf(planned.part);
  const before = memory.ended[workflowId];
  const subject = { layer, ...subjectOf(planned.part), seconds: null, recoveryPoint: null } as const;
  let ended: ChildOutcome;
  try {
    // A workload may need several child recoveries before it works.
    const child = { workflowType, workflowId, input: inputOf(planned, run), memo: parentChecksOutcome };
    const result = await runChildRecovery(child, context);
    ended = { ...subject, ...summarizeResult(result), ...getMeasurements(result.report) };
    remember(workflowId, result.report, memory);
  } catch (error) {
    if (isCancellation(error)) ended = { ...subject, status: 'cancelled', detail: 'cancelled before it started' };
    else if (runsAlready(error)) ended = { ...subject, ...heldByAnother };
    else {
      const { code, message, next } = failureFacts(error);
      ended = { ...subject, status: 'failed', detail: `${code}: ${message}`, next };
    }
  }
  // Keep the first attempt's result: a retry finds nothing to do.
  if (before?.status === 'recovered' && ended.status === 'nothing-to-do') return;
  memory.ended[workflowId] = ended;
}

/** The SDK does not export the class to workflows. */
function runsAlready(error: unknown): boolean {
  return error instanceof Error && error.name === 'WorkflowExecutionAlreadyStartedError';
}

const heldByAnother = {
  status: 'refused',
  detail: 'scope-held: the same recovery was started separately and is still running',
  next: 'Wait for it to finish or cancel it, then decide `retry` here or re-run this recovery.',
} as const;

function getMeasurements(report: PartReport | undefined): Partial<Pick<ChildOutcome, 'seconds' | 'recoveryPoint'>> {
  if (report === undefined) return {};
  const { startedAt, verifiedAt, recoveryPoint } = report;
  return { seconds: verifiedAt === null ? null : (verifiedAt - startedAt) / 1000, recoveryPoint };
}

function remember(workflowId: string, report: PartReport | undefined, { timeline }: ClusterStepState): void {
  const room = Math.max(0, mostEntries - timeline.length);
  const entries = (report?.timeline ?? []).slice(0, room);
  timeline.push(...entries.map((entry) => ({ ...entry, what: `${workflowId}: ${entry.what}` })));
}

/**
 * An operator's approval covers only this plan hash. If the plan has changed, the child asks again while the others
 * continue.
 */
function inputOf({ part: { input }, planHash }: PlannedChild, { agreed, context }: Run): RecoveryInput {
  const { workflowId } = context;
  const asked = { ...input, reason: `part of ${workflowId}`, requestedBy: context.requestedBy ?? workflowId };
  return { ...asked, ...(agreed ? { approval: 'required', planHash } : { approval: 'automatic' }) };
}

function summarizeResult(result: PartResult): Pick<ChildOutcome, 'status' | 'detail' | 'next' | 'undone' | 'stays'> {
  const ended = { status: result.status, detail: detailOf(result) };
  if (result.status === 'refused') return { ...ended, next: result.next };
  if (result.status === 'cancelled') return { ...ended, undone: result.undone, stays: result.left };
  const [first] = result.status === 'partial' ? result.problems : [];
  return { ...ended, ...(first !== undefined && { next: first.next }) };
}

/**
 * Throws unless the control plane or nodes are recovered, because the upper layers depend on them. A failed PVC or
 * namespace only becomes a problem in the result.
 */
export function requireLayerRecovered(layer: Layer, { ended }: ClusterStepState): void {
  if (layer !== 'control-plane' && layer !== 'nodes') return;
  const accepted: readonly ChildOutcome['status'][] =
    layer === 'nodes' ? ['recovered', 'nothing-to-do', 'partial'] : ['recovered', 'nothing-to-do'];
  const weak = Object.entries(ended).filter(([, one]) => one.layer === layer && !accepted.includes(one.status));
  if (weak.length === 0) return;
  const type: Code = 'child-not-recovered';
  const message = weak.map(([workflowId, { status, detail }]) => `${workflowId} ended ${status}: ${detail}`).join('; ');
  throw ApplicationFailure.create({ type, message: `${layerNames[layer]}: ${message}`, nonRetryable: true });
}
