import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { type Code, isRefusal, type RefusalCode } from '../../../errors/codes.ts';
import type { ClusterRecoveryInput } from './contract.ts';
import { draftOf } from './draft.ts';
import type { ClusterFacts, ClusterWork, LayerWork, LeftPart, PlannedPart, SeenLayer, SeenPart } from './model.ts';
import { words } from './model.ts';
import { startOf } from './parts.ts';

type Seen = Extract<SeenLayer, { kind: 'seen' }>;
type Refused = SeenPart & { readonly foreseen: { readonly kind: 'refused' } };

/** Chooses the layers to recover and their child recoveries. Pure. */
export function decide({ input, settings }: Admitted<ClusterRecoveryInput>, facts: ClusterFacts): Verdict<ClusterWork> {
  const ground = facts.layers.find((one): one is Seen => one.layer === 'control-plane' && one.kind === 'seen');
  const groundless = ground?.parts.find(isRefused);
  if (groundless !== undefined) return withoutGround(groundless, facts);
  const layers = facts.layers
    .map(layerWork)
    .filter(({ parts, left }) => parts === null || parts.length + left.length > 0);
  // Recovering the control plane or nodes restarts all workloads. In the upper layers each child checks its own data.
  const fromTheGround = layers.some(({ layer }) => layer === 'control-plane' || layer === 'nodes');
  const { checkedNamespaces = [] } = settings;
  const work: ClusterWork = {
    cluster: input.cluster,
    namespaces: input.namespaces ?? null,
    layers,
    well: facts.layers.flatMap((one) => (isWell(one) ? [one.layer] : [])),
    approval: approvalOf(input, facts),
    checkedNamespaces: fromTheGround
      ? checkedNamespaces.filter((name) => input.namespaces?.includes(name) ?? true)
      : [],
  };
  if (work.layers.length === 0) {
    return { kind: 'nothing-to-do', code: 'cluster-healthy', message: facts.layers.map(toldWell).join('; ') };
  }
  const refused = partsOf(facts).filter(isRefused);
  const [first] = refused;
  if (first !== undefined && work.layers.every(({ parts }) => parts?.length === 0)) {
    const message = refused.map(({ part, foreseen }) => `${startOf(part).workflowId}: ${foreseen.message}`).join('; ');
    return { kind: 'refuse', code: refusalCode(first.foreseen.code), message, next: first.foreseen.next };
  }
  return { kind: 'proceed', reason: reasonOf(work), work, draft: draftOf(work, facts) };
}

/** If the control plane cannot be recovered, no other layer can be assessed or recovered. */
function withoutGround({ foreseen }: Refused, { layers }: ClusterFacts): Verdict<ClusterWork> {
  const others = layers.flatMap(({ layer }) => (layer === 'control-plane' ? [] : [layer]));
  return {
    kind: 'refuse',
    code: refusalCode(foreseen.code),
    message: `control plane: ${foreseen.message}`,
    next:
      others.length === 0
        ? foreseen.next
        : `${foreseen.next} Where the API server answers all the same, leave the control plane out with \`layers\`: ${JSON.stringify(others)}.`,
  };
}

function layerWork(seen: SeenLayer): LayerWork {
  if (seen.kind === 'later') return { layer: seen.layer, parts: null, left: [] };
  return { layer: seen.layer, parts: plannedParts(seen.parts), left: leftParts(seen.parts) };
}

/** The child recoveries that have work to do, with their plan hashes. */
export function plannedParts(parts: readonly SeenPart[]): readonly PlannedPart[] {
  return parts.flatMap(({ part, foreseen }) =>
    foreseen.kind === 'planned'
      ? [{ part, planHash: foreseen.plan.hash, expectedSeconds: foreseen.plan.recoveryTimeSeconds }]
      : [],
  );
}

export function leftParts(parts: readonly SeenPart[]): readonly LeftPart[] {
  return parts
    .filter(isRefused)
    .map(({ part, foreseen: { code, next } }) => ({ part, workflowId: startOf(part).workflowId, code, next }));
}

function isRefused(seen: SeenPart): seen is Refused {
  return seen.foreseen.kind === 'refused';
}

function isWell(seen: SeenLayer): boolean {
  return seen.kind === 'seen' && seen.parts.every(({ foreseen }) => foreseen.kind === 'nothing-to-do');
}

function partsOf({ layers }: ClusterFacts): readonly SeenPart[] {
  return layers.flatMap((one) => (one.kind === 'seen' ? one.parts : []));
}

/** If any child's plan requires approval, the whole plan does. */
function approvalOf({ approveEach, approval }: ClusterRecoveryInput, facts: ClusterFacts): ClusterWork['approval'] {
  if (approveEach === true) return 'each';
  return approval === 'required' || needsPerson(partsOf(facts)) ? 'whole' : 'policy';
}

/** Whether a child's plan requires approval regardless of the policy, as for many dead nodes. */
export function needsPerson(seen: readonly SeenPart[]): boolean {
  return seen.some(({ foreseen }) => foreseen.kind === 'planned' && foreseen.plan.approvalBecause !== undefined);
}

function toldWell(seen: SeenLayer): string {
  const told =
    seen.kind === 'seen' ? seen.parts.map(({ foreseen }) => ('message' in foreseen ? foreseen.message : '')) : [];
  return `${words[seen.layer]}: ${told.length === 0 ? 'nothing is lost' : told.join(', ')}`;
}

function reasonOf({ layers, well }: ClusterWork): string {
  const lost = layers.map(({ layer, parts }) => `${words[layer]}${parts === null ? ' (not known yet)' : ''}`);
  return `to be recovered: ${lost.join(', ')}${well.length === 0 ? '' : `; well: ${well.map((layer) => words[layer]).join(', ')}`}`;
}

/** Any other code would be a bug in the child's scenario. */
function refusalCode(code: Code): RefusalCode {
  if (isRefusal(code)) return code;
  throw new Error(`${code} is no refusal`);
}

/** What the plan hash covers. The hash of a child recovery stands for everything that the child does and loses. Pure. */
export function identifyPlan(work: ClusterWork): unknown {
  return {
    ...work,
    layers: work.layers.map(({ layer, parts, left }) => ({
      layer,
      parts: parts?.map(({ expectedSeconds: _estimate, ...part }) => part) ?? null,
      left: left.map(({ next: _next, ...part }) => part),
    })),
  };
}
