import type { ControlPlane } from '../../../activities/etcd/cluster/contract.ts';
import type { ImpairedZones, LossActivities, Losses } from '../../../activities/kubernetes/lost-volumes/contract.ts';
import { type CriticalNamespaces, listRecoverableNamespaces } from '../../../contracts/critical-namespaces.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { findFailingWorkloads } from '../../engine/outcome.ts';
import { reading } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { readControlPlane } from '../../shared/etcd/proxies.ts';
import { previewChildAsOf } from './as-of.ts';
import {
  type ChildSpec,
  maxConcurrentPreviews,
  previewChild,
  startOf,
  unlistedRank,
  withInitializationRate,
} from './children.ts';
import { type ClusterRecoveryInput, type Layer, layers } from './contract.ts';
import type { ChildPreview, ClusterFacts, LayerAssessment } from './model.ts';
import { layerNames } from './model.ts';
import { placeTogether } from './placement.ts';

export const { findImpairedZones, findLosses } = proxyReads<LossActivities>(reading);

/** Up to this many volumes are previewed again after the approval, so that one question covers any changes. */
const maxReassessedVolumes = 10;

/** The limit of the outcome check's input. */
const maxFailing = 500;

/** Previews the control-plane layer, which needs the host agents. */
export async function assessHosts(
  { input }: Admitted<ClusterRecoveryInput>,
  context: ScenarioContext,
): Promise<ClusterFacts> {
  const layer = 'control-plane';
  if (input.layers?.includes(layer) === false) return { layers: [] };
  return { layers: [{ layer, kind: 'seen', parts: await assessLayer({ layer, scope: input }, context) }] };
}

/** Previews one layer. It is a planner for every layer but the control plane. */
export async function assessLayer(
  { layer, scope }: { readonly layer: Layer; readonly scope: AssessmentScope },
  context: ScenarioContext,
): Promise<readonly ChildPreview[]> {
  return previewLayer(layer, await createLayerContext(scope, context), context);
}

/**
 * Previews each other layer's scenario, bottom layer first. If the control plane must be restored, the state of the upper
 * layers is unknown, so they are planned afterwards.
 */
export async function assess(
  { input }: Admitted<ClusterRecoveryInput>,
  context: ScenarioContext,
  approved?: ClusterFacts,
  fromHosts?: ClusterFacts,
): Promise<ClusterFacts> {
  const seen: LayerAssessment[] = [...(fromHosts?.layers ?? [])];
  const ground = await createLayerContext(input, context);
  const reachable = listParts(seen).every(({ foreseen }) => foreseen.kind === 'nothing-to-do');
  for (const layer of layers.filter((one) => one !== 'control-plane' && (input.layers?.includes(one) ?? true))) {
    if (!reachable) {
      seen.push({ layer, kind: 'later' });
      continue;
    }
    const parts = await previewLayer(layer, ground, context, findReusable(layer, seen, approved));
    seen.push({ layer, kind: 'seen', parts });
  }
  const criticalNamespaces = listCritical(ground.controlPlane, input.namespaces);
  const isEvacuating = seen.some(
    (one) => one.kind === 'seen' && one.parts.some(({ part }) => part.slug === 'zone-evacuation'),
  );
  // If nothing is lost, a recent failure may be the reason for this run.
  const age = listParts(seen).some(({ foreseen }) => foreseen.kind === 'planned') ? 'never-worked' : 'old';
  const search = { cluster: input.cluster, namespaces: input.namespaces ?? null, criticalNamespaces, age } as const;
  const inBackups = listParts(seen).flatMap(({ part, foreseen }) =>
    part.slug === 'namespace-restore' && foreseen.kind === 'planned' ? (foreseen.failingBefore ?? []) : [],
  );
  const failingBefore = [
    ...inBackups,
    ...(reachable ? await findFailingWorkloads({ ...search, region: context.settings.region }) : []),
  ].slice(0, maxFailing);
  const replacesNodes = listParts(seen).some(
    ({ part, foreseen }) => part.slug === 'node-replacement' && foreseen.kind === 'planned',
  );
  const { atRisk } = replacesNodes && input.layers?.includes('data') !== false ? await ground.impairedZones() : {};
  const { listProblem, recordProblem } = ground.controlPlane;
  const selectionProblem = listProblem ?? recordProblem;
  const unnamed = listUnnamedRestores(ground, listParts(seen));
  return {
    layers: seen,
    ...(selectionProblem !== undefined && { selectionProblem }),
    ...(unnamed.length > 0 && { unnamed }),
    ...(atRisk && { zonesAtRisk: atRisk }),
    criticalNamespaces,
    ...(failingBefore.length > 0 && { failingBefore }),
    ...(isEvacuating && { impaired: await ground.impairedZones() }),
  };
}

