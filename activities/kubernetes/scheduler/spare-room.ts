import { kinds } from '../api/kinds.ts';
import { hasPodFinished, isNodeBoundPod, listPvcNames, type Node, type Pod } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import { Placer, withoutNode } from './placer.ts';

/** Whether the other nodes can take every pod of these. A pod with a PVC stays in its zone. */
export async function hasRoomElsewhere(
  port: KubernetesPort,
  names: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const [nodes, pods] = await Promise.all([
    port.list<Node>(kinds.node, {}, signal),
    port.list<Pod>(kinds.pod, {}, signal),
  ]);
  const zones = new Map(nodes.map((node) => [node.metadata.name, zoneOf(node) ?? '']));
  const isLeaving = ({ spec }: Pod): boolean => names.includes(spec.nodeName ?? '');
  const placer = new Placer({
    nodes: nodes.filter(({ metadata }) => !names.includes(metadata.name)),
    pods: pods.filter((pod) => !isLeaving(pod)),
  });
  return pods
    .filter((pod) => isLeaving(pod) && !hasPodFinished(pod) && !isNodeBoundPod(pod))
    .every((pod) => {
      const zone = listPvcNames(pod).length > 0 ? zones.get(pod.spec.nodeName ?? '') : undefined;
      return 'zone' in placer.place({ pods: [{ pod: withoutNode(pod) }], zone });
    });
}
