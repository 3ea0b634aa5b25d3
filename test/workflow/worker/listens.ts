/** Workflows for `authenticity.workflow.test.ts`. */
import { condition, proxyActivities, setHandler } from '@temporalio/workflow';
import { changing } from '../../../workflows/engine/retries.ts';
import { approve, tell } from './listens-messages.ts';

/** Tells what reached it until it is approved. */
export async function listens(input: unknown): Promise<unknown> {
  const heard: unknown[] = [input];
  let approved = false;
  setHandler(tell, (message) => void heard.push(message));
  setHandler(approve, ({ actor }) => {
    approved = true;
    return `approved by ${actor}`;
  });
  await condition(() => approved);
  return heard;
}

/** Has an activity run by whoever listens on that queue. */
export function commands({ taskQueue, argument }: { taskQueue: string; argument: string }): Promise<unknown> {
  return proxyActivities<{ act(argument: string): Promise<unknown> }>({ ...changing, taskQueue }).act(argument);
}
