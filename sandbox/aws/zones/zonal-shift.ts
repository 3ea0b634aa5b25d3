/** ARC zonal shift for EKS clusters, with the paths, shapes and errors of AWS's model. */
import { randomUUID } from 'node:crypto';
import { homeRegion } from '../account.ts';
import type { AutoScalingGroup } from '../autoscaling/group.ts';
import type { EksCluster } from '../eks/cluster.ts';
import type { World } from '../front/world.ts';
import { AwsFailure } from '../wire/failure.ts';

/** Times are milliseconds since 1970. */
export interface ZonalShift {
  readonly id: string;
  /** The name in EKS. */
  readonly cluster: string;
  readonly resourceIdentifier: string;
  readonly zone: string;
  /** The zone's id. */
  readonly awayFrom: string;
  readonly comment: string;
  readonly startTime: number;
  readonly expiryTime: number;
  readonly cancelled: boolean;
}

export interface ArcCall {
  readonly action: string;
  /** The resource or shift in the path. */
  readonly id: string;
  readonly body: Readonly<Record<string, string | undefined>>;
}

export const arcService = 'arc-zonal-shift';

const actions: Readonly<Record<string, string>> = {
  'POST zonalshifts': 'StartZonalShift',
  'PATCH zonalshifts/*': 'UpdateZonalShift',
  'DELETE zonalshifts/*': 'CancelZonalShift',
  'GET managedresources/*': 'GetManagedResource',
};

const longestShiftMs = 72 * 3_600_000;

export function readArcCall(method: string, url: URL, body: string): ArcCall {
  const [, collection, id = ''] = url.pathname.split('/');
  const route = `${method} ${collection}${id === '' ? '' : '/*'}`;
  return { action: actions[route] ?? route, id: decodeURIComponent(id), body: JSON.parse(body || '{}') };
}

/** The value of the IAM condition key `arc-zonal-shift:ResourceIdentifier`. */
export function getArcResource({ zonalShifts }: Partial<Pick<World, 'zonalShifts'>>, { id, body }: ArcCall): string {
  return zonalShifts?.get(id)?.resourceIdentifier ?? body.resourceIdentifier ?? id;
}

export function listActiveShifts(world: World): ZonalShift[] {
  return [...world.zonalShifts.values()].filter((shift) => getStatus(world, shift) === 'ACTIVE');
}

/** The zone that a managed node group is shifted away from. A shift of the cluster does not affect self-managed groups. */
export function findShiftedZone(world: World, { tags }: AutoScalingGroup): string | undefined {
  const name = tags.find(({ key }) => key === 'eks:cluster-name')?.value;
  return listActiveShifts(world).find(({ cluster }) => cluster === name)?.zone;
}

/** The body of the reply. Throws AwsFailure. */
export async function answerArc(world: World, call: ArcCall): Promise<object> {
  const zones = await world.moto.zones();
  const { action, id, body } = call;
  if (action === 'GetManagedResource') {
    const { name } = getCluster(world, id);
    const shifts = listActiveShifts(world).filter(({ cluster }) => cluster === name);
    const weights = zones.map((zone) => [zone.id, shifts.some(({ awayFrom }) => awayFrom === zone.id) ? 0 : 1]);
    return {
      arn: id,
      name,
      appliedWeights: Object.fromEntries(weights),
      zonalShifts: shifts.map((shift) => ({ ...toJson(shift), appliedStatus: 'APPLIED', shiftType: 'ZONAL_SHIFT' })),
      autoshifts: [],
      zonalAutoshiftStatus: 'DISABLED',
    };
  }
  const save = (shift: ZonalShift) => ({
    ...toJson(world.zonalShifts.put(shift.id, shift)),
    status: getStatus(world, shift),
  });
  if (action === 'StartZonalShift') {
    const { resourceIdentifier, awayFrom, expiresIn, comment } = body;
    if (!resourceIdentifier || !awayFrom || !expiresIn || comment === undefined)
      throw invalid('MissingValue', 'resourceIdentifier, awayFrom, expiresIn and comment are required.');
    const { name } = getCluster(world, resourceIdentifier);
    const zone = zones.find((one) => one.id === awayFrom);
    if (zone === undefined) throw invalid('InvalidAz', `${awayFrom} is not the id of an Availability Zone.`);
    const expiryTime = getExpiry(world, expiresIn);
    const active = listActiveShifts(world).find(({ cluster }) => cluster === name);
    if (active !== undefined)
      throw conflict('ZonalShiftAlreadyExists', 'The resource has an active zonal shift.', active);
    const started = { id: randomUUID(), cluster: name, zone: zone.name, startTime: world.now(), cancelled: false };
    return save({ ...started, resourceIdentifier, awayFrom, expiryTime, comment: checkComment(comment) });
  }
  if (action !== 'UpdateZonalShift' && action !== 'CancelZonalShift')
    throw new AwsFailure('UnknownOperationException', `The sandbox does not implement ${action} of ARC.`, 404);
  const shift = world.zonalShifts.get(id);
  if (shift === undefined) throw new AwsFailure('ResourceNotFoundException', `Zonal shift ${id} not found.`, 404);
  if (getStatus(world, shift) !== 'ACTIVE')
    throw conflict('ZonalShiftStatusNotActive', 'The zonal shift is not active.', shift);
  if (action === 'CancelZonalShift') return save({ ...shift, cancelled: true });
  return save({
    ...shift,
    comment: checkComment(body.comment ?? shift.comment),
    expiryTime: body.expiresIn === undefined ? shift.expiryTime : getExpiry(world, body.expiresIn),
  });
}

/** A cluster is a managed resource only while zonal shift is enabled for it. */
function getCluster(world: World, arn: string): EksCluster {
  const cluster = [...world.eksClusters.values()].find(
    ({ name, accountId }) =>
      accountId === world.accountId && arn === `arn:aws:eks:${homeRegion}:${accountId}:cluster/${name}`,
  );
  if (cluster?.zonalShift !== true)
    throw new AwsFailure('ResourceNotFoundException', `Resource ${arn} not found.`, 404);
  return cluster;
}

function getExpiry(world: World, expiresIn: string): number {
  const [, amount, unit] = /^([1-9]\d*)(m|h)$/.exec(expiresIn) ?? [];
  const ms = Number(amount) * (unit === 'h' ? 3_600_000 : 60_000);
  if (!(ms <= longestShiftMs)) throw invalid('InvalidExpiresIn', 'expiresIn must be between 1m and 72h.');
  return world.now() + ms;
}

function checkComment(comment: string): string {
  if (comment.length > 128) throw new AwsFailure('ValidationException', 'comment must have at most 128 characters.');
  return comment;
}

function getStatus(world: World, { cancelled, expiryTime }: ZonalShift): string {
  if (cancelled) return 'CANCELED';
  return world.now() < expiryTime ? 'ACTIVE' : 'EXPIRED';
}

function toJson({ id, resourceIdentifier, awayFrom, comment, startTime, expiryTime }: ZonalShift): object {
  const times = { startTime: startTime / 1000, expiryTime: expiryTime / 1000 };
  return { zonalShiftId: id, resourceIdentifier, awayFrom, comment, ...times };
}

function invalid(reason: string, message: string): AwsFailure {
  return new AwsFailure('ValidationException', message).withFields({ reason });
}

function conflict(reason: string, message: string, { id }: ZonalShift): AwsFailure {
  return new AwsFailure('ConflictException', message, 409).withFields({ reason, zonalShiftId: id });
}
