import type { ZoneFit } from '../../../contracts/choose-zone.ts';
import { getAttributesClassName } from '../../../contracts/ebs-volume-types.ts';
import { explainSelfReplication, selfReplicatingAnnotation } from '../../../contracts/operators/self-replicating.ts';
import { builtInOperators, type OperatorRow } from '../../../contracts/operators/table.ts';
import { selectVolumes } from '../../../contracts/restore-points/select.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { Kind } from '../api/kinds.ts';
import { kinds } from '../api/kinds.ts';
import type {
  Event,
  Node,
  NodeSelectorTerm,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodTemplate,
  StorageClass,
  VolumeAttachment,
  Workload,
} from '../api/objects.ts';
import { listPvcNames } from '../api/objects.ts';
import { OptionalLists } from '../api/permissions.ts';
import type { KubernetesObject, KubernetesPort } from '../api/port.ts';
import { type NodeCloud, type Occupants, readOccupants } from '../scheduler/node-supply.ts';
import { getCsiDriver } from '../scheduler/occupancy.ts';
import { type PendingPod, Placer } from '../scheduler/placer.ts';
import type { NamespaceContents } from '../workloads/consumers.ts';
import { consumersOf, type PlainConsumer } from '../workloads/consumers.ts';
import type { BoundPeer, Consumer, PeerGroup } from '../workloads/contract.ts';
import { detectDatabase } from '../workloads/database-detection.ts';
import { listManualSteps } from '../workloads/manual-steps.ts';
import { readOperator, summarizeOperator } from '../workloads/operators.ts';
import { PeerIndex } from '../workloads/peers.ts';
import { listSecretsOfPvc } from '../workloads/pod-sources.ts';
import { listReadOnlyClaims, otherClaimsOf, podUsesClaim, templateOf } from '../workloads/workload-reference.ts';
import type { AttachmentState, ClaimFacts, ReadClaimFactsInput } from './contract.ts';
import {
  claimState,
  getEbsVolumeId,
  listAttributesClasses,
  listClaimsAndVolumes,
  storageClassState,
  toPvCandidates,
  volumeState,
  zoneOfVolume,
} from './volume-state.ts';

const defaultClassAnnotation = 'storageclass.kubernetes.io/is-default-class';

/**
 * Reads a PVC and everything related to it. The reads are not atomic, so each object is read before those that it
 * references: an object created meanwhile is never mistaken for a lost one.
 */
