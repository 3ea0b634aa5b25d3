/** Only plans, because an evacuation would move the workloads of every other test. `test/sandbox/faults/` runs one. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
let ground: RecoveryGround;

beforeAll(async () => {
  ground = await openRecoveryGround(sandbox, 'zone-plans');
});

afterAll(() => ground?.close());

async function plan(options) {
  const input = { cluster: 'prod', zone: 'us-east-1a', dryRun: true, ...options };
  const handle = await ground.start(workflowType, workflowId(input), input);
  return { ...(await resultOf(handle)), plan: (await handle.query(progressQuery)).plan };
}

it('plans to fence the zone before it moves the database', async () => {
  const { api } = await openCluster(sandbox.context);
  const pod = await api.get(resources.pods, { namespace: 'production', name: 'db-0' });
  const node = await api.get(resources.nodes, { name: pod.spec.nodeName });
  const result = await plan({ zone: node.metadata.labels['topology.kubernetes.io/zone'] });
  expect(result).toMatchObject({ status: 'planned' });
  const order = ['fence-zone', 'stop-pods', 'create-volumes', 'move-pvcs'];
  expect(result.plan.steps.map(({ id }) => id).filter((id) => order.includes(id))).toEqual(order);
});

it('refuses a zone that the cluster does not use', async () => {
  expect(await plan({ zone: 'eu-west-1a' })).toMatchObject({ status: 'refused', reason: 'zone-unknown' });
});

it('has no evacuation to end in a zone that is not fenced', async () => {
  expect(await plan({ end: true })).toMatchObject({ status: 'nothing-to-do' });
});
