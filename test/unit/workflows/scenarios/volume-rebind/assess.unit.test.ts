import { ApplicationFailure } from '@temporalio/common';
import { expect, it } from 'vitest';
import type { SnapshotSearch } from '../../../../../activities/aws/ec2/contract.ts';
import type { Admitted } from '../../../../../contracts/recovery/input.ts';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { assess } from '../../../../../workflows/scenarios/volume-rebind/assess.ts';
import type { VolumeRebindInput } from '../../../../../workflows/scenarios/volume-rebind/contract.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { cluster, lost, searched, snapshot, vantage } from './rebind-facts.ts';

it('a recovery goes on where nobody says what other accounts share: its own snapshot is there', async () => {
  const answers: Readonly<Record<string, unknown>> = {
    ...{ readClaimFacts: cluster, listClusterSnapshots: { supported: true, snapshots: [] }, readVolume: lost },
    ...{ findClaimCopies: { copies: [], unusable: [], unread: [] }, findFastRestores: [] },
    ...{ listBinnedVolumes: { volumes: [] }, listBinnedSnapshots: { snapshots: [] } },
    ...{ findVolumes: searched().volumes, readVolumeUsers: searched().volumeUsers },
    ...{ rehearseCreateVolume: { outcome: 'accepted' }, dryRunChanges: { asked: 1, refused: [], unanswered: [] } },
  };
  const activities = {
    async answer(name: string, [input]: readonly unknown[]) {
      if (name !== 'findSnapshots') return answers[name];
      if ((input as SnapshotSearch).sharedBy === undefined) return { vantage, candidates: [snapshot], missing: [] };
      throw ApplicationFailure.create({ type: 'unavailable', message: 'the call took too long' });
    },
  };
  const admitted: Admitted<VolumeRebindInput> = {
    input: { cluster: 'prod', namespace: 'production', pvc: 'data-db-0', dryRun: true, approval: 'automatic' },
    settings: {
      ...{ approvalTimeoutSeconds: 60, region: 'us-east-1', artefactBucket: 'artefacts', contacts: [] },
      targets: { recoveryTimeSeconds: null, recoveryPointSeconds: null },
      snapshotCopies: { regions: [], accounts: ['999988887777'] },
    },
  };
  const context = {
    recoveryId: 'r',
    workflowId: 'w',
    settings: admitted.settings,
    report: () => {},
    ...readOnlyContext,
  };
  const facts = await withActivities(activities, () => assess(admitted, context));
  expect(facts.ec2Snapshots?.candidates).toHaveLength(1);
  expect(facts.unread).toEqual(['snapshots shared by other accounts (unavailable)']);
});
