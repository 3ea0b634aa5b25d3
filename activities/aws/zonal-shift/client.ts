import {
  ARCZonalShiftClient,
  CancelZonalShiftCommand,
  ConflictException,
  GetManagedResourceCommand,
  StartZonalShiftCommand,
  type ZonalShiftInResource,
} from '@aws-sdk/client-arc-zonal-shift';
import { DescribeAvailabilityZonesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { abortOptions, withMiddleware } from '../core/client.ts';
import { roleConnection } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { translateAwsError } from '../core/translate.ts';
import type { ActiveShift, ZonalShiftApi } from './port.ts';

export function connectZonalShift(access: AwsAccess): ZonalShiftApi {
  const { region } = access;
  // StartZonalShift has no client token, so the SDK must not repeat it after a lost reply.
  const arc = withMiddleware(new ARCZonalShiftClient(roleConnection('arc-zonal-shift', access, 'throttled-only')));
  const ec2 = withMiddleware(new EC2Client(roleConnection('ec2', access)));
  const translate = (operation: string, target: string, effect: boolean) => (error: unknown) => {
    throw translateAwsError(error, { operation, target, region, effect });
  };

  return {
    async listZones(signal) {
      const { AvailabilityZones = [] } = await ec2
        .send(new DescribeAvailabilityZonesCommand({}), abortOptions(signal))
        .catch(translate('EC2 DescribeAvailabilityZones', 'all zones', false));
      return AvailabilityZones.map(({ ZoneName = '', ZoneId = '', State = '' }) => ({
        name: ZoneName,
        id: ZoneId,
        state: State,
      }));
    },
    async listShifts(clusterArn, signal) {
      const { zonalShifts = [], autoshifts = [] } = await arc
        .send(new GetManagedResourceCommand({ resourceIdentifier: clusterArn }), abortOptions(signal))
        .catch(translate('ARC GetManagedResource', clusterArn, false));
      return [
        ...zonalShifts.map(toActiveShift),
        ...autoshifts.map((shift) => toActiveShift({ ...shift, shiftType: 'ZONAL_AUTOSHIFT' })),
      ];
    },
    async startShift({ clusterArn, zoneId, expiresInMinutes, comment }, signal) {
      const request = { resourceIdentifier: clusterArn, awayFrom: zoneId, expiresIn: `${expiresInMinutes}m`, comment };
      const shift = await arc
        .send(new StartZonalShiftCommand(request), abortOptions(signal))
        .catch(translate('ARC StartZonalShift', clusterArn, true));
      return toActiveShift({ ...shift, appliedStatus: 'APPLIED' });
    },
    async cancelShift(id, signal) {
      try {
        await arc.send(new CancelZonalShiftCommand({ zonalShiftId: id }), abortOptions(signal));
      } catch (error) {
        if (error instanceof ConflictException && error.reason === 'ZonalShiftStatusNotActive') return;
        translate('ARC CancelZonalShift', id, true)(error);
      }
    },
  };
}

function toActiveShift(shift: Partial<ZonalShiftInResource>): ActiveShift {
  return {
    id: shift.zonalShiftId ?? null,
    type: shift.shiftType ?? 'ZONAL_SHIFT',
    zoneId: shift.awayFrom ?? '',
    applied: shift.appliedStatus === 'APPLIED',
    expiresAt: shift.expiryTime?.toISOString() ?? null,
    comment: shift.comment ?? '',
  };
}
