import type { RefusalCode } from '../../errors/codes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf } from '../../lib/objects.ts';
import { workflowAnnotation } from '../kubernetes/api/annotations.ts';
import { explainGroupFailure } from '../kubernetes/api/discovery.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { parseSelector, selects } from '../kubernetes/api/label-selector.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import type { KubernetesObject } from '../kubernetes/api/port.ts';
import type { PlanDependencies } from '../restore/archive/dependencies.ts';
import type { PlannedObject } from '../restore/core/contract.ts';
import { LiveKinds, resourceOf } from '../restore/core/live-kinds.ts';
import { summarize } from '../restore/core/saved-objects.ts';
import { storeList } from '../restore/core/stored-list.ts';
import type { MismatchedClaim } from '../restore/core/volume-data-contract.ts';
import { defaultNamespaceObjects, readNamespaceStates } from '../restore/plan/namespaces.ts';
import { countExpected } from '../restore/verify/readiness.ts';
import { isRetained } from '../restore/volumes/lineage.ts';
import type { Artifact } from './artifacts.ts';
import { claims } from './artifacts.ts';
import { choosePoint, type RestorePointChoice } from './choose-point.ts';
import type { KastenPlan, KastenSurvey, KastenSurveyInput, NeighbourPoint, SkippedPoint } from './contract.ts';
import { actionKinds, kastenKinds } from './kinds.ts';

/** Maximum number of skipped restore points to report. */
const maxNamed = 20;

/**
 * Plans a K10 restore object by object. Returns a refusal instead of throwing, because Velero may still be able to
 * restore.
 */
export async function surveyRestore(deps: PlanDependencies, input: KastenSurveyInput): Promise<KastenSurvey> {
  try {
    return await survey(deps, input);
  } catch (error) {
    if (!(error instanceof RekindleError) || !/^restorepoint/i.test(String(error.details.target))) throw error;
    if (error.code === 'forbidden') {
      // The API server authorizes first, so a kind that does not exist is also forbidden.
      const live = await LiveKinds.of(deps.clusters.cluster(input.cluster), deps.pace.signal());
      const contents = resourceOf(kastenKinds.restorePointContent);
      const installed = (live.kind(contents) ?? live.silence(contents)) !== null;
      return installed ? buildRefusal('kasten-not-allowed', error.message) : notInstalled(input);
    }
    if (explainGroupFailure(kastenKinds.restorePoint.apiVersion, error) === null) throw error;
    return buildRefusal('kasten-down', `the K10 API in ${input.cluster} is unavailable (HTTP ${error.details.status})`);
  }
}

async function survey(deps: PlanDependencies, input: KastenSurveyInput): Promise<KastenSurvey> {
  const cluster = deps.clusters.cluster(input.cluster);
  const signal = deps.pace.signal();
  if (!(await cluster.serves(kastenKinds.restorePointContent, signal))) return notInstalled(input);
  const live = await LiveKinds.of(cluster, signal);
  const search = { cluster, signal, input, select: (all: readonly Artifact[]) => selectArtifacts(all, input, live) };
  const chosen: RestorePointChoice[] = [];
  const passed: SkippedPoint[] = [];
  const neighbours: NeighbourPoint[] = [];
  let refusal: readonly [RefusalCode, string] | undefined;
  for (const namespace of new Set(input.namespaces)) {
    const found = await choosePoint(search, namespace);
    passed.push(...found.passedOver);
    neighbours.push(...found.neighbours);
    if (found.chosen === null) refusal ??= explainNoRestorePoint(input.backup, namespace, found.passedOver);
    else chosen.push(found.chosen);
  }
  const points = chosen.map(({ point }) => point);
  const around = input.asOf === undefined ? {} : { neighbours: neighbours.slice(0, maxNamed) };
  if (refusal !== undefined) {
    const why =
      'K10 cannot restore all requested namespaces. To use this restore point, restore its namespace separately';
    const unused = points.map(({ name, takenAt }): SkippedPoint => ({ name, takenAt, code: 'no-backup', why }));
    return { ...buildRefusal(...refusal, [...passed, ...unused]), ...around };
  }
  const objects: PlannedObject[] = [];
  for (const { point, artifacts } of chosen)
    for (const artifact of artifacts) objects.push(await planArtifact(live, point, artifact));
  const mismatched = await findMismatchedClaims(live, chosen);
  const retained = await findRetainedVolumes(live, chosen, objects);
  const existingClaims = objects
    .flatMap(({ resource, action, namespace, name }) =>
      resource === claims && action === 'keep' ? `${namespace}/${name}` : [],
    )
    .slice(0, maxListed);
  return {
    ...around,
    ...(input.asOf !== undefined && { existingClaims }),
    ...(retained.length > 0 && { retained }),
    ...(mismatched.length > 0 && { mismatched }),
    ...{ kind: 'planned', points, passedOver: passed.slice(0, maxNamed), ...summarize(objects) },
    list: await storeList(deps.regions, input.lists, input, 'plan', objects),
    namespaces: (await readNamespaceStates(deps, input, objects, [])).states,
    expected: countExpected(objects),
  };
}

