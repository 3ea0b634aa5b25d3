import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { plural } from '../../../lib/text.ts';
import { kinds } from '../api/kinds.ts';
import { evacuatedTaintKey, isEvacuated, type Node, patchNode } from '../api/node-objects.ts';
import type { KubernetesPort, MergePatch } from '../api/port.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import type { FenceZoneInput, UnfenceZoneInput } from './contract.ts';

/** The recovery that set the taint. */
const evacuatedByAnnotation = 'rekindle.io/evacuated-by';
/** The value of the taint if the evacuation also cordoned the node, and so must uncordon it. */
const cordoned = 'cordoned';
const concurrency = 10;
/** The node lifecycle controller and a zonal shift write to the same nodes. */
const maxConflicts = 5;

/**
 * Cordons and taints the zone's nodes. The taint outlasts a controller that lifts cordons, as the end of a zonal shift
 * may. The out-of-service taint is not used: it force-detaches volumes from instances that may still be writing.
 */
export async function fenceZone(port: KubernetesPort, input: FenceZoneInput, signal: AbortSignal): Promise<string> {
  const nodes = await listZoneNodes(port, input.zone, signal);
  await patchNodes(port, nodes, (node) => {
    if (isEvacuated(node)) return null;
    const value = node.spec.unschedulable === true ? 'tainted' : cordoned;
    const taints = [...(node.spec.taints ?? []), { key: evacuatedTaintKey, value, effect: 'NoSchedule' }];
    return {
      metadata: { annotations: { [evacuatedByAnnotation]: input.recoveryId } },
      spec: { unschedulable: true, taints },
    };
  });
  return `${plural(nodes.length, 'node')} cordoned and tainted`;
}

/** Removes the evacuation's taints, and only those cordons that it set. */
export async function unfenceZone(port: KubernetesPort, input: UnfenceZoneInput, signal: AbortSignal): Promise<string> {
  const isOurs = (node: Node) => {
    const holder = node.metadata.annotations?.[evacuatedByAnnotation];
    return input.recoveryId === null ? holder !== undefined || isEvacuated(node) : holder === input.recoveryId;
  };
  const nodes = (await listZoneNodes(port, input.zone, signal)).filter(isOurs);
  await patchNodes(port, nodes, ({ spec: { taints = [] } }) => ({
    metadata: { annotations: { [evacuatedByAnnotation]: null } },
    spec: {
      taints: taints.filter(({ key }) => key !== evacuatedTaintKey),
      ...(taints.some(({ key, value }) => key === evacuatedTaintKey && value === cordoned) && { unschedulable: null }),
    },
  }));
  return `removed the cordon and taint of the evacuation from ${plural(nodes.length, 'node')}`;
}

async function listZoneNodes(port: KubernetesPort, zone: string, signal: AbortSignal): Promise<readonly Node[]> {
  return (await port.list<Node>(kinds.node, {}, signal)).filter((node) => zoneOf(node) === zone);
}

function patchNodes(
  port: KubernetesPort,
  nodes: readonly Node[],
  toPatch: (node: Node) => MergePatch | null,
): Promise<void> {
  return forEachLimited(nodes, concurrency, async (listed) => {
    let node: Node | null = listed;
    for (let conflicts = 0; node !== null; conflicts += 1) {
      const patch = toPatch(node);
      try {
        if (patch !== null) await patchNode(port, node, patch);
        return;
      } catch (error) {
        if (!(error instanceof RekindleError) || error.code !== 'conflict' || conflicts === maxConflicts) throw error;
        node = await port.read<Node>(kinds.node, { name: listed.metadata.name });
      }
    }
  });
}
