import { describe, expect, it } from 'vitest';
import type { PersistentVolume } from '../../../../../activities/kubernetes/api/objects.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import {
  chooseStorageClasses,
  chooseZones,
  listUncopiedClaims,
  mapClaimTemplates,
  relocateStorageClasses,
  removeRegion,
  replaceSnapshots,
} from '../../../../../activities/restore/cross-cluster/relocate.ts';
import { zoneChanges } from '../../../../../activities/restore/cross-cluster/zones.ts';
import { parseNativeSnapshots } from '../../../../../activities/velero/api/volume-infos.ts';

const regionLabel = 'topology.kubernetes.io/region';
const zoneLabel = 'topology.kubernetes.io/zone';
const east = (letters: string) => [...letters].map((letter) => `us-east-1${letter}`);
const west = (letters: string) => [...letters].map((letter) => `us-west-2${letter}`);

function save(resource: string, name: string, fields: object): SavedObject {
  return { resource, namespace: 'shop', name, object: { metadata: { name }, ...fields } };
}

describe('the default zones', () => {
  it.each([
    ['keep their letter', 'ab', 'abc', {}, 'ab'],
    ['stay apart if a letter is missing', 'adf', 'abc', {}, 'abc'],
    ['share the least used zone if there are too few', 'abcd', 'ab', {}, 'abab'],
    ['avoid a zone that the operator has used', 'a', 'ab', { 'us-east-1z': 'us-west-2a' }, 'b'],
  ])('%s', (_name, from, to, given, expected) => {
    const chosen = chooseZones([...east(from), ...Object.keys(given)], west(to), given);
    expect(Object.keys(chosen)).toEqual(east(from));
    expect(Object.values(chosen)).toEqual(west(expected));
  });

  it('map nothing where the target has nodes, or if it has none at all', () => {
    expect(chooseZones(east('ab'), east('abc'), {})).toEqual({});
    expect(chooseZones(east('ab'), [], {})).toEqual({});
  });
});

describe('the snapshots of a copy', () => {
  const nativeSnapshotInfo = { snapshotHandle: 'snap-1', volumeType: 'io2', volumeAZ: 'us-east-1a', iops: '900' };
  const infos = JSON.stringify([
    { pvName: 'native', backupMethod: 'NativeSnapshot', nativeSnapshotInfo },
    { pvName: 'csi', backupMethod: 'CSISnapshot', csiSnapshotInfo: { snapshotHandle: 'snap-2' } },
    { pvName: 'files', backupMethod: 'PodVolumeBackup' },
    { pvName: 'skipped', skipped: true },
  ]);
  const copies = [
    { volume: 'native', snapshotId: 'snap-a', zone: null, volumeType: null, iops: null },
    { volume: 'csi', snapshotId: 'snap-b', zone: 'us-east-1b', volumeType: 'st1', iops: null },
  ];

  it('replace native and CSI snapshots, and keep the volume’s type', () => {
    expect(Object.fromEntries(parseNativeSnapshots(replaceSnapshots(infos, 'file', copies), 'file'))).toEqual({
      native: { snapshotId: 'snap-a', type: 'io2', iops: 900, zone: 'us-east-1a' },
      csi: { snapshotId: 'snap-b', type: 'st1', iops: null, zone: 'us-east-1b' },
    });
  });

  it('leave out the PVCs whose data is only in the original', () => {
    const claims = ['native', 'csi', 'files', 'skipped'].map((name) =>
      save('persistentvolumeclaims', name, { spec: { volumeName: name } }),
    );
    expect(listUncopiedClaims(claims, infos, copies.slice(1))).toEqual(['shop/native', 'shop/files']);
  });
});

describe('StorageClasses', () => {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const live = (provisioner: string) => [{ metadata: { name: 'gp3', annotations }, provisioner } as KubernetesObject];

  it('that the target will lack become its default, if that is an EBS class', () => {
    const used = ['gp3', 'fast', 'restored', 'mapped', ''];
    expect(chooseStorageClasses(used, ['restored'], live('ebs.csi.aws.com'), { mapped: 'x' })).toEqual({ fast: 'gp3' });
    expect(chooseStorageClasses(used, [], live('efs.csi.aws.com'), {})).toEqual({});
  });

  it('are mapped in the templates of a StatefulSet', () => {
    const withClass = (storageClassName: string) => ({
      spec: { volumeClaimTemplates: [{ spec: { storageClassName } }] },
    });
    const sets = ['fast', 'gp3'].map((name) => save('statefulsets.apps', name, withClass(name)));
    expect(mapClaimTemplates(sets, { fast: 'gp3' })).toEqual([{ saved: sets[0], patch: withClass('gp3') }]);
  });

  it('lose the source’s KMS key and get the mapped zones', () => {
    const allow = (values: string[]) => [{ matchLabelExpressions: [{ key: zoneLabel, values }] }];
    const saved = save('storageclasses.storage.k8s.io', 'fast', {
      provisioner: 'ebs.csi.aws.com',
      parameters: { encrypted: 'true', kmsKeyId: 'arn:aws:kms:us-east-1:123456789012:key/1' },
      allowedTopologies: allow(east('a')),
    });
    expect(relocateStorageClasses([saved], { 'us-east-1a': 'us-west-2b' })).toEqual([
      { saved, patch: { parameters: { kmsKeyId: null }, allowedTopologies: allow(west('b')) } },
    ]);
  });
});

describe('the source’s region', () => {
  it('is replaced in a node selector', () => {
    const pod = save('pods', 'web', { spec: { nodeSelector: { [regionLabel]: 'us-east-1' } } });
    const [change] = zoneChanges([pod], { 'us-east-1': 'us-west-2' });
    expect(change?.patch).toEqual({ spec: { nodeSelector: { [regionLabel]: 'us-west-2' } } });
  });

  it('is removed from a PV', () => {
    const build = (keys: string[]) =>
      ({
        metadata: { name: 'pv', labels: Object.fromEntries(keys.map((key) => [key, 'x'])) },
        spec: {
          nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: keys.map((key) => ({ key })) }] } },
        },
      }) as unknown as PersistentVolume;
    expect(removeRegion(build([zoneLabel, regionLabel, 'topology.k8s.aws/zone-id']))).toEqual(build([zoneLabel]));
  });
});
