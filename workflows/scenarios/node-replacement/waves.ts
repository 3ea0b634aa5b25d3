import type { GroupPlan, NodeFacts, PlannedNode, Wave } from './model.ts';

export interface WaveLimits {
  readonly nodes: number;
  /** Displaced pods. A wave of one node may have more. */
  readonly pods: number;
}

/** A node that is to be replaced, and how many pods are on it. */
export interface Candidate extends PlannedNode {
  readonly pods: number;
  /** Whether its group counts it as Ready. */
  readonly ready: boolean;
}

export const smallestWave = 10;
/** The limit of `maxParallel`. It keeps the input of a wave's activities small. */
const largestWave = 100;

/**
 * The default number of dead nodes per wave: half of the cluster, but no more than the vCPU quota can launch at once. Rounded down to
 * tens, so that an autoscaler seldom changes a plan that waits for approval. Pure.
 */
export function getDefaultWaveSize({ cluster, quota }: NodeFacts): number {
  const launchable =
    quota === null || 'unread' in quota
      ? largestWave
      : (quota.limit - quota.used) / Math.max(1, ...quota.each.map(({ vcpus }) => vcpus ?? 0));
  const size = Math.min((cluster.nodes.length + cluster.ready.length) / 2, launchable, largestWave);
  return Math.max(smallestWave, size - (size % smallestWave));
}

type ZonedNode = Pick<Candidate, 'instanceId' | 'zone' | 'pods'>;

/** Splits nodes into waves within the limits, round-robin across zones so that no zone waits for another. Pure. */
export function splitIntoWaves<T extends ZonedNode>(
  nodes: readonly T[],
  limits: WaveLimits,
): readonly (readonly T[])[] {
  const waves: T[][] = [];
  let pods = 0;
  for (const node of interleaveZones(nodes)) {
    const last = waves.at(-1);
    if (last === undefined || last.length >= limits.nodes || pods + node.pods > limits.pods) {
      waves.push([node]);
      pods = node.pods;
    } else {
      last.push(node);
      pods += node.pods;
    }
  }
  return waves;
}

function interleaveZones<T extends ZonedNode>(nodes: readonly T[]): readonly T[] {
  const zones = [...new Set(nodes.map(({ zone }) => zone))].sort();
  const queues = zones.map((zone) =>
    nodes.filter((one) => one.zone === zone).sort((left, right) => left.instanceId.localeCompare(right.instanceId)),
  );
  const longest = Math.max(0, ...queues.map(({ length }) => length));
  return Array.from({ length: longest }, (_, rank) => queues.flatMap((queue) => queue[rank] ?? [])).flat();
}

/**
 * Each wave launches as many instances as it terminates, and first waits for them to be Ready. Dead nodes are replaced
 * before live ones. Pure.
 */
export function planWaves(
  dead: readonly Candidate[],
  drained: readonly Candidate[],
  groups: readonly GroupPlan[],
  limits: WaveLimits,
  drainLimits: WaveLimits = limits,
): readonly Wave[] {
  /** Ready nodes that earlier waves added, by group. */
  const gained = new Map<string, number>();
  const plan = (kind: Wave['kind'], nodes: readonly Candidate[]): Wave => {
    const names = [...new Set(nodes.map(({ group }) => group))].sort();
    const parts = names.flatMap((name) => {
      const group = groups.find((one) => one.name === name);
      if (group === undefined) return [];
      const own = nodes.filter((one) => one.group === name);
      const before = gained.get(name) ?? 0;
      gained.set(name, before + own.filter(({ ready }) => !ready).length);
      // Auto Scaling is already replacing a dead instance that has left its group.
      const launched = own.filter(({ instanceId }) => group.members.includes(instanceId)).length;
      // Live nodes count until they are terminated, so all launches add to the total.
      const most = kind === 'dead' ? group.desired : group.desired + launched;
      return [{ name, desired: group.desired + launched, ready: Math.min(most, group.ready + before + own.length) }];
    });
    return { kind, nodes: nodes.map(toPlannedNode), groups: parts };
  };
  return [
    ...splitIntoWaves(dead, limits).map((nodes) => plan('dead', nodes)),
    ...splitIntoWaves(drained, drainLimits).map((nodes) => plan('drained', nodes)),
  ];
}

function toPlannedNode({ pods: _pods, ready: _ready, ...planned }: Candidate): PlannedNode {
  return planned;
}

/** Waves that launch nothing. Each group must return to the Ready nodes that it had before these died. Pure. */
export function planUnresizedWaves(
  dead: readonly Candidate[],
  groups: readonly GroupPlan[],
  limits: WaveLimits,
): readonly Wave[] {
  return planWaves(dead, [], groups, limits).map((wave) => ({
    ...wave,
    groups: wave.groups.map((one) => ({
      ...one,
      desired: groups.find(({ name }) => name === one.name)?.desired ?? one.desired,
    })),
    keepsSize: true,
  }));
}
