/** Worker and commands with the default settings, behind a proxy that denies calls as Temporal Cloud does and adds 150 ms of latency. */
import { randomBytes } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { recoveredProblems } from '../../worlds/claim-problems.ts';
import { inputOf, lightWorld, lose, workflowIdOf } from '../../worlds/claim-world.ts';
import { listDenied } from '../../worlds/cloud-proxy.ts';
import { startCloudWorker } from '../../worlds/cloud-worker.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { runRekindle } from './run-rekindle.ts';

const sandbox = sharedSandbox();

it('a lost volume is recovered through a Temporal that denies the operator service', async () => {
  const name = `cloud-${randomBytes(2).toString('hex')}`;
  const access = await openCluster(sandbox.context);
  const [{ temporal, proxy, env, close }, world] = await Promise.all([
    startCloudWorker(sandbox, name),
    lightWorld(access, name),
  ]);
  onTestFinished(async () => {
    await close();
    await access.api.delete(resources.namespaces, { name });
  });
  const rekindle = async (...args: string[]) => {
    const { code, stdout, stderr } = await runRekindle(env, ...args);
    expect(code, `${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  await lose(sandbox, world);

  await rekindle('start', 'volume-rebind', '--input', JSON.stringify(inputOf(world)), '--wait');

  const handle = temporal.client.workflow.getHandle(workflowIdOf(world));
  expect(await handle.result()).toMatchObject({ status: 'recovered' });
  expect(await recoveredProblems(access, world, (await handle.describe()).runId)).toEqual([]);
  const [first, ...later] = ((await handle.fetchHistory()).events ?? []).flatMap(
    ({ activityTaskScheduledEventAttributes: activity }) => activity?.heartbeatTimeout ?? [],
  );
  expect([Number(first?.seconds), Math.max(...later.map(({ seconds }) => Number(seconds)))]).toEqual([2, 20]);

  const [listed] = await Promise.all([rekindle('list'), rekindle('report', handle.workflowId)]);
  expect(listed).toContain(name);
  expect(listDenied(proxy)).toEqual(['ListSearchAttributes']);
});
