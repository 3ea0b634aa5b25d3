/**
 * What EKS does while an instance of a managed node group waits in its termination hook: it cordons and drains the node, and gives up
 * after 15 minutes (EKS user guide, "Simplify node lifecycle with managed node groups").
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  AutoScalingClient,
  CompleteLifecycleActionCommand,
  DescribeAutoScalingGroupsCommand,
} from '@aws-sdk/client-auto-scaling';
import type { V1Pod } from '@kubernetes/client-node';
import { drainHook } from '../../aws/eks/cluster.ts';
import type { CloudOptions } from '../cloud.ts';
import type { ClusterView } from '../cluster-view.ts';
import { resources } from '../kubernetes/resource.ts';
import { userAgent } from '../user-agent.ts';
import { instanceIdOf } from './node-objects.ts';

const drainLimitMs = 15 * 60_000;
const pauseMs = 2_000;

export async function runManagedDrains(
  view: ClusterView,
  options: CloudOptions,
  awsName: string,
  signal: AbortSignal,
): Promise<void> {
  const client = new AutoScalingClient({ ...options, customUserAgent: userAgent });
  const deadlines = new Map<string, number>();
  const reconcile = async (): Promise<void> => {
    const { AutoScalingGroups = [] } = await client.send(new DescribeAutoScalingGroupsCommand({ MaxRecords: 100 }));
    for (const { AutoScalingGroupName, Instances = [], Tags = [] } of AutoScalingGroups) {
      if (!Tags.some(({ Key, Value }) => Key === 'eks:cluster-name' && Value === awsName)) continue;
      for (const { InstanceId = '' } of Instances.filter(
        ({ LifecycleState }) => LifecycleState === 'Terminating:Wait',
      )) {
        const deadline = deadlines.get(InstanceId) ?? Date.now() + drainLimitMs;
        deadlines.set(InstanceId, deadline);
        if (Date.now() < deadline && !(await drain(view, InstanceId))) continue;
        const request = {
          AutoScalingGroupName,
          InstanceId,
          LifecycleHookName: drainHook.name,
          LifecycleActionResult: 'CONTINUE',
        };
        await client.send(new CompleteLifecycleActionCommand(request));
      }
    }
  };
  while (!signal.aborted) {
    await reconcile().catch((error: Error) => view.report(`managed node groups: ${error.message}`));
    await sleep(pauseMs);
  }
}

/** Returns whether the node is empty. */
async function drain({ api, nodes, pods }: ClusterView, instanceId: string): Promise<boolean> {
  const node = nodes.list().find((one) => instanceIdOf(one) === instanceId);
  const name = node?.metadata?.name;
  if (name === undefined) return true;
  if (!node?.spec?.unschedulable) await api.patch(resources.nodes, { name }, { spec: { unschedulable: true } });
  const left = pods.list().filter((pod) => pod.spec?.nodeName === name && isEvictable(pod));
  for (const { metadata = {} } of left)
    if (metadata.deletionTimestamp === undefined)
      await api.evict({ namespace: metadata.namespace, name: metadata.name ?? '' });
  return left.length === 0;
}

function isEvictable({ metadata, status }: V1Pod): boolean {
  const isFinished = status?.phase === 'Succeeded' || status?.phase === 'Failed';
  return !isFinished && !metadata?.ownerReferences?.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node');
}
