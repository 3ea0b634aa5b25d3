/** Distinguishes an impaired zone, whose instances and volumes still exist, from dead nodes and deleted volumes. */
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { AutoScalingRegion } from '../../aws/autoscaling/port.ts';
import type { ZoneStatus } from '../../aws/zonal-shift/contract.ts';
import { instanceIdOf, isInShiftedZone, isReady, type Node, zoneOf } from '../nodes/node-objects.ts';
import { controllerOf } from '../nodes/pods-of-nodes.ts';
import { type ClaimsAndVolumes, getEbsVolumeId, zoneOfVolume } from '../volumes/volume-state.ts';
import type { ImpairedZone, ImpairedZones } from './contract.ts';

/** An outage hides all instances of a zone, so a few are enough. */
const instancesPerZone = 5;

export interface ZoneEvidence {
  readonly zone: string;
  readonly nodes: number;
  readonly readyNodes: number;
  /** Whether EC2 returned the sampled instances. Null if there are none, or the query failed. */
  readonly instances: 'returned' | 'omitted' | null;
  /** From DescribeAvailabilityZones. Null if it could not be read. */
  readonly state: string | null;
  readonly isShifted: boolean;
}

/**
 * Why the zone counts as impaired, or null. NotReady nodes alone are no evidence: if EC2 still reports their instances,
 * replacing them loses no data. Pure.
 */
export function explainImpairment(zone: ZoneEvidence, all: readonly ZoneEvidence[]): string | null {
  const { nodes, readyNodes, instances, state, isShifted } = zone;
  const others = all.filter((other) => other !== zone);
  const isOmitted = instances === 'omitted' && others.some((other) => other.instances === 'returned');
  const isAnnounced = (state === 'impaired' || state === 'unavailable') && (nodes === 0 || readyNodes < nodes);
  const isAbandoned = isShifted && nodes > 0 && readyNodes === 0;
  const reasons = [
    ...(isOmitted ? ['EC2 does not return its instances'] : []),
    ...(isAnnounced ? [`EC2 reports it as ${state}`] : []),
    ...(isAbandoned ? ['a zonal shift is active'] : []),
  ];
  return reasons.length === 0 ? null : `${reasons.join(', ')}; ${readyNodes} of its ${nodes} nodes are Ready`;
}

/** The PVCs on EBS, by the zone of their volume. A generic ephemeral volume is left out: it is deleted with its pod. */
function groupClaimsByZone({ claims, volumes }: ClaimsAndVolumes) {
  const ebs = volumes.filter((volume) => getEbsVolumeId(volume) !== null);
  const zones = new Map(ebs.map((volume) => [volume.metadata.name, zoneOfVolume(volume)]));
  const lasting = claims.filter((claim) => controllerOf(claim)?.kind !== 'Pod');
  return groupBy(lasting, ({ spec }) => zones.get(spec.volumeName ?? '') ?? '');
}

/** Removes the EBS PVs of these zones, and their PVCs. */
export function omitZones({ claims, volumes }: ClaimsAndVolumes, zones: readonly string[]): ClaimsAndVolumes {
  const inZones = volumes.filter((one) => getEbsVolumeId(one) !== null && zones.includes(zoneOfVolume(one) ?? ''));
  const omitted = new Set(inZones.map(({ metadata }) => metadata.name));
  return {
    claims: claims.filter(({ spec }) => !omitted.has(spec.volumeName ?? '')),
    volumes: volumes.filter(({ metadata }) => !omitted.has(metadata.name)),
  };
}

export async function detectImpairedZones(
  nodes: readonly Node[],
  objects: ClaimsAndVolumes,
  { zones, zonalShift }: ZoneStatus,
  { machines, signal }: { readonly machines: AutoScalingRegion; readonly signal: AbortSignal },
): Promise<ImpairedZones> {
  const [nodesByZone, claimsByZone] = [groupBy(nodes, zoneOf), groupClaimsByZone(objects)];
  const names = [...new Set([...nodesByZone.keys(), ...claimsByZone.keys()])].filter((name) => name !== '').sort();
  // A practice run or an experiment shifts a healthy zone.
  const shifts = zonalShift.kind === 'enabled' ? zonalShift.shifts : null;
  const outages = shifts?.filter(({ type }) => type === 'ZONAL_SHIFT' || type === 'ZONAL_AUTOSHIFT');
  const evidence = await Promise.all(
    names.map(async (zone): Promise<ZoneEvidence> => {
      const own = nodesByZone.get(zone) ?? [];
      return {
        zone,
        nodes: own.length,
        readyNodes: own.filter(isReady).length,
        instances: await sampleInstances(own, machines, signal),
        state: zones.find(({ name }) => name === zone)?.state ?? null,
        isShifted: outages?.some((shift) => shift.zone === zone) ?? own.some(isInShiftedZone),
      };
    }),
  );
  const impaired = evidence.flatMap((one): ImpairedZone[] => {
    const because = explainImpairment(one, evidence);
    if (because === null) return [];
    const claims = (claimsByZone.get(one.zone) ?? []).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    return [{ zone: one.zone, because, claims: claims.sort(), hasVisibleInstances: one.instances === 'returned' }];
  });
  const isOutside = (node: Node) => !impaired.some(({ zone }) => zone === zoneOf(node));
  return { zones: impaired, notReadyElsewhere: nodes.filter((node) => isOutside(node) && !isReady(node)).length };
}

/** One query per zone, because EC2 fails a whole query that names an instance of an impaired zone. */
async function sampleInstances(
  nodes: readonly Node[],
  machines: AutoScalingRegion,
  signal: AbortSignal,
): Promise<ZoneEvidence['instances']> {
  const ids = nodes.flatMap((node) => instanceIdOf(node) ?? []).slice(0, instancesPerZone);
  if (ids.length === 0) return null;
  try {
    const found = await machines.machines(ids, signal);
    return found.every(({ state }) => state === 'unknown') ? 'omitted' : 'returned';
  } catch (error) {
    if (error instanceof RekindleError && (error.code === 'forbidden' || error.code === 'unavailable')) return null;
    throw error;
  }
}