/** The deleted namespaces that only a pattern or label selects. Without a name, the deletion may have been intended. */
function listUnnamedRestores({ controlPlane, namespaces }: LayerContext, parts: readonly ChildPreview[]): string[] {
  const restored = parts.flatMap(({ part, foreseen }) =>
    part.slug === 'namespace-restore' && foreseen.kind === 'planned' ? (part.input.namespaces ?? []) : [],
  );
  const deleted = (controlPlane.deletedNamespaces ?? []).map(({ name }) => name);
  return deleted.filter((name) => restored.includes(name) && !namespaces?.includes(name));
}

/**
 * The approved plans of many volumes. Each is confirmed before its child starts, which asks if its hash has changed, so a second preview would only delay all of
 * them. Damage in a lower layer can change every plan, and one question is then better than many.
 */
function findReusable(
  layer: Layer,
  below: readonly LayerAssessment[],
  approved?: ClusterFacts,
): readonly ChildPreview[] {
  if (layer !== 'data' || approved === undefined) return [];
  const lower = listParts([...below, ...approved.layers.slice(0, below.length)]);
  const parts = listParts(approved.layers.filter((one) => one.layer === layer));
  const isReusable =
    parts.length > maxReassessedVolumes &&
    parts.every(({ foreseen }) => foreseen.kind === 'planned') &&
    lower.every(({ foreseen }) => foreseen.kind === 'nothing-to-do');
  return isReusable ? parts : [];
}

function listParts(all: readonly LayerAssessment[]): readonly ChildPreview[] {
  return all.flatMap((one) => (one.kind === 'seen' ? one.parts : []));
}

/** The cluster and namespaces to assess. */
export type AssessmentScope = Pick<ClusterRecoveryInput, 'cluster' | 'namespaces' | 'pvcs' | 'layers' | 'asOf'>;

/** Shared by the layers of one assessment. */
export interface LayerContext extends AssessmentScope {
  readonly controlPlane: Pick<ControlPlane, 'kind'> & CriticalNamespaces;
  /** Queried once, on first use. */
  losses(): Promise<Losses>;
  /** Queried once, on first use. */
  impairedZones(): Promise<ImpairedZones>;
}

export async function createLayerContext(
  scope: AssessmentScope,
  { settings: { region } }: ScenarioContext,
): Promise<LayerContext> {
  const { cluster, namespaces } = scope;
  const controlPlane = await readControlPlane({ cluster });
  const search = { cluster, region, namespaces: listCritical(controlPlane, namespaces) };
  let impaired: Promise<ImpairedZones> | undefined;
  const impairedZones = () => {
    impaired ??= findImpairedZones({ cluster, region });
    return impaired;
  };
  let found: Promise<Losses> | undefined;
  const losses = () => {
    found ??= impairedZones().then(({ zones }) =>
      findLosses({ ...search, ...(zones.length > 0 && { skipZones: zones.map(({ zone }) => zone) }) }),
    );
    return found;
  };
  return { ...scope, controlPlane, losses, impairedZones };
}

function listCritical(critical: CriticalNamespaces, only: AssessmentScope['namespaces']): readonly string[] {
  return listRecoverableNamespaces(critical)
    .map(({ name }) => name)
    .filter((name) => only?.includes(name) ?? true);
}

