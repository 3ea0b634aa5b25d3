import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { fault as corruptPage } from '../../../sandbox/faults/databases/db-corrupt-page.ts';
import { fault as missingRows } from '../../../sandbox/faults/databases/db-missing-rows.ts';
import { fault as emptyRedis } from '../../../sandbox/faults/databases/redis-empty-master.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployServer, fillSql, redisCommands } from '../../../sandbox/seed/servers.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import {
  type ConsistencyCheckInput,
  workflowId,
  workflowType,
} from '../../../workflows/scenarios/consistency-check/contract.ts';
import { decodedHistories } from '../../worlds/decoded-histories.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { storedObjects } from '../../worlds/stored-objects.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = `data-${randomBytes(2).toString('hex')}`;
/** Nobody but the pods may ever see it. */
const password = `planted-${randomBytes(9).toString('hex')}`;
let access: ClusterAccess;
let ground: RecoveryGround;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  await deployDatabase(access, { namespace, rows: 1_000, snapshot: 'none' });
  const [mariadb, redis] = await Promise.all([
    deployServer(access, { namespace, name: 'mariadb', password }),
    deployServer(access, { namespace, name: 'redis', password }),
  ]);
  await fillSql(access, mariadb, 1_000, password);
  await redisCommands(access, redis, ['SET basket:1 apples'], password);
  ground = await openRecoveryGround(sandbox, namespace);
});

afterAll(async () => {
  await ground?.close();
  if (access !== undefined) await removeNamespace(access, namespace);
});

async function check(more: Partial<ConsistencyCheckInput> = {}) {
  const input: ConsistencyCheckInput = { cluster: 'prod', namespace, approval: 'automatic', ...more };
  const handle = await ground.start(workflowType, workflowId(input), input);
  const result = await resultOf(handle);
  const report: Report = await handle.query(reportQuery);
  const evidence = Object.fromEntries(
    report.evidence.map(({ target, outcome, detail }) => [target.split(' ')[0], { outcome, detail }]),
  );
  return { result, report, evidence };
}

it('a dry run says which check runs in which pod, and runs none', async () => {
  const { result, report } = await check({ dryRun: true });
  expect(result).toMatchObject({ status: 'planned' });
  expect(report.plan?.steps.map(({ title, target }) => `${title}: ${target}`).sort()).toEqual([
    `Check mariadb data-mariadb-0: pod ${namespace}/mariadb-0 (container mariadb)`,
    `Check postgresql data-db-0: pod ${namespace}/db-0 (container postgresql)`,
    `Check redis data-redis-0: pod ${namespace}/redis-0 (container redis)`,
  ]);
});

it('whole databases are proved, and their counts kept; the password of none is anywhere', async () => {
  expect(await check({ baseline: 'record' })).toMatchObject({ result: { status: 'recovered' } });
  const { result, evidence } = await check({ baseline: 'compare' });
  expect(result).toMatchObject({ status: 'recovered' });
  expect(evidence.postgresql?.detail).toMatch(/read ([\d.]+) of \1 MiB of heap and TOAST pages/);

  const leaks: string[] = [];
  for await (const { name, texts } of decodedHistories(sandbox, ground.temporal.namespace))
    if (texts.some((text) => text.includes(password))) leaks.push(name);
  const files = ['temporal', 'logs'].flatMap((folder) =>
    readdirSync(join(sandbox.dir, folder), { withFileTypes: true, recursive: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name)),
  );
  leaks.push(...files.filter((file) => readFileSync(file, 'latin1').includes(password)));
  for (const prefix of [`reports/${workflowId({ cluster: 'prod', namespace })}/`, 'baselines/prod/']) {
    const stored = await storedObjects(sandbox, prefix);
    expect(stored.size, prefix).toBeGreaterThan(0);
    leaks.push(...[...stored].flatMap(([key, text]) => (text.includes(password) ? [key] : [])));
  }
  expect(leaks).toEqual([]);
});

it('damage, missing rows and lost keys are named by table and key space', async () => {
  const seen = watchArguments();
  await corruptPage.break(sandbox, { cluster: 'prod', namespace, pod: 'mariadb-0' });
  await missingRows.break(sandbox, { cluster: 'prod', namespace, pod: 'db-0' });
  await emptyRedis.break(sandbox, { cluster: 'prod', namespace, pod: 'redis-0' });
  const { result, evidence } = await check({ baseline: 'compare' });
  expect(result).toMatchObject({ status: 'partial' });
  expect(evidence).toMatchObject({
    mariadb: { outcome: 'disproved', detail: expect.stringContaining('shop.orders') },
    postgresql: { outcome: 'disproved', detail: expect.stringContaining('public.orders has 900 of 1000 rows') },
    redis: { outcome: 'disproved', detail: expect.stringContaining('db0 is missing') },
  });
  const { processes, leaks } = seen.stop();
  expect([leaks, processes > 0]).toEqual([[], true]);
});

it('a damaged page of a PostgreSQL is named with its table', async () => {
  await corruptPage.break(sandbox, { cluster: 'prod', namespace, pod: 'db-0' });
  await access.api.delete(resources.statefulSets, { name: 'mariadb', namespace });
  const { evidence } = await check();
  expect(evidence.postgresql).toMatchObject({ outcome: 'disproved', detail: expect.stringContaining('public.orders') });
});

/** The arguments of every process of this machine while checks run: what anybody sees who is outside of the containers. */
function watchArguments() {
  const leaks = new Set<string>();
  const processes = new Set<string>();
  const timer = setInterval(() => {
    for (const id of readdirSync('/proc').filter((entry) => /^\d+$/.test(entry))) {
      try {
        const line = readFileSync(`/proc/${id}/cmdline`, 'utf8');
        if (line.includes('rekindle-check')) processes.add(id);
        if (line.includes(password)) leaks.add(line.slice(0, 80));
      } catch {
        // It has ended since.
      }
    }
  }, 50);
  return {
    stop() {
      clearInterval(timer);
      return { leaks: [...leaks], processes: processes.size };
    },
  };
}
