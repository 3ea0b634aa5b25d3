import { beforeEach, describe, expect, it } from 'vitest';
import type { Ec2Region } from '../../../../activities/aws/ec2/port.ts';
import type { S3Region } from '../../../../activities/aws/s3/port.ts';
import { deleteDrillResources, findDrillResources } from '../../../../activities/drills/clean-up.ts';
import { leftoversOf } from '../../../../activities/drills/inspect-cluster.ts';
import { drillKinds, isolate, policyOf } from '../../../../activities/drills/isolate.ts';
import { recoveryAnnotations } from '../../../../activities/kubernetes/api/annotations.ts';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../../activities/velero/api/objects.ts';
import { drillLabel } from '../../../../contracts/marks.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const holder = { recoveryId: '11111111-1111-4111-8111-111111111111', workflowId: 'recovery-drill/prod/dr' };
const place = { cluster: 'dr', veleroNamespace: 'velero' };
const question = { ...place, ...holder, region: 'r', volumeIds: ['vol-1'], store: { region: 'r', bucket: 'b' } };
const ec2 = { volume: async (volumeId: string) => ({ notFound: volumeId }) } as unknown as Ec2Region;
const bucket = { list: async () => [] } as unknown as S3Region;
let dr: FakeKubernetes;
const pace = new TestPace();

function drillNamespace(name: string, marks = recoveryAnnotations(holder)) {
  return dr.add(kinds.namespace, {
    metadata: { name, labels: { [drillLabel]: holder.recoveryId }, annotations: marks },
  });
}

beforeEach(() => {
  dr = new FakeKubernetes();
});

const find = () => findDrillResources(dr, ec2, bucket, question, pace.signal());

describe('what a drill has left', () => {
  it('is what carries its mark or belongs to its namespaces, and nothing that somebody else has made', async () => {
    drillNamespace('drill-shop');
    dr.add(kinds.namespace, { metadata: { name: 'shop' } });
    const volume = (name: string, namespace: string) =>
      dr.add(kinds.volume, {
        metadata: { name },
        spec: { claimRef: { namespace }, csi: { driver: 'd', volumeHandle: 'h' } },
      });
    volume('ours', 'drill-shop');
    volume('theirs', 'shop');
    for (const [name, annotations] of Object.entries({ ours: recoveryAnnotations(holder), theirs: {} })) {
      dr.add(veleroKinds.restore, { metadata: { name, namespace: 'velero', annotations } });
      dr.add(veleroKinds.storageLocation, { metadata: { name, namespace: 'velero', annotations } });
    }
    const found = await find();
    expect(found.namespaces.map(({ name }) => name)).toEqual(['drill-shop']);
    expect(found.volumes.map(({ name }) => name)).toEqual(['ours']);
    expect([found.restores, found.locations]).toEqual([['ours'], ['ours']]);
    expect(found.ec2Volumes).toEqual([]);
  });

  it('is no location that a recovery has begun to read from', async () => {
    const annotations = { ...recoveryAnnotations(holder), 'rekindle.io/shared-with': 'another' };
    dr.add(veleroKinds.storageLocation, { metadata: { name: 'rekindle-from-prod', namespace: 'velero', annotations } });
    expect((await find()).locations).toEqual([]);
  });

  it('is taken away by its uid: a namespace of that name that was made meanwhile stays, with what is in it', async () => {
    drillNamespace('drill-shop');
    const remains = await find();
    await dr.remove(kinds.namespace, { name: 'drill-shop' });
    dr.add(kinds.namespace, { metadata: { name: 'drill-shop' } });
    dr.add(kinds.deployment, { metadata: { name: 'web', namespace: 'drill-shop' } });
    dr.effects.length = 0;
    await deleteDrillResources(dr, { ...place, ...holder, remains, limitSeconds: 10 }, pace);
    expect(dr.effects).toEqual([]);
    expect(dr.has(kinds.deployment, { name: 'web', namespace: 'drill-shop' })).toBe(true);
  });
});

it.each([
  ['is deleted if its Node is gone', 'drill-shop', 'gone', false],
  ['is kept while its Node exists', 'drill-shop', 'node', true],
  ['is kept if its PV belongs to another namespace', 'shop', 'gone', true],
])('a VolumeAttachment %s', async (_what, namespace, nodeName, isKept) => {
  drillNamespace('drill-shop');
  dr.add(kinds.node, { metadata: { name: 'node' } });
  const csi = { driver: 'd', volumeHandle: 'h' };
  dr.add(kinds.volume, { metadata: { name: 'pv' }, spec: { claimRef: { namespace }, csi } });
  dr.add(kinds.attachment, { metadata: { name: 'csi-1' }, spec: { nodeName, source: { persistentVolumeName: 'pv' } } });
  const input = { ...place, ...holder, remains: await find(), limitSeconds: 10 };
  // The fake has no CSI driver that would delete the PV.
  await deleteDrillResources(dr, input, pace).catch(({ code }) => expect(code).toBe('not-yet'));
  expect(dr.has(kinds.attachment, { name: 'csi-1' })).toBe(isKept);
});

describe('leftovers', () => {
  it('are those of the same two clusters, whoever started the drill', () => {
    const all = [drillNamespace('by-hand')];
    const found = (asking: string) => leftoversOf(all, asking).map(({ namespaces }) => namespaces);
    expect(found('recovery-drill/prod/dr-2026-10-05T09:00:00Z')).toEqual([['by-hand']]);
    expect(found('recovery-drill/prod/dr2')).toEqual([]);
    expect(found('recovery-drill/staging/dr')).toEqual([]);
  });
});

describe('a place for a drill', () => {
  const input = { ...holder, source: 'prod', cluster: 'dr', namespaces: { shop: 'drill-shop' } };

  it('is made once, however often it is asked for, with a policy in it', async () => {
    await isolate(new FakeKubernetes(), dr, input, pace.signal());
    await isolate(new FakeKubernetes(), dr, input, pace.signal());
    expect(dr.effects).toEqual(['create Namespace drill-shop', 'create NetworkPolicy drill-shop/rekindle-drill']);
  });

  it('is never a namespace that somebody else has made', async () => {
    dr.add(kinds.namespace, { metadata: { name: 'drill-shop' } });
    await expect(isolate(new FakeKubernetes(), dr, input, pace.signal())).rejects.toMatchObject({
      code: 'drill-namespace-taken',
    });
    expect(dr.has(drillKinds.networkPolicy, { namespace: 'drill-shop', name: 'rekindle-drill' })).toBe(false);
  });

  it('lets out to itself, to DNS and to single addresses of its own API server', () => {
    const { egress } = policyOf('id', [{ address: '10.0.0.1', port: 6443 }]) as { egress: unknown[] };
    expect(egress).toHaveLength(3);
    expect(JSON.stringify(egress[2])).toBe(
      '{"to":[{"ipBlock":{"cidr":"10.0.0.1/32"}}],"ports":[{"protocol":"TCP","port":6443}]}',
    );
  });
});
