/** Workflows that call activities with the options of recoveries. */
import { continueAsNew, executeChild, proxyActivities } from '@temporalio/workflow';
import { changing, waiting } from '../../../workflows/engine/retries.ts';

type Activities = Record<'admit' | 'act' | 'waitBriefly', () => Promise<unknown>>;
const { admit, act } = proxyActivities<Activities>(changing);
const { waitBriefly } = proxyActivities<Activities>(waiting(30));

export async function admitThenAct(): Promise<unknown> {
  await admit();
  return act();
}

export function actOnly(): Promise<unknown> {
  return act();
}

/** Returns the results of all its activities, of its child's and of its next run's. */
export async function callInTurn(earlier?: Record<string, unknown>): Promise<Record<string, unknown>> {
  if (earlier !== undefined) return { ...earlier, continued: await act() };
  const results = { first: await act(), second: await act(), brief: await waitBriefly() };
  return continueAsNew<typeof callInTurn>({ ...results, child: await executeChild(actOnly) });
}
