import { expect, it } from 'vitest';
import { describeOutage } from '../../../../../workflows/scenarios/zone-evacuation/draft.ts';

it('one deleted volume of 30 is no outage of the zone', () => {
  const volumes = Array.from({ length: 30 }, (_, index) => ({ shape: index === 0 ? null : {} }));
  const status = { zonalShift: { kind: 'enabled', shifts: [] }, zones: [{ name: 'a', state: 'available' }] };
  expect(describeOutage('a', { survey: { nodes: [{ isReady: true }] }, status, volumes })).toBeNull();
});
