import { proxyActivities } from '@temporalio/workflow';
import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import type { LossActivities, Losses } from '../../../activities/kubernetes/lost-volumes/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { reading } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { readControlPlane } from '../../shared/etcd/proxies.ts';
import { type ChildSpec, previewChild } from './children.ts';
import { type ClusterRecoveryInput, type Layer, layers } from './contract.ts';
import type { ChildPreview, ClusterFacts, LayerAssessment } from './model.ts';
import { layerNames } from './model.ts';

const { findLosses } = proxyActivities<LossActivities>(reading);

/** The maximum number of concurrent plan previews. */
const maxConcurrentPreviews = 10;

/**
 * Previews each layer's scenario, bottom layer first. If the control plane must be restored, the state of the upper
 * layers is unknown, so they are planned afterwards.
 */
export async function assess(
  { input }: Admitted<ClusterRecoveryInput>,
  context: ScenarioContext,
): Promise<ClusterFacts> {
  const seen: LayerAssessment[] = [];
  const ground = await createLayerContext(input, context);
  let reachable = true;
  for (const layer of layers.filter((one) => input.layers?.includes(one) ?? true)) {
    if (!reachable) {
      seen.push({ layer, kind: 'later' });
      continue;
    }
    const parts = await previewLayer(layer, ground, context);
    seen.push({ layer, kind: 'seen', parts });
    reachable = layer !== 'control-plane' || parts.every(({ foreseen }) => foreseen.kind === 'nothing-to-do');
  }
  return { layers: seen, criticalNamespaces: listCritical(ground.controlPlane, input.namespaces) };
}

/** The cluster and namespaces to assess. */
export type AssessmentScope = Pick<ClusterRecoveryInput, 'cluster' | 'namespaces'>;

/** Shared by the layers of one assessment. */
export interface LayerContext extends AssessmentScope {
  readonly controlPlane: Pick<ControlPlane, 'kind' | 'criticalNamespaces'>;
  /** Queried once, on first use. */
  losses(): Promise<Losses>;
}

export async function createLayerContext(
  { cluster, namespaces }: AssessmentScope,
  { settings: { region } }: ScenarioContext,
): Promise<LayerContext> {
  const controlPlane = await readControlPlane({ cluster });
  const search = { cluster, region, namespaces: listCritical(controlPlane, namespaces) };
  let found: Promise<Losses> | undefined;
  const losses = () => {
    found ??= findLosses(search);
    return found;
  };
  return { cluster, ...(namespaces !== undefined && { namespaces }), controlPlane, losses };
}

function listCritical(
  { criticalNamespaces }: LayerContext['controlPlane'],
  only: AssessmentScope['namespaces'],
): readonly string[] {
  return criticalNamespaces.map(({ name }) => name).filter((name) => only?.includes(name) ?? true);
}

/** Previews the child recoveries that the layer needs now. */
export async function previewLayer(
  layer: Layer,
  ground: LayerContext,
  context: ScenarioContext,
): Promise<readonly ChildPreview[]> {
  context.report(`Assessing the ${layerNames[layer]}`);
  const parts = await listCandidateChildren(layer, ground);
  const seen: ChildPreview[] = [];
  for (let from = 0; from < parts.length; from += maxConcurrentPreviews) {
    const some = parts.slice(from, from + maxConcurrentPreviews);
    seen.push(
      ...(await Promise.all(some.map(async (part) => ({ part, foreseen: await previewChild(part, context) })))),
    );
  }
  return seen;
}

/** The candidate child recoveries. Each one's assessment decides whether it is needed. */
export async function listCandidateChildren(
  layer: Layer,
  { cluster, namespaces: only, controlPlane, losses }: LayerContext,
): Promise<readonly ChildSpec[]> {
  switch (layer) {
    case 'control-plane':
      // AWS manages the EKS control plane.
      return controlPlane.kind === 'eks' ? [] : [{ slug: 'etcd-restore', rank: 0, input: { cluster } }];
    case 'nodes':
      return [{ slug: 'node-replacement', rank: 0, input: { cluster } }];
    case 'data': {
      const { claims } = await losses();
      return claims
        .filter(({ namespace }) => only?.includes(namespace) ?? true)
        .map(({ namespace, name: pvc }) => ({
          slug: 'volume-rebind',
          rank: rankOf(namespace, controlPlane),
          input: { cluster, namespace, pvc },
        }));
    }
    case 'applications': {
      const { namespaces } = await losses();
      const ranks = [...new Set(namespaces.map((name) => rankOf(name, controlPlane)))].sort((a, b) => a - b);
      return ranks.map((rank) => ({
        slug: 'namespace-restore',
        rank,
        input: {
          cluster,
          backup: 'latest',
          namespaces: namespaces.filter((name) => rankOf(name, controlPlane) === rank),
        },
      }));
    }
  }
}

/** The namespace's priority in the inventory. Unlisted namespaces come last. */
function rankOf(namespace: string, { criticalNamespaces }: Pick<ControlPlane, 'criticalNamespaces'>): number {
  return criticalNamespaces.find(({ name }) => name === namespace)?.priority ?? Number.MAX_SAFE_INTEGER;
}