export async function readClaimFacts(
  port: KubernetesPort,
  { namespace, claim: name, volumeId, targetZone, batch = [], storageClassName }: ReadClaimFactsInput,
  signal: AbortSignal,
  operators: readonly OperatorRow[] = builtInOperators,
  cloud?: NodeCloud,
): Promise<ClaimFacts> {
  const optional = new OptionalLists(port, signal);
  const [found, { claims, volumes }, classes, nodes, attachments, drivers, events, contents] = await Promise.all([
    port.read(kinds.namespace, { name: namespace }, signal),
    listClaimsAndVolumes(port, { namespace }, signal),
    port.list<StorageClass>(kinds.storageClass, {}, signal),
    port.list<Node>(kinds.node, {}, signal),
    port.list<VolumeAttachment>(kinds.attachment, {}, signal),
    port.list(kinds.csiDriver, {}, signal),
    port.list<Event>(kinds.event, { namespace, fieldSelector: 'type=Warning' }, signal),
    readNamespaceContents(port, namespace, signal, optional),
  ]);
  const claim = claims.find(({ metadata }) => metadata.name === name) ?? null;
  const former = toPvCandidates(
    claim ? [] : volumes.filter(({ spec }) => spec.claimRef?.namespace === namespace && spec.claimRef.name === name),
  ).map(({ pv: _pv, ...candidate }) => candidate);
  const last = former.find((one) => one.volume === volumeId) ?? selectVolumes({ candidates: former }).chosen;
  const otherPvs = former.filter((one) => one.volume !== last?.volume);
  const volume = volumes.find(({ metadata }) => metadata.name === (claim?.spec.volumeName ?? last?.id)) ?? null;
  const operator = await readOperator(port, operators, { namespace, pvc: name }, { ...contents, claim }, signal);
  const consumers = consumersOf(name, { ...contents, claim, operator });
  const selfReplicating = explainReplication(claim, consumers, claims);
  const isStandalone = claim?.metadata.annotations?.[selfReplicatingAnnotation] === 'false';
  const group = isStandalone ? null : new PeerIndex(contents.workloads).find(name);
  const manualSteps = consumers.flatMap(({ object }) => listManualSteps(object as Workload, 'one', namespace));
  const secrets = listSecretsOfPvc([...contents.workloads, ...contents.pods], name);
  const className =
    claim?.spec.storageClassName ?? volume?.spec.storageClassName ?? storageClassName ?? templateClass(consumers);
  const storageClass =
    classes.find(({ metadata }) => metadata.name === className) ??
    (className === undefined ? classes.find(isDefaultClass) : undefined);
  // A saved definition may name a class as well.
  const mayHaveClass = claim === null || volume === null || [claim, volume].some(getAttributesClassName);
  const kept = claims.filter(({ metadata }) => !batch.includes(metadata.name));
  const placed = placedPods(name, consumers, kept, volumes);
  const isOther = ({ metadata, spec }: Pod): boolean => metadata.namespace !== namespace || !podUsesClaim(spec, name);
  const driver = volume === null ? storageClass?.provisioner : getCsiDriver(volume);
  const listFits = (cluster: Occupants): ZoneFit[] =>
    new Placer({ ...cluster, pods: cluster.pods.filter(isOther) }, volumes).listZoneFits({
      pods: placed,
      drivers: driver ? [driver] : [],
    });
  const zones = listFits({ nodes, pods: contents.pods });
  const home = volume && zoneOfVolume(volume);
  const fitsAtHome =
    volume !== null && (home === null || zones.some(({ zone, fittingNodes }) => zone === home && fittingNodes > 0));
  const isUnscheduled = contents.pods.some((pod) => !isOther(pod) && !pod.spec.nodeName);
  // Otherwise all pods of the cluster must be read.
  const stays = placed.length === 0 ? zones.length > 0 : fitsAtHome && !isUnscheduled && (targetZone ?? home) === home;
  return {
    ...(mayHaveClass && { attributesClasses: await listAttributesClasses(port, signal) }),
    namespaceFound: found !== null,
    claim: claim === null ? null : claimState(claim),
    volume: volume === null ? null : volumeState(volume),
    ...(otherPvs.length > 0 && { otherPvs }),
    storageClass: storageClass === undefined ? null : storageClassState(storageClass),
    csiDrivers: drivers.map(({ metadata }) => metadata.name).sort(),
    consumers: consumers.map(withDatabase),
    siblings: listSiblings(name, consumers, contents.pods),
    ...(operator !== null && { operator: summarizeOperator(operator) }),
    ...(selfReplicating !== null && { selfReplicating }),
    ...(group !== null && { replication: { ...group, peers: listBoundPeers(group, claims, volumes) } }),
    ...(secrets.length > 0 && { secrets }),
    ...(manualSteps.length > 0 && { manualSteps }),
    attachments: attachments
      .filter(({ spec }) => volume !== null && spec.source.persistentVolumeName === volume.metadata.name)
      .map(attachmentState),
    zones: stays ? zones : listFits(await readOccupants(optional, cloud)),
    warnings: warningsOf(events, name, consumers),
    ...optional.summarize(),
  };
}

function isDefaultClass({ metadata }: StorageClass): boolean {
  return metadata.annotations?.[defaultClassAnnotation] === 'true';
}

function templateClass(consumers: readonly PlainConsumer[]): string | undefined {
  for (const { claimTemplate } of consumers) {
    const { storageClassName } = (claimTemplate as PersistentVolumeClaim | null)?.spec ?? {};
    if (storageClassName !== undefined) return storageClassName;
  }
  return undefined;
}

