/** EC2 while a zone is down. Its instances and volumes keep existing: lists omit them, and calls that name them fail. */
import { userAgent as controllersAgent } from '../../controllers/user-agent.ts';
import type { Instance } from '../ec2/instance.ts';
import type { Action } from '../front/action.ts';
import type { Caller } from '../front/caller.ts';
import { Table } from '../front/store.ts';
import type { World } from '../front/world.ts';
import { hostTag, shiftedTag } from '../join-tag.ts';
import { AwsFailure } from '../wire/failure.ts';
import type { QueryParameters } from '../wire/query.ts';
import { entriesAt, textAt } from '../wire/xml.ts';
import { listActiveShifts } from './zonal-shift.ts';

export interface ZoneOutage {
  /** CreateSnapshot of the zone's volumes. `hang`: the snapshot stays pending until the zone returns. */
  readonly snapshots: 'fail' | 'hang' | 'complete';
  /** DescribeInstances without instance ids. The API model says that it fails, and Karpenter expects omissions. */
  readonly lists: 'omit' | 'fail';
  /** Whether DescribeAvailabilityZones reports the zone as `impaired`. */
  readonly announced: boolean;
}

export const never = Date.parse('9999-01-01T00:00:00Z');
const describes = ['DescribeInstances', 'DescribeInstanceStatus', 'DescribeVolumes', 'DescribeVolumeStatus'];

/** Control-plane hosts keep running, as the EKS control plane does. */
export function isUnreachable(world: World, { zone, tags }: Pick<Instance, 'zone' | 'tags'>): boolean {
  return world.standingFaults.zonesDown[zone] !== undefined && !(hostTag in tags);
}

export function getSnapshotEnd(
  world: World,
  volume: { readonly id: string; readonly zone: string } | undefined,
  now: number,
): number {
  const { zonesDown, slowSnapshots } = world.standingFaults;
  if (zonesDown[volume?.zone ?? '']?.snapshots === 'hang') return never;
  return now + (slowSnapshots[volume?.id ?? '*'] ?? slowSnapshots['*'] ?? world.timing.snapshotPending);
}

/** Null ends the outage, and its pending snapshots complete. */
export function setZoneOutage(world: World, zone: string, outage: ZoneOutage | null): void {
  const { [zone]: _ended, ...others } = world.standingFaults.zonesDown;
  world.setStandingFaults({ zonesDown: outage === null ? others : { ...others, [zone]: outage } });
  for (const snapshot of world.snapshots.values()) {
    if (snapshot.completesAt !== never) continue;
    const volume = world.inAccount(snapshot.ownerId).volumes.get(snapshot.volumeId);
    world.snapshots.put(snapshot.id, { ...snapshot, completesAt: getSnapshotEnd(world, volume, world.now()) });
  }
}

/**
 * The world that an EC2 call sees. The sandbox's controllers also play the kubelets, so they see every instance: those
 * of a zone that is down fail their status checks, and those of a shifted zone have a tag.
 *
 * @throws AwsFailure if the call depends on a zone that is down
 */
export async function applyZoneOutages(
  world: World,
  { userAgent }: Caller,
  action: string,
  parameters: QueryParameters,
): Promise<World> {
  const { zonesDown } = world.standingFaults;
  const outages = Object.values(zonesDown);
  if (describes.includes(action) && userAgent.includes(controllersAgent)) return getControllerView(world);
  if (outages.length === 0) return world;
  const ids = ['InstanceId', 'VolumeId', 'ResourceId'].flatMap((name) => [
    ...parameters.list(name),
    parameters.get(name) ?? '',
  ]);
  const named = ids.flatMap((id) => world.instances.get(id) ?? world.volumes.get(id) ?? []);
  const lost = named.find((resource) => isUnreachable(world, resource));
  if (lost !== undefined && (action !== 'CreateSnapshot' || zonesDown[lost.zone]?.snapshots === 'fail'))
    throw unavailable();
  if (action === 'CreateVolume') {
    const byId = (await world.moto.zones()).find(({ id }) => id === parameters.get('AvailabilityZoneId'));
    if (zonesDown[byId?.name ?? parameters.get('AvailabilityZone') ?? ''] !== undefined) throw unavailable();
  }
  if (!describes.includes(action)) return world;
  if (action === 'DescribeInstances' && named.length === 0 && outages.some(({ lists }) => lists === 'fail'))
    throw unavailable();
  return withTables(world, {
    instances: copyTable(world.instances, (instance) => (isUnreachable(world, instance) ? null : instance)),
    volumes: copyTable(world.volumes, (volume) => (isUnreachable(world, volume) ? null : volume)),
  });
}

function getControllerView(world: World): World {
  const shifts = listActiveShifts(world);
  if (shifts.length + Object.keys(world.standingFaults.zonesDown).length === 0) return world;
  const instances = copyTable(world.instances, (instance): Instance => {
    const shift = shifts.find(
      ({ zone, cluster }) => zone === instance.zone && `kubernetes.io/cluster/${cluster}` in instance.tags,
    );
    return {
      ...instance,
      ...(isUnreachable(world, instance) && { checks: { system: 'impaired', instance: 'impaired' } }),
      ...(shift !== undefined && { tags: { ...instance.tags, [shiftedTag]: shift.awayFrom } }),
    };
  });
  return withTables(world, { instances });
}

/** A copy for one read. Null omits a row. */
function copyTable<Row>(table: Table<Row>, change: (row: Row) => Row | null): Table<Row> {
  const rows = [...table.entries()].flatMap(([id, row]) => {
    const changed = change(row);
    return changed === null ? [] : [[id, changed] as const];
  });
  return new Table<Row>(() => {}, rows);
}

function withTables(world: World, tables: Partial<Pick<World, 'instances' | 'volumes'>>): World {
  return Object.assign(Object.create(world) as World, tables);
}

function unavailable(): AwsFailure {
  return new AwsFailure('Unavailable', "The server is overloaded and can't handle the request.", 503);
}

/** moto's zones, with the state of those that are down. */
export const describeAvailabilityZones: Action = async (world, parameters) => {
  const reply = await world.moto.call('ec2', 'DescribeAvailabilityZones', Object.fromEntries(parameters.entries()));
  const { zonesDown } = world.standingFaults;
  return {
    availabilityZoneInfo: entriesAt(reply, 'availabilityZoneInfo').map((zone) => {
      const [zoneName = '', zoneId, regionName, zoneType] = ['zoneName', 'zoneId', 'regionName', 'zoneType'].map(
        (field) => textAt(zone, field),
      );
      const zoneState = zonesDown[zoneName]?.announced ? 'impaired' : 'available';
      return { zoneName, zoneId, regionName, zoneType, zoneState, messageSet: [] };
    }),
  };
};
