import { expect, it } from 'vitest';
import { createS3Activities } from '../../../../activities/storage/reports/activities.ts';
import { createUndoActivities } from '../../../../activities/undo/activities.ts';
import { lists, SavedBackup } from '../../../worlds/restores/saved-backup.ts';

const rebind = 'volume-rebind/prod/shop/data';
const idOf = (minute) => `00000000-0000-7000-8000-${String(minute).padStart(12, '0')}`;
const at = (minute) => new Date(minute * 60_000).toISOString();

function replace(oldVolumeId, pvc = 'data') {
  return {
    replacedVolumes: [{ namespace: 'shop', pvc, volumeId: 'vol-new', oldVolumeId, snapshotIds: [] }],
    result: { undo: [{ scenario: 'volume-rebind', input: { cluster: 'prod', volumeId: oldVolumeId } }] },
  };
}

function createBucket() {
  const { deps } = new SavedBackup();
  const { saveReport } = createS3Activities({ regions: deps.regions, keys: deps.sealing, pace: deps.pace });
  return {
    save(workflowId, minute, fields = {}) {
      const recoveryId = idOf(minute);
      const json = JSON.stringify({ workflowId, recoveryId, startedAt: at(minute), result: {}, ...fields });
      return saveReport({ ...lists, prefix: `reports/${workflowId}/${recoveryId}`, json, markdown: '' });
    },
    find: (recovery, run) => createUndoActivities(deps).findUndoRecord({ cluster: 'prod', ...lists, recovery, run }),
  };
}

it('selects the named run, or else the latest that replaced a volume', async () => {
  const { save, find } = createBucket();
  await save(rebind, 1, replace('vol-1'));
  await save(rebind, 2, { ...replace('vol-2'), effectsOf: 'lost-run' });
  await save(rebind, 3, { result: { status: 'planned' } });
  await save(`${rebind}/other`, 4, replace('vol-4'));
  expect(await find(rebind)).toMatchObject({
    volumes: [{ oldVolumeId: 'vol-2', isOffered: true }],
    sources: [{ recoveryId: 'lost-run' }],
  });
  expect((await find(rebind, idOf(1))).volumes).toMatchObject([{ oldVolumeId: 'vol-1' }]);
  expect(await find(rebind, idOf(4))).toBeNull();
});

it('includes only the child runs of that run', async () => {
  const { save, find } = createBucket();
  const parentWorkflowId = 'cluster-recovery/prod';
  await save(parentWorkflowId, 2, { endedAt: at(5), children: [{ workflowId: rebind }] });
  for (const minute of [1, 3, 6]) await save(rebind, minute, { ...replace(`vol-${minute}`), parentWorkflowId });
  expect((await find(parentWorkflowId)).volumes).toMatchObject([{ oldVolumeId: 'vol-3' }]);
});

it('includes the PVCs that release 0.4.0 cut from its list', async () => {
  const { save, find } = createBucket();
  const all = Array.from({ length: 52 }, (_, index) => replace(`vol-${index}`, `data-${index}`));
  const undo = all.flatMap(({ result }) => result.undo).slice(0, 50);
  await save(rebind, 1, { replacedVolumes: all.flatMap((one) => one.replacedVolumes), result: { undo } });
  expect((await find(rebind)).volumes.filter(({ isOffered }) => isOffered)).toHaveLength(52);
});
