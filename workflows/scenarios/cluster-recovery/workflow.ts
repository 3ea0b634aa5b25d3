import type { OutcomeScope } from '../../../activities/kubernetes/outcome/contract.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { assess, assessHosts } from './assess.ts';
import type { ClusterRecoveryInput, Layer } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { type ClusterFacts, type ClusterPlanData, type ClusterStepState, hasEvacuation } from './model.ts';
import { outlinePlan } from './outline.ts';
import { reportOf } from './report.ts';
import { type LayerRun, recoverLayer } from './steps.ts';
import { checks } from './verify.ts';

/** Finds what a cluster has lost, and starts a child recovery for each loss, from the lowest layer up. */
export async function clusterRecovery(
  input: ClusterRecoveryInput,
  carry?: ContinueAsNewState,
): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<ClusterRecoveryInput, ClusterFacts, ClusterPlanData, ClusterStepState> = {
  slug: 'cluster-recovery',
  plansInActivity: true,
  reusesFacts: true,
  target: ({ cluster }) => `cluster ${cluster}`,
  assessHosts,
  assess,
  decide,
  outline: outlinePlan,
  identify: identifyPlan,
  scopes: scopesOf,
  memory: () => ({ ended: {}, through: [], times: {}, timeline: [] }),
  steps: listSteps,
  verify: checks,
  outcomeScope: getOutcomeScope,
  listRestored: ({ ended }) => Object.values(ended).flatMap(({ claim, namespaces }) => claim ?? namespaces ?? []),
  report: reportOf,
};

/** The layers above the control plane overlap. Each waits only for what it needs of those below. */
function listSteps(work: ClusterPlanData, memory: ClusterStepState, context: ScenarioContext): Step[] {
  const run: LayerRun = { work, memory, context, open: new Map() };
  return [
    ...recoverLayer('control-plane', run),
    ...recoverLayer('nodes', run),
    ...recoverLayer('data', run),
    ...recoverLayer('applications', run),
  ];
}

/**
 * Children act within these scopes, so no other recovery can start between two layers. A recovery of named namespaces
 * leases only those.
 */
function scopesOf({ layers, namespaces }: ClusterPlanData): readonly string[] {
  const ofAll = layers.some(({ layer }) => layer === 'control-plane' || layer === 'nodes');
  return ofAll || layers.some(hasEvacuation) || namespaces === null
    ? ['']
    : namespaces.map((name) => `namespaces/${name}`);
}

/** Layers that the operator left out are left out of the outcome check too. */
function getOutcomeScope({ layers, namespaces, pvcs }: ClusterRecoveryInput, facts: ClusterFacts): OutcomeScope {
  const includes = (layer: Layer) => layers?.includes(layer) ?? true;
  const { failingBefore } = facts;
  const scope = { namespaces: namespaces ?? null, ...(pvcs && { pvcs }), ...(failingBefore && { failingBefore }) };
  if (includes('applications')) return { ...scope, criticalNamespaces: facts.criticalNamespaces ?? [] };
  return includes('data') ? scope : { ...scope, infrastructureOnly: true };
}
