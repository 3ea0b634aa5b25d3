/** `npm run bench -- volume-rebind`: what one recovery costs a worker, and how long the loss of a worker delays it. */
import { median } from '../../../lib/median.ts';
import type { BenchGround } from '../bench-ground.ts';
import { watchProcessorTime } from '../processor-time.ts';
import { renderHeading } from '../sections.ts';
import { type KillFigures, measureKill } from './measure-kill.ts';

const batchSize = 30;

export async function benchVolumeRebind(ground: BenchGround, rounds: number): Promise<string> {
  const [cold, warm] = [await measureCost(ground, batchSize), await measureCost(ground, batchSize)];
  const alone: number[] = [];
  for (let round = 0; round < rounds; round += 1) alone.push((await measureCost(ground, 1)).cpuSeconds);
  const kill = await measureKill(ground, rounds);
  const delay = (one: KillFigures['restarted']) => `${one.median.toFixed(1)} s, ${one.longest.toFixed(1)} s`;
  return [
    ...renderHeading('volume-rebind'),
    '| Measurement | Result |',
    '|---|---|',
    `| Worker CPU per recovery, ${batchSize} at once: first batch, second batch | ${cold.cpuSeconds.toFixed(2)} s, **${warm.cpuSeconds.toFixed(2)} s** |`,
    `| Worker CPU for one recovery alone (median of ${rounds}) | ${median(alone).toFixed(2)} s |`,
    `| History | ${warm.history} |`,
    `| SIGKILL to retry on a second worker (median, maximum of ${rounds}) | ${delay(kill.secondWorker)} |`,
    `| SIGKILL to retry on a restarted worker | ${delay(kill.restarted)} |`,
    '',
    'The heartbeat timeout is 2.7 s; the default is 20 s. The volumes hold a marker file, not a database.',
  ].join('\n');
}

export async function measureCost(
  ground: BenchGround,
  count: number,
): Promise<{ cpuSeconds: number; history: string }> {
  const worlds = await ground.lostVolumes(count);
  const getUsed = watchProcessorTime(ground);
  const runs = await Promise.all(worlds.map(async (world) => ({ world, handle: await ground.startRecovery(world) })));
  await Promise.all(runs.map(({ handle }) => handle.result()));
  const cpuSeconds = getUsed().worker / 1000 / count;
  for (const { world, handle } of runs) await ground.prove(world, handle);
  const events = (await runs[0]?.handle.fetchHistory())?.events ?? [];
  const activities = events.filter((event) => event.activityTaskScheduledEventAttributes).length;
  console.log(`  ${count} at once: ${cpuSeconds.toFixed(2)} s of worker CPU each`);
  return { cpuSeconds, history: `${activities} activities, ${events.length} events` };
}
