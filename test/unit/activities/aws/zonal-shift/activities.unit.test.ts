import { randomUUID } from 'node:crypto';
import { expect, it } from 'vitest';
import type { EksCluster } from '../../../../../activities/aws/eks/port.ts';
import { createZonalShiftActivities } from '../../../../../activities/aws/zonal-shift/activities.ts';
import type { ActiveShift, ZonalShiftApi } from '../../../../../activities/aws/zonal-shift/port.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const request = { cluster: 'prod', zone: 'us-east-1a', recoveryId: randomUUID(), expiresInMinutes: 60 };
const manual = { id: 'manual', type: 'ZONAL_SHIFT', zoneId: 'use1-az6', applied: true, expiresAt: null, comment: '' };

function open(shifts: ActiveShift[] = [], changes: Partial<ZonalShiftApi> = {}) {
  const arc: ZonalShiftApi = {
    listZones: async () => [
      { name: 'us-east-1a', id: 'use1-az6', state: 'impaired' },
      { name: 'us-east-1b', id: 'use1-az1', state: 'available' },
    ],
    listShifts: async () => [...shifts],
    async startShift({ zoneId, comment }) {
      const shift = { ...manual, id: 'own', zoneId, comment };
      shifts.push(shift);
      return shift;
    },
    async cancelShift(id) {
      shifts.splice(
        shifts.findIndex((shift) => shift.id === id),
        1,
      );
    },
    ...changes,
  };
  const eks = { getCluster: async () => ({ arn: 'arn', zonalShiftEnabled: true }) as EksCluster };
  return createZonalShiftActivities({ clusters: new Map([['prod', { arc, eks }]]), runtime: new TestPace() });
}

it('starts one shift by zone id however often it is retried, and cancels it once', async () => {
  const shifts: ActiveShift[] = [];
  const activities = open(shifts);
  const first = await activities.startZonalShift(request);
  expect(await activities.startZonalShift(request)).toEqual(first);
  expect(shifts).toMatchObject([{ zoneId: 'use1-az6', comment: expect.stringContaining(request.recoveryId) }]);
  expect(await activities.cancelZonalShift({ ...request, recoveryId: randomUUID() })).toMatchObject({ cancelled: [] });
  expect(await activities.cancelZonalShift({ ...request, recoveryId: null })).toMatchObject({ cancelled: ['own'] });
  expect(await activities.cancelZonalShift(request)).toEqual({ cancelled: [], remaining: [] });
});

it.each([
  ['ZONAL_SHIFT', 'use1-az6', 'already-shifted'],
  ['ZONAL_SHIFT', 'use1-az1', 'other-zone-shifted'],
  ['ZONAL_AUTOSHIFT', 'use1-az1', 'other-zone-shifted'],
  ['ZONAL_AUTOSHIFT', 'use1-az6', 'started'],
  ['PRACTICE_RUN', 'use1-az1', 'started'],
])('during a %s away from %s: %s', async (type, zoneId, outcome) => {
  expect(await open([{ ...manual, type, zoneId }]).startZonalShift(request)).toMatchObject({ outcome });
});

it("never cancels an operator's shift", async () => {
  const result = await open([manual]).cancelZonalShift({ ...request, recoveryId: null });
  expect(result).toMatchObject({ cancelled: [], remaining: [{ id: 'manual' }] });
});

it('reports missing permissions instead of failing a read', async () => {
  const deny = () => Promise.reject(new RekindleError('forbidden', 'denied'));
  expect(await open([], { listZones: deny, listShifts: deny }).readZoneStatus(request)).toEqual({
    zones: [],
    zonesUnread: 'denied',
    zonalShift: { kind: 'unread', because: 'denied' },
  });
});
