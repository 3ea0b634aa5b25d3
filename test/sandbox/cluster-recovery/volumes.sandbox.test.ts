import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  approveUpdate,
  decideUpdate,
  pauseUpdate,
  progressQuery,
  resumeUpdate,
} from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { recoveredProblems } from '../../worlds/claim-problems.ts';
import { type ClaimWorld, databaseWorld, inputOf, lose, workflowIdOf, worldOfLight } from '../../worlds/claim-world.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  progressUntil,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespaces = [`layers-a-${process.pid}`, `layers-b-${process.pid}`];
const small = `layers-c-${process.pid}`;
type LostWorld = ClaimWorld & { readonly snapshotId: string };
let ground: RecoveryGround;
let access: ClusterAccess;
let worlds: readonly ClaimWorld[];

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, `cluster-recovery-${process.pid}`);
  worlds = await Promise.all(namespaces.map((namespace) => databaseWorld(access, namespace)));
});

afterAll(async () => {
  await ground?.close();
  for (const namespace of [...namespaces, small]) await removeNamespace(access, namespace);
});

/** Only claims, and only those of this test: others lose theirs at the same time. */
const start = (input: object = {}) =>
  ground.start(workflowType, workflowId({ cluster: 'prod' }), {
    ...{ cluster: 'prod', approval: 'automatic', layers: ['data', 'applications'], namespaces },
    ...input,
  });

it('says that nothing is lost where nothing is, and changes nothing', async () => {
  const mark = await access.front.journalMark();
  const result = await resultOf(await start());
  expect(result).toMatchObject({ status: 'nothing-to-do', reason: 'cluster-healthy' });
  const journal = await access.front.journal({ after: mark });
  expect(journal.filter((entry) => JSON.stringify(entry).includes(namespaces[0] ?? ''))).toEqual([]);
});

it('brings the volumes of two namespaces back side by side, under one approval, and holds them when it is held', async () => {
  for (const world of worlds) await lose(sandbox, world);
  const volumes = () => Promise.all(worlds.map(({ volumeName: name }) => access.api.get(resources.volumes, { name })));
  const [mark, before] = [await access.front.journalMark(), await volumes()];
  expect(await resultOf(await start({ dryRun: true }))).toMatchObject({ status: 'planned' });
  const calls = await access.front.journal({ userAgent: ground.temporal.namespace, after: mark });
  const changing = calls.filter(
    ({ service, action, parameters }) =>
      service === 'ec2' && !/^(Describe|Get|List)/.test(action) && parameters.DryRun !== 'true',
  );
  expect(changing).toEqual([]);
  expect((await volumes()).map(({ metadata }) => metadata?.annotations)).toEqual(
    before.map(({ metadata }) => metadata?.annotations),
  );
  const handle = await start({ approval: 'required', requestedBy: 'jo' });
  const { plan } = await progressAtRest(handle, 'the question for an approval', awaitsApproval);
  const ids = worlds.map(workflowIdOf);
  expect(plan?.steps.map(({ id, target }) => [id, ids.every((one) => target.includes(one))])).toEqual([['data', true]]);
  const planHash = plan?.hash ?? '';
  await handle.executeUpdate(approveUpdate, { args: [{ actor: 'sam', planHash, decision: 'approve' }] });

  const parts = ids.map((id) => ground.temporal.client.workflow.getHandle(id));
  await progressUntil(handle, 'the recoveries of the claims', ({ steps }) =>
    steps.some(({ detail }) => detail.startsWith('Under way')),
  );
  await handle.executeUpdate(pauseUpdate, { args: [{ actor: 'sam' }] });
  for (const part of parts) {
    const held = await progressUntil(part, 'the hold of a part', ({ standstill }) => standstill === 'paused');
    expect(held.timeline).toContainEqual(expect.objectContaining({ actor: handle.workflowId }));
  }
  await handle.executeUpdate(resumeUpdate, { args: [{ actor: 'sam' }] });

  const result = await resultOf(handle);
  const { evidence } = await handle.query(progressQuery);
  expect(result, JSON.stringify(evidence)).toMatchObject({ status: 'recovered' });
  expect(evidence.map(({ target, outcome }) => [target, outcome]).sort()).toEqual(
    [...ids.map((id) => [id, 'proved']), ['critical namespaces', 'proved']].sort(),
  );
  for (const [index, world] of worlds.entries()) {
    const run = await parts[index]?.describe();
    const recoveryId = run?.raw.workflowExecutionInfo?.firstRunId ?? '';
    expect(await recoveredProblems(access, world, recoveryId)).toEqual([]);
    // The approval of the whole covered the part: nobody was asked again.
    const { timeline } = (await parts[index]?.query(progressQuery)) ?? { timeline: [] };
    expect(timeline.filter(({ what }) => what.startsWith('Approved'))).toEqual([]);
  }
});

it('names a claim without any snapshot before anything starts, and recovers the others; people are asked once a layer, and here', async () => {
  const [living, parked, hopeless] = (await deployLightWorkloads(access, small, 3)).map((one) => ({
    ...worldOfLight(one),
    snapshotId: one.snapshotId,
  })) as [LostWorld, LostWorld, LostWorld];
  for (const world of [parked, hopeless]) await lose(sandbox, world);
  await access.cloud.deleteSnapshot(hopeless.snapshotId);
  await access.front.failNextVolumesOf(parked.snapshotId, 3);
  const handle = await start({ namespaces: [small], approveEach: true });
  const { plan } = await progressAtRest(handle, 'the question for the layer', awaitsApproval);
  expect(plan?.steps.map(({ id }) => id)).toEqual([workflowIdOf(parked)]);
  const left = `${workflowIdOf(hopeless)} cannot be recovered`;
  expect(plan?.warnings).toContainEqual(expect.stringContaining(left));
  const planHash = plan?.hash ?? '';
  await handle.executeUpdate(approveUpdate, { args: [{ actor: 'sam', planHash, decision: 'approve' }] });

  const waiting = await progressAtRest(handle, 'the parked part', ({ operatorRequest }) => operatorRequest !== null);
  const { stepId = '' } = waiting.operatorRequest ?? {};
  expect(stepId).toBe(`${workflowIdOf(parked)}#create-volume`);
  // Nobody gets in between: the whole holds the namespace.
  const forced = { ...inputOf(living), force: true };
  const other = await ground.start('volumeRebind', workflowIdOf(living), forced);
  await approveWhenAsked(other, 120_000);
  const refused = { status: 'refused', reason: 'scope-held', message: expect.stringContaining(handle.workflowId) };
  expect(await resultOf(other)).toMatchObject(refused);

  await handle.executeUpdate(decideUpdate, { args: [{ actor: 'sam', stepId, decision: 'retry' }] });
  const result = await resultOf(handle);
  expect(result).toMatchObject({ status: 'partial', problems: [{ target: workflowIdOf(hopeless) }] });
  const run = await ground.temporal.client.workflow.getHandle(workflowIdOf(parked)).describe();
  const recoveryId = run.raw.workflowExecutionInfo?.firstRunId ?? '';
  expect(await recoveredProblems(access, parked, recoveryId)).toEqual([]);
});
