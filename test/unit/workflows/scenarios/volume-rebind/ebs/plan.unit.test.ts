import { describe, expect, it } from 'vitest';
import {
  checkReachability,
  dateSource,
  placeVolume,
  planPvc,
} from '../../../../../../workflows/scenarios/volume-rebind/ebs/plan.ts';
import { alive, claim, cluster, lost, now, snapshot, usual, volume } from '../rebind-facts.ts';

const fromSnapshot = { kind: 'snapshot', own: lost, snapshot } as const;
const [usable] = cluster.zones;
const otherZone = { ...usable, zone: 'us-east-1b' };

describe('placeVolume', () => {
  it.each([
    ['stays where its pod fits', [usable, otherZone], null, 'us-east-1a'],
    ['follows its pod', [otherZone], null, 'us-east-1b'],
    ['goes to the requested zone', [usable, otherZone], 'us-east-1b', 'us-east-1b'],
  ])('a new volume %s', (_how, zones, requested, zone) => {
    const placed = placeVolume({ cluster: { ...cluster, zones } }, fromSnapshot, requested);
    expect(placed).toMatchObject({ zone, originalZone: 'us-east-1a' });
  });

  it('never moves an existing volume', () => {
    expect(placeVolume(usual, { kind: 'volume', own: alive }, 'us-east-1b')).toMatchObject({ zone: 'us-east-1a' });
  });
});

describe('checkReachability', () => {
  const placed = { zone: 'us-east-1b', originalZone: 'us-east-1a', moved: true, warning: 'the zone is full' };

  it('doubts a zone without room', () => {
    const facts = { ...usual, cluster: { ...cluster, zones: [{ ...otherZone, shortage: 'cpu' }] } };
    expect(checkReachability(facts, fromSnapshot, placed)).toEqual({ attachedTo: [], zoneDoubt: placed.warning });
  });

  it('names the nodes that still have another volume attached', () => {
    const own = { ...alive, volumeId: 'vol-02', attachments: [{ instanceId: 'i-1', state: 'attached' }] };
    const nodes = ['1', '2'].map((id) => ({ name: `node-${id}`, instanceId: `i-${id}` }));
    const facts = { ...usual, cluster: { ...cluster, volume: { ...volume, createdAt: null } }, volumeUsers: { nodes } };
    expect(checkReachability(facts, { kind: 'volume', own, snapshot: null }, placed).attachedTo).toEqual(['node-1']);
  });
});

describe('planPvc', () => {
  it('keeps a bound PVC', () => {
    expect(planPvc(claim, claim.definition, 'pv', null)).toMatchObject({ claimUid: claim.uid, newClaim: null });
  });

  it.each([
    ['deleted', null, null],
    ['terminating', { ...claim, terminating: true }, claim.uid],
  ])('creates a PVC that is %s', (_state, current, replaceUid) => {
    expect(planPvc(current, claim.definition, 'pv', '5Gi').newClaim).toMatchObject({
      replaceUid,
      desired: { spec: { volumeName: 'pv', resources: { requests: { storage: '5Gi' } } } },
    });
  });
});

describe('dateSource', () => {
  it.each([
    ['a snapshot', fromSnapshot, snapshot.startedAt, 3600],
    ['a fresh snapshot', { ...fromSnapshot, fresh: { volumeId: 'vol-01' } }, 'now', 0],
    ['the volume itself', { kind: 'volume', own: alive, loss: { basis: 'available' } }, 'now', 0],
  ])('dates %s', (_source, chosen, dataFrom, seconds) => {
    expect(dateSource(chosen, now)).toMatchObject({ dataFrom, recoveryPoint: { seconds } });
  });
});
