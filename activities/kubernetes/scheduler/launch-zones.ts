/** The zones in which a new node would work. A zone without nodes counts, and one whose nodes are down or fenced does not. Pure. */

import { zoneLabels } from '../../../contracts/ebs-driver.ts';
import { groupBy } from '../../../lib/objects.ts';
import { isEvacuated, isInShiftedZone, isUsableWorker } from '../api/node-objects.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import type { Occupants } from './node-supply.ts';

type Labels = Readonly<Record<string, string>>;

export const locationLabel = /^(topology|failure-domain)\..*\/(zone|zone-id|region)$/;

export class LaunchZones {
  readonly #labels = new Map<string, Labels>();
  readonly #withNodes = new Set<string>();

  constructor({ nodes, groups = [], poolZones = {}, leaving }: Omit<Occupants, 'pods'>, evacuatedZone?: string) {
    for (const zone of groups.flatMap(({ zones }) => zones)) this.#add(zone, {});
    for (const { name, id } of Object.values(poolZones).flat())
      this.#add(name, id ? { 'topology.k8s.aws/zone-id': id } : {});
    for (const [zone, members] of groupBy(nodes, zoneOf)) {
      if (zone === null) continue;
      const labels = members.find((node) => isUsableWorker(node) || leaving?.has(node.metadata.name))?.metadata.labels;
      if (labels === undefined || members.some((node) => isEvacuated(node) || isInShiftedZone(node))) {
        this.#labels.delete(zone);
        continue;
      }
      this.#withNodes.add(zone);
      this.#add(zone, Object.fromEntries(Object.entries(labels).filter(([key]) => locationLabel.test(key))));
    }
    if (evacuatedZone !== undefined) this.#labels.delete(evacuatedZone);
  }

  list(): string[] {
    return [...this.#labels.keys()].sort();
  }

  hasNodes(zone: string): boolean {
    return this.#withNodes.has(zone);
  }

  /** The location labels of a new node. Undefined if none would work there. */
  getLabels(zone: string): Labels | undefined {
    return this.#labels.get(zone);
  }

  #add(zone: string, known: Labels): void {
    const [region = ''] = /^\D+\d+/.exec(zone) ?? [];
    const ofZone = Object.fromEntries(zoneLabels.map((key) => [key, zone]));
    this.#labels.set(zone, { 'topology.kubernetes.io/region': region, ...known, ...ofZone });
  }
}
