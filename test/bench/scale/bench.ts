/** What more workers bring, and what open recoveries cost one of them. Real volume rebinds, each proved afterwards. */

import { randomUUID } from 'node:crypto';
import { loadavg } from 'node:os';
import { tsToMs } from '@temporalio/common/lib/time.js';
import { Recoveries } from '../../../client/recoveries/recoveries.ts';
import { priorityOf } from '../../../contracts/task-queues.ts';
import { partVersions } from '../../../sandbox/parts/catalogue.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { startServerOnPostgres } from '../../../sandbox/temporal/server-on-postgres.ts';
import type { WorkerProcess } from '../../matrix/worker/worker-process.ts';
import { inputOf, workflowIdOf } from '../../worlds/claim-world.ts';
import type { StartedRecovery } from '../../worlds/recovery-in-namespace.ts';
import { type BenchGround, openBenchGround, removeWorlds } from '../bench-ground.ts';
import { peakResidentBytes } from '../etcd-restore/memory.ts';
import { usedByAll } from '../processor-time.ts';
import { renderHeading } from '../sections.ts';

export interface ScaleOptions {
  readonly workers: readonly number[];
  readonly atOnce: number;
  readonly open: number;
  /** Address of a Temporal of one's own; without it one is started on PostgreSQL. */
  readonly temporal: string | undefined;
}

type Measure = (ground: BenchGround, workers: readonly WorkerProcess[]) => Promise<string>;

export async function benchScale(sandbox: Sandbox, { workers, atOnce, open, temporal }: ScaleOptions): Promise<string> {
  const address = temporal ?? (await startServerOnPostgres(sandbox.context));
  const withWorkers = async (count: number, measure: Measure) => {
    const ground = await openBenchGround(sandbox, { TEMPORAL_ADDRESS: address });
    const started = [ground.worker()];
    try {
      while (started.length < count) started.push(await ground.startWorker());
      const { client, settings } = ground.temporal;
      const { temporal: place } = settings.inventory;
      const polling = async () => (await new Recoveries(client, place).workers(place.taskQueue)) >= count;
      await waitFor('the workers', polling, { timeoutMs: 180_000, intervalMs: 500 });
      const line = await measure(ground, started);
      console.log(line);
      return line;
    } finally {
      await Promise.all(started.map((worker) => worker.kill()));
      await ground.close();
    }
  };
  const rows: string[] = [];
  for (const count of workers) rows.push(await withWorkers(count, throughput(atOnce)));
  return [
    ...renderHeading('scale'),
    `${atOnce} simultaneous volume recoveries. Temporal: ${temporal === undefined ? `${partVersions['temporal-server']} on PostgreSQL, four shards` : 'an external server'}.`,
    '',
    '| Workers | Recoveries/min | Activity queue time, p95 | Retries | CPU per recovery | Peak memory | Load |',
    '|---|---|---|---|---|---|---|',
    ...rows,
    '',
    await withWorkers(1, manyOpen(open)),
  ].join('\n');
}

function throughput(count: number): Measure {
  return async (ground, workers) => {
    const worlds = await ground.lostVolumes(count);
    const [began, cpuBefore] = [performance.now(), cpuSeconds(workers)];
    const runs = await Promise.all(worlds.map(async (world) => ({ world, handle: await ground.startRecovery(world) })));
    await Promise.all(runs.map(({ handle }) => handle.result()));
    const minutes = (performance.now() - began) / 60_000;
    const costs = [`${((cpuSeconds(workers) - cpuBefore) / count).toFixed(2)} s`, peakMemory(workers), load()];
    for (const { world, handle } of runs) await ground.prove(world, handle);
    const all = (await Promise.all(runs.map(({ handle }) => queueingOf(handle)))).flat();
    const waits = all.filter((wait) => wait !== null).sort((left, right) => left - right);
    await removeWorlds(ground, worlds);
    const queueing = [`${waits[Math.floor(waits.length * 0.95)]} ms`, `${all.length - waits.length}/${all.length}`];
    return `| ${[workers.length, (count / minutes).toFixed(0), ...queueing, ...costs].join(' | ')} |`;
  };
}

/** All plan the same lost volume, each under an id of its own, and wait for approval. */
function manyOpen(count: number): Measure {
  return async (ground, workers) => {
    const [world] = await ground.lostVolumes(1);
    if (world === undefined) throw new Error('no volume was lost');
    const { client, settings } = ground.temporal;
    const began = performance.now();
    for (let started = 0; started < count; started += 1) {
      await client.workflow.start('volumeRebind', {
        workflowId: `${workflowIdOf(world)}/${randomUUID()}`,
        taskQueue: settings.inventory.temporal.taskQueue,
        priority: priorityOf('volume-rebind', 'prod'),
        args: [{ ...inputOf(world), approval: 'required' }],
      });
    }
    const allWait = async () =>
      (await client.workflow.count('RekindleWaitingFor = "awaiting-approval"')).count === count;
    await waitFor(`${count} plans`, allWait, { timeoutMs: 900_000, intervalMs: 2_000 });
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    const line = `One worker plans ${count} concurrent recoveries in ${seconds} s, with a peak of ${peakMemory(workers)} (load ${load()}).`;
    await removeWorlds(ground, [world]);
    return line;
  };
}

/** Milliseconds for each activity; null for one that was retried, since the history keeps only its last start. */
async function queueingOf(handle: StartedRecovery): Promise<(number | null)[]> {
  const events = (await handle.fetchHistory()).events ?? [];
  return events.flatMap(({ activityTaskStartedEventAttributes: started, eventTime }) => {
    if (!started) return [];
    const scheduled = events[Number(started.scheduledEventId) - 1];
    return [started.attempt === 1 ? tsToMs(eventTime) - tsToMs(scheduled?.eventTime) : null];
  });
}

function cpuSeconds(workers: readonly WorkerProcess[]): number {
  return usedByAll(workers.map(({ pid }) => pid)) / 1000;
}

function peakMemory(workers: readonly WorkerProcess[]): string {
  return `${Math.round(Math.max(...workers.map(({ pid }) => peakResidentBytes(pid))) / 2 ** 20)} MiB`;
}

function load(): string {
  return (loadavg()[0] ?? 0).toFixed(0);
}
