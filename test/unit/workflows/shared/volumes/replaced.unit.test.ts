import { expect, it } from 'vitest';
import { listUndoCommands } from '../../../../../contracts/recovery/wording/result.ts';
import { listReplacementChecks } from '../../../../../workflows/shared/volumes/replaced.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { runSettings as settings } from '../../../../worlds/run-settings.ts';

const context = { recoveryId: 'run-1', workflowId: 'namespace-restore/prod/shop', settings };

/** Each pod has `data` and `wal`. */
function record(pods, { lost = '', ...options } = {}) {
  const entries = ['data', 'wal'].flatMap((name) =>
    Array.from({ length: pods }, (_, pod) => {
      const pvc = `${name}-${pod}`;
      return [`shop/${pvc}`, { committed: { set: `pod-${pod}`, ...(pvc !== lost && { oldVolumeId: `vol-${pvc}` }) } }];
    }),
  );
  const [check] = listReplacementChecks('prod', { newVolumes: Object.fromEntries(entries) }, context, options);
  return withActivities({ answer: async (_name, [{ pvcs }]) => pvcs }, () => check.run());
}

it('offers every PVC of a large recovery, with one command', async () => {
  const result = await record(26);
  expect(result.undo).toHaveLength(52);
  expect(listUndoCommands(result, context)).toEqual(['rekindle undo namespace-restore/prod/shop --run run-1']);
});

it('does not offer a pod that has lost one old volume, and names the other', async () => {
  const { undo, notes } = await record(2, { lost: 'data-0' });
  expect(undo.map(({ input }) => input.pvc)).toEqual(['data-1', 'wal-1']);
  expect(notes).toEqual([expect.stringMatching(/shop\/data-0.*vol-wal-0/)]);
});

it('offers the whole pod if an evacuation lost data of one PVC, after the end of the evacuation', async () => {
  const { undo } = await record(2, { zone: 'us-east-1a', hasLostData: (key) => key === 'shop/wal-1' });
  expect(undo.map(({ input }) => input.pvc ?? input.zone)).toEqual(['us-east-1a', 'data-1', 'wal-1']);
});
