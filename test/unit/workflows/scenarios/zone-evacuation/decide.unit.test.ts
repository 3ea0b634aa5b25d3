import { expect, it } from 'vitest';
import { checkEvacuation } from '../../../../../activities/kubernetes/zones/pods.ts';
import { summarizeZone } from '../../../../../activities/kubernetes/zones/survey.ts';
import { ZoneState } from '../../../../../activities/kubernetes/zones/zone-state.ts';
import type { ZoneEvacuationInput } from '../../../../../workflows/scenarios/zone-evacuation/contract.ts';
import { decide } from '../../../../../workflows/scenarios/zone-evacuation/decide.ts';
import { stateOf, type ZoneFacts } from '../../../../../workflows/scenarios/zone-evacuation/model.ts';
import { listRestorableSets, planReplacement } from '../../../../../workflows/scenarios/zone-evacuation/sets.ts';
import { scenario } from '../../../../../workflows/scenarios/zone-evacuation/workflow.ts';
import { admit, createFacts, createObjects, now, zone, zoneLabel } from './zone-facts.ts';

function plan(facts: ZoneFacts, options: Partial<ZoneEvacuationInput> = {}) {
  const verdict = decide(admit(options), facts, now);
  if (verdict.kind !== 'proceed' || verdict.work.kind !== 'evacuate') throw new Error(JSON.stringify(verdict));
  return { draft: verdict.draft, work: verdict.work };
}

const fresh = {
  snapshotId: 'snap-f',
  startedAt: new Date(now).toISOString(),
  sizeGiB: 1,
  encrypted: false,
  kmsKeyId: null,
};
const kafka = { name: 'kafka', image: 'confluentinc/cp-kafka:7', replicas: 3 };

it('spreads the PVCs over the other zones, adds capacity, and states the data loss of each', () => {
  const { work, draft } = plan(createFacts([{ name: 'one' }, { name: 'two' }]));
  expect(work.moves.map(({ targetZone }) => targetZone)).toEqual(['us-east-1b', 'us-east-1c']);
  expect(work).toMatchObject({ shiftMinutes: 1_440, additions: [{ name: 'workers-b', count: 1 }], left: [] });
  expect(draft.recoveryPoint).toMatchObject({ seconds: 3_600, losses: { length: 2 } });
});

it.each([
  [{}, 0],
  [{ selfReplicating: 'move' }, 1],
  [{ movePvcs: ['shop/data-kafka-0'] }, 1],
] as const)('leaves a self-replicating workload to the operator: %j', (options, moved) => {
  const { work } = plan(createFacts([kafka]), options);
  expect([work.moves.length, work.left.length]).toEqual([moved, 1 - moved]);
});

it('leaves a pinned pod, and all PVCs of a pod of which one is skipped', () => {
  const facts = createFacts([
    { name: 'db', templates: ['data', 'wal'] },
    { name: 'pin', nodeSelector: { [zoneLabel]: zone } },
  ]);
  const { work } = plan(facts, { skipPvcs: ['shop/wal-db-0'] });
  expect(work.left.map(({ pvc }) => pvc).sort()).toEqual(['shop/data-db-0', 'shop/data-pin-0', 'shop/wal-db-0']);
});

it.each([
  ['bc', {}, 'zone-unknown'],
  ['a', {}, 'no-healthy-zone'],
  ['abc', { skipPvcs: ['shop/typo'] }, 'invalid-input'],
  ['abc', { end: true }, 'zone-not-evacuated'],
] as const)('changes nothing with nodes in %s and %j', (letters, options, code) => {
  expect(decide(admit(options), createFacts([], { letters }), now)).toMatchObject({ code });
});

it('does not mix fresh and old snapshots of one pod', () => {
  const { work } = plan(createFacts([{ name: 'db', templates: ['data', 'wal'] }]));
  const memory = scenario.memory(work);
  const listFreshness = () => listRestorableSets(work, memory).flatMap((set) => set.map(({ isFresh }) => isFresh));
  for (const move of work.moves.slice(0, 1)) stateOf(memory, move).fresh = fresh;
  expect(listFreshness()).toEqual([false, false]);
  for (const move of work.moves) stateOf(memory, move).fresh = fresh;
  expect(listFreshness()).toEqual([true, true]);
});

