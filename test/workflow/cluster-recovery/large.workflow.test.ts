import { randomBytes, randomUUID } from 'node:crypto';
import { expect, inject, it } from 'vitest';
import { createInventoryActivities } from '../../../activities/admission/activities.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { createOrchestrator } from '../../../worker/orchestrator.ts';
import { inputSchemas } from '../../../workflows/scenarios/index.ts';
import {
  cluster,
  lost,
  searched,
  snapshot,
  vantage,
} from '../../unit/workflows/scenarios/volume-rebind/rebind-facts.ts';
import { LadderWorld } from '../engine/ladder-run.ts';
import { MemoryLog } from '../worker/memory-log.ts';

const volumeCount = 2_000;
const inventory = parseInventory(
  '{version: 1, clusters: {prod: {kind: eks, context: prod, region: us-east-1, buckets: {artefacts: artefacts}}}}',
  'rekindle.yaml',
);
const rename = (value, claim) => JSON.parse(JSON.stringify(value).replaceAll('data-db-0', claim));
const claims = Array.from({ length: volumeCount }, (_, index) => ({ namespace: 'production', name: `data-${index}` }));

const activities = {
  ...new LadderWorld().activities(),
  ...createInventoryActivities({ inventory, inputSchemas }),
  readControlPlane: async () => ({ kind: 'eks', criticalNamespaces: [] }),
  findFailingWorkloads: async () => [],
  findImpairedZones: async () => ({ zones: [], notReadyElsewhere: 0 }),
  findLosses: async () => ({ claims, namespaces: [] }),
  readClaimFacts: async ({ claim }) => rename(cluster, claim),
  listClusterSnapshots: async () => ({ supported: true, snapshots: [] }),
  async findSnapshots({ claim }) {
    // Random, as real IDs are: equal ones would compress better.
    const snapshotId = `snap-0${randomBytes(8).toString('hex')}`;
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

it('the plan for 2,000 lost volumes is one activity, within Temporal’s limits', { timeout: 480_000 }, async () => {
  const taskQueue = `large-plan-${randomUUID()}`;
  const temporal = { address: inject('temporalAddress'), namespace: 'default', taskQueue };
  const worker = await createOrchestrator({
    settings: { environment: readEnvironment({}), inventory: { ...inventory, temporal }, codecKeyFile: null },
    logger: new MemoryLog().logger,
    activities: () => activities,
  });
  const running = worker.run();
  try {
    const args = [{ cluster: 'prod', layers: ['data'], dryRun: true }];
    const handle = await worker.temporal.client.workflow.start('clusterRecovery', {
      taskQueue,
      workflowId: taskQueue,
      args,
    });
    expect(await handle.result()).toMatchObject({ status: 'planned' });
    expect((await handle.query(reportQuery)).plan.children).toHaveLength(volumeCount);
    const { historyLength, historySize } = await handle.describe();
    expect(historyLength).toBeLessThan(100);
    expect(historySize).toBeLessThan(2 * 1024 ** 2);
  } finally {
    worker.shutdown();
    await running;
  }
});