/** Previews the child recoveries that the layer needs now. Returns `approved` if it has exactly those. */
export async function previewLayer(
  layer: Layer,
  ground: LayerContext,
  context: ScenarioContext,
  approved: readonly ChildPreview[] = [],
): Promise<readonly ChildPreview[]> {
  context.report(`Assessing the ${layerNames[layer]}`);
  const parts = (await listCandidateChildren(layer, ground)).map((part) =>
    withInitializationRate(part, context.settings),
  );
  const listIds = (some: readonly ChildSpec[]) => some.map((part) => startOf(part).workflowId).join();
  if (listIds(approved.map(({ part }) => part)) === listIds(parts)) return approved;
  const { asOf } = ground;
  const preview =
    asOf === undefined
      ? async (part: ChildSpec) => ({ part, foreseen: await previewChild(part, context) })
      : (part: ChildSpec) => previewChildAsOf(part, asOf, context);
  const seen: ChildPreview[] = [];
  for (let from = 0; from < parts.length; from += maxConcurrentPreviews) {
    const some = parts.slice(from, from + maxConcurrentPreviews);
    seen.push(...(await Promise.all(some.map(preview))));
  }
  return layer === 'data' ? placeTogether(seen, context) : seen;
}

/** The candidate child recoveries. Each one's assessment decides whether it is needed. */
export async function listCandidateChildren(layer: Layer, ground: LayerContext): Promise<readonly ChildSpec[]> {
  const { cluster, controlPlane, losses } = ground;
  switch (layer) {
    case 'control-plane':
      // AWS manages the EKS control plane.
      return controlPlane.kind === 'eks' ? [] : [{ slug: 'etcd-restore', rank: 0, input: { cluster } }];
    case 'nodes': {
      const { zones, notReadyElsewhere } = await ground.impairedZones();
      // node-replacement never terminates an instance that EC2 does not return.
      const canReplace =
        zones.length === 0 || (notReadyElsewhere > 0 && !zones.some(({ hasVisibleInstances }) => hasVisibleInstances));
      const replacement = { slug: 'node-replacement', rank: zones.length, input: { cluster } } as const;
      return [...(await listEvacuations(ground)), ...(canReplace ? [replacement] : [])];
    }
    case 'data': {
      const rebinds = (await listCandidatePvcs(ground)).map(
        ({ namespace, name: pvc }): ChildSpec => ({
          slug: 'volume-rebind',
          rank: rankOf(namespace, controlPlane),
          input: { cluster, namespace, pvc },
        }),
      );
      // Without the nodes layer, this layer evacuates a zone that has PVCs in scope.
      return ground.layers?.includes('nodes') === false ? [...(await listEvacuations(ground)), ...rebinds] : rebinds;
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

/** A named PVC is assessed even if it does not look lost, so that a wrong name is refused. An evacuation moves those of an impaired zone. */
async function listCandidatePvcs({
  namespaces,
  pvcs,
  losses,
  impairedZones,
}: LayerContext): Promise<{ namespace: string; name: string }[]> {
  if (pvcs === undefined)
    return (await losses()).claims.filter(({ namespace }) => namespaces?.includes(namespace) ?? true);
  const [namespace = ''] = namespaces ?? [];
  const evacuated = (await impairedZones()).zones.flatMap(({ claims }) => claims);
  return pvcs.filter((name) => !evacuated.includes(`${namespace}/${name}`)).map((name) => ({ namespace, name }));
}

/** One for each impaired zone, in sequence and before the other children. PVCs outside the input's scope stay in the zone. */
async function listEvacuations({
  cluster,
  namespaces,
  pvcs,
  layers,
  impairedZones,
}: LayerContext): Promise<ChildSpec[]> {
  const includes = (layer: Layer) => layers?.includes(layer) ?? true;
  const isInScope = (pvc: string): boolean => {
    const [namespace = '', name = ''] = pvc.split('/');
    return includes('data') && (namespaces?.includes(namespace) ?? true) && (pvcs?.includes(name) ?? true);
  };
  const { zones } = await impairedZones();
  return zones
    .filter(({ claims }) => includes('nodes') || claims.some(isInScope))
    .map(({ zone, claims }, index) => {
      const skipPvcs = claims.filter((pvc) => !isInScope(pvc));
      const input = { cluster, zone, ...(skipPvcs.length > 0 && { skipPvcs }) };
      return { slug: 'zone-evacuation', rank: index - zones.length, input };
    });
}

/** The namespace's priority in the inventory. Unlisted namespaces come last. */
function rankOf(namespace: string, critical: CriticalNamespaces): number {
  return listRecoverableNamespaces(critical).find(({ name }) => name === namespace)?.priority ?? unlistedRank;
}
