/** What the cluster's pods already use of each node, and which volumes it can attach. */

import { autoModeDriver, ebsDriver, isEbsDriver } from '../../../contracts/ebs-driver.ts';
import { groupBy } from '../../../lib/objects.ts';
import { computeTypeLabel, isAutoModePool } from '../api/node-objects.ts';
import type { CsiNode, Node, PersistentVolume, Pod } from '../api/objects.ts';
import { hasPodFinished, listPvcNames } from '../api/objects.ts';
import { type Demand, getDemand, NodeCapacity } from './node-capacity.ts';
import type { Occupants } from './node-supply.ts';

export class Occupancy {
  /** Both by node name. */
  readonly #pods: ReadonlyMap<string | undefined, readonly Pod[]>;
  readonly #csiNodes: ReadonlyMap<string, CsiNode>;
  /** By the `namespace/name` of a PVC. */
  readonly #drivers = new Map<string, string | undefined>();
  readonly #registeredDrivers: ReadonlySet<string>;
  readonly #hasAutoMode: boolean;

  constructor({ nodes, pods, csiNodes = [], nodePools = [] }: Occupants, volumes: Iterable<PersistentVolume>) {
    this.#registeredDrivers = new Set(csiNodes.flatMap(({ spec }) => spec.drivers?.map(({ name }) => name) ?? []));
    this.#hasAutoMode = nodePools.some(isAutoModePool) || nodes.some(isAutoModeNode);
    this.#pods = groupBy(pods, (pod) => (hasPodFinished(pod) ? undefined : pod.spec.nodeName));
    this.#csiNodes = new Map(csiNodes.map((one) => [one.metadata.name, one]));
    for (const { spec, status } of volumes) {
      if (status?.phase === 'Released') continue;
      this.#drivers.set(`${spec.claimRef?.namespace}/${spec.claimRef?.name}`, getCsiDriver({ spec }));
    }
  }

  /** A PVC without a PV is about to get an EBS volume. */
  getDemand({ metadata, spec }: Pod, pvcs: readonly string[] = listPvcNames({ spec })): Demand {
    const keys = pvcs.map((name) => `${metadata.namespace}/${name}`);
    return getDemand(
      spec,
      keys.flatMap((key) => (this.#drivers.has(key) ? (this.#drivers.get(key) ?? []) : ebsDriver)),
    );
  }

  /** A new capacity of this node's size, with those of its pods that count. */
  measure(node: Node | undefined, counts: (pod: Pod) => boolean = () => true): NodeCapacity {
    if (node === undefined) return new NodeCapacity();
    const capacity = new NodeCapacity(node, this.#csiNodes.get(node.metadata.name));
    for (const pod of this.#pods.get(node.metadata.name)?.filter(counts) ?? []) capacity.add(this.getDemand(pod));
    return capacity;
  }

  /** The scheduler does not check this, but the pod would never start. `like` is the node itself, or the model of a new one. */
  explainMissingDriver(node: Node, like: Node | undefined, drivers: readonly string[]): string | null {
    const csiNode = like && this.#csiNodes.get(like.metadata.name);
    const missing = drivers.find((driver) => {
      if (csiNode && this.#registeredDrivers.has(driver))
        return !csiNode.spec.drivers?.some(({ name }) => name === driver);
      return this.#hasAutoMode && isEbsDriver(driver) && isAutoModeNode(node) !== (driver === autoModeDriver);
    });
    return missing === undefined ? null : `no CSI driver ${missing}`;
  }
}

function isAutoModeNode({ metadata }: Node): boolean {
  return metadata.labels?.[computeTypeLabel] === 'auto';
}

export function getCsiDriver({ spec }: Pick<PersistentVolume, 'spec'>): string | undefined {
  return spec.awsElasticBlockStore ? ebsDriver : spec.csi?.driver;
}
