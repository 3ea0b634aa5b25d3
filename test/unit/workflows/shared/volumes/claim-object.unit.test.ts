/** The claim that is created again, by what is left of the former one. */
import { describe, expect, it } from 'vitest';
import type { PersistentVolume } from '../../../../../activities/kubernetes/api/objects.ts';
import { parseVolumeHandle } from '../../../../../contracts/ebs-driver.ts';
import { claimFromVolume, claimToCreate } from '../../../../../workflows/shared/volumes/claim-object.ts';

const volumeOf = (spec: PersistentVolume['spec']): PersistentVolume => ({ metadata: { name: 'pvc-1' }, spec });
const claimOf = (spec: object) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', namespace: 'shop' },
  spec,
});

describe('a claim of which only the PersistentVolume is left', () => {
  it('asks for what the PersistentVolume has, so that it binds', () => {
    const volume = volumeOf({
      accessModes: ['ReadWriteMany'],
      capacity: { storage: '20Gi' },
      storageClassName: 'fast',
      volumeMode: 'Block',
    });
    const spec = { resources: { requests: { storage: '20Gi' } }, storageClassName: 'fast', volumeMode: 'Block' };
    expect(claimFromVolume(volume, 'shop', 'data')).toStrictEqual(claimOf({ accessModes: ['ReadWriteMany'], ...spec }));
  });

  it('asks for the least where the PersistentVolume says nothing, and for no class', () => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    expect(claimFromVolume(volumeOf({}), 'shop', 'data')).toStrictEqual(claimOf(spec));
  });
});

describe('a claim that is created again', () => {
  const bare = { metadata: { name: 'data', namespace: 'shop' }, spec: { accessModes: ['ReadWriteOnce'] } };

  it('has nothing that its definition lacks and nobody asked for', () => {
    expect(claimToCreate(bare, {})).toStrictEqual(claimOf({ accessModes: ['ReadWriteOnce'] }));
  });

  it('keeps its other requests and limits when it grows', () => {
    const resources = { requests: { iops: '5' }, limits: { storage: '1Ti' } };
    const grown = claimToCreate({ ...bare, spec: { ...bare.spec, resources } }, { storage: '20Gi' });
    expect(grown.spec.resources).toEqual({ requests: { iops: '5', storage: '20Gi' }, limits: { storage: '1Ti' } });
    expect(claimToCreate(bare, { storage: '20Gi' }).spec.resources).toEqual({ requests: { storage: '20Gi' } });
  });

  it('names no former source of its data', () => {
    const source = { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 'deleted-long-ago' };
    const spec = { ...bare.spec, dataSource: source, dataSourceRef: source };
    expect(claimToCreate({ ...bare, spec }, { volumeName: 'pvc-2' }).spec).toEqual({
      accessModes: ['ReadWriteOnce'],
      volumeName: 'pvc-2',
    });
  });
});

describe('the handle of a PersistentVolume', () => {
  it.each([
    ['vol-0123abcd', 'vol-0123abcd', false],
    ['aws://us-east-1a/vol-0123abcd', 'vol-0123abcd', true],
    ['aws:///vol-0123abcd', 'vol-0123abcd', false],
    ['0001-0009-rook-ceph-vol-0123abcd', null, false],
    ['vol-0123abcd/data', null, false],
    ['vol-', null, false],
  ])('%s is the EBS volume %s, with its zone: %s', (handle, volumeId, zone) => {
    const parsed = parseVolumeHandle(handle);
    expect([parsed?.volumeId ?? null, (parsed?.zone ?? null) !== null]).toEqual([volumeId, zone]);
  });
});
