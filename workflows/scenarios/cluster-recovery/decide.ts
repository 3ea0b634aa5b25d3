import { mergeNextActions } from '../../../contracts/recovery/advice.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { type Code, isRefusal, type RefusalCode } from '../../../errors/codes.ts';
import { startOf } from './children.ts';
import type { ClusterRecoveryInput } from './contract.ts';
import { draftOf } from './draft.ts';
import type {
  ChildPreview,
  ClusterFacts,
  ClusterPlanData,
  LayerAssessment,
  LayerPlanData,
  PlannedChild,
  RefusedChild,
} from './model.ts';
import { layerNames } from './model.ts';

type AssessedLayer = Extract<LayerAssessment, { kind: 'seen' }>;
type Refused = ChildPreview & { readonly foreseen: { readonly kind: 'refused' } };

/** Chooses the layers to recover and their child recoveries. Pure. */
export function decide(
  { input, settings }: Admitted<ClusterRecoveryInput>,
  facts: ClusterFacts,
): Verdict<ClusterPlanData> {
  const ground = facts.layers.find((one): one is AssessedLayer => one.layer === 'control-plane' && one.kind === 'seen');
  const groundless = ground?.parts.find(isRefused);
  if (groundless !== undefined) return refuseWithoutControlPlane(groundless, facts, input);
  const layers = facts.layers
    .map(planLayer)
    .filter(({ parts, left }) => parts === null || parts.length + left.length > 0);
  // Recovering the control plane or nodes restarts all workloads. In the upper layers each child checks its own data.
  const fromTheGround = layers.some(({ layer }) => layer === 'control-plane' || layer === 'nodes');
  const { checkedNamespaces = [] } = settings;
  const work: ClusterPlanData = {
    cluster: input.cluster,
    namespaces: input.namespaces ?? null,
    ...(input.pvcs !== undefined && { pvcs: input.pvcs }),
    ...(input.layers !== undefined && { onlyLayers: input.layers }),
    ...(input.asOf !== undefined && { asOf: input.asOf }),
    ...(facts.zonesAtRisk && { zonesAtRisk: facts.zonesAtRisk }),
    layers,
    well: facts.layers.flatMap((one) => (isHealthy(one) ? [one.layer] : [])),
    approval: approvalOf(input, facts),
    checkedNamespaces: fromTheGround
      ? checkedNamespaces.filter((name) => input.namespaces?.includes(name) ?? true)
      : [],
  };
  if (work.layers.length === 0 && input.asOf !== undefined) {
    return {
      kind: 'refuse',
      code: 'option-not-supported',
      message: 'nothing is lost, and cluster-recovery does not roll back healthy data to asOf',
      next: 'Run `rekindle recover namespace` or `rekindle recover pvc` with `--as-of` for the data that you want to roll back.',
    };
  }
  if (work.layers.length === 0 && facts.selectionProblem !== undefined && input.namespaces === undefined) {
    return {
      kind: 'refuse',
      code: 'precondition-unmet',
      message: `nothing else is lost, but ${facts.selectionProblem}`,
      next: 'Restore a deleted namespace by name, with `rekindle recover namespace NAME`.',
    };
  }
  if (work.layers.length === 0) {
    return {
      kind: 'nothing-to-do',
      code: 'cluster-healthy',
      message: facts.layers.map(describeHealthyLayer).join('; '),
    };
  }
  const refused = partsOf(facts).filter(isRefused);
  const [first] = refused;
  if (first !== undefined && work.layers.every(({ parts }) => parts?.length === 0)) {
    const message = refused.map(({ part, foreseen }) => `${startOf(part).workflowId}: ${foreseen.message}`).join('; ');
    return {
      kind: 'refuse',
      code: refusalCode(first.foreseen.code),
      message,
      next: first.foreseen.next,
      ...mergeNextActions(refused.map(({ foreseen }) => foreseen)),
    };
  }
  return { kind: 'proceed', reason: reasonOf(work), work, draft: draftOf(work, facts) };
}

