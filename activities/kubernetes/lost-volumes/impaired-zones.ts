/** Distinguishes an impaired zone, whose instances and volumes still exist, from dead nodes and deleted volumes. */

import { checkZone, isOutageShift } from '../../../contracts/zone-health.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { AutoScalingRegion } from '../../aws/autoscaling/port.ts';
import type { ZoneStatus } from '../../aws/zonal-shift/contract.ts';
import { instanceIdOf, isControlPlane, isInShiftedZone, isReady, type Node, zoneOf } from '../api/node-objects.ts';
import { controllerOf, listPvcNames, type Pod } from '../api/objects.ts';
import { type ClaimsAndVolumes, getEbsVolumeId, zoneOfVolume } from '../volumes/volume-state.ts';
import type { ZoneGroup } from '../zones/contract.ts';
import type { ImpairedZone, ImpairedZones } from './contract.ts';

/** An outage hides all instances of a zone, so a few are enough. */
const instancesPerZone = 5;

/** Whether EC2 returned the sampled instances. Null if there are none, or the query failed. */
type Sample = 'returned' | 'omitted' | null;

/** Unless an Auto Scaling group fails to launch, only this long a wait shows that no node is coming. */
const launchPatienceMs = 120_000;

export interface ZoneSources {
  readonly machines: AutoScalingRegion;
  readonly pendingPods: readonly Pod[];
  readonly readGroups: (zone: string) => Promise<readonly ZoneGroup[]>;
  readonly now: number;
  readonly signal: AbortSignal;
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
  sources: ZoneSources,
): Promise<ImpairedZones> {
  const [nodesByZone, claimsByZone] = [groupBy(nodes, zoneOf), groupClaimsByZone(objects)];
  const names = [...new Set([...nodesByZone.keys(), ...claimsByZone.keys()])].filter((name) => name !== '').sort();
  const outages = zonalShift.kind === 'enabled' ? zonalShift.shifts.filter(isOutageShift) : undefined;
  const samples = await Promise.all(names.map((zone) => sampleInstances(nodesByZone.get(zone) ?? [], sources)));
  const impaired: ImpairedZone[] = [];
  const atRisk: string[] = [];
  for (const [index, zone] of names.entries()) {
    const own = nodesByZone.get(zone) ?? [];
    const { state, because } = checkZone({
      nodes: own.length,
      readyNodes: own.filter(isReady).length,
      // If EC2 returns no instance at all, the account or region is wrong.
      omitsInstances: samples[index] === 'omitted' && samples.includes('returned'),
      state: zones.find(({ name }) => name === zone)?.state ?? null,
      isShifted: outages?.some((shift) => shift.zone === zone) ?? own.some(isInShiftedZone),
    });
    const claims = (claimsByZone.get(zone) ?? [])
      .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`)
      .sort();
    const found = { zone, claims, hasVisibleInstances: samples[index] === 'returned' };
    if (state === 'impaired') impaired.push({ ...found, because });
    else if (own.every(isControlPlane) && (await lacksCapacity(zone, claims, sources)))
      impaired.push({ ...found, because: 'it has no worker node, none is launching, and pods wait for its volumes' });
    else if (mayLackCapacity(own, claims, sources)) atRisk.push(zone);
  }
  const isOutside = (node: Node) => !impaired.some(({ zone }) => zone === zoneOf(node));
  const notReadyElsewhere = nodes.filter((node) => isOutside(node) && !isReady(node)).length;
  return { zones: impaired, notReadyElsewhere, ...(atRisk.length > 0 && { atRisk }) };
}

function listWaitingPods(claims: readonly string[], pendingPods: readonly Pod[]): readonly Pod[] {
  return pendingPods.filter(
    (pod) =>
      pod.spec.nodeName === undefined &&
      listPvcNames(pod).some((name) => claims.includes(`${pod.metadata.namespace}/${name}`)),
  );
}

/** Whether the volumes of a zone depend on a node that has yet to launch. */
function mayLackCapacity(nodes: readonly Node[], claims: readonly string[], { pendingPods }: ZoneSources): boolean {
  const workers = nodes.filter((node) => !isControlPlane(node));
  if (claims.length === 0 || workers.some(isReady)) return false;
  return workers.length > 0 || listWaitingPods(claims, pendingPods).length > 0;
}

/** Whether pods wait for the volumes of a zone without nodes, and no node is on its way there. */
async function lacksCapacity(
  zone: string,
  claims: readonly string[],
  { pendingPods, readGroups, now }: ZoneSources,
): Promise<boolean> {
  const waiting = listWaitingPods(claims, pendingPods);
  if (waiting.length === 0) return false;
  const groups = (await readGroups(zone)).filter(({ zones }) => zones.includes(zone));
  if (groups.some(({ zoneMemberIds }) => zoneMemberIds.length > 0)) return false;
  const hasWaited = waiting.some(
    ({ metadata }) => now - Date.parse(metadata.creationTimestamp ?? '') > launchPatienceMs,
  );
  return hasWaited || groups.some(({ desired, memberIds }) => memberIds.length < desired);
}

/** One query per zone, because EC2 fails a whole query that names an instance of an impaired zone. */
async function sampleInstances(nodes: readonly Node[], { machines, signal }: ZoneSources): Promise<Sample> {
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
