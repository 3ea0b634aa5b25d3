import { expect, it } from 'vitest';
import {
  explainImpairment,
  type ZoneEvidence,
} from '../../../../../activities/kubernetes/lost-volumes/impaired-zones.ts';

const healthy: ZoneEvidence = {
  zone: 'us-east-1b',
  nodes: 2,
  readyNodes: 2,
  instances: 'returned',
  state: 'available',
  isShifted: false,
};

it.each<[string, Partial<ZoneEvidence>, boolean]>([
  ['omitted instances, before Kubernetes has noticed', { instances: 'omitted' }, true],
  ['an announced impairment with a NotReady node', { state: 'impaired', readyNodes: 1 }, true],
  ['an announced impairment with only volumes left', { state: 'unavailable', nodes: 0, readyNodes: 0 }, true],
  ['a shift without a Ready node', { isShifted: true, readyNodes: 0 }, true],
  ['an announced impairment that spares the cluster', { state: 'impaired' }, false],
  ['a shift of working nodes', { isShifted: true }, false],
  ['dead nodes whose instances EC2 reports', { readyNodes: 0 }, false],
  ['dead nodes without permission to query EC2', { readyNodes: 0, instances: null, state: null }, false],
])('%s', (_what, changes, isImpaired) => {
  const zone = { ...healthy, zone: 'us-east-1a', ...changes };
  expect(explainImpairment(zone, [zone, healthy]) !== null).toBe(isImpaired);
});

it('does not blame a zone when EC2 omits the instances of every zone', () => {
  const zones = ['us-east-1a', 'us-east-1b'].map((zone) => ({ ...healthy, zone, instances: 'omitted' as const }));
  expect(zones.map((zone) => explainImpairment(zone, zones))).toEqual([null, null]);
});
