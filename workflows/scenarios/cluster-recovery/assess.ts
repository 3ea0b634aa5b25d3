import { proxyActivities } from '@temporalio/workflow';
import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import type { LossActivities, Losses } from '../../../activities/kubernetes/lost-volumes/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { reading } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { readControlPlane } from '../../shared/etcd/proxies.ts';
import { type ClusterRecoveryInput, type Layer, layers } from './contract.ts';
import type { ClusterFacts, SeenLayer, SeenPart } from './model.ts';
import { words } from './model.ts';
import { foreseePart, type Part } from './parts.ts';

const { findLosses } = proxyActivities<LossActivities>(reading);

/** What one look asks at most of the cluster and of AWS at the same time. */
const sideBySide = 10;

/**
 * Each layer by the assessment and the decision of the scenario that recovers it, from the ground up. Once the control plane has to be
 * brought back, nobody can say what the layers above it will look like: they are planned when it is there.
 */
export async function assess(
  { input }: Admitted<ClusterRecoveryInput>,
  context: ScenarioContext,
): Promise<ClusterFacts> {
  const seen: SeenLayer[] = [];
  const ground = await groundOf(input, context);
  let reachable = true;
  for (const layer of layers.filter((one) => input.layers?.includes(one) ?? true)) {
    if (!reachable) {
      seen.push({ layer, kind: 'later' });
      continue;
    }
    const parts = await see(layer, ground, context);
    seen.push({ layer, kind: 'seen', parts });
    reachable = layer !== 'control-plane' || parts.every(({ foreseen }) => foreseen.kind === 'nothing-to-do');
  }
  return { layers: seen, criticalNamespaces: listCritical(ground.controlPlane, input.namespaces) };
}

/** Whose losses are looked for. */
export type Asked = Pick<ClusterRecoveryInput, 'cluster' | 'namespaces'>;

/** What the layers of one look have in common. */
export interface Ground extends Asked {
  readonly controlPlane: Pick<ControlPlane, 'kind' | 'criticalNamespaces'>;
  /** Asked once, when the first layer wants to know. */
  losses(): Promise<Losses>;
}

export async function groundOf(
  { cluster, namespaces }: Asked,
  { settings: { region } }: ScenarioContext,
): Promise<Ground> {
  const controlPlane = await readControlPlane({ cluster });
  const search = { cluster, region, namespaces: listCritical(controlPlane, namespaces) };
  let found: Promise<Losses> | undefined;
  const losses = () => {
    found ??= findLosses(search);
    return found;
  };
  return { cluster, ...(namespaces !== undefined && { namespaces }), controlPlane, losses };
}

function listCritical({ criticalNamespaces }: Ground['controlPlane'], only: Asked['namespaces']): readonly string[] {
  return criticalNamespaces.map(({ name }) => name).filter((name) => only?.includes(name) ?? true);
}

/** What the layer needs now: asked again for layers that could not be asked before. */
export async function see(layer: Layer, ground: Ground, context: ScenarioContext): Promise<readonly SeenPart[]> {
  context.report(`Looking at the ${words[layer]}`);
  const parts = await partsOf(layer, ground);
  const seen: SeenPart[] = [];
  for (let from = 0; from < parts.length; from += sideBySide) {
    const some = parts.slice(from, from + sideBySide);
    seen.push(...(await Promise.all(some.map(async (part) => ({ part, foreseen: await foreseePart(part, context) })))));
  }
  return seen;
}

/** The recoveries that may be needed; each finds out by itself whether it is. */
export async function partsOf(
  layer: Layer,
  { cluster, namespaces: only, controlPlane, losses }: Ground,
): Promise<readonly Part[]> {
  switch (layer) {
    case 'control-plane':
      // EKS recovers its own.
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

/** The inventory's priority; namespaces that it does not name come after all that it does. */
function rankOf(namespace: string, { criticalNamespaces }: Pick<ControlPlane, 'criticalNamespaces'>): number {
  return criticalNamespaces.find(({ name }) => name === namespace)?.priority ?? Number.MAX_SAFE_INTEGER;
}
