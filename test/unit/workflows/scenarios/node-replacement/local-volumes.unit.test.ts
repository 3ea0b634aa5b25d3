import { beforeEach, describe, expect, it } from 'vitest';
import { breakCluster } from '../../../../../activities/drills/break-cluster.ts';
import { inspectDrillCluster } from '../../../../../activities/drills/inspect-cluster.ts';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { stopZonePods } from '../../../../../activities/kubernetes/zones/pods.ts';
import { surveyZone } from '../../../../../activities/kubernetes/zones/survey.ts';
import { drillLabel } from '../../../../../contracts/marks.ts';
import { summarizePlan } from '../../../../../contracts/recovery/plan-summary.ts';
import { decide as decideCluster } from '../../../../../workflows/scenarios/cluster-recovery/decide.ts';
import { outlinePlan as outlineCluster } from '../../../../../workflows/scenarios/cluster-recovery/outline.ts';
import { findLastBackup } from '../../../../../workflows/scenarios/node-replacement/local-backups.ts';
import { identifyLostVolumes, measureLoss } from '../../../../../workflows/scenarios/node-replacement/local-plan.ts';
import { chaosOf } from '../../../../../workflows/scenarios/recovery-drill/chaos/victim.ts';
import { addKarpenter } from '../../../../worlds/nodes/fake-karpenter.ts';
import { createLocalSpec, ebsSpec, hostLabel, pinTo, ZonalFleet, zoneLabel, zones } from './zonal-fleet.ts';

const { signal } = new AbortController();
const hostPath = { hostPath: { path: '/data' } };
const createCsi = (driver: string) => ({ csi: { driver, volumeHandle: 'handle' } });
const getDataLoss = (plan) => summarizePlan(plan).find(({ topic }) => topic === 'dataLoss');

let fleet: ZonalFleet;
let other: string;
beforeEach(() => {
  fleet = new ZonalFleet();
  other = fleet.nodeOf(fleet.instances[0]);
  fleet.label(fleet.node, { 'topology.topolvm.io/node': fleet.node, 'openebs.io/nodeid': 'disk-7' });
});

function failNode(state: string): void {
  fleet.region.edit(fleet.id, { state });
  fleet.kubernetes.silence(fleet.id);
}

describe('the plan of a drain', () => {
  it.each(
    Object.entries({
      'a local PV': () => fleet.addDatabase(createLocalSpec(fleet.node)),
      'a local-path PV': () => fleet.addDatabase({ ...hostPath, ...pinTo(hostLabel, fleet.node) }),
      'a hostPath PV without node affinity': () => fleet.addDatabase(hostPath),
      'a hostPath PV whose PVC selected the node': () =>
        fleet.addVolume('db', hostPath, 'Bound', { annotations: { 'volume.kubernetes.io/selected-node': fleet.node } }),
      'a local PV whose affinity allows two nodes': () =>
        fleet.addDatabase({ local: {}, ...pinTo(hostLabel, fleet.node, other) }),
      'a TopoLVM volume': () =>
        fleet.addDatabase({ ...createCsi('topolvm.io'), ...pinTo('topology.topolvm.io/node', fleet.node) }),
      'an OpenEBS volume': () =>
        fleet.addDatabase({ ...createCsi('zfs.csi.openebs.io'), ...pinTo('openebs.io/nodeid', 'disk-7') }),
      'a PV without a pod': () => fleet.addVolume('db', createLocalSpec(fleet.node)),
      'a Released PV': () => fleet.addVolume('db', createLocalSpec(fleet.node), 'Released'),
    }),
  )('needs approval for %s, by name', async (_, arrange) => {
    const { hash } = await fleet.plan();
    arrange();
    const plan = await fleet.plan();
    expect(plan.approvalBecause).toMatch(/pv-db.*shop\/data-db/);
    expect(plan.hash).not.toBe(hash);
    expect(getDataLoss(plan)).toMatchObject({
      state: 'unknown',
      items: [expect.stringMatching(/pv-db.*backup unknown/)],
    });
  });

  const createDeletedSpec = () => ({ ...createLocalSpec(fleet.node), persistentVolumeReclaimPolicy: 'Delete' });
  it.each(
    Object.entries({
      'an EBS volume in a zone with one node': () => fleet.addDatabase(ebsSpec),
      'a zonal volume of another driver': () =>
        fleet.addDatabase({ ...createCsi('example.com'), ...pinTo(zoneLabel, zones[1]) }),
      'an EFS volume': () => fleet.addDatabase(createCsi('efs.csi.aws.com')),
      'a volume with a replica elsewhere': () =>
        fleet.addDatabase({ ...createCsi('example.com'), ...pinTo(hostLabel, fleet.node, other) }),
      'the local PV of another node': () => fleet.addVolume('db', createLocalSpec(other)),
      'a hostPath PV that is used elsewhere': () => fleet.addDatabase(hostPath, { nodeName: other }),
      'the hostPath PV of a DaemonSet': () => fleet.addDatabase(hostPath, {}, 'DaemonSet'),
      'a spare disk': () => fleet.addVolume('db', { ...createLocalSpec(fleet.node), claimRef: undefined }, 'Available'),
      'a PV that is being reclaimed': () => fleet.addVolume('db', createDeletedSpec(), 'Released'),
      'an ephemeral volume': () =>
        fleet.addVolume('db', createDeletedSpec(), 'Bound', { ownerReferences: [{ kind: 'Pod', controller: true }] }),
    }),
  )('asks nothing for %s', async (_, arrange) => {
    const { hash } = await fleet.plan();
    arrange();
    const plan = await fleet.plan();
    expect([plan.approvalBecause, plan.hash]).toEqual([undefined, hash]);
    expect((await fleet.execute(plan)).failed).toEqual([]);
    expect(fleet.region.ended).toContain(fleet.id);
  });

  it('warns of a hostPath PV whose node is unknown', async () => {
    fleet.addVolume('db', hostPath);
    expect((await fleet.plan()).warnings).toContainEqual(expect.stringContaining('pv-db'));
  });

  it('infers local PVs from the PVCs if the worker may not list PVs', async () => {
    fleet.forbid('persistentvolumes');
    fleet.addDatabase(createLocalSpec(fleet.node));
    expect((await fleet.plan()).approvalBecause).toContain('pv-db');
  });
});

