/** The clusters of the application tests, and Rekindle as an operator sees it: a worker and the command line. */

import { writeFileSync } from 'node:fs';
import pLimit from 'p-limit';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { openNamespace } from '../matrix/temporal-namespace.ts';
import { startWorkerProcess } from '../matrix/worker/worker-process.ts';
import { runRekindle } from '../sandbox/cli/run-rekindle.ts';
import { recordEnd } from '../worlds/recovery-in-namespace.ts';
import { makeUnique } from './installation.ts';

export type Ground = Awaited<ReturnType<typeof openGround>>;

/** The sandbox must be up, with Velero. Failovers and drills also need `dr`. */
export async function openGround(sandbox: Sandbox, { hasStandby = false } = {}) {
  const { context } = sandbox;
  const temporal = await openNamespace(sandbox, makeUnique('apps'));
  const worker = await startWorkerProcess(temporal.env, context.path('logs', `${temporal.namespace}.log`));

  async function call(...args: string[]) {
    const { stdout, stderr } = await runRekindle(temporal.env, ...args, '-o', 'json');
    const answer = stdout === '' ? {} : JSON.parse(stdout);
    if (answer.workflowId === undefined) throw new Error(`rekindle ${args.join(' ')}: ${stdout}${stderr}`);
    return answer;
  }

  /** Returns when the run has ended or waits. */
  async function follow(...args: string[]) {
    const answer = await call(...args, '--timeout', '420s');
    return answer.result ? answer : call('show', answer.workflowId);
  }

  /** Approves the plan if it asks. Any other question ends the run. */
  async function recover(...args: string[]) {
    let shown = await follow(...args, '--approval', 'automatic');
    const { workflowId } = shown;
    const asked = shown.standstill === 'awaiting-approval';
    if (asked) {
      await call('approve', workflowId, '--plan', shown.plan.hash);
      shown = await follow('watch', workflowId);
    }
    const text = JSON.stringify(shown, null, 1);
    writeFileSync(context.path('logs', `${makeUnique(workflowId.replaceAll('/', '_'))}.json`), text);
    if (!shown.result) await runRekindle(temporal.env, 'cancel', workflowId);
    const { status = 'unfinished', ...result } = shown.result ?? shown.request ?? { waits: shown.waits };
    recordEnd(workflowId, status);
    return { status, result, asked, plan: shown.plan ?? shown.report?.plan, report: shown.report };
  }

  return {
    sandbox,
    prod: await openCluster(context, 'prod'),
    dr: hasStandby ? await openCluster(context, 'dr') : undefined,
    /** A pair of clusters has one failover or drill at a time. */
    useStandby: pLimit(1),
    recover,
    rekindle: (...args: string[]) => runRekindle(temporal.env, ...args),
    /** Starts an entry of `nextActions` or `undo`. */
    start: ({ scenario, input: { approval: _, ...input } }) =>
      recover('start', scenario, '--input', JSON.stringify(input), '--wait'),
    async close() {
      await worker.kill();
      await temporal.close();
    },
  };
}

/** Published charts request more than the sandbox's nodes have. */
export async function enlargeNodes({ prod, dr }: Ground) {
  const room = { cpu: '64', memory: '256Gi', 'ephemeral-storage': '200Gi' };
  for (const { api } of [prod, dr ?? []].flat())
    for (const { metadata } of (await api.list(resources.nodes)).items)
      await api.patch(
        resources.nodes,
        metadata,
        { status: { capacity: room, allocatable: room } },
        { subresource: 'status' },
      );
}
