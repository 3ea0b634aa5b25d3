/** The scheduler's NodeResourcesFit, NodePorts and NodeVolumeLimits filters, for one node. Pure. */

import { quantityBytes } from '../../../contracts/quantity.ts';
import type { Container, CsiNode, Node, PodSpec, Quantities } from '../api/objects.ts';

/** By resource, in thousandths. A host port and the attachments of a CSI driver count as resources. */
type Amounts = ReadonlyMap<string, number>;

export interface Demand {
  readonly amounts: Amounts;
  readonly priority: number;
  readonly preempts: boolean;
}

const [portPrefix, volumePrefix] = ['host port ', 'attachments of '];
const one = 1000;

function parse(quantities: Quantities = {}): Amounts {
  return new Map(
    Object.entries(quantities).map(([name, text]) => [name, Math.round((quantityBytes(text) ?? 0) * one)]),
  );
}

function combine(all: readonly Amounts[], join = (left: number, right: number): number => left + right): Amounts {
  const result = new Map<string, number>();
  for (const amounts of all)
    for (const [name, amount] of amounts) result.set(name, join(result.get(name) ?? 0, amount));
  return result;
}

/** `drivers`: the CSI driver of each of the pod's volumes. */
export function getDemand(spec: PodSpec, drivers: readonly string[]): Demand {
  const { containers = [], initContainers = [], priority = 0 } = spec;
  // The API server fills in these defaults only for a pod, not for a template.
  const getRequests = ({ resources }: Container): Amounts => parse({ ...resources?.limits, ...resources?.requests });
  const isSidecar = ({ restartPolicy }: Container): boolean => restartPolicy === 'Always';
  const running = [...containers, ...initContainers.filter(isSidecar)];
  const stages = initContainers.map((init, index) => [init, ...initContainers.slice(0, index).filter(isSidecar)]);
  const peak = combine(
    [running, ...stages].map((stage) => combine(stage.map(getRequests))),
    Math.max,
  );
  const ports = running
    .flatMap((container) => container.ports ?? [])
    .flatMap(({ containerPort, hostPort = spec.hostNetwork ? containerPort : 0, hostIP, protocol = 'TCP' }) =>
      hostPort === 0 ? [] : `${portPrefix}${hostIP ? `${hostIP}:` : ''}${hostPort}/${protocol}`,
    );
  const counted = ['pods', ...new Set(ports), ...drivers.map((driver) => `${volumePrefix}${driver}`)];
  const amounts = combine([
    new Map([...peak, ...parse(spec.resources?.requests)]),
    parse(spec.overhead),
    ...counted.map((name) => new Map([[name, one]])),
  ]);
  return { amounts, priority, preempts: spec.preemptionPolicy !== 'Never' };
}

export class NodeCapacity {
  /** Null if the size of the node is unknown. */
  readonly #limits: Amounts | null;
  /** By priority. */
  readonly #used = new Map<number, Amounts>();

  constructor(node?: Node, csiNode?: CsiNode) {
    const attachments = (csiNode?.spec.drivers ?? []).map(
      ({ name, allocatable }) => [`${volumePrefix}${name}`, (allocatable?.count ?? Infinity) * one] as const,
    );
    this.#limits = node?.status?.allocatable ? new Map([...parse(node.status.allocatable), ...attachments]) : null;
  }

  add({ amounts, priority }: Demand): void {
    this.#used.set(priority, combine([amounts, this.#used.get(priority) ?? new Map()]));
  }

  /** Null if the pod fits, if necessary by preempting others. */
  explainShortage({ amounts, priority, preempts }: Demand): string | null {
    const staying = [...this.#used].filter(([other]) => !preempts || other >= priority);
    for (const [name, amount] of amounts) {
      const used = staying.reduce((sum, [, all]) => sum + (all.get(name) ?? 0), 0);
      if (name.startsWith(portPrefix)) {
        if (used > 0) return `${name} in use`;
      } else if (amount > 0 && this.#limits !== null) {
        const limit = this.#limits.get(name) ?? (name.startsWith(volumePrefix) ? Infinity : 0);
        if (used + amount > limit) return `insufficient ${name}`;
      }
    }
    return null;
  }
}
