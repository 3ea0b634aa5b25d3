import { ApplicationFailure, CancellationScope, CancelledFailure, condition, sleep } from '@temporalio/workflow';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { Code } from '../../../errors/codes.ts';
import { hashJson } from '../../../lib/canonical-json.ts';
import { callPlanner } from '../../engine/planner.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { type AssessmentScope, assessLayer, findImpairedZones } from './assess.ts';
import { type ChildSpec, startOf, subjectOf } from './children.ts';
import type { Layer } from './contract.ts';
import { anyChildNeedsApproval, leftParts, plannedParts } from './decide.ts';
import { draftOf } from './draft.ts';
import type { ChildOutcome, ChildPreview, ClusterPlanData, ClusterStepState, LayerPlanData } from './model.ts';
import { hasEvacuation, layerNames } from './model.ts';
import { type OpenChildren, runChildren } from './run-children.ts';

/** The ETA estimate for a layer that is not planned yet. */
const unknownSeconds = 300;
/** What each further volume adds to a batch, in API calls and in the worker. docs/benchmarks.md has the measurement. */
const secondsPerVolume = 0.7;

const layerSteps: Readonly<Record<Layer, Required<Pick<Step, 'label' | 'title'>>>> = {
  'control-plane': {
    label: 'Recover the control plane',
    title: 'Recover the control plane (may replace etcd data with a snapshot)',
  },
  nodes: {
    label: 'Recover the nodes',
    title: 'Replace dead nodes (terminates their instances and force-deletes their pods)',
  },
  data: { label: 'Recover the volumes', title: 'Restore lost volumes (deletes and recreates their PVCs and PVs)' },
  applications: {
    label: 'Recover the namespaces',
    title: 'Restore deleted critical namespaces from the latest backup',
  },
};

/** Empty if the plan leaves the layer out. Its child recoveries have their own rollbacks and reports. */
export function recoverLayer(name: Layer, run: LayerRun): Step[] {
  const { work, memory, context } = run;
  const index = work.layers.findIndex(({ layer }) => layer === name);
  const [layer, below] = [work.layers[index], work.layers[index - 1]];
  if (layer === undefined) return [];
  // Everything needs the control plane, and `approveEach` promises one layer at a time.
  const overlaps = below !== undefined && below.layer !== 'control-plane' && work.approval !== 'each';
  const own: ScenarioContext = {
    ...context,
    report: (detail) => context.report(detail, name),
    partBegun: (workflowId) => context.partBegun(workflowId, name),
  };
  return [
    {
      id: name,
      label: layerSteps[name].label,
      title: getTitle(layer),
      target: targetOf(layer),
      effect: layer.parts?.length === 0 ? 'read' : 'change',
      expectedSeconds: expectedOf(layer),
      ...(overlaps && { concurrent: true }),
      skippable: true,
      undo: {
        kind: 'revert',
        title: `Cancel the recovery of the ${layerNames[name]}`,
        run: async () => describeCancelledLayer(name, memory),
      },
      run: () => recover(layer, { ...run, context: own }),
    },
  ];
}

function getTitle(layer: LayerPlanData): string {
  const { title } = layerSteps[layer.layer];
  if (!hasEvacuation(layer)) return title;
  const evacuate = 'Evacuate the impaired zone (force-deletes its pods and moves its PVCs to new volumes)';
  return layer.parts?.every(({ part }) => part.slug === 'zone-evacuation') ? evacuate : `${evacuate}. ${title}`;
}

export interface LayerRun {
  readonly work: ClusterPlanData;
  readonly memory: ClusterStepState;
  readonly context: ScenarioContext;
  readonly open: OpenChildren;
}

/**
 * Volumes are restored while nodes launch, but not during an evacuation, which moves volumes itself. A namespace waits for the nodes,
 * because Velero and admission webhooks run on them.
 */
function awaitsNodes(layer: Layer, { context, open }: LayerRun): boolean {
  if ((layer !== 'data' && layer !== 'applications') || !context.isStepOpen?.('nodes')) return false;
  const [first] = open.get('nodes') ?? [];
  return layer === 'applications' || first?.part.slug !== 'node-replacement';
}

