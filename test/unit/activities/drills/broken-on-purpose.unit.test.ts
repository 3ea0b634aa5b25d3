import { beforeEach, describe, expect, it } from 'vitest';
import type { AutoScalingRegion } from '../../../../activities/aws/autoscaling/port.ts';
import { breakCluster, deleteEvacuatedVolumes } from '../../../../activities/drills/break-cluster.ts';
import type { BreakInput } from '../../../../activities/drills/contract.ts';
import { recoveryAnnotations } from '../../../../activities/kubernetes/api/annotations.ts';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { drillLabel } from '../../../../contracts/marks.ts';
import { FakeEc2Region } from '../../../adapters/fake-ec2.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const holder = { recoveryId: 'drill', workflowId: 'recovery-drill/prod/dr' };
const nothing = { instanceIds: [], groups: [], namespaces: [], volumeIds: [] };
let dr: FakeKubernetes;
let volumes: FakeEc2Region;
let calls: string[];

const groupsOf: Readonly<Record<string, string>> = { 'i-1': 'workers', 'i-2': 'of-production', 'i-3': 'workers' };
const machines = {
  machines: async (ids: readonly string[]) =>
    ids.map((instanceId) => ({
      ...{ instanceId, group: groupsOf[instanceId] ?? null },
      state: instanceId === 'i-3' ? 'stopped' : 'running',
    })),
  suspend: async (name: string) => calls.push(`suspend ${name}`),
  stopMachines: async (ids: readonly string[]) => calls.push(`stop ${ids.join()}`),
} as unknown as AutoScalingRegion;

beforeEach(() => {
  dr = new FakeKubernetes();
  volumes = new FakeEc2Region();
  calls = [];
  dr.add(kinds.namespace, { metadata: { name: 'shop', annotations: recoveryAnnotations(holder) } });
  dr.add(kinds.namespace, { metadata: { name: 'theirs' } });
  dr.add(kinds.node, { metadata: { name: 'node' }, spec: { providerID: 'aws:///us-east-1a/i-1' } } as never);
});

function volumeOf(namespace: string): string {
  const attachments = [{ instanceId: 'i-1', device: 'd', state: 'attached', attachedAt: null }] as const;
  const { volumeId } = volumes.addVolume({ state: 'available', attachments });
  const csi = { driver: 'ebs.csi.aws.com', volumeHandle: volumeId };
  dr.add(kinds.volume, { metadata: { name: `of-${namespace}` }, spec: { claimRef: { namespace }, csi } });
  return volumeId;
}

const breaking = (what: Partial<BreakInput>) =>
  breakCluster(
    dr,
    { machines, volumes },
    { cluster: 'dr', region: 'r', ...holder, ...nothing, ...what },
    new TestPace(),
  );

describe('a drill breaks', () => {
  it('a volume of its own although it is in use, and a repeat finds it gone', async () => {
    const volumeId = volumeOf('shop');
    await breaking({ volumeIds: [volumeId] });
    await breaking({ volumeIds: [volumeId] });
    expect(volumes.effects).toEqual([`tear off ${volumeId}`, `delete ${volumeId}`]);
  });

  it('nodes only once nothing replaces them', async () => {
    await breaking({ instanceIds: ['i-1'], groups: ['workers'] });
    expect(calls).toEqual(['suspend workers', 'stop i-1']);
  });

  it('nodes after deleting its own probe pods, which an evacuation would not move', async () => {
    const probes = ['shop', 'theirs'].map((namespace) => ({ namespace, name: 'rekindle-drill-probe' }));
    for (const metadata of probes) dr.add(kinds.pod, { metadata, spec: {} });
    await breaking({ instanceIds: ['i-1'] });
    expect(probes.map((ref) => dr.has(kinds.pod, ref))).toEqual([false, true]);
  });

  it('no machine of another cluster, and holds no other group; one that it has stopped before may have lost its node', async () => {
    const foreign = { code: 'drill-namespace-taken' };
    await expect(breaking({ instanceIds: ['i-1', 'i-2'] })).rejects.toMatchObject(foreign);
    await expect(breaking({ instanceIds: ['i-1'], groups: ['of-production'] })).rejects.toMatchObject(foreign);
    expect(calls).toEqual([]);
    await breaking({ instanceIds: ['i-1', 'i-3'], groups: ['workers'] });
    expect(calls).toEqual(['suspend workers', 'stop i-1,i-3']);
  });

  it('nothing that somebody else has made', async () => {
    const foreign = { code: 'drill-namespace-taken' };
    await expect(breaking({ volumeIds: [volumeOf('theirs')] })).rejects.toMatchObject(foreign);
    await expect(breaking({ namespaces: ['theirs'] })).rejects.toMatchObject(foreign);
    expect([...volumes.effects, ...dr.effects]).toEqual([]);
  });
});

it("deletes an evacuation's snapshots and replaced volumes only for the drill's own PVCs", async () => {
  dr.add(kinds.namespace, { metadata: { name: 'drill-shop', labels: { [drillLabel]: holder.recoveryId } } });
  const addSnapshot = (
    namespace: string,
    recovery: string,
    volumeId = volumes.addVolume({ state: 'available' }).volumeId,
  ) =>
    volumes.addSnapshot({
      volumeId,
      tags: { 'rekindle.io/recovery': recovery, 'kubernetes.io/created-for/pvc/namespace': namespace },
    });
  const replaced = addSnapshot('drill-shop', 'evacuation');
  addSnapshot('drill-shop', 'evacuation', volumeOf('drill-shop'));
  const kept = [addSnapshot('theirs', 'evacuation'), addSnapshot('drill-shop', 'another')];
  const input = { cluster: 'dr', region: 'r', recoveryId: holder.recoveryId, evacuationId: 'evacuation' };
  await deleteEvacuatedVolumes(dr, volumes, input, new TestPace());
  await deleteEvacuatedVolumes(dr, volumes, input, new TestPace());
  expect(volumes.effects).toEqual([`delete ${replaced.volumeId}`]);
  expect([...volumes.known.values()]).toEqual(kept);
});