function notInstalled({ cluster }: KastenSurveyInput): KastenSurvey {
  return buildRefusal('kasten-not-installed', `${cluster} does not serve the Kasten K10 API`);
}

function explainNoRestorePoint(
  backup: string,
  namespace: string,
  passed: readonly SkippedPoint[],
): readonly [RefusalCode, string] {
  const [first] = passed;
  if (first === undefined)
    return [
      'no-backup',
      `K10 has no restore point ${backup === 'latest' ? '' : `${backup} `}for namespace ${namespace}`,
    ];
  const reasons = passed.slice(0, 3).map(({ name, why }) => `${name}: ${why}`);
  return [first.code, `K10 has no usable restore point for namespace ${namespace}: ${reasons.join('; ')}`];
}

function buildRefusal(code: RefusalCode, message: string, passed: readonly SkippedPoint[] = []): KastenSurvey {
  return { kind: 'refused', code, message, passedOver: passed.slice(0, maxNamed) };
}

/** Filters artifacts by kind and label. Cluster-scoped ones, such as StorageClasses, are never restored. */
function selectArtifacts(all: readonly Artifact[], { resources, selector }: KastenSurveyInput, live: LiveKinds) {
  const kinds = resources?.flatMap((word) => [word, ...live.namesOf(word)]);
  const labelSelector = selector === null ? null : parseSelector(selector);
  if (selector !== null && labelSelector === null) {
    throw new RekindleError(
      'invalid-input',
      `selector: expected a label selector such as tier=frontend, got "${selector}"`,
    );
  }
  const wanted = all.filter(({ resource, name, labels }) => {
    if (live.kind(resource)?.namespaced === false || kinds?.includes(resource) === false) return false;
    if (labelSelector === null) return true;
    if (labels !== null) return selects(labelSelector, labels);
    throw new RekindleError(
      'option-not-supported',
      `\`selector\` cannot be used: K10 does not return the labels of ${resource} ${name}`,
    );
  });
  if (wanted.every(isOfEveryNamespace)) throw new RekindleError('nothing-selected', 'it contains no selected object');
  return wanted;
}

function isOfEveryNamespace({ resource, name }: Artifact): boolean {
  return defaultNamespaceObjects.has(`${resource} ${name}`);
}

async function planArtifact(
  live: LiveKinds,
  { from, target }: RestorePointChoice['point'],
  artifact: Artifact,
): Promise<PlannedObject> {
  const { resource, name } = artifact;
  const kind = live.kind(resource);
  const object = { resource, kind: kind?.kind ?? resource, from, namespace: target, name };
  if (isOfEveryNamespace(artifact)) return { ...object, action: 'leave', why: 'Kubernetes creates it automatically' };
  const exists = (await live.find(resource, target, name)) !== null;
  if (kind === null || live.silence(resource) !== null) return { ...object, action: 'unserved' };
  return { ...object, action: exists ? 'keep' : 'create' };
}

