/** The zone of a restored volume. */
import { plural } from '../lib/text.ts';

export interface ZoneFit {
  readonly zone: string;
  readonly nodes: number;
  /** Nodes that fit every consumer, including the topology of its other volumes. */
  readonly fittingNodes: number;
  /** The same, ignoring other volumes. */
  readonly fittingAlone: number;
  /** Both count nodes that would be launched, because no existing one fits. */
  readonly needsNode?: true;
  /** The pod affinity or topology spread that no node in the zone can meet. */
  readonly conflict?: string;
  /** Why the pods need another node in the zone, such as `insufficient memory`. */
  readonly shortage?: string;
  /** The placer would put the pods here. */
  readonly isBest?: true;
  /** What is unknown about the new node that the pods need here. */
  readonly doubt?: string;
  readonly reasons: readonly string[];
}

export type ZoneChoice =
  | {
      readonly kind: 'chosen';
      readonly zone: string;
      readonly reason: string;
      readonly moved: boolean;
      /** Why the pods may stay Pending in that zone. */
      readonly warning: string | null;
    }
  | { readonly kind: 'refused'; readonly message: string };

/**
 * Chooses the requested zone even if it has no nodes yet, or else the old zone if the pods can run there, or else the
 * placer's choice, or else the zone with the most suitable nodes. Pure.
 */
export function chooseZone(fits: readonly ZoneFit[], original: string | null, requested: string | null): ZoneChoice {
  if (requested !== null) {
    const moved = original !== null && original !== requested;
    return {
      kind: 'chosen',
      zone: requested,
      reason: 'the requested zone',
      moved,
      warning: warnIfNoNodes(fits, requested),
    };
  }
  const there = fits.find(({ zone }) => zone === original);
  const placed = fits.find(({ isBest }) => isBest);
  if (there !== undefined && there.fittingNodes > 0 && !(placed && isClearlyBetter(placed, there))) {
    const warning = (there.shortage ?? there.doubt) ? warnIfNoNodes(fits, there.zone) : null;
    return { kind: 'chosen', zone: there.zone, reason: 'the zone of the lost volume', moved: false, warning };
  }
  const suitable = fits
    .filter(({ fittingNodes, conflict }) => fittingNodes > 0 && conflict === undefined)
    .toSorted((left, right) => right.fittingNodes - left.fittingNodes || left.zone.localeCompare(right.zone));
  const withRoom = suitable.filter(({ shortage }) => shortage === undefined);
  const best = placed ?? withRoom.find(({ needsNode }) => !needsNode) ?? withRoom[0] ?? suitable[0];
  if (best === undefined)
    return { kind: 'refused', message: `no zone has a node that can run the pods; ${describeZones(fits)}` };
  const count = `${best.needsNode ? 'a new node' : plural(best.fittingNodes, 'node')} there ${best.shortage ? 'would suit' : 'can run'} the pods`;
  const warning = warnIfNoNodes(fits, best.zone);
  if (original === null) return { kind: 'chosen', zone: best.zone, reason: count, moved: false, warning };
  const why = there?.nodes ? listReasons(there) : 'it has no nodes';
  return {
    kind: 'chosen',
    zone: best.zone,
    reason: `${count}, none in ${original}: ${why}`,
    moved: true,
    warning,
  };
}

/** A zone that has lost all its nodes may be down, so a running node elsewhere is safer than a launch there. */
function isClearlyBetter(other: ZoneFit, original: ZoneFit): boolean {
  return original.shortage !== undefined || (original.nodes === 0 && !other.needsNode);
}

/** An existing volume cannot change its zone. Pure. */
export function keepVolumeZone(
  fits: readonly ZoneFit[],
  zone: string,
  requested: string | null,
): ZoneChoice & { kind: 'chosen' } {
  const elsewhere =
    requested !== null && requested !== zone
      ? `the existing volume stays in ${zone} and cannot move to ${requested}`
      : null;
  const warning = elsewhere ?? warnIfNoNodes(fits, zone);
  return { kind: 'chosen', zone, reason: 'the zone of the existing volume', moved: false, warning };
}

function warnIfNoNodes(fits: readonly ZoneFit[], wanted: string): string | null {
  const fit = fits.find(({ zone }) => zone === wanted);
  if (fit !== undefined && fit.fittingAlone > 0 && !fit.conflict && !fit.shortage)
    return fit.doubt === undefined ? null : `the pods may stay Pending in ${wanted}: ${fit.doubt}`;
  const why = fit === undefined ? 'it has no nodes' : listReasons(fit);
  return `no node in ${wanted} can run the pods now (${why}); they stay Pending until one can`;
}

function listReasons({ reasons, conflict, shortage }: ZoneFit): string {
  return reasons.concat(conflict ?? shortage ?? []).join(', ');
}

/** Describes why no zone can run the pods. */
function describeZones(fits: readonly ZoneFit[]): string {
  if (fits.length === 0) return 'the cluster has no node with a zone label, and no NodePool with known subnets';
  return fits.map((fit) => `${fit.zone}: 0 of ${plural(fit.nodes, 'node')} (${listReasons(fit)})`).join('; ');
}
