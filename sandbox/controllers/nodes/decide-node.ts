/** What the cloud controller does about one instance and its Node. Pure. */
import type { V1Node } from '@kubernetes/client-node';
import { kubeletLabel } from '../../cluster/kwok-stages.ts';
import type { Instance } from './instance.ts';

export const NodeStep = {
  /** The instance has booted: its kubelet registers a Node. */
  register: 'register',
  /** The kubelet runs: heartbeats on. */
  beat: 'beat',
  /** The kubelet does not run or cannot reach the API server: heartbeats off. */
  silence: 'silence',
  /** The instance is gone and the Node no longer reports: the cloud controller removes it. */
  remove: 'remove',
  none: 'none',
} as const;
export type NodeStep = (typeof NodeStep)[keyof typeof NodeStep];

export interface NodeFacts {
  readonly node: V1Node | undefined;
  /** Undefined when EC2 no longer knows the instance. */
  readonly instance: Instance | undefined;
  /** The instance is well, but cut off from the API server. */
  readonly partitioned: boolean;
}

export function isReady(node: V1Node): boolean {
  return (
    node.status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') ?? false
  );
}

/** True while kwok is told to beat for it. */
export function beats(node: V1Node): boolean {
  return node.metadata?.labels?.[kubeletLabel.name] === kubeletLabel.value;
}

/** True while the machine runs its processes, whether or not the API server hears of it. */
export function machineRuns(instance: Instance | undefined): boolean {
  return instance !== undefined && instance.state === 'running' && !instance.impaired;
}

export function decideNode({ node, instance, partitioned }: NodeFacts): NodeStep {
  const alive = machineRuns(instance) && !partitioned;
  if (node === undefined) {
    return alive && instance?.joins === true && instance.privateIp !== '' ? NodeStep.register : NodeStep.none;
  }
  const gone = instance === undefined || instance.state === 'terminated';
  const beating = beats(node);
  if (!alive && beating) return NodeStep.silence;
  // As the AWS cloud controller: a terminated instance's Node goes only once it has stopped reporting.
  if (gone && !isReady(node)) return NodeStep.remove;
  if (alive && !beating) return NodeStep.beat;
  return NodeStep.none;
}

const shutdownTaint = { key: 'node.cloudprovider.kubernetes.io/shutdown', effect: 'NoSchedule' } as const;

/** The taints that the Node should carry, or undefined when they are right already. */
export function correctTaints(node: V1Node, instance: Instance | undefined): V1Node['spec'] | undefined {
  const taints = node.spec?.taints ?? [];
  const present = taints.some((taint) => taint.key === shutdownTaint.key);
  const wanted =
    instance !== undefined && (instance.state === 'stopped' || instance.state === 'stopping') && !isReady(node);
  if (present === wanted) return undefined;
  return { taints: wanted ? [...taints, shutdownTaint] : taints.filter((taint) => taint.key !== shutdownTaint.key) };
}

const shiftTaint = 'eks-arc-zonal-shift/impaired-zone';

/** EKS cordons and taints the nodes of a shifted zone. The end of the shift lifts every cordon there, whoever set it. */
export function correctShift(node: V1Node, instance: Instance | undefined): object | undefined {
  const taints = node.spec?.taints ?? [];
  const value = instance?.shiftedZone;
  if (taints.some(({ key }) => key === shiftTaint) === (value !== undefined)) return undefined;
  if (value === undefined) return { unschedulable: null, taints: taints.filter(({ key }) => key !== shiftTaint) };
  return { unschedulable: true, taints: [...taints, { key: shiftTaint, value, effect: 'NoSchedule' }] };
}
