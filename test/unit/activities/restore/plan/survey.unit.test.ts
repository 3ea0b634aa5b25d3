import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { findClaimProblems } from '../../../../../activities/restore/plan/claim-findings.ts';
import type { BackupMethod } from '../../../../../activities/velero/api/volume-infos.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const { signal } = new AbortController();

describe('what stands in the way of a claim', () => {
  const claim = (spec: object): SavedObject => ({
    resource: 'persistentvolumeclaims',
    namespace: 'a',
    name: 'data',
    object: { metadata: { namespace: 'a', name: 'data' }, spec } as KubernetesObject,
  });
  const volume = (policy: string): SavedObject => ({
    resource: 'persistentvolumes',
    namespace: null,
    name: 'pv-1',
    object: {
      metadata: { name: 'pv-1', labels: { 'topology.kubernetes.io/zone': 'us-east-1d' } },
      spec: { persistentVolumeReclaimPolicy: policy },
    } as KubernetesObject,
  });
  const planned: PlannedObject = {
    resource: 'persistentvolumeclaims',
    kind: 'PersistentVolumeClaim',
    from: 'a',
    namespace: 'a',
    name: 'data',
    action: 'create',
  };

  async function findings(data: BackupMethod, policy: string, released = false) {
    const cluster = new FakeKubernetes();
    const spec = { persistentVolumeReclaimPolicy: policy };
    if (released) cluster.add(kinds.volume, { metadata: { name: 'pv-1' }, spec, status: { phase: 'Released' } });
    const saved = [claim({ storageClassName: 'gp3', volumeName: 'pv-1' }), volume(policy)];
    const options = { remapped: false, listUsableZones: async () => ['us-east-1a'], signal };
    return findClaimProblems(cluster, saved, [planned], new Map([['pv-1', data]]), options);
  }

  it.each([
    ['native-snapshot', 'Delete', false, ['zone-without-nodes', 1]],
    ['native-snapshot', 'Retain', true, ['zone-without-nodes', 'volume-released', 1]],
    ['csi-snapshot', 'Delete', false, ['no-storage-class', 1]],
    ['none', 'Delete', false, ['no-data', 'no-storage-class', 0]],
    ['none', 'Retain', false, ['no-storage-class', 1]],
  ] as const)('with %s and %s', async (data, policy, released, expected) => {
    const { findings: found, withData } = await findings(data, policy, released);
    expect([...found.map(({ code }) => code), withData]).toEqual(expected);
  });

  it.each([
    ['Delete', true],
    ['Retain', undefined],
  ])('a released PersistentVolume with the policy %s goes by itself: %s', async (policy, leaving) => {
    const { findings: found } = await findings('native-snapshot', policy, true);
    expect(found.find(({ code }) => code === 'volume-released')?.leaving).toBe(leaving);
  });
});