it('falls back to the early snapshots of a pod only if each of its PVCs has one', () => {
  const { work } = plan(createFacts([{ name: 'db', templates: ['data', 'wal'] }]));
  const memory = scenario.memory(work);
  const listIds = () =>
    listRestorableSets(work, memory).flatMap((set) => set.map(({ snapshot }) => snapshot.snapshotId));
  stateOf(memory, work.moves[0]).early = fresh;
  expect(listIds()).toEqual(['snap-0', 'snap-1']);
  stateOf(memory, work.moves[1]).early = fresh;
  expect(listIds()).toEqual(['snap-f', 'snap-f']);
});

it('ends an evacuation without waiting for a volume on a node that is still down', () => {
  const facts = createFacts([]);
  const nodes = facts.survey.nodes.map((node) => ({ ...node, isFenced: true }));
  const leftovers = { held: [], attached: [{ pvName: 'pv-1', node: 'a' }] };
  const { work, draft } = decide(
    admit({ end: true }),
    { ...facts, survey: { ...facts.survey, nodes, leftovers } },
    now,
  );
  expect(work.leftovers).toBeUndefined();
  expect(draft.warnings).toContainEqual(expect.stringContaining('PV pv-1 on a'));
  expect(work.stuck).toEqual(['PV pv-1 on a']);
  const again = decide(admit({ end: true }), { ...facts, survey: { ...facts.survey, leftovers } }, now);
  expect(again).toMatchObject({ kind: 'refuse', message: expect.stringContaining('PV pv-1 on a') });
});

it('reports no loss only for a stopped pod with a fresh snapshot, and names a PVC without a snapshot', () => {
  const { work } = plan(createFacts([{ name: 'a' }, { name: 'b' }, { name: 'c' }], { unsaved: ['data-c-0'] }));
  const memory = scenario.memory(work);
  memory.pvcs['shop/data-a-0'] = { fresh, isStopped: true };
  memory.pvcs['shop/data-b-0'] = { fresh, isStopped: false };
  memory.volumeSets = Object.fromEntries(
    work.moves.slice(0, 2).map(({ set }) => [set, { phase: 'committed', boundAt: now + 9_000 }]),
  );
  const points = scenario.report?.(work, memory, now).recoveryPoints?.map(({ name, seconds }) => [name, seconds]);
  expect(points).toEqual([
    ['shop/data-c-0', null],
    ['shop/data-a-0', 0],
    ['shop/data-b-0', 9],
  ]);
});

it('records the abandoned volume for the new one', () => {
  const { work } = plan(createFacts([{ name: 'db' }]));
  const volumes = listRestorableSets(work, scenario.memory(work))
    .flat()
    .map((one) => planReplacement(work, one));
  expect(volumes).toMatchObject([{ volume: { zone: 'us-east-1b' }, lineage: { abandoned: [{ volume: 'vol-0' }] } }]);
});

it('fails the verification while the old volume and pod remain', () => {
  const pvcs = [{ namespace: 'shop', name: 'data-db-0', volumeId: 'vol-f', isInUse: true }];
  expect(checkEvacuation(new ZoneState(zone, createObjects([{ name: 'db' }])), { pvcs, owners: [] })).toMatchObject({
    pvcs: [{ unbound: expect.stringContaining('vol-0'), unready: expect.stringContaining(zone) }],
    unfencedNodes: ['a'],
  });
});

it('says when a zonal shift that it relies on expires', () => {
  const facts = createFacts([{ name: 'db' }]);
  facts.status.zonalShift.shifts.push({ id: 'manual', type: 'ZONAL_SHIFT', zone, expiresAt: '2026-01-01T12:05:00Z' });
  expect(plan(facts).draft.warnings.join()).toMatch(/expires at.*12:05.*--zonal-shift-id manual/);
});

it('leaves a primary whose replica is in another zone, and advises a restore from that replica', () => {
  const spec = {
    containers: [{ name: 'app', image: 'redis:7', volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
  };
  const apps = [{ name: 'db-primary', spec }];
  const [own, replica] = [createObjects(apps), createObjects([{ name: 'db-replica', spec }])];
  const objects = {
    ...own,
    workloads: [...own.workloads, ...replica.workloads],
    claims: [...own.claims, ...replica.claims],
  };

  const { work } = plan({
    ...createFacts(apps),
    survey: summarizeZone(new ZoneState(zone, objects), {
      ...objects,
      storageClasses: [],
      attributesClasses: { parameters: {} },
    }),
  });

  expect(work.moves).toEqual([]);
  expect(work.left[0].next).toContain('"fromReplica":"data-db-replica-0"');
});
