import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import pMap from 'p-map';
import { RecoveryHistory } from '../../../client/reports/recovery-history.ts';
import { ReportArchive } from '../../../client/reports/report-archive.ts';
import { openSession } from '../../../client/session.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { readServerEnvironment } from '../../../config/environment/server-environment.ts';
import { loadSettings } from '../../../config/settings.ts';
import { recoveryAttributes } from '../../../contracts/recovery/search-attributes.ts';
import type { ReportEntry, ReportStore } from '../../../contracts/recovery/stored-report.ts';
import { startServer } from '../../../server/main.ts';
import { workflowId as readinessId } from '../../../workflows/services/readiness/contract.ts';
import { reportOf } from '../../unit/client/reports/html/report-of.ts';
import { clusterNames, hour, readinessOf } from '../../unit/server/console/fleet.ts';
import { writeCallers } from '../../worlds/server-process.ts';
import { storeRun } from '../../worlds/store-run.ts';
import { startTemporal } from '../../worlds/temporary-temporal.ts';
import { renderTable } from '../sections.ts';

const sizes = [
  { clusters: 5, runs: 500 },
  { clusters: 50, runs: 5_000 },
] as const;
const rounds = 150;
/** Stays below the rate limit, and lets the server's caches expire during the run. */
const pauseMs = 100;
/** Temporal keeps the newest runs; all runs have a report in the bucket. */
const shareInTemporal = 0.1;

type Cleanup = () => Promise<void> | void;

/** Loads the overview of a small and a large installation in turns, so that both see the same machine load. */
export async function benchOverview(): Promise<string[]> {
  const cleanups: Cleanup[] = [];
  try {
    const consoles = [];
    for (const size of sizes)
      consoles.push({ ...size, load: await startConsole(size, cleanups), times: [] as number[] });
    const firsts = [];
    for (const { load, clusters } of consoles) {
      const started = performance.now();
      while (!isComplete((await load()).page, clusters)) {
        if (performance.now() - started > 300_000) throw new Error('the overview did not load every cluster');
        await sleep(pauseMs);
      }
      firsts.push(performance.now() - started);
    }
    for (let round = 0; round < rounds; round += 1) {
      for (const { load, times, clusters } of round % 2 === 0 ? consoles : consoles.toReversed()) {
        const { page, ms } = await load();
        if (!isComplete(page, clusters)) throw new Error(`the overview of ${clusters} clusters is incomplete`);
        times.push(ms);
      }
      await sleep(pauseMs);
    }
    const percentile = (times: number[], share: number) =>
      times.toSorted((one, other) => one - other)[Math.floor(times.length * share)] ?? 0;
    const [small = 0, large = 0] = consoles.map(({ times }) => percentile(times, 0.5));
    return [
      `The console's overview, loaded ${rounds} times in turns. Every run has a report in an in-memory bucket, and Temporal also holds the newest tenth. Ratio of the medians: **${(large / small).toFixed(2)}** (limit: 2).`,
      '',
      ...renderTable([
        ['Overview', 'Median', 'p90', 'Complete after a restart'],
        ...consoles.map(({ clusters, runs, times }, index) => [
          `${clusters} clusters, ${runs} runs`,
          ...[percentile(times, 0.5), percentile(times, 0.9)].map((ms) => `${ms.toFixed(1)} ms`),
          `${((firsts[index] ?? 0) / 1000).toFixed(1)} s`,
        ]),
      ]),
    ];
  } finally {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  }
}

function isComplete(page: string, clusters: number): boolean {
  return (
    page.match(/Readiness score: \d+/g)?.length === clusters && !/Unknown|could not be listed|Check failed/.test(page)
  );
}

