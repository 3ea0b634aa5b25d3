/** Whether an Availability Zone works. Evacuations and cluster recoveries share this rule. Pure. */
import { plural } from '../lib/text.ts';

export interface ZoneSignals {
  readonly nodes: number;
  readonly readyNodes: number;
  /** EC2 neither returns the instances of its nodes, nor says that they were deleted. */
  readonly omitsInstances?: boolean;
  /** The EBS volumes of its PVCs, and how many of them EC2 does not return. */
  readonly volumes?: { readonly used: number; readonly omitted: number };
  /** From DescribeAvailabilityZones. Null if it could not be read. */
  readonly state: string | null;
  /** See `isOutageShift`. */
  readonly isShifted: boolean;
}

/** A practice run or an experiment shifts a healthy zone. */
export function isOutageShift({ type }: { readonly type: string }): boolean {
  return type === 'ZONAL_SHIFT' || type === 'ZONAL_AUTOSHIFT';
}

/**
 * - `impaired`: AWS shows an outage, so the zone's instances and volumes may be out of reach.
 * - `degraded`: most of its nodes are missing or not Ready, or AWS warns of it. Its instances and volumes are within reach.
 * - `working`: anything less, such as a few dead nodes.
 */
export function checkZone(signals: ZoneSignals): { state: 'impaired' | 'degraded' | 'working'; because: string } {
  const { nodes, readyNodes, state, isShifted } = signals;
  const omitted = describeOmissions(signals);
  const isAnnounced = state === 'impaired' || state === 'unavailable';
  const because = [
    nodes === 0 && 'it has no node',
    readyNodes < nodes && `${nodes - readyNodes} of ${plural(nodes, 'node')} not Ready`,
    omitted !== null && `EC2 omits ${omitted}`,
    isAnnounced && `AWS reports it as ${state}`,
    isShifted && 'a zonal shift is active',
  ]
    .filter((sign) => sign !== false)
    .join(', ');
  const hasLostNodes = nodes === 0 || readyNodes < nodes;
  if (omitted !== null || (isAnnounced && hasLostNodes) || (isShifted && nodes > 0 && readyNodes === 0))
    return { state: 'impaired', because };
  return { state: readyNodes * 2 < nodes || nodes === 0 || isAnnounced || isShifted ? 'degraded' : 'working', because };
}

/** A deleted volume is omitted too. An outage hides most volumes, and a single one counts only together with a lost node. */
function describeOmissions({ nodes, readyNodes, omitsInstances, volumes }: ZoneSignals): string | null {
  if (omitsInstances) return 'its instances';
  const { used = 0, omitted = 0 } = volumes ?? {};
  const isOutage = omitted * 2 > used && (omitted > 1 || nodes === 0 || readyNodes < nodes);
  return isOutage ? plural(omitted, 'volume') : null;
}