describe('a node with a database on a local PV', () => {
  beforeEach(() => fleet.addDatabase(createLocalSpec(fleet.node)));

  it.each(['running', 'stopped'])('is named in the plan if it is silent and its instance is %s', async (state) => {
    failNode(state);
    const plan = await fleet.plan({});
    expect(plan.approvalBecause).toContain('pv-db');
    expect(getDataLoss(plan).state).toBe('unknown');
  });

  it('is protected under Karpenter too, where no step waits for the database', async () => {
    await addKarpenter(fleet);
    failNode('stopped');
    const { approvalBecause, work } = await fleet.plan({});
    expect(approvalBecause).toContain('pv-db');
    expect(work.karpenter.workloads).toEqual([]);
    const input = { cluster: 'prod', nodes: work.karpenter.waves[0], approvedPvs: [] };
    await expect(fleet.activities.deleteNodeClaims(input)).rejects.toMatchObject({ code: 'drifted' });
  });

  it('makes a cluster recovery ask for the PV', async () => {
    failNode('stopped');
    const input = { cluster: 'prod', approval: 'automatic' };
    const child = {
      part: { slug: 'node-replacement', rank: 0, input },
      foreseen: { kind: 'planned', plan: await fleet.plan({}) },
    };
    const facts = { layers: [{ layer: 'nodes', kind: 'seen', parts: [child] }] };
    const { work, draft } = decideCluster({ input, settings: {} }, facts);
    expect(draft.approvalBecause).toContain('pv-db');
    expect([draft.recoveryPoint.seconds, outlineCluster(work, facts).outline]).toEqual([null, undefined]);
  });

  it('needs no approval once its instance is terminated, and the loss is reported', async () => {
    failNode('terminated');
    const plan = await fleet.plan({});
    expect([plan.approvalBecause, plan.outline]).toEqual([undefined, undefined]);
    expect(plan.warnings).toContainEqual(expect.stringContaining('pv-db'));
    expect(await fleet.execute(plan)).toMatchObject({
      recoveryPoint: { seconds: null },
      failed: [{ outcome: 'disproved' }],
    });
  });

  it('is terminated after the approval, and the result advises the restore', async () => {
    const { failed, nextActions } = await fleet.execute(await fleet.plan());
    expect(fleet.region.ended).toEqual([fleet.id]);
    expect(failed).toMatchObject([{ target: expect.stringContaining('pv-db'), outcome: 'disproved' }]);
    expect(nextActions).toMatchObject([{ scenario: 'volume-rebind', input: { pvc: 'data-db', force: true } }]);
  });

  it('is not terminated by a cancel', async () => {
    failNode('stopped');
    await fleet.execute(await fleet.plan({}), 'retire-1');
    expect(fleet.region.ended).toEqual([]);
  });

  it('is not drained if it gets another PV after the approval', async () => {
    const plan = await fleet.plan();
    fleet.addVolume('late', createLocalSpec(fleet.node));
    const { failed, recoveryPoint } = await fleet.execute(plan);
    expect(failed).toMatchObject([{ detail: expect.stringContaining('pv-late') }]);
    expect([await fleet.listPods(), recoveryPoint.seconds]).toEqual([['db'], 0]);
  });

  it('is not terminated if it gets another PV during the drain', async () => {
    fleet.kubernetes.answerEviction = () => {
      fleet.addVolume('late', createLocalSpec(fleet.node));
      return { outcome: 'accepted', message: '' };
    };
    await expect(fleet.execute(await fleet.plan())).rejects.toMatchObject({ code: 'drifted' });
    expect(fleet.region.ended).toEqual([]);
  });
});

