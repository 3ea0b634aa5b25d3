import { kinds } from '../api/kinds.ts';
import { hasPodFinished, isNodeBoundPod, listPvcNames, type PersistentVolume, type Pod } from '../api/objects.ts';
import { OptionalLists } from '../api/permissions.ts';
import type { KubernetesPort } from '../api/port.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import { readOccupants } from './node-supply.ts';
import { getCsiDriver } from './occupancy.ts';
import { Placer, withoutNode } from './placer.ts';

/** Whether the other nodes can take every pod of these. A pod with a PVC stays in its zone. */
export async function hasRoomElsewhere(
  port: KubernetesPort,
  names: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const optional = new OptionalLists(port, signal);
  const [occupants, volumes] = await Promise.all([
    readOccupants(optional, undefined),
    optional.list<PersistentVolume>(kinds.volume),
  ]);
  if (optional.summarize().unread) return false;
  const { nodes, pods } = occupants;
  const driverOf = new Map(
    volumes.map((pv) => [`${pv.spec.claimRef?.namespace}/${pv.spec.claimRef?.name}`, getCsiDriver(pv)]),
  );
  const zones = new Map(nodes.map((node) => [node.metadata.name, zoneOf(node) ?? '']));
  const isLeaving = ({ spec }: Pod): boolean => names.includes(spec.nodeName ?? '');
  const placer = new Placer(
    {
      ...occupants,
      // Only existing nodes count.
      nodePools: [],
      nodes: nodes.filter(({ metadata }) => !names.includes(metadata.name)),
      pods: pods.filter((pod) => !isLeaving(pod)),
    },
    volumes,
  );
  return pods
    .filter((pod) => isLeaving(pod) && !hasPodFinished(pod) && !isNodeBoundPod(pod))
    .every((pod) => {
      const pvcs = listPvcNames(pod);
      const zone = pvcs.length > 0 ? zones.get(pod.spec.nodeName ?? '') : undefined;
      const drivers = pvcs.flatMap((name) => driverOf.get(`${pod.metadata.namespace}/${name}`) ?? []);
      return 'zone' in placer.place({ pods: [{ pod: withoutNode(pod) }], zone, drivers });
    });
}
