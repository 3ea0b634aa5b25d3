import { expect, it } from 'vitest';
import { entryOf } from '../../../../../errors/codes.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import {
  alive,
  ceph,
  claim,
  consumer,
  gone,
  living,
  lost,
  none,
  searched,
  snapshot,
  verdict,
  volume,
} from './rebind-facts.ts';

type Change = NonNullable<Parameters<typeof verdict>[0]>;

/** Values that a person would give for what an advice names; a volume is chosen among those that the message lists. */
function followed(next: string, message: string): Partial<VolumeRebindInput> {
  const volumeId = /vol-[0-9a-f]+ \(created/.exec(message)?.[0].replace(' (created', '');
  if (next.includes('`volumeId`') && volumeId !== undefined) return { volumeId };
  return {
    ...(next.includes('`force`') && { force: true }),
    ...(next.includes('`snapshotId`') && { snapshotId: 'snap-named' }),
    ...(next.includes('`zone`') && { zone: 'us-east-1a' }),
  };
}

/** The facts as they are read again once a snapshot is named. */
function readAgain(change: Change, { snapshotId }: Partial<VolumeRebindInput>): Change {
  if (snapshotId === undefined || change.ec2Snapshots === null) return change;
  const { vantage, candidates, missing } = change.ec2Snapshots ?? { ...none, candidates: [snapshot] };
  const named = { ...snapshot, snapshotId, volumeId: 'vol-07', matches: ['named' as const] };
  return { ...change, ec2Snapshots: { vantage, candidates: [...candidates, named], missing } };
}

const never = { claim: { ...claim, volumeName: null, phase: 'Pending' }, volume: null };
const full = [{ zone: 'us-east-1a', nodes: 2, fittingNodes: 0, fittingAlone: 0, reasons: ['node selector pool=db'] }];
const shared = {
  volumeId: 'vol-1',
  name: 'x',
  phase: 'Bound',
  reclaimPolicy: 'Retain',
  claim: { namespace: 'a', name: 'b' },
};
const objectless = { seen: { ...gone, consumers: [consumer] }, ec2Volume: null };

/** An advice that leads back to the same refusal sends a person in circles on the worst day. */
it.each<[string, Change, readonly string[]]>([
  ['a node pool that is scaled to zero', { seen: { zones: full } }, ['no-schedulable-zone']],
  ['no zone with a node', { seen: { zones: [] } }, ['no-schedulable-zone']],
  ['a volume that is alive', { ec2Volume: alive }, ['volume-not-lost']],
  [
    'a volume that is alive, and no snapshot',
    { ec2Volume: alive, ec2Snapshots: none },
    ['volume-not-lost', 'no-snapshot'],
  ],
  ['a volume whose state is unknown', { ec2Volume: { ...lost, state: 'unknown' } }, ['volume-state-unknown']],
  ['a volume that lay elsewhere', { seen: { volume: { ...volume, zone: 'eu-west-1a' } } }, ['volume-state-unknown']],
  ['no snapshot', { ec2Snapshots: none }, ['no-snapshot']],
  ['no snapshot, but a living volume', { ...objectless, ...searched(living('vol-1')), ec2Snapshots: none }, []],
  ['two living volumes', { ...objectless, ...searched(living('vol-1'), living('vol-2')) }, ['volume-ambiguous']],
  [
    'a volume that somebody else uses, and no snapshot',
    {
      ...objectless,
      ...searched(living('vol-1')),
      volumeUsers: { objects: [shared], nodes: [], nodesWithoutInstance: [] },
      ec2Snapshots: none,
    },
    ['volume-shared', 'no-snapshot'],
  ],
  ['a claim that never had a volume', { seen: never }, ['claim-never-bound']],
  ['a claim that came back without its volume', { seen: never, ...searched(living('vol-1')) }, ['claim-never-bound']],
  [
    'a snapshot of another cluster',
    {
      ec2Snapshots: { ...none, candidates: [{ ...snapshot, matches: ['created-for-claim'], clusters: ['staging'] }] },
    },
    ['snapshot-foreign-cluster'],
  ],
  [
    'snapshots of two clusters',
    {
      ec2Snapshots: {
        ...none,
        candidates: ['north', 'south'].map((name) => ({
          ...snapshot,
          matches: ['created-for-claim'],
          clusters: [name],
        })),
      },
    },
    ['snapshot-ambiguous'],
  ],
  [
    'a snapshot that is not completed',
    { ec2Snapshots: { ...none, candidates: [{ ...snapshot, state: 'pending' }] } },
    ['snapshot-not-completed'],
  ],
  [
    'another driver’s volume without a snapshot',
    { seen: { volume: ceph }, ec2Snapshots: null, ec2Volume: null },
    ['volume-state-unknown', 'no-snapshot', 'snapshot-unknown'],
  ],
])('whoever follows the advice gets on: %s', (_title, change, expected) => {
  const refusals: string[] = [];
  let input: Partial<VolumeRebindInput> = {};
  for (;;) {
    const decided = verdict(readAgain(change, input), input);
    if (decided.kind === 'proceed') break;
    expect(refusals, decided.message).not.toContain(decided.code);
    refusals.push(decided.code);
    const more = followed(entryOf(decided.code).next, decided.message);
    // What is left to do is done outside.
    if (Object.keys(more).length === 0) break;
    input = { ...input, ...more };
  }
  expect(refusals).toEqual(expected);
});

it.each([
  ['a StatefulSet', { metadata: { name: 'data' } }, 'Its StatefulSet recreates the PVC'],
  ['a manifest', null, 'create the PVC again'],
])('without any copy, a lost PVC of %s can start empty', (_owner, claimTemplate, recreation) => {
  const consumers = [{ ...consumer, claimTemplate, pods: [{ name: 'db-0' }] }];
  const { next } = verdict({ seen: { consumers }, ec2Snapshots: none });
  expect(next).toMatch(/`kubectl -n production delete pvc\/\S+ pod\/db-0`/);
  expect(next).toContain(recreation);
});

it.each([
  ['is intact', alive],
  ['has an unknown state', { ...lost, state: 'unknown' }],
])('no advice deletes a PVC whose volume %s', (_state, ec2Volume) => {
  const refusal = verdict({ ec2Volume, ec2Snapshots: none }, { force: true });
  expect(refusal.code).toBe('no-snapshot');
  expect(refusal.next).toBeUndefined();
});
