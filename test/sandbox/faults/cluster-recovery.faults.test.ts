import { afterAll, beforeAll, expect, it } from 'vitest';
import { approveUpdate, progressQuery, reportQuery } from '../../../contracts/recovery/messages.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { productionDatabase } from '../../../sandbox/seed/production.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import { auditSince, isOurs, isReading } from '../../worlds/audit-log.ts';
import { recoveredProblems } from '../../worlds/claim-problems.ts';
import { type ClaimWorld, databaseWorld, workflowIdOf } from '../../worlds/claim-world.ts';
import { type EtcdGround, etcdCluster, etcdPatienceMs, openEtcdGround } from '../../worlds/etcd/etcd-ground.ts';
import { awaitsApproval, progressAtRest, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
let etcd: EtcdGround;
let access: ClusterAccess;
/** Beside the database of production. */
let second: ClaimWorld;

beforeAll(async () => {
  etcd = await openEtcdGround(sandbox, 'disaster');
  access = await openCluster(sandbox.context);
  second = await databaseWorld(access, 'ledger');
  await etcd.note('before-backup');
  await etcd.backUp();
  await etcd.note('after-backup');
});

afterAll(async () => {
  await etcd?.close();
  await own.dispose();
});

const start = (input: object = {}) =>
  etcd.ground.start(workflowType, workflowId({ cluster: etcdCluster }), {
    ...{ cluster: etcdCluster, approval: 'automatic', layers: ['control-plane', 'nodes', 'data'] },
    ...input,
  });

it('says of a healthy cluster that nothing is lost, layer by layer, and changes nothing', async () => {
  const [before, since, mark] = [etcd.untouched(), Date.now(), await access.front.journalMark()];
  const handle = await start();
  const result = await resultOf(handle, etcdPatienceMs);
  const { startedAt, endedAt } = await handle.query(reportQuery);
  // Seconds on a quiet machine; nothing is waited for.
  expect(Date.parse(endedAt ?? '') - Date.parse(startedAt)).toBeLessThan(60_000);
  const writes = auditSince(sandbox.context, etcdCluster, since).filter((one) => isOurs(one) && !isReading(one));
  expect(writes).toEqual([]);
  const calls = await access.front.journal({ userAgent: 'rekindle', after: mark });
  expect(calls.filter(({ service, action }) => service !== 's3' && !/^(Describe|Get|List)/.test(action))).toEqual([]);
  expect(result).toMatchObject({ status: 'nothing-to-do', reason: 'cluster-healthy' });
  expect('message' in result && result.message).toMatch(/control plane: .*nodes: .*PVCs and their volumes: /);
  expect(etcd.untouched()).toEqual(before);
});

it('brings a cluster back that lost its etcd, a zone and two volumes, from the ground up, though the worker dies on the way', async () => {
  const living = (await etcd.core.listNode()).items.length;
  const { namespace, claim, pod, rows, checksum } = productionDatabase;
  // Auto Scaling keeps its defaults, so it terminates and replaces the zone's instances while etcd is down.
  await sandbox.break('disaster');
  const handle = await start({ approval: 'required' });
  const { plan } = await progressAtRest(handle, 'the question for an approval', awaitsApproval, etcdPatienceMs);
  expect(plan?.steps.map(({ id }) => id)).toEqual(['control-plane', 'nodes', 'data']);
  expect(plan?.warnings.join()).toContain('planned after the control plane');

  // Whoever looks at the whole is asked for everything there, a layer at a time.
  const approved = new Set<string>();
  const approve = async ({ standstill, plan: asked }: Progress) => {
    if (standstill !== 'awaiting-approval' || asked === null || approved.has(asked.hash)) return;
    approved.add(asked.hash);
    await handle.executeUpdate(approveUpdate, {
      args: [{ actor: 'sam', planHash: asked.hash, decision: 'approve' }],
    });
  };
  let died = false;
  await waitFor(
    'the end of the last layer',
    async () => {
      const progress = await handle.query(progressQuery);
      await approve(progress);
      const { phase, standstill, steps } = progress;
      if (
        !died &&
        steps.some(({ id, state, detail }) => id === 'data' && state === 'running' && detail.startsWith('Under way'))
      ) {
        died = true;
        await etcd.ground.worker().kill();
        await etcd.ground.startWorker();
      }
      return phase === 'done' || standstill === 'needs-operator';
    },
    { timeoutMs: etcdPatienceMs, intervalMs: 250 },
  );
  expect((await handle.query(progressQuery)).operatorRequest).toBeNull();
  const result = await resultOf(handle, etcdPatienceMs);
  const { steps, evidence, layers, recoveryPoints, timeline } = await handle.query(reportQuery);
  expect(result, JSON.stringify([steps, evidence])).toMatchObject({ status: 'recovered' });
  expect([died, approved.size >= 2]).toEqual([true, true]);

  const etcdRestore = etcd.ground.temporal.client.workflow.getHandle(`etcd-restore/${etcdCluster}`);
  expect(await resultOf(etcdRestore)).toMatchObject({ status: 'recovered' });
  expect((await etcd.notes()).filter((name) => name.endsWith('-backup'))).toEqual(['before-backup']);

  const [controlPlane = 0, ...above] = layers?.flatMap(({ recoveryTimeSeconds }) => recoveryTimeSeconds ?? []) ?? [];
  expect(Math.min(...above)).toBeGreaterThan(controlPlane);
  expect(layers?.map(({ layer }) => layer)).toEqual(['control-plane', 'nodes', 'data']);
  const claims = [`${namespace}/${claim}`, `${second.namespace}/${second.claim}`];
  const lost = recoveryPoints?.filter(({ of, seconds }) => of === 'claim' && seconds !== null);
  expect(lost?.map(({ name }) => name).sort()).toEqual(claims.sort());
  for (const one of claims)
    expect(timeline.some(({ what }) => what.startsWith(`volume-rebind/prod/${one}: `))).toBe(true);

  const { items: nodes } = await etcd.core.listNode();
  const ready = nodes.filter(({ status }) =>
    status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True'),
  );
  expect(ready.length).toBeGreaterThanOrEqual(living);
  const table = await readOrders(podDatabase(access.context, { cluster: etcdCluster, namespace, name: pod }));
  expect(table).toMatchObject({ rows, checksum });
  const part = await etcd.ground.temporal.client.workflow.getHandle(workflowIdOf(second)).describe();
  const recoveryId = part.raw.workflowExecutionInfo?.firstRunId ?? '';
  expect(await recoveredProblems(await openCluster(sandbox.context), second, recoveryId)).toEqual([]);
});