/** Idempotent: a child that succeeded in an earlier attempt has nothing to do. */
async function recover(planned: LayerPlanData, run: LayerRun): Promise<string> {
  const { layer } = planned;
  const { memory, context } = run;
  if (awaitsNodes(layer, run)) {
    context.report('Waiting for the nodes');
    await condition(() => !awaitsNodes(layer, run) && !context.paused());
  }
  const startedAt = memory.times[layer]?.startedAt ?? Date.now();
  memory.times[layer] = { startedAt, provedAt: null };
  const isEarly = layer === 'data' && context.isStepOpen?.('nodes');
  await planAndRun(planned, run);
  if (layer === 'nodes' && run.work.zonesAtRisk !== undefined) await evacuateZonesWithoutNodes(run);
  // A volume may have been refused only because its zone had no node, or a webhook was down. An operator's answer stands.
  const refused = endedIn(layer, memory).filter(
    ([, { status, refusal }]) =>
      status === 'refused' && refusal !== 'approval-rejected' && refusal !== 'approval-timed-out',
  );
  if (isEarly && refused.length > 0) {
    context.report('Waiting for the nodes, to plan the refused volumes again');
    await condition(() => !context.isStepOpen?.('nodes') && !context.paused());
    await planAndRun(
      { layer, parts: null, left: [] },
      run,
      refused.map(([workflowId]) => workflowId),
    );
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

/** Longer than a zone may be without a launch before it counts as having no capacity. */
const capacityPolls = { count: 12, pause: '15 seconds' } as const;

/** Auto Scaling launches a replacement in another zone if the node's own has no capacity, which strands that zone's volumes. */
async function evacuateZonesWithoutNodes(run: LayerRun): Promise<void> {
  const { work, context, open } = run;
  const { cluster } = work;
  for (let poll = 0; poll < capacityPolls.count; poll += 1) {
    const { zones, atRisk } = await findImpairedZones({ cluster, region: context.settings.region });
    const ids = zones.map(
      ({ zone }) => startOf({ slug: 'zone-evacuation', rank: 0, input: { cluster, zone } }).workflowId,
    );
    if (ids.length > 0) {
      await condition(() => !open.get('data')?.size);
      return planAndRun({ layer: 'nodes', parts: null, left: [] }, run, ids);
    }
    if (atRisk === undefined) return;
    context.report(`Waiting for a node in ${atRisk.join(', ')}`);
    await sleep(capacityPolls.pause);
  }
}

/** Plans the layer and asks for approval if necessary, then runs its children, or `only` those with these workflow ids. */
async function planAndRun(
  { layer, parts, left }: LayerPlanData,
  run: LayerRun,
  only?: readonly string[],
): Promise<void> {
  const { work, memory, context } = run;
  // Per-layer approval covers the layer's current state. Approval of the whole plan does not cover a layer that was
  // not planned yet.
  const look = parts === null || work.approval === 'each';
  const request = { layer, scope: getAssessmentScope(work) };
  const preview = () =>
    layer === 'control-plane'
      ? assessLayer(request, context)
      : callPlanner('previewLayer', assessLayer, request, context);
  const result = look ? await preview() : null;
  const seen = result?.filter(({ part }) => only?.includes(startOf(part).workflowId) ?? true) ?? null;
  const open = seen === null ? (parts ?? []) : plannedParts(seen);
  for (const { part, workflowId, code, ...advice } of seen === null ? left : leftParts(seen)) {
    memory.ended[workflowId] = { ...notRun(layer, part), detail: `cannot be recovered: ${code}`, ...advice };
  }
  const asks = seen !== null && open.length > 0 && (work.approval !== 'policy' || anyChildNeedsApproval(seen));
  const plan = asks ? planOfLayer(layer, seen) : null;
  const refused = plan === null ? null : await context.approvalOf(plan);
  if (refused === null) {
    await runChildren(layer, open, { ...run, agreed: asks || work.approval === 'whole' });
    return;
  }
  for (const { part } of open) {
    const detail = `${refused.code}: ${refused.message}`;
    const next = 'Re-run the recovery when you are ready to approve it.';
    memory.ended[startOf(part).workflowId] = { ...notRun(layer, part), refusal: refused.code, detail, next };
  }
}

function notRun(layer: Layer, part: ChildSpec) {
  return { layer, ...subjectOf(part), status: 'refused', seconds: null, recoveryPoint: null } as const;
}

function getAssessmentScope({ cluster, namespaces, pvcs, onlyLayers, asOf }: ClusterPlanData): AssessmentScope {
  return {
    cluster,
    ...(namespaces !== null && { namespaces }),
    ...(pvcs !== undefined && { pvcs }),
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

/** Volumes, and other children of the same rank, run concurrently. */
function expectedOf({ parts }: LayerPlanData): number {
  if (parts === null) return unknownSeconds;
  const longest = new Map<number, number>();
  for (const { part, expectedSeconds } of parts) {
    const rank = part.slug === 'volume-rebind' ? 0 : part.rank;
    longest.set(rank, Math.max(longest.get(rank) ?? 0, expectedSeconds));
  }
  const volumes = parts.filter(({ part }) => part.slug === 'volume-rebind').length;
  const forOtherVolumes = Math.floor(Math.max(0, volumes - 1) * secondsPerVolume);
  return [...longest.values()].reduce((sum, seconds) => sum + seconds, forOtherVolumes);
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
    label: `Run ${part.slug}`,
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