function withDatabase({ object, ...consumer }: PlainConsumer): Consumer {
  const template = podTemplateOf(object);
  const pod = {
    name: consumer.name,
    ...(template.metadata?.labels && { labels: template.metadata.labels }),
    ...(template.metadata?.annotations && { annotations: template.metadata.annotations }),
    containers: template.spec.containers ?? [],
  };
  return { ...consumer, database: detectDatabase({ pod }) };
}

function podTemplateOf(object: Workload | Pod): PodTemplate {
  if (object.kind === 'Pod') {
    const { metadata, spec } = object as Pod;
    return { metadata, spec };
  }
  return templateOf(object as Workload) ?? { spec: {} };
}

function explainReplication(
  claim: PersistentVolumeClaim | null,
  consumers: readonly PlainConsumer[],
  claims: readonly PersistentVolumeClaim[],
): string | null {
  const templates = consumers.map(({ object }) => podTemplateOf(object));
  // The peers may have no pods now, so their PVCs are counted.
  const countPeers = (label: string, value: string): number => {
    const own = claims.filter(({ metadata }) => metadata.labels?.[label] === value);
    return new Set(own.map(({ metadata }) => metadata.name.replace(/-(wal|tbs-.+)$/, ''))).size || 1;
  };
  return explainSelfReplication({
    objects: [claim, ...consumers.map(({ object }) => object), ...templates].flatMap((one) => one?.metadata ?? []),
    images: templates.flatMap(({ spec }) => (spec.containers ?? []).map(({ image }) => image)),
    replicas: Math.max(1, ...consumers.map(({ kind, replicas }) => (kind === 'StatefulSet' ? (replicas ?? 1) : 1))),
    countPods: countPeers,
  });
}

/** Each peer costs a call to EC2 and one to its pod. */
const maxPeers = 8;

function listBoundPeers(
  { peers }: PeerGroup,
  claims: readonly PersistentVolumeClaim[],
  volumes: readonly PersistentVolume[],
): BoundPeer[] {
  return peers.slice(0, maxPeers).flatMap((peer) => {
    const bound = claims.filter(({ metadata, spec }) => peer.claims.includes(metadata.name) && spec.volumeName);
    const onEbs = bound.flatMap(({ metadata: { namespace = '', name }, spec }) => {
      const volume = volumes.find(({ metadata }) => metadata.name === spec.volumeName);
      const volumeId = volume && getEbsVolumeId(volume);
      return volumeId ? { namespace, name, volumeId, pvName: volume.metadata.name } : [];
    });
    return bound.length === 0 ? [] : { ...peer, volumes: onEbs };
  });
}

/** A PVC that is only read cannot be ahead of the restored one. A CronJob, such as a backup job, does not tie PVCs together. */
function listSiblings(claim: string, consumers: readonly PlainConsumer[], pods: readonly Pod[]): string[] {
  const names = consumers
    .filter(({ means }) => means.kind === 'scale' || means.kind === 'restart')
    .flatMap(({ object, pods: uses }) => {
      const running = pods.filter(({ metadata }) => uses.some(({ name }) => name === metadata.name));
      const readOnly = [podTemplateOf(object), ...running].flatMap(({ spec }) => listReadOnlyClaims(spec));
      const all = [...otherClaimsOf(object as Workload, claim), ...running.flatMap(listPvcNames)];
      return readOnly.includes(claim) ? [] : all.filter((name) => name !== claim && !readOnly.includes(name));
    });
  return [...new Set(names)].sort();
}

