import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { replaceOutdatedPods } from '../../../../../activities/restore/finish/outdated-pods.ts';
import { checkRevision } from '../../../../../activities/restore/verify/restored-revision.ts';
import { SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const metadata = { namespace: 'shop', name: 'db', uid: 'db' };
const onDelete = { type: 'OnDelete' };
const partitioned = { rollingUpdate: { partition: 1 } };

/** `bad!` runs the revision `bad`, and is not Ready. */
function buildPod(state: string, ordinal: number) {
  const labels = { 'controller-revision-hash': state.replace('!', '') };
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'db', controller: true }];
  return {
    metadata: { namespace: 'shop', name: `db-${ordinal}`, labels, ownerReferences },
    spec: { containers: [] },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: state.endsWith('!') ? 'False' : 'True' }] },
  };
}

/** The template is that of the backup again, as after `helm rollback`. */
async function planRestore(updateStrategy, live: string[], saved = ['good', 'good']) {
  const backup = new SavedBackup();
  const spec = { replicas: 2, updateStrategy, template: { spec: { containers: [] } } };
  const status = (currentRevision) => ({ observedGeneration: 9, updateRevision: 'good', currentRevision });
  backup.save(kinds.statefulSet, { metadata, spec, status: status(saved[0]) }, { status: status(live[0]) });
  for (const pod of saved.map(buildPod)) backup.save(kinds.pod, pod);
  for (const pod of live.map(buildPod)) backup.cluster.add(kinds.pod, pod);
  return { backup, rollout: (await backup.plan({ existing: 'update' })).survey.rollouts?.[0] };
}

describe('the pods of a reverted StatefulSet', () => {
  it.each([
    ['a failing pod that blocks the rolling update', {}, ['good', 'bad!'], ['db-1']],
    ['no pod that the controller replaces', {}, ['bad', 'bad'], []],
    ['one working pod at a time with OnDelete', onDelete, ['bad', 'bad'], ['db-1']],
    ['no working pod while a replacement fails', onDelete, ['bad', 'good!'], []],
  ])('lose %s', async (_title, strategy, live, deleted) => {
    const { backup, rollout } = await planRestore(strategy, live);
    expect((await replaceOutdatedPods(backup.cluster, rollout, [], backup.pace)).deleted).toEqual(deleted);
  });

  it.each([onDelete, partitioned])(
    'keep an earlier revision that they ran in the backup, with %j',
    async (strategy) => {
      expect((await planRestore(strategy, ['stable', 'good'], ['stable', 'good'])).rollout).toBeUndefined();
    },
  );

  it('are reported below the partition of a saved canary, which is not lifted', async () => {
    const { backup, rollout } = await planRestore(partitioned, ['bad', 'good'], ['stable', 'good']);
    const { cluster, pace } = backup;
    expect(await replaceOutdatedPods(cluster, rollout, [], pace)).toEqual({
      deleted: [],
      isFinished: true,
      problem: null,
    });
    const workload = {
      kind: kinds.statefulSet,
      object: await cluster.read(kinds.statefulSet, metadata),
      pods: await cluster.list(kinds.pod),
    };
    expect(await checkRevision(cluster, workload, rollout.savedRevisions, pace.signal())).toMatchObject({
      detail: expect.stringContaining('db-0'),
      next: expect.stringContaining('"partition":0'),
    });
  });
});

it('reports the Ready pods of the reverted release under a paused Deployment', async () => {
  const object = { metadata, spec: { paused: true }, status: { replicas: 2, readyReplicas: 2 } };
  const gap = await checkRevision(null, { kind: kinds.deployment, object, pods: [] }, [], null);
  expect(gap).toMatchObject({ isStalled: true, next: expect.stringContaining('rollout resume') });
});
