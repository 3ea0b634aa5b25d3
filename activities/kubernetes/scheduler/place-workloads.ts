/** Places every replica of a set of workloads. */

import { createYielder } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { selects } from '../api/label-selector.ts';
import {
  hasPodFinished,
  listPvcNames,
  type PersistentVolume,
  type Pod,
  type PodSpec,
  type Workload,
} from '../api/objects.ts';
import { templateOf } from '../workloads/workload-reference.ts';
import type { Placement, UnplacedWorkload } from './contract.ts';
import { getDemand } from './node-capacity.ts';
import type { Occupants } from './node-supply.ts';
import { type NoPlace, type Place, Placer, type PodSet } from './placer.ts';
import { hasPodAffinity } from './pod-topology.ts';

/** Each pod is tried on every node. */
const maxPods = 3_000;
const maxListed = 20;

/** What is known of a PVC's future volume. */
export interface VolumeNeeds {
  readonly zone?: string | undefined;
  readonly driver?: string | undefined;
}

/** One pod of a workload. */
export interface Replica extends PodSet {
  readonly workload: string;
  /** It stands for a pod that has a node now. */
  readonly isRunning: boolean;
}

/** The workloads have their names in the cluster, and their running pods give up their room. `needs` is by `namespace/name` of a PVC. */
export async function placeWorkloads(
  workloads: readonly Workload[],
  needs: ReadonlyMap<string, VolumeNeeds>,
  cluster: Occupants,
  volumes: Iterable<PersistentVolume>,
): Promise<Placement> {
  const scheduled = cluster.pods.filter((pod) => pod.spec.nodeName && !hasPodFinished(pod));
  const podsIn = groupBy(scheduled, ({ metadata }) => metadata.namespace);
  const staying = new Set(scheduled);
  const replicas: Replica[] = [];
  let unchecked = 0;
  for (const workload of workloads) {
    const { selector, replicas: wanted = 1 } = workload.spec;
    const count = Math.min(wanted, maxPods - replicas.length);
    unchecked += wanted - count;
    if (count <= 0) continue;
    const own =
      podsIn
        .get(workload.metadata.namespace)
        ?.filter(({ metadata }) => selector && selects(selector, metadata.labels ?? {})) ?? [];
    for (const pod of own) staying.delete(pod);
    for (let index = 0; index < count; index += 1) replicas.push(describeReplica(workload, index, own[index], needs));
  }
  const pending = replicas.flatMap(({ pods }) => pods.map(({ pod }) => pod));
  const placer = new Placer({ ...cluster, pods: [...staying, ...pending] }, volumes);
  const outcomes = new Map<Replica, Place | NoPlace>();
  const pause = createYielder();
  for (const replica of sortReplicas(replicas)) {
    await pause();
    outcomes.set(replica, placer.place(replica));
  }
  const beyondLimit = unchecked === 0 ? [] : [`${plural(unchecked, 'more pod was', 'more pods were')} not checked`];
  return summarizePlaces(outcomes, [...beyondLimit, ...(cluster.doubts ?? [])]);
}

/** For a pod that does not run now: it needs a matching kind of node, but takes no room from running pods. */
export function withoutDemands({
  nodeSelector = {},
  tolerations = [],
  affinity: { nodeAffinity = {} } = {},
}: PodSpec): PodSpec {
  return { nodeSelector, tolerations, affinity: { nodeAffinity } };
}

function describeReplica(
  workload: Workload,
  index: number,
  running: Pod | undefined,
  needs: ReadonlyMap<string, VolumeNeeds>,
): Replica {
  const { name, namespace = '' } = workload.metadata;
  const { volumeClaimTemplates, ordinals, jobTemplate } = workload.spec;
  const { metadata: { labels = {} } = {}, spec = {} } = templateOf(workload) ?? {};
  const podName = `${name}-${(ordinals?.start ?? 0) + index}`;
  const pvcs = [
    ...listPvcNames({ spec }),
    ...(volumeClaimTemplates ?? []).map(({ metadata }) => `${metadata.name}-${podName}`),
  ];
  const volumes = pvcs.flatMap((pvc) => needs.get(`${namespace}/${pvc}`) ?? []);
  const owner = `${workload.kind} ${namespace}/${name}`;
  const pod = jobTemplate
    ? { metadata: { namespace, name }, spec: withoutDemands(spec) }
    : {
        metadata: { namespace, name: podName, labels },
        spec: { priority: running?.spec.priority ?? 0, ...spec, nodeName: '' },
      };
  return {
    workload: owner,
    owner,
    pods: [{ pod, pvcs }],
    drivers: volumes.flatMap(({ driver }) => driver ?? []),
    zone: volumes.find(({ zone }) => zone)?.zone,
    preferredNode: running?.spec.nodeName,
    isRunning: running !== undefined,
  };
}

/** Running pods keep their room. A pod with an affinity follows its neighbours. Otherwise the most constrained and the largest go first. */
export function sortReplicas<One extends Replica>(replicas: readonly One[]): One[] {
  const ranked = replicas.map((replica) => {
    const { pods, preferredNode, zone } = replica;
    const spec = pods[0]?.pod.spec ?? {};
    const { amounts, priority } = getDemand(spec, []);
    const rank = [
      Number(preferredNode !== undefined),
      Number(!pods.some(({ pod }) => hasPodAffinity(pod))),
      priority,
      Number(zone !== undefined || Object.keys({ ...spec.nodeSelector, ...spec.affinity }).length > 0),
      amounts.get('memory') ?? 0,
      amounts.get('cpu') ?? 0,
    ];
    return { replica, rank };
  });
  ranked.sort((one, other) => other.rank.map((value, at) => value - (one.rank[at] ?? 0)).find(Boolean) ?? 0);
  return ranked.map(({ replica }) => replica);
}

export function summarizePlaces(
  outcomes: ReadonlyMap<Replica, Place | NoPlace>,
  otherDoubts: readonly string[],
): Placement {
  const doubts = new Set(otherDoubts);
  const unplaced = new Map<string, UnplacedWorkload>();
  const replicas = groupBy([...outcomes.keys()], ({ workload }) => workload);
  let placed = 0;
  for (const [replica, outcome] of outcomes) {
    const { workload, isRunning } = replica;
    if (!('reasons' in outcome)) {
      placed += 1;
      if (outcome.doubt !== undefined) doubts.add(outcome.doubt);
    } else if (outcome.doubt !== undefined) doubts.add(`no known node suits ${workload}, but ${outcome.doubt}`);
    else {
      const { pods = 0, losesPods = false } = unplaced.get(workload) ?? {};
      unplaced.set(workload, {
        workload,
        namespace: replica.pods[0]?.pod.metadata.namespace ?? '',
        otherPods: (replicas.get(workload)?.length ?? 0) - pods - 1,
        pods: pods + 1,
        reasons: outcome.reasons,
        losesPods: losesPods || isRunning,
      });
    }
  }
  return { placed, unplaced: truncate([...unplaced.values()]), doubts: [...doubts].slice(0, maxListed) };
}

/** Also keeps the worst of each namespace, which would otherwise seem unaffected. */
function truncate(unplaced: readonly UnplacedWorkload[]): UnplacedWorkload[] {
  const worstLast = unplaced.filter(({ losesPods }) => losesPods).sort((one, other) => other.otherPods - one.otherPods);
  const worst = new Map(worstLast.map((one) => [one.namespace, one]));
  return unplaced.filter((one, index) => index < maxListed || worst.get(one.namespace) === one);
}
