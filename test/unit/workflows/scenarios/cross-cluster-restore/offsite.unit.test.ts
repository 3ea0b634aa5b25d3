import { expect, it } from 'vitest';
import { readCopiedSnapshots } from '../../../../../workflows/scenarios/cross-cluster-restore/offsite.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';

it('maps each PV of the restored namespaces to the copy of its own snapshot', async () => {
  const volumes = ['blog', 'shop', 'shop'].map((namespace, index) => ({
    namespace,
    volume: `pv-${index}`,
    sourceSnapshotId: `snap-a${index}`,
    snapshotId: `snap-b${index}`,
  }));
  const answer = async () => ({ source: { region: 'us-east-1' }, volumes });
  const { snapshots } = await withActivities({ answer }, () =>
    readCopiedSnapshots({ fromCluster: 'prod', namespaces: ['shop'] }, { destination: 'us-west-2' }, 'nightly'),
  );
  expect(snapshots).toEqual([
    { volume: 'pv-1', snapshotId: 'snap-b1' },
    { volume: 'pv-2', snapshotId: 'snap-b2' },
  ]);
});
