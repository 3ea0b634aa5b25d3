import { randomUUID } from 'node:crypto';
import { Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker, type WorkflowBundle } from '@temporalio/worker';
import { beforeAll, expect, inject, it } from 'vitest';
import { createInventoryActivities } from '../../../activities/admission/activities.ts';
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { SnapshotActivities } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ClaimActivities } from '../../../activities/kubernetes/volumes/contract.ts';
import type { S3Activities } from '../../../activities/storage/reports/contract.ts';
import { parseInventory } from '../../../config/load.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { withDirectActivities } from '../../../worker/direct/activities.ts';
import { authenticityInterceptor } from '../../../worker/interceptors/authenticity.ts';
import { failureInterceptor } from '../../../worker/interceptors/failure.ts';
import { workflowType } from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { inputSchema } from '../../../workflows/scenarios/volume-rebind/input-schema.ts';
import {
  cluster,
  gone,
  living,
  lost,
  none,
  searched,
  snapshot,
  vantage,
} from '../../unit/workflows/scenarios/volume-rebind/rebind-facts.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { checkOutcome } from '../../worlds/passing-outcome.ts';
import { fail, LadderWorld } from '../engine/ladder-run.ts';

type Answers = Partial<Ec2Activities & ClaimActivities & S3Activities & SnapshotActivities>;

let bundle: WorkflowBundle;

beforeAll(async () => {
  bundle = await bundledWorkflows(new URL('../../../workflows/scenarios/volume-rebind/workflow.ts', import.meta.url));
});

const inventory = parseInventory(
  '{version: 1, clusters: {prod: {kind: eks, context: prod, region: us-east-1, buckets: {artefacts: artefacts}}}}',
  'rekindle.yaml',
);
const { admitRecovery } = createInventoryActivities({ inventory, inputSchemas: { 'volume-rebind': inputSchema } });

/** Runs for a PVC whose volume is lost and has a snapshot, unless `answers` differ. The worker has no activity that changes the cluster or EC2. */
async function run(answers: Answers, input: object): Promise<Report> {
  const address = inject('temporalAddress');
  const taskQueue = `assessed-${randomUUID()}`;
  const connection = await Connection.connect({ address });
  const native = await NativeConnection.connect({ address });
  const { saveReport } = new LadderWorld().activities();
  const usual: Answers = {
    readClaimFacts: async () => cluster,
    readDefinitions: async () => ({ found: null }),
    listClusterSnapshots: async () => ({ supported: true, snapshots: [] }),
    findSnapshots: async () => ({ vantage, candidates: [snapshot], missing: [] }),
    readVolume: async () => lost,
    findVolumes: async () => searched().volumes,
    readVolumeUsers: async () => searched().volumeUsers,
    rehearseCreateVolume: async () => ({ outcome: 'accepted' }),
    dryRunChanges: async () => ({ asked: 1, refused: [], unanswered: [] }),
  };
  const worker = await Worker.create({
    connection: native,
    taskQueue,
    workflowBundle: bundle,
    interceptors: { activity: [failureInterceptor, authenticityInterceptor(false)] },
    activities: withDirectActivities({
      checkOutcome,
      admitRecovery,
      findLostRun: async () => null,
      saveReport,
      findClaimCopies: async () => ({ copies: [], unusable: [], unread: [] }),
      findFastRestores: async () => [],
      listBinnedVolumes: async () => ({ volumes: [] }),
      listBinnedSnapshots: async () => ({ snapshots: [] }),
      ...usual,
      ...answers,
    }),
  });
  try {
    return await worker.runUntil(async () => {
      const handle = await new Client({ connection }).workflow.start(workflowType, {
        taskQueue,
        workflowId: taskQueue,
        args: [{ cluster: 'prod', namespace: 'production', pvc: 'data-db-0', ...input }],
      });
      await handle.result();
      return handle.query(reportQuery);
    });
  } finally {
    await native.close();
    await connection.close();
  }
}

async function planned(answers: Answers): Promise<Report> {
  const report = await run(answers, { dryRun: true });
  expect(report.result).toMatchObject({ status: 'planned' });
  return report;
}

it.each([
  ['an unknown cluster', { cluster: 'prodd' }, {}, 'unknown-cluster', 'Did you mean prod?'],
  ['a misspelled field', { snapshotID: 'snap-0123456789abcdef0' }, {}, 'invalid-input', 'Did you mean snapshotId?'],
  ['a value of the wrong type', { force: 'yes' }, {}, 'invalid-input', 'force'],
  ['an empty namespace', { namespace: '' }, {}, 'invalid-input', 'namespace'],
  ['a PVC without a snapshot', {}, { findSnapshots: async () => none }, 'no-snapshot', 'data-db-0'],
])('refuses %s before any step', async (_title, input, answers, reason, text) => {
  const { result, steps } = await run(answers, input);
  expect(result).toMatchObject({ status: 'refused', reason, message: expect.stringContaining(text) });
  expect(steps).toEqual([]);
});

it('every record is asked for the volume of a claim without objects, and who uses what lives', async () => {
  const asked: unknown[] = [];
  const volume = living('vol-1', {
    state: 'in-use',
    attachments: [{ instanceId: 'i-1', device: '/dev/xvdf', state: 'attached', attachedAt: null }],
  });
  const { plan } = await planned({
    readClaimFacts: async () => ({ ...cluster, ...gone }),
    findVolumes: async (input) => {
      asked.push(input);
      return searched(volume).volumes;
    },
    readVolumeUsers: async (input) => {
      asked.push(input);
      return { ...searched().volumeUsers, nodes: [{ instanceId: 'i-1', name: 'node-1' }] };
    },
  });
  expect(plan?.summary).toContain('to its existing EBS volume vol-1');
  expect(asked).toMatchObject([
    { claim: { namespace: 'production', name: 'data-db-0' }, volumeIds: [snapshot.volumeId] },
    { volumeIds: ['vol-1'], instanceIds: ['i-1'] },
  ]);
});

it('a source that refuses to answer is done without, and named in the plan', async () => {
  const refuse = async () => {
    throw fail('forbidden', 'not for you');
  };
  const { plan } = await planned({
    readClaimFacts: async () => ({ ...cluster, ...gone }),
    readDefinitions: refuse,
    listClusterSnapshots: refuse,
  });
  expect(plan?.warnings).toEqual(
    expect.arrayContaining([
      'skipped because it could not be read: saved definitions (forbidden)',
      'skipped because it could not be read: VolumeSnapshots (forbidden)',
    ]),
  );
});
