import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import type { EksApi } from '../eks/port.ts';
import type { AvailabilityZone, ZonalShift, ZonalShiftActivities, ZonalShiftStatus } from './contract.ts';
import type { ActiveShift, ZonalShiftApi } from './port.ts';

export interface ZonalShiftClients {
  readonly arc: ZonalShiftApi;
  /** Null if the inventory has no `eks.name` for the cluster. */
  readonly eks: Pick<EksApi, 'getCluster'> | null;
}

export interface ZonalShiftDependencies {
  /** By inventory name. */
  readonly clusters: ReadonlyMap<string, ZonalShiftClients>;
  readonly runtime?: ActivityRuntime;
}

const commentPrefix = 'Rekindle recovery ';
const ownComment = new RegExp(`^${commentPrefix}([0-9a-f-]{36})$`);

export function createZonalShiftActivities({
  clusters,
  runtime = activityRuntime,
}: ZonalShiftDependencies): ZonalShiftActivities {
  function getClients(cluster: string): ZonalShiftClients {
    const clients = clusters.get(cluster);
    if (clients === undefined) throw new RekindleError('unknown-cluster', `${cluster} is not in the inventory`);
    return clients;
  }

  /** Null unless zonal shift is enabled for the cluster. */
  async function findShifts({ arc, eks }: ZonalShiftClients, zoneName: string) {
    const cluster = await eks?.getCluster();
    if (cluster?.zonalShiftEnabled !== true) return null;
    const [zones, active] = await Promise.all([
      arc.listZones(runtime.signal()),
      arc.listShifts(cluster.arn, runtime.signal()),
    ]);
    const zone = zones.find(({ name }) => name === zoneName);
    if (zone === undefined) {
      const known = zones.map(({ name }) => name).join(', ');
      throw new RekindleError('not-found', `The cluster's region has no zone ${zoneName}. Its zones are ${known}`);
    }
    return { clusterArn: cluster.arn, zone, shifts: active.map((shift) => toZonalShift(shift, zones)) };
  }

  async function readShiftStatus(
    { arc, eks }: ZonalShiftClients,
    zones: readonly AvailabilityZone[],
  ): Promise<ZonalShiftStatus> {
    if (eks === null) return { kind: 'not-eks' };
    try {
      const { arn, zonalShiftEnabled } = await eks.getCluster();
      if (!zonalShiftEnabled) return { kind: 'disabled' };
      const active = await arc.listShifts(arn, runtime.signal());
      return { kind: 'enabled', shifts: active.map((shift) => toZonalShift(shift, zones)) };
    } catch (error) {
      return { kind: 'unread', because: getMessage(error) };
    }
  }

  return {
    /** Safe to retry: reads only. A failed read is part of the result, because a recovery can continue without it. */
    async readZoneStatus({ cluster }) {
      const clients = getClients(cluster);
      const listed = await clients.arc.listZones(runtime.signal()).then(
        (zones) => ({ zones, zonesUnread: null }),
        (error: unknown) => ({ zones: [], zonesUnread: getMessage(error) }),
      );
      return { ...listed, zonalShift: await readShiftStatus(clients, listed.zones) };
    },

    /** Safe to retry: the shift's comment names the recovery, and ARC allows one such shift per cluster. */
    async startZonalShift({ cluster, zone: zoneName, recoveryId, expiresInMinutes }) {
      const clients = getClients(cluster);
      const found = await findShifts(clients, zoneName);
      if (found === null) return { outcome: 'not-enabled' };
      const { clusterArn, zone, shifts } = found;
      // A new shift replaces a practice run or an experiment. It is also started during an autoshift of the same zone, which AWS may end at any time.
      const other = shifts.find(
        ({ type, zoneId }) => zoneId !== zone.id && (type === 'ZONAL_SHIFT' || type === 'ZONAL_AUTOSHIFT'),
      );
      const same = shifts.find(({ type, zoneId }) => zoneId === zone.id && type === 'ZONAL_SHIFT');
      if (same !== undefined)
        return { outcome: same.recoveryId === recoveryId ? 'started' : 'already-shifted', shift: same };
      if (other !== undefined) return { outcome: 'other-zone-shifted', shift: other };
      const request = { clusterArn, zoneId: zone.id, expiresInMinutes, comment: `${commentPrefix}${recoveryId}` };
      return {
        outcome: 'started',
        shift: toZonalShift(await clients.arc.startShift(request, runtime.signal()), [zone]),
      };
    },

    /** Safe to retry: cancels only active shifts. It never cancels a shift that Rekindle did not start. */
    async cancelZonalShift({ cluster, zone, recoveryId }) {
      const clients = getClients(cluster);
      const shifts = (await findShifts(clients, zone))?.shifts.filter((shift) => shift.zone === zone) ?? [];
      const own = shifts.filter(
        (shift) => shift.recoveryId !== null && (recoveryId ?? shift.recoveryId) === shift.recoveryId,
      );
      const cancelled = own.flatMap(({ id }) => id ?? []);
      for (const id of cancelled) await clients.arc.cancelShift(id, runtime.signal());
      return { cancelled, remaining: shifts.filter((shift) => !own.includes(shift)) };
    },
  };
}

function toZonalShift({ comment, ...shift }: ActiveShift, zones: readonly AvailabilityZone[]): ZonalShift {
  return {
    ...shift,
    zone: zones.find(({ id }) => id === shift.zoneId)?.name ?? null,
    recoveryId: ownComment.exec(comment)?.[1] ?? null,
  };
}

/** Rethrows cancellations and programming errors. */
function getMessage(error: unknown): string {
  if (error instanceof RekindleError) return error.message;
  throw error;
}