/** If the control plane cannot be recovered, no other layer can be assessed or recovered. */
function refuseWithoutControlPlane(
  { foreseen }: Refused,
  { layers }: ClusterFacts,
  { cluster, namespaces, asOf }: ClusterRecoveryInput,
): Verdict<ClusterPlanData> {
  const others = layers.flatMap(({ layer }) => (layer === 'control-plane' ? [] : [layer]));
  return {
    kind: 'refuse',
    code: refusalCode(foreseen.code),
    message: `control plane: ${foreseen.message}`,
    next:
      others.length === 0
        ? foreseen.next
        : `${foreseen.next} If the API server still responds, skip the control plane with \`layers\`: ${JSON.stringify(others)}.`,
    ...(others.length > 0 && {
      nextActions: [
        {
          scenario: 'cluster-recovery',
          input: { cluster, layers: others, ...(namespaces && { namespaces }), ...(asOf && { asOf }) },
        },
      ],
    }),
  };
}

function planLayer(seen: LayerAssessment): LayerPlanData {
  if (seen.kind === 'later') return { layer: seen.layer, parts: null, left: [] };
  return { layer: seen.layer, parts: plannedParts(seen.parts), left: leftParts(seen.parts) };
}

/** The child recoveries that have work to do, with their plan hashes. */
export function plannedParts(parts: readonly ChildPreview[]): readonly PlannedChild[] {
  return parts.flatMap(({ part, foreseen }) =>
    foreseen.kind === 'planned'
      ? [{ part, planHash: foreseen.plan.hash, expectedSeconds: foreseen.plan.recoveryTimeSeconds }]
      : [],
  );
}

export function leftParts(parts: readonly ChildPreview[]): readonly RefusedChild[] {
  return parts.filter(isRefused).map(({ part, foreseen: { kind: _kind, message: _message, ...refusal } }) => ({
    part,
    workflowId: startOf(part).workflowId,
    ...refusal,
  }));
}

function isRefused(seen: ChildPreview): seen is Refused {
  return seen.foreseen.kind === 'refused';
}

function isHealthy(seen: LayerAssessment): boolean {
  return seen.kind === 'seen' && seen.parts.every(({ foreseen }) => foreseen.kind === 'nothing-to-do');
}

function partsOf({ layers }: ClusterFacts): readonly ChildPreview[] {
  return layers.flatMap((one) => (one.kind === 'seen' ? one.parts : []));
}

/** If any child's plan requires approval, the whole plan does. */
function approvalOf({ approveEach, approval }: ClusterRecoveryInput, facts: ClusterFacts): ClusterPlanData['approval'] {
  if (approveEach === true) return 'each';
  const isAsked = approval === 'required' || facts.unnamed !== undefined || anyChildNeedsApproval(partsOf(facts));
  return isAsked ? 'whole' : 'policy';
}

/** Whether a child's plan requires approval regardless of the policy, as for many dead nodes. */
export function anyChildNeedsApproval(seen: readonly ChildPreview[]): boolean {
  return seen.some(({ foreseen }) => foreseen.kind === 'planned' && foreseen.plan.approvalBecause !== undefined);
}

function describeHealthyLayer(seen: LayerAssessment): string {
  const description =
    seen.kind === 'seen' ? seen.parts.map(({ foreseen }) => ('message' in foreseen ? foreseen.message : '')) : [];
  return `${layerNames[seen.layer]}: ${description.length === 0 ? 'nothing is lost' : description.join(', ')}`;
}

function reasonOf({ layers, well }: ClusterPlanData): string {
  const lost = layers.map(({ layer, parts }) => `${layerNames[layer]}${parts === null ? ' (not assessed yet)' : ''}`);
  return `to recover: ${lost.join(', ')}${well.length === 0 ? '' : `; healthy: ${well.map((layer) => layerNames[layer]).join(', ')}`}`;
}

/** Any other code would be a bug in the child's scenario. */
function refusalCode(code: Code): RefusalCode {
  if (isRefusal(code)) return code;
  throw new Error(`${code} is not a refusal code`);
}

/** What the plan hash covers. The hash of a child recovery stands for everything that the child does and loses. Pure. */
export function identifyPlan({ onlyLayers: _input, zonesAtRisk: _zones, ...work }: ClusterPlanData): unknown {
  return {
    ...work,
    layers: work.layers.map(({ layer, parts, left }) => ({
      layer,
      parts: parts?.map(({ expectedSeconds: _estimate, ...part }) => part) ?? null,
      left: left.map(({ next: _next, nextActions: _actions, ...part }) => part),
    })),
  };
}
