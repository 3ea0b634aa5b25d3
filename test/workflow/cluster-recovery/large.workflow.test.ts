import { createHash, randomUUID } from 'node:crypto';
import { expect, inject, it } from 'vitest';
import { createInventoryActivities } from '../../../activities/admission/activities.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import { approveUpdate, reportQuery } from '../../../contracts/recovery/messages.ts';
import { createOrchestrator } from '../../../worker/orchestrator.ts';
import { inputSchemas } from '../../../workflows/scenarios/index.ts';
import {
  alive,
  cluster,
  consumer,
  lost,
  searched,
  snapshot,
  vantage,
} from '../../unit/workflows/scenarios/volume-rebind/rebind-facts.ts';
import { awaitsApproval, progressAtRest } from '../../worlds/recovery-in-namespace.ts';
import { LadderWorld } from '../engine/ladder-run.ts';
import { MemoryLog } from '../worker/memory-log.ts';

const inventory = parseInventory(
  '{version: 1, clusters: {prod: {kind: eks, context: prod, region: us-east-1, buckets: {artefacts: artefacts}}}}',
  'rekindle.yaml',
);
const rename = (value, claim) => JSON.parse(JSON.stringify(value).replaceAll('data-db-0', claim));

const activities = {
  ...new LadderWorld().activities(),
  ...createInventoryActivities({ inventory, inputSchemas }),
  readControlPlane: async () => ({ kind: 'eks', criticalNamespaces: [] }),
  findFailingWorkloads: async () => [],
  findImpairedZones: async () => ({ zones: [], notReadyElsewhere: 0 }),
  readClaimFacts: async ({ claim }) => rename({ ...cluster, consumers: [{ ...consumer, database: null }] }, claim),
  listClusterSnapshots: async () => ({ supported: true, snapshots: [] }),
  async findSnapshots({ claim }) {
    // Like real IDs, these hardly compress.
    const snapshotId = getVolumeId(`snapshot of ${claim.name}`).replace('vol', 'snap');
    return { vantage, candidates: [{ ...rename(snapshot, claim.name), snapshotId }], missing: [] };
  },
  readVolume: async () => lost,
  findVolumes: async () => searched().volumes,
  findClaimCopies: async () => ({ copies: [], unusable: [], unread: [] }),
  findFastRestores: async () => [],
  listBinnedVolumes: async () => ({ volumes: [] }),
  listBinnedSnapshots: async () => ({ snapshots: [] }),
  rehearseCreateVolume: async () => ({ outcome: 'accepted' }),
  placeVolumes: async ({ volumes }) => volumes.map(() => ({})),
  dryRunChanges: async () => ({ asked: 1, refused: [], unanswered: [] }),
};

const getVolumeId = (claim) => `vol-0${createHash('sha256').update(claim).digest('hex').slice(0, 16)}`;

/** Every change succeeds at once. `calls` gets the number of sets in each call of a transition. */
function createChanges(calls) {
  const snapshots = new Map();
  const transition =
    (name, describe = () => ({})) =>
    async ({ sets }) => {
      calls.push(`${name} ${sets.length}`);
      return sets.map((set) => ({ detail: `${name} ${set.id}`, pvcs: { [set.id]: describe(set) } }));
    };
  const create = ({ pvcs: [{ name, source }] }) => {
    snapshots.set(getVolumeId(name), source.request.snapshotId);
    return { volumeId: getVolumeId(name) };
  };
  const readiness = { missing: null, pods: ['db-0'], detail: '1 of 1 pods ready', heldBy: [] };
  return {
    saveBatchDefinitions: async ({ saves }) =>
      saves.map(({ recoveryId }) => ({ objects: 2, uri: `s3://a/${recoveryId}` })),
    createVolumeSets: transition('create', create),
    stopVolumeSets: transition('stop'),
    bindVolumeSets: transition('bind'),
    commitVolumeSets: transition('commit'),
    startVolumeSets: transition('start'),
    waitWorkloadReady: async () => readiness,
    readClaimUse: async ({ claim }) => ({
      readiness,
      binding: {
        claimUid: 'claim-uid',
        phase: 'Bound',
        volumeName: 'pvc-1',
        volumePhase: 'Bound',
        handle: getVolumeId(claim),
      },
    }),
    readVolume: async ({ volumeId }) =>
      snapshots.has(volumeId) ? { ...alive, volumeId, sourceSnapshotId: snapshots.get(volumeId) } : lost,
    checkOutcome: async () => ({ problems: [], problemCount: 0, ignored: [], checked: {} }),
  };
}

async function runRecovery(volumeCount, input, changes, check) {
  const taskQueue = `large-${randomUUID()}`;
  const temporal = { address: inject('temporalAddress'), namespace: 'default', taskQueue };
  const claims = Array.from({ length: volumeCount }, (_, index) => ({
    namespace: 'production',
    name: `data-${index}`,
  }));
  const worker = await createOrchestrator({
    settings: { environment: readEnvironment({}), inventory: { ...inventory, temporal }, codecKeyFile: null },
    logger: new MemoryLog().logger,
    activities: () => ({ ...activities, findLosses: async () => ({ claims, namespaces: [] }), ...changes }),
  });
  const running = worker.run();
  try {
    const args = [{ cluster: 'prod', layers: ['data'], ...input }];
    await check(
      await worker.temporal.client.workflow.start('clusterRecovery', { taskQueue, workflowId: taskQueue, args }),
    );
  } finally {
    worker.shutdown();
    await running;
  }
}

it('the plan for 2,000 lost volumes is one activity, within Temporal’s limits', { timeout: 480_000 }, () =>
  runRecovery(2_000, { dryRun: true }, {}, async (handle) => {
    expect(await handle.result()).toMatchObject({ status: 'planned' });
    expect((await handle.query(reportQuery)).plan.children).toHaveLength(2_000);
    const { historyLength, historySize } = await handle.describe();
    expect(historyLength).toBeLessThan(100);
    expect(historySize).toBeLessThan(2 * 1024 ** 2);
  }),
);

it('1,000 lost volumes take ten calls of each transition, within Temporal’s limits', { timeout: 1_200_000 }, () => {
  const calls = [];
  return runRecovery(1_000, { approval: 'required' }, createChanges(calls), async (handle) => {
    const { plan } = await progressAtRest(handle, 'the plan', awaitsApproval);
    await handle.executeUpdate(approveUpdate, { args: [{ actor: 'sam', planHash: plan.hash, decision: 'approve' }] });
    const { status, problems } = await handle.result();
    expect({ status, problem: problems?.[0] }).toEqual({ status: 'recovered' });
    const transitions = ['bind', 'commit', 'create', 'start', 'stop'];
    expect(calls.toSorted()).toEqual(transitions.flatMap((name) => Array(10).fill(`${name} 100`)));
    const { historyLength, historySize } = await handle.describe();
    expect(historyLength).toBeLessThan(20_000);
    expect(historySize).toBeLessThan(30 * 1024 ** 2);
  });
});