const maxListed = 50;

async function findMismatchedClaims(
  live: LiveKinds,
  chosen: readonly RestorePointChoice[],
): Promise<MismatchedClaim[]> {
  const mismatched: MismatchedClaim[] = [];
  for (const { point, artifacts } of chosen) {
    let actions: readonly KubernetesObject[] | undefined;
    for (const artifact of artifacts.filter(({ resource }) => resource === claims)) {
      const claim = await live.find(claims, point.target, artifact.name);
      if (claim === null || isSavedClaim(claim, artifact, point)) continue;
      if (claim.metadata.annotations?.[workflowAnnotation]?.startsWith('volume-rebind/')) continue;
      actions ??= await live.list(actionKinds.restore, { namespace: point.target });
      if (actions.some((action) => wasCreatedDuring(claim, action))) continue;
      mismatched.push({
        claim: `${point.target}/${artifact.name}`,
        detail: `is not the PVC that restore point ${point.name} saved, and no RestoreAction in the namespace created it`,
        remedy: point.from === point.target ? 'rebind' : 'none',
      });
    }
  }
  return mismatched.slice(0, maxListed);
}

/** K10 always provisions a new volume, and would ignore these newer ones. */
async function findRetainedVolumes(
  live: LiveKinds,
  chosen: readonly RestorePointChoice[],
  planArtifact: readonly PlannedObject[],
): Promise<NonNullable<KastenPlan['retained']>> {
  const missing = planArtifact.filter(
    (one) => one.resource === claims && one.action === 'create' && one.from === one.namespace,
  );
  if (missing.length === 0) return [];
  const volumes = (await live.list(kinds.volume, {})) as readonly PersistentVolume[];
  const released = volumes.filter((volume) => isRetained(volume) && volume.status?.phase === 'Released');
  const retained = missing.flatMap(({ namespace, name }) => {
    const { artifacts = [] } = chosen.find(({ point }) => point.target === namespace) ?? {};
    const { uid, volumeName } = artifacts.find((one) => one.resource === claims && one.name === name)?.identity ?? {};
    return released
      .filter(({ spec: { claimRef } }) => claimRef?.namespace === namespace && claimRef.name === name)
      .filter(({ metadata, spec }) => !uid || spec.claimRef?.uid === uid || metadata.name === volumeName)
      .map(({ metadata }) => ({ claim: `${namespace}/${name}`, volumeName: metadata.name }));
  });
  return retained.slice(0, maxListed);
}

function isSavedClaim(
  { metadata, spec }: KubernetesObject,
  { identity }: Artifact,
  point: RestorePointChoice['point'],
): boolean {
  const { uid, volumeName } = identity ?? {};
  if (volumeName && volumeName === fieldsOf(spec).volumeName) return true;
  if (uid) return uid === metadata.uid;
  return point.from === point.target && !(Date.parse(metadata.creationTimestamp ?? '') > Date.parse(point.takenAt));
}

/** An action that excluded the PVC by name, as ours do with existing ones, did not create it. */
function wasCreatedDuring(
  { metadata: claim }: KubernetesObject,
  { metadata, spec, status }: KubernetesObject,
): boolean {
  const { state, endTime } = fieldsOf(status);
  const { excludeResources } = fieldsOf(fieldsOf(spec).filters);
  const isExcluded = objectsOf(excludeResources).some(
    ({ resource, name }) => resource === claims && name === claim.name,
  );
  const seconds = (time: unknown) => Math.floor(Date.parse(String(time)) / 1000);
  const created = seconds(claim.creationTimestamp);
  return (
    state === 'Complete' &&
    !isExcluded &&
    created >= seconds(metadata.creationTimestamp) &&
    !(created > seconds(endTime))
  );
}
