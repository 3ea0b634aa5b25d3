import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../../../activities/kubernetes/api/objects.ts';
import { findTerminatingClaims, lostClaims } from '../../../../../activities/kubernetes/lost-volumes/lost-claims.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const volumeId = 'vol-0123456789abcdef0';

function claim(phase: string, volumeName?: string): PersistentVolumeClaim {
  return {
    metadata: { namespace: 'shop', name: 'data' },
    spec: { ...(volumeName !== undefined && { volumeName }) },
    status: { phase },
  } as PersistentVolumeClaim;
}

function volume(source: object): PersistentVolume {
  return { metadata: { name: 'pv-1' }, spec: source } as unknown as PersistentVolume;
}

const csi = volume({ csi: { driver: 'ebs.csi.aws.com', volumeHandle: volumeId } });
const inTree = volume({ awsElasticBlockStore: { volumeID: `aws://us-east-1a/${volumeId}` } });
const other = volume({ csi: { driver: 'rbd.csi.ceph.com', volumeHandle: 'image-1' } });

describe('a claim has lost its volume', () => {
  it.each([
    ['when Kubernetes says so', claim('Lost', 'pv-1'), [csi], 'in-use', /Lost.*pv-1/],
    ['when its PersistentVolume is gone', claim('Bound', 'pv-1'), [], 'in-use', /^PV pv-1.*deleted/],
    ['when EC2 does not know the volume', claim('Bound', 'pv-1'), [csi], null, /vol-.*not found/],
    ['also behind an in-tree PersistentVolume', claim('Bound', 'pv-1'), [inTree], null, /vol-.*not found/],
    ['when EC2 is deleting it', claim('Bound', 'pv-1'), [csi], 'deleting', /vol-.*deleting/],
    ['when EC2 calls it broken', claim('Bound', 'pv-1'), [csi], 'error', /vol-.*error/],
  ])('%s', (_when, one, volumes, state, because) => {
    const states = new Map(state === null ? [] : [[volumeId, state]]);
    expect(lostClaims({ claims: [one], volumes }, states)).toEqual([
      { namespace: 'shop', name: 'data', because: expect.stringMatching(because) },
    ]);
  });
});

describe('a claim has lost nothing', () => {
  it.each([
    ['when its volume is attached', claim('Bound', 'pv-1'), [csi], 'in-use'],
    ['when its volume is free', claim('Bound', 'pv-1'), [csi], 'available'],
    ['when it still waits for its first volume', claim('Pending'), [], null],
    ['when it waits for a PersistentVolume that somebody is going to make', claim('Pending', 'pv-1'), [], null],
    ['as far as EC2 can tell, when another driver has the volume', claim('Bound', 'pv-1'), [other], null],
  ])('%s', (_when, one, volumes, state) => {
    const states = new Map(state === null ? [] : [[volumeId, state]]);
    expect(lostClaims({ claims: [one], volumes }, states)).toEqual([]);
  });
});

describe('a Terminating PVC', () => {
  const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z' };

  it.each([
    ['a running pod uses it', {}, 'Running', 'data', ['data']],
    ['its pod is deleted too', deleted, 'Running', 'data', []],
    ['its pod has finished', {}, 'Succeeded', 'data', []],
    ['no pod uses it', {}, 'Running', 'other', []],
  ])('is recovered only while it is in use: %s', async (_when, metadata, phase, claimName, expected) => {
    const cluster = new FakeKubernetes();
    cluster.add(kinds.pod, {
      metadata: { namespace: 'shop', name: 'db-0', ...metadata },
      spec: { volumes: [{ persistentVolumeClaim: { claimName } }] },
      status: { phase },
    });
    const bound = claim('Bound', 'pv-1');
    const claims = [{ ...bound, metadata: { ...bound.metadata, ...deleted } }];
    const found = await findTerminatingClaims({ claims, volumes: [csi] }, cluster, new AbortController().signal);
    expect(found.map(({ name }) => name)).toEqual(expected);
  });
});
