import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { PlannedAction } from '../../../../../activities/restore/core/contract.ts';
import {
  fileVolumes,
  findDataMoverProblems,
  findSeparatedClaims,
  findUnfilledClaims,
  podVolumeRestore,
} from '../../../../../activities/restore/velero/file-volumes.ts';
import { backupKinds } from '../../../../../activities/velero/backup/objects.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const pvbInfo = { podName: 'db-0', volumeName: 'data', uploaderType: 'kopia' };
const infos = JSON.stringify([
  { backupMethod: 'PodVolumeBackup', pvcNamespace: 'shop', pvcName: 'data-db-0', pvbInfo },
]);
const object = (resource: string, name: string, action: PlannedAction) => ({
  resource,
  name,
  action,
  kind: '',
  from: 'shop',
  namespace: 'copy',
});
const volumes = (claim: PlannedAction = 'create', pod: PlannedAction = 'create') =>
  fileVolumes([object('persistentvolumeclaims', 'data-db-0', claim), object('pods', 'db-0', pod)], infos, 'nightly');

describe('a claim in a file-system backup', () => {
  it('comes back with its pod, or neither does', () => {
    expect([...findSeparatedClaims(volumes()), ...findSeparatedClaims(volumes('same', 'same'))]).toEqual([]);
    expect(findSeparatedClaims(volumes('create', 'same')).join()).toContain('PVC copy/data-db-0 would stay empty');
    expect(findSeparatedClaims(volumes('same', 'create')).join()).toContain('overwrite existing PVC copy/data-db-0');
  });

  it('needs a node agent, and its own repository', async () => {
    const cluster = new FakeKubernetes();
    const missing = async (location: string) =>
      (await findDataMoverProblems(cluster, volumes(), 'velero', location)).join();
    expect(await missing('default')).toContain('velero/node-agent');
    cluster.add(kinds.daemonSet, { metadata: { namespace: 'velero', name: 'node-agent' }, status: { numberReady: 1 } });
    cluster.add(backupKinds.repository, {
      metadata: { namespace: 'velero', name: 'shop' },
      spec: { volumeNamespace: 'shop', backupStorageLocation: 'default', repositoryType: 'kopia' },
      status: { phase: 'NotReady', message: 'invalid format' },
    });
    expect([await missing('default'), await missing('other')]).toEqual([
      'repository shop is NotReady: invalid format',
      '',
    ]);
  });

  it.each([
    ['ours', 'data', 'Completed', 0],
    ['ours', 'data', 'Failed', 1],
    ['ours', 'wal', 'Completed', 1],
    ['earlier', 'data', 'Completed', 1],
  ])('after Restore %s has volume %s %s leaves %d unfilled', async (restore, volume, phase, count) => {
    const cluster = new FakeKubernetes();
    const metadata = { namespace: 'velero', name: 'one', labels: { 'velero.io/restore-name': restore } };
    cluster.add(podVolumeRestore, {
      metadata,
      spec: { pod: { namespace: 'copy', name: 'db-0' }, volume },
      status: { phase },
    });
    const input = { veleroNamespace: 'velero', restores: ['ours'] };
    expect(await findUnfilledClaims(cluster, volumes(), input, new AbortController().signal)).toHaveLength(count);
  });
});