describe('a drill', () => {
  beforeEach(() => fleet.addVolume('db', createLocalSpec(other)));
  const stop = (id: string) =>
    breakCluster(
      fleet.kubernetes,
      { machines: fleet.region },
      { instanceIds: [id], groups: [], namespaces: [], volumeIds: [] },
      fleet.pace,
    );

  it.each(['node', 'zone', 'zone-evacuation'])('of kind %s spares a node with a local PV', async (kind) => {
    const ground = await inspectDrillCluster(fleet.kubernetes, fleet.kubernetes, { namespaces: [] }, signal);
    const chaos = chaosOf(kind, ground, {});
    expect((chaos.zones?.[0] ?? chaos).instanceIds).toEqual([fleet.id]);
  });

  it('stops such a node only if a drill restored the PV', async () => {
    await expect(stop(fleet.instances[0])).rejects.toMatchObject({ code: 'drill-kind-impossible' });
    fleet.kubernetes.add(kinds.namespace, { metadata: { name: 'shop', labels: { [drillLabel]: 'drill' } } });
    expect(await stop(fleet.instances[0])).toContain(fleet.instances[0]);
  });

  it('does not begin while such a node is down, because its recovery would replace that node', async () => {
    fleet.kubernetes.silence(fleet.instances[0]);
    await expect(stop(fleet.id)).rejects.toMatchObject({ code: 'drill-kind-impossible' });
  });
});

it('an evacuation does not move a pod away from its hostPath PV', async () => {
  fleet.addDatabase(hostPath);
  const { pvcs } = await surveyZone(fleet.kubernetes, zones[1], [], signal);
  expect(pvcs).toMatchObject([{ name: 'data-db', obstacle: expect.anything() }]);
  await stopZonePods(fleet.kubernetes, { zone: zones[1], pvcs: [], limitSeconds: 1 }, fleet.pace);
  expect(await fleet.listPods()).toEqual(['db']);
});

describe('the last backup', () => {
  const getDay = (day: number) => `2026-01-0${day}T00:00:00Z`;
  const volume = {
    pv: 'pv',
    nodes: ['node'],
    pvc: { namespace: 'shop', name: 'data' },
    isBound: true,
    createdAt: getDay(2),
    replacedAt: null,
  };
  const createPoint = (day: number, more = {}) => ({
    name: `day-${day}`,
    claim: 'shop/data',
    takenAt: getDay(day),
    domain: 'region',
    usable: true,
    certain: true,
    ...more,
  });
  const withBackup = (points, more = {}) => ({
    ...volume,
    backup: findLastBackup({ ...volume, ...more }, { points, doubt: null }),
  });

  it.each([{ domain: 'storage' }, { usable: false }, { certain: false }, { claim: 'shop/other' }])(
    'is not a copy with %j',
    (flaw) => {
      const loss = measureLoss(
        [withBackup([createPoint(5, flaw), createPoint(4), createPoint(3)])],
        Date.parse(getDay(6)),
      );
      expect(loss).toMatchObject({ seconds: 2 * 86_400, losses: [expect.stringContaining('day-4')] });
    },
  );

  it('of a Released PV is not that of another PVC with the same name', () => {
    const { backup } = withBackup([createPoint(5), createPoint(1)], { isBound: false, replacedAt: getDay(4) });
    expect(backup).toEqual({ kind: 'none' });
  });

  it('changes the plan hash by disappearing, and not by being renewed', () => {
    const identify = (...points) => identifyLostVolumes([withBackup(points)]);
    expect(identify(createPoint(4))).toEqual(identify(createPoint(3)));
    expect(identify()).not.toEqual(identify(createPoint(3)));
  });
});
