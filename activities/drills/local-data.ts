/** A forced stop erases the instance store, and the recovery then terminates the instance. A drill may do that only to its own data. */

import { drillLabel } from '../../contracts/marks.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { formatList } from '../../lib/text.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { instanceIdOf, isControlPlane, isReady, type Node } from '../kubernetes/api/node-objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import type { LocalVolume } from '../kubernetes/nodes/contract.ts';
import { NodeStorage } from '../kubernetes/nodes/local-volumes.ts';

/** The local PVs of the selected nodes that no drill has restored. */
export async function listForeignVolumes(
  drill: KubernetesPort,
  isSelected: (node: Node) => boolean,
  signal: AbortSignal,
): Promise<readonly LocalVolume[]> {
  const [storage, namespaces] = await Promise.all([
    NodeStorage.read(drill, signal),
    drill.list(kinds.namespace, {}, signal),
  ]);
  const own = new Set(namespaces.flatMap(({ metadata }) => (metadata.labels?.[drillLabel] ? metadata.name : [])));
  const nodes = storage.objects.nodes.filter(isSelected).map(({ metadata }) => metadata.name);
  return storage.listLostWith(nodes).filter(({ pvc }) => !own.has(pvc?.namespace ?? ''));
}

/**
 * Also covers the workers that are down already: the drill approves its recovery, which replaces them too.
 * @throws RekindleError `drill-kind-impossible`
 */
export async function requireNoForeignVolumes(
  drill: KubernetesPort,
  instanceIds: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const isReplaced = (node: Node): boolean =>
    instanceIds.includes(instanceIdOf(node) ?? '') || (!isReady(node) && !isControlPlane(node));
  const volumes = await listForeignVolumes(drill, isReplaced, signal);
  if (volumes.length === 0) return;
  const names = formatList(volumes.map(({ pv, nodes }) => `${pv} on ${formatList(nodes)}`));
  const message = `no instance was stopped: the drill would destroy local PV ${names}, which it did not restore`;
  throw new RekindleError('drill-kind-impossible', message, {
    advice: 'Move or delete these PVs, or choose another `kind`.',
  });
}
