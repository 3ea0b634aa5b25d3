/** The PersistentVolume that stands for the new EBS volume. */
import { describe, expect, it } from 'vitest';
import type { NodeSelectorTerm, PersistentVolume } from '../../../../../activities/kubernetes/api/objects.ts';
import type { StorageClassState } from '../../../../../activities/kubernetes/volumes/contract.ts';
import { ebsDriver } from '../../../../../contracts/ebs-driver.ts';
import {
  newVolumeObject,
  planVolumeObject,
  volumeObject,
  zoneOfTemplate,
} from '../../../../../workflows/shared/volumes/volume-object.ts';

const wanted = { name: 'pvc-1', namespace: 'shop', claim: 'data', zone: 'us-east-1b', sizeGiB: 20 };
const known = { volumeId: 'vol-2', zone: 'us-east-1b', claimUid: 'uid-1' };
const inZone = (zone: string, key = 'topology.kubernetes.io/zone') => ({ key, operator: 'In', values: [zone] });

/** What every new object has. */
const common = {
  capacity: { storage: '20Gi' },
  persistentVolumeReclaimPolicy: 'Retain',
  claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data', uid: 'uid-1' },
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [inZone('us-east-1b')] }] } },
};

describe('a PersistentVolume without a former one as its pattern', () => {
  const made = (claim: Parameters<typeof newVolumeObject>[1], storageClass: StorageClassState | null) =>
    volumeObject(newVolumeObject(wanted, claim, storageClass, ebsDriver), known);

  it('is ext4, for one node, of no class, where nothing else is known', () => {
    const claim = { accessModes: [], volumeMode: 'Filesystem', storageClassName: null } as const;
    expect(made(claim, null)).toStrictEqual({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'pvc-1', annotations: { 'pv.kubernetes.io/provisioned-by': ebsDriver } },
      spec: {
        ...common,
        accessModes: ['ReadWriteOnce'],
        volumeMode: 'Filesystem',
        csi: { driver: ebsDriver, volumeHandle: 'vol-2', fsType: 'ext4' },
      },
    });
  });

  it('has the access modes of its claim, and mount options and attributes of its class', () => {
    const claim = { accessModes: ['ReadWriteMany'], volumeMode: 'Block', storageClassName: 'fast' } as const;
    const parameters = { blockSize: '4096', inodeSize: '', ext4BigAlloc: 'false', type: 'gp3' };
    const storageClass = { name: 'fast', provisioner: ebsDriver, parameters, bindingMode: 'Immediate' };
    expect(made(claim, { ...storageClass, mountOptions: ['noatime'] }).spec).toStrictEqual({
      ...common,
      accessModes: ['ReadWriteMany'],
      storageClassName: 'fast',
      mountOptions: ['noatime'],
      volumeMode: 'Block',
      csi: { driver: ebsDriver, volumeHandle: 'vol-2', volumeAttributes: { blocksize: '4096' } },
    });
  });
});

describe('a PersistentVolume after the pattern of the former one', () => {
  const formerIn = (...nodeSelectorTerms: NodeSelectorTerm[]): PersistentVolume => ({
    metadata: { name: 'pvc-1' },
    spec: { csi: { driver: ebsDriver, volumeHandle: 'vol-1' }, nodeAffinity: { required: { nodeSelectorTerms } } },
  });
  const movedTerms = (former: PersistentVolume) =>
    planVolumeObject(former, wanted).template.spec.nodeAffinity?.required?.nodeSelectorTerms;
  const linux = { key: 'kubernetes.io/os', operator: 'In', values: ['linux'] };
  const byName = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-1'] }] };

  it('has no labels or attributes where that had none', () => {
    expect(volumeObject(planVolumeObject(formerIn(), wanted), known)).toStrictEqual({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'pvc-1', annotations: {} },
      spec: { ...common, csi: { driver: ebsDriver, volumeHandle: 'vol-2' } },
    });
  });

  it('names no volume before the new one is known', () => {
    const former = formerIn();
    expect(planVolumeObject(former, wanted).template.spec.csi?.volumeHandle).toBe('');
    const inTree = { ...former, spec: { awsElasticBlockStore: { volumeID: 'vol-1' } } };
    expect(planVolumeObject(inTree, wanted).template.spec.awsElasticBlockStore?.volumeID).toBe('');
  });

  it.each<[string, NodeSelectorTerm[], NodeSelectorTerm[]]>([
    [
      'every zone of every term, whatever the key and the operator, and nothing else',
      [
        { matchExpressions: [{ ...inZone('us-east-1a'), operator: 'NotIn' }, linux] },
        { matchExpressions: [inZone('us-east-1a', 'failure-domain.beta.kubernetes.io/zone')] },
        byName,
      ],
      [
        { matchExpressions: [inZone('us-east-1b'), linux] },
        { matchExpressions: [inZone('us-east-1b', 'failure-domain.beta.kubernetes.io/zone')] },
        byName,
      ],
    ],
    [
      'all terms where none of them names a zone: pods could land in another one',
      [{ matchExpressions: [linux] }, byName],
      [{ matchExpressions: [inZone('us-east-1b')] }],
    ],
  ])('moves %s', (_what, terms, moved) => {
    expect(movedTerms(formerIn(...terms))).toStrictEqual(moved);
  });

  it('tells the zone of its volume, and none where it has none', () => {
    const plan = planVolumeObject(formerIn({ matchExpressions: [linux, inZone('us-east-1a')] }), wanted);
    expect(zoneOfTemplate(plan)).toBe('us-east-1b');
    const placed = (...terms: NodeSelectorTerm[]) => zoneOfTemplate({ ...plan, template: formerIn(...terms) });
    expect(placed(byName, { matchExpressions: [inZone('us-east-1c')] })).toBe('us-east-1c');
    expect(placed({ matchExpressions: [linux] })).toBe('');
    expect(zoneOfTemplate({ ...plan, template: { metadata: { name: 'pvc-1' }, spec: {} } })).toBe('');
  });
});