/** Completed pods and finished Jobs do not constrain the zone. */
export function placedPods(
  claim: string,
  consumers: readonly PlainConsumer[],
  claims: readonly PersistentVolumeClaim[],
  volumes: readonly PersistentVolume[],
): PendingPod[] {
  const places = (names: readonly string[]): (readonly NodeSelectorTerm[])[] =>
    names.flatMap((name) => {
      const bound = claims.find(({ metadata }) => metadata.name === name)?.spec.volumeName;
      const volume = volumes.find(({ metadata }) => metadata.name === bound);
      const terms = volume?.spec.nodeAffinity?.required?.nodeSelectorTerms;
      return terms === undefined ? [] : [terms];
    });
  return consumers
    .filter(({ means }) => means.kind !== 'none')
    .map(({ namespace, name, object }) => {
      const others =
        object.kind === 'Pod'
          ? listPvcNames(object as Pod).filter((other) => other !== claim)
          : otherClaimsOf(object as Workload, claim);
      const { metadata, spec } = podTemplateOf(object);
      return {
        pod: { metadata: { ...metadata, namespace, name }, spec },
        pvcs: [claim, ...others],
        otherVolumePlaces: places(others),
      };
    });
}

function attachmentState({ metadata, spec, status }: VolumeAttachment): AttachmentState {
  const detail = status?.attachError?.message ?? status?.detachError?.message;
  return {
    name: metadata.name,
    node: spec.nodeName,
    attached: status?.attached ?? false,
    error: detail === undefined ? null : vendorMessage(detail),
  };
}

function warningsOf(events: readonly Event[], claim: string, consumers: readonly PlainConsumer[]): string[] {
  const names = new Set([claim, ...consumers.flatMap(({ name, pods }) => [name, ...pods.map((pod) => pod.name)])]);
  return events
    .filter(({ involvedObject }) => names.has(involvedObject?.name ?? ''))
    .toSorted((left, right) => (left.lastTimestamp ?? '').localeCompare(right.lastTimestamp ?? ''))
    .slice(-5)
    .map(
      ({ reason, involvedObject, message }) => `${reason} ${involvedObject?.name}: ${(message ?? '').slice(0, 200)}`,
    );
}

/** Controllers of pods: a pod's controller is always older than the pod. */
const podControllers = [
  kinds.replicaSet,
  kinds.job,
  kinds.replicationController,
  kinds.statefulSet,
  kinds.daemonSet,
] as const;
/** Owners of `podControllers`. */
const topControllers = [kinds.deployment, kinds.cronJob] as const;

/**
 * Lists pods first, then their owners. An owner exists before its dependents, so each is found unless it was deleted.
 * Parallel lists could return a rollout's pod without its ReplicaSet, and the pod would seem impossible to stop.
 */
export async function readNamespaceContents(
  port: KubernetesPort,
  namespace: string,
  signal: AbortSignal,
  optional = new OptionalLists(port, signal),
): Promise<NamespaceContents> {
  const inNamespace = <T extends KubernetesObject>(kind: Kind) => port.list<T>(kind, { namespace }, signal);
  const each = async (of: readonly Kind[]) => (await Promise.all(of.map((kind) => inNamespace<Workload>(kind)))).flat();
  const bottomUp = async () => {
    const pods = await inNamespace<Pod>(kinds.pod);
    const controllers = await each(podControllers);
    return { pods, workloads: [...controllers, ...(await each(topControllers))] };
  };
  const [workloads, autoscalers, scaledObjects, applications, applicationSets, kustomizations, helmReleases, budgets] =
    await Promise.all([
      bottomUp(),
      inNamespace(kinds.autoscaler),
      inNamespace(kinds.scaledObject),
      port.list(kinds.argoApplication, {}, signal),
      // The plan names an ApplicationSet that it cannot pause.
      optional.list(kinds.argoApplicationSet),
      port.list(kinds.fluxKustomization, {}, signal),
      port.list(kinds.fluxHelmRelease, {}, signal),
      // The API server still enforces them on eviction.
      optional.list(kinds.disruptionBudget, { namespace }),
    ]);
  const gitOps = { applications, applicationSets, kustomizations, helmReleases };
  return { ...workloads, ...gitOps, autoscalers, scaledObjects, budgets };
}
