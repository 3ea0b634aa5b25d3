import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import tab from '@bomb.sh/tab/commander';
import type { Command } from 'commander';
import { catalogue } from '../../contracts/catalogue.ts';

/** The shell blocks on every completion request. */
const limitMs = 2_000;
/** Commands that take a workflow id, and which recoveries to suggest. */
const workflowCommands = {
  show: 'any',
  watch: 'running',
  approve: 'running',
  pause: 'running',
  resume: 'running',
  cancel: 'running',
  terminate: 'running',
  decide: 'running',
  report: 'any',
} as const;

/** Adds `rekindle completion <shell>` and the hidden command that the shell calls. `args` excludes the program name. */
export async function addCompletion(program: Command, args: readonly string[]): Promise<void> {
  const completion = tab(program, { completionCommandName: 'completion' });
  if (args[0] !== 'complete') return;
  const scenario = completion.commands.get('start')?.arguments.get('scenario');
  if (scenario !== undefined) {
    scenario.handler = (complete) => {
      for (const [slug, { summary }] of Object.entries(catalogue)) complete(slug, summary);
    };
  }
  const command = args.slice(2).find((word) => Object.hasOwn(workflowCommands, word)) as
    | keyof typeof workflowCommands
    | undefined;
  const workflow = command === undefined ? undefined : completion.commands.get(command)?.arguments.get('workflow');
  if (workflow === undefined || command === undefined) return;
  const found = await recentIds(workflowCommands[command] === 'running');
  workflow.handler = (complete) => {
    for (const [id, state] of found) complete(id, state);
  };
}

/** Empty on any error, because a shell cannot display one. */
async function recentIds(running: boolean): Promise<readonly (readonly [string, string])[]> {
  const { withRecoveries } = await import('./backend.ts');
  try {
    const list = withRecoveries(({ recoveries }) => recoveries.list({ running, limit: 50, checkReplay: false }));
    const found = await Promise.race([list, waitIdle(limitMs).then(() => [])]);
    return [...new Map(found.map((one) => [one.workflowId, one.result ?? one.waitingFor ?? one.phase ?? one.status]))];
  } catch {
    return [];
  }
}

/** Counts only the time in which this process waits. On a slow machine, loading Temporal's client alone exceeds the limit. */
async function waitIdle(ms: number): Promise<void> {
  const { nodeTiming } = performance;
  const end = nodeTiming.idleTime + ms;
  while (nodeTiming.idleTime < end) await sleep(end - nodeTiming.idleTime, undefined, { ref: false });
}
