import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { readyPods } from '../../../sandbox/seed/wait-for-workload.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/node-replacement/contract.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { followAdvice } from '../../worlds/follow-advice.ts';
import { statefulSetOn } from '../../worlds/nodes/node-pods.ts';
import { nodeWorld, replacedProblems } from '../../worlds/nodes/node-world.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { createLocalDatabase } from '../../worlds/restores/local-database.ts';
import { settled } from '../../worlds/settled-pods.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const prefix = `nodes-${randomBytes(2).toString('hex')}`;
const timeout = 900_000;
let access: ClusterAccess;
let ground: RecoveryGround;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, prefix);
});

afterAll(() => ground?.close());

it('asks before it destroys a local PV, and its advice brings the rows back', { timeout }, async () => {
  const namespace = `${prefix}-local`;
  const { nodes, disk, pod, table, remove } = await createLocalDatabase(sandbox, access, namespace);
  onTestFinished(() => remove().finally(disk.remove), timeout);
  const input = { ...nodes.input, drainNodes: [nodes.nodeOf(nodes.instances[0])] };

  const handle = await ground.start(workflowType, workflowId(input), input);
  const { plan } = await progressAtRest(handle, 'the question', awaitsApproval);
  expect(plan.approvalBecause).toContain(`${namespace}/data-db-0`);
  expect(plan.recoveryPoint).toMatchObject({
    seconds: expect.any(Number),
    losses: [expect.stringContaining(`last backup ${namespace}`)],
  });

  await approveWhenAsked(handle, timeout);
  const result = await resultOf(handle, timeout);
  expect(result.status).toBe('partial');
  expect(await followAdvice(ground, result)).toEqual(['volume-rebind']);
  expect(await readOrders(podDatabase(sandbox.context, pod))).toEqual(table);
});

it('keeps a pod without a place running, and moves it once its zone can get a node', { timeout }, async () => {
  const { api } = access;
  const namespace = `${prefix}-zonal`;
  const world = await nodeWorld(sandbox, access, namespace, { zones: ['a', 'b'] });
  onTestFinished(() => removeNamespace(access, namespace).finally(world.remove), timeout);
  const before = await world.read();
  const drained = before.Instances.find(({ AvailabilityZone }) => AvailabilityZone.endsWith('b')).InstanceId;
  const db = { namespace, name: 'db', node: world.nodeOf(drained) };
  const pinned = statefulSetOn({ ...db, name: 'pinned' }, false);
  pinned.spec.template.spec.nodeSelector = { 'kubernetes.io/hostname': db.node };
  await api.create(resources.namespaces, { metadata: { name: namespace } });
  await api.create(resources.statefulSets, statefulSetOn(db, true));
  await api.create(resources.statefulSets, pinned);
  await settled(api, db);
  await readyPods(api, namespace, 'pinned');
  const readPod = async () => (await readyPods(api, namespace, 'db'))[0];
  const { uid } = (await readPod()).metadata;
  const input = { ...world.input, drainNodes: [db.node] };

  const result = await resultOf(await ground.start(workflowType, workflowId(input), input));
  expect(result).toMatchObject({ status: 'partial', problems: [{ message: expect.stringContaining('pinned-0') }] });
  expect((await readPod()).metadata.uid).toBe(uid);
  expect(await replacedProblems(world, before, [])).toEqual([]);

  await api.delete(resources.statefulSets, { namespace, name: 'pinned' });
  await api.delete(resources.pods, { namespace, name: 'pinned-0' }, { gracePeriodSeconds: 0 });
  await followAdvice(ground, result);
  expect((await readPod()).spec.nodeName).not.toBe(db.node);
  expect(await replacedProblems(world, before, [drained])).toEqual([]);
});