/** The real server on its own Temporal. Returns a function that loads the overview. */
async function startConsole({ clusters, runs }: (typeof sizes)[number], cleanups: Cleanup[]) {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-bench-overview-'));
  cleanups.push(() => rmSync(folder, { recursive: true }));
  const temporal = await startTemporal();
  cleanups.push(temporal.stop);
  const names = clusterNames(clusters);
  const cluster = {
    kind: 'eks',
    context: 'c',
    region: 'us-east-1',
    buckets: { artefacts: 'abc' },
    targets: { recoveryPointMinutes: 1_440 },
  };
  const [config, tokens] = [join(folder, 'rekindle.yaml'), join(folder, 'tokens.json')];
  writeFileSync(
    config,
    JSON.stringify({ version: 1, clusters: Object.fromEntries(names.map((name) => [name, cluster])) }),
  );
  const [token = ''] = writeCallers(tokens, 'admin', 1);
  const variables = {
    ...{ REKINDLE_CONFIG: config, TEMPORAL_ADDRESS: temporal.address, TEMPORAL_NAMESPACE: 'default' },
    ...{ REKINDLE_API_TOKENS: tokens, REKINDLE_SERVER_ADDRESS: '127.0.0.1:0' },
  };
  const session = await openSession(loadSettings(readEnvironment(variables)));
  cleanups.push(session.close);
  const store = await seed(session.client, names, runs);
  const history = new RecoveryHistory(session.recoveries, new ReportArchive(async () => store, names));
  const server = await startServer({ ...session, history }, readServerEnvironment(variables), {
    tls: null,
    behindProxy: false,
  });
  cleanups.push(server.close);
  const login = await fetch(`${server.url}/login`, {
    method: 'POST',
    body: new URLSearchParams({ token }),
    redirect: 'manual',
  });
  const cookie = login.headers.get('set-cookie')?.split(';')[0] ?? '';
  return async () => {
    const started = performance.now();
    const page = await (await fetch(server.url, { headers: { cookie }, redirect: 'error' })).text();
    return { page, ms: performance.now() - started };
  };
}

/** Stores one readiness result per cluster, hourly backups and some drills, and one recovery that awaits approval. */
async function seed(client: Client, names: readonly string[], count: number): Promise<ReportStore> {
  const attributes = (scenario: string, cluster: string) => [
    { key: recoveryAttributes.scenario, value: scenario },
    { key: recoveryAttributes.cluster, value: cluster },
  ];
  const createEntry = async (index: number): Promise<ReportEntry> => {
    const [cluster = '', age] = [names[index % names.length], Math.floor(index / names.length)];
    const scenario = age % 20 === 19 ? 'recovery-drill' : 'cluster-backup';
    const workflowId = `${scenario}/${cluster}/run-${age}`;
    const typedSearchAttributes = [
      ...attributes(scenario, cluster),
      { key: recoveryAttributes.result, value: 'recovered' },
    ];
    const recoveryId =
      index < count * shareInTemporal
        ? await storeRun(client, { workflowId, typedSearchAttributes }, null)
        : randomUUID();
    return { workflowId, recoveryId, scenario, cluster, storedAt: Date.now() - age * hour };
  };
  const entries = await pMap(Array(count).keys(), createEntry, { concurrency: 8 });
  await pMap(
    names,
    (cluster, index) =>
      storeRun(
        client,
        { workflowId: readinessId({ cluster }) },
        readinessOf(cluster, index % 4, { madeAt: new Date().toISOString() }),
      ),
    { concurrency: 8 },
  );
  await client.workflow.start('seed', {
    ...{ workflowId: 'volume-rebind/prod/shop/data', taskQueue: 'unserved' },
    typedSearchAttributes: [
      ...attributes('volume-rebind', 'prod'),
      { key: recoveryAttributes.waitingFor, value: 'awaiting-approval' },
    ],
  });
  const byId = new Map(entries.map((entry) => [entry.recoveryId, entry]));
  return {
    list: async (cluster, scenario) =>
      entries.filter((entry) => entry.cluster === cluster && entry.scenario === scenario),
    async read({ workflowId, recoveryId }) {
      const { scenario: slug, cluster, storedAt } = byId.get(recoveryId) as ReportEntry;
      const at = new Date(storedAt).toISOString();
      const result = { status: 'recovered', summary: '' } as const;
      const report = reportOf({
        workflowId,
        recoveryId,
        runId: recoveryId,
        slug,
        cluster,
        startedAt: at,
        endedAt: at,
        result,
      });
      return { report, storedAt, text: JSON.stringify(report), uri: '', unverified: null };
    },
    readMarkdown: async () => null,
    findUnfinished: async () => null,
    close: () => {},
  };
}
