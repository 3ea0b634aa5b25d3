import { missedHeartbeatSeconds } from '../../../contracts/aws-states.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { plural } from '../../../lib/text.ts';
import { type AutoScalingRegion, isConfirmedDead } from '../../aws/autoscaling/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { recoveryAnnotations } from '../api/annotations.ts';
import { kinds } from '../api/kinds.ts';
import { fencedByAnnotation, type Node, outOfService, patchNode } from '../api/node-objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { retainTerminatingPvcs } from '../api/terminating-pvcs.ts';
import type { FenceInput } from './contract.ts';
import { releaseAllKeptNodes } from './keep-nodes.ts';
import { listLiveNodes } from './terminated-instances.ts';

/** Small enough that the EC2 state is only seconds old when the last taint is set. */
const nodesPerCheck = 100;
/** Concurrent patches. */
const concurrency = 10;
const recheckMs = 5_000;

/**
 * Sets the out-of-service taint on nodes whose instance EC2 has just reported as stopped or terminated. Leaves others
 * for a later call, and never taints a node whose kubelet still reports.
 */
export async function fenceNodes(
  port: KubernetesPort,
  region: AutoScalingRegion,
  input: FenceInput,
  pace: ActivityRuntime,
): Promise<string> {
  const { nodes, recoveryId } = input;
  let fenced = 0;
  let unproved = 0;
  for (let from = 0; from < nodes.length; from += nodesPerCheck) {
    const chunk = nodes.slice(from, from + nodesPerCheck);
    const { present, proved, unconfirmed } = await confirmDead(port, region, chunk, pace);
    unproved += unconfirmed;
    if (proved.length > 0) await retainTerminatingPvcs(port, { nodes: proved }, pace.signal());
    await forEachLimited(proved, concurrency, async ({ node: name }) => {
      const node = present.get(name);
      if (node === undefined || node.metadata.annotations?.[fencedByAnnotation] === recoveryId) return;
      const taints = (node.spec.taints ?? []).filter(({ key }) => key !== outOfService.key);
      await patchNode(port, node, {
        metadata: { annotations: { ...recoveryAnnotations(input), [fencedByAnnotation]: recoveryId } },
        spec: { taints: [...taints, outOfService] },
      });
    });
    fenced += proved.length;
    pace.report(`${fenced} of ${plural(nodes.length, 'node')} fenced`);
  }
  return `${fenced} fenced${unproved === 0 ? '' : `, ${unproved} not yet confirmed dead`}`;
}

interface DeadNodes {
  readonly present: ReadonlyMap<string, Node>;
  readonly proved: FenceInput['nodes'];
  readonly unconfirmed: number;
}

/** A kubelet may have renewed its Lease just before its instance was terminated, so it gets the time to miss a heartbeat. */
async function confirmDead(
  port: KubernetesPort,
  region: AutoScalingRegion,
  nodes: FenceInput['nodes'],
  pace: ActivityRuntime,
): Promise<DeadNodes> {
  const deadline = pace.now() + missedHeartbeatSeconds * 1000 + recheckMs;
  for (;;) {
    const present = new Map(
      (await port.list<Node>(kinds.node, {}, pace.signal())).map((node) => [node.metadata.name, node]),
    );
    const machines = await region.machines(nodes.map(({ instanceId }) => instanceId));
    const dead = new Map(machines.filter(isConfirmedDead).map(({ instanceId, state }) => [instanceId, state]));
    const there = nodes.filter(({ node, nodeUid }) => present.get(node)?.metadata.uid === nodeUid);
    const proved = there.filter(({ instanceId }) => dead.has(instanceId));
    const live = await listLiveNodes(port, present.values(), machines, pace);
    const back = proved.find(({ node }) => live.some(({ metadata }) => metadata.name === node));
    if (back === undefined) return { present, proved, unconfirmed: there.length - proved.length };
    const state = dead.get(back.instanceId);
    const message = `node ${back.node} is Ready, although EC2 reports ${back.instanceId} as ${state}`;
    if (state !== 'terminated' || pace.now() >= deadline) throw new RekindleError('machine-alive', message);
    pace.report(message);
    await pace.sleep(recheckMs);
  }
}

/** Removes only the taints that this recovery set, and lets the Nodes of terminated instances go. */
export async function unfenceNodes(port: KubernetesPort, recoveryId: string, signal: AbortSignal): Promise<string> {
  const nodes = await port.list<Node>(kinds.node, {}, signal);
  const ours = nodes.filter(({ metadata }) => metadata.annotations?.[fencedByAnnotation] === recoveryId);
  await forEachLimited(ours, concurrency, async (node) => {
    const taints = (node.spec.taints ?? []).filter(({ key }) => key !== outOfService.key);
    await patchNode(port, node, { metadata: { annotations: { [fencedByAnnotation]: null } }, spec: { taints } });
  });
  await releaseAllKeptNodes(port, nodes, signal);
  return ours.length === 0
    ? 'no node has the out-of-service taint of this recovery'
    : `removed the out-of-service taint from ${plural(ours.length, 'node')}`;
}
