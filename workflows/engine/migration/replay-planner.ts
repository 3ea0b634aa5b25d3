import { AsyncLocalStorage, isCancellation, proxyActivities } from '@temporalio/workflow';
import { getSubject } from '../../../contracts/migration.ts';
import { hashJson } from '../../../lib/canonical-json.ts';
import { ownValue } from '../../../lib/objects.ts';
import { type DirectRuntime, withDirectRuntime } from '../direct-calls.ts';
import type { Migration } from './migration.ts';

/** For each read that an earlier release did not make: the result that leaves its plan as it was. */
const neutralResults: Readonly<Record<string, unknown>> = {
  findFailingWorkloads: [],
  findImpairedZones: { zones: [], notReadyElsewhere: 0 },
  listBinnedSnapshots: { snapshots: [] },
  listBinnedVolumes: { volumes: [] },
  listHeldBack: [],
  placeLiveWorkloads: { placed: 0, unplaced: [], doubts: [] },
  readLocalVolumes: null,
  readNodeWorkloads: [],
};

/**
 * Runs a current planner on the reads that the earlier release recorded, which show the cluster before any change. Null if those
 * reads are not enough, or if that release was still reading.
 */
export async function replayPlanner<Value>(migration: Migration, plan: () => Promise<Value>): Promise<Value | null> {
  const [fromTask, untilTask] = [migration.task, migration.findNextMilestone()?.task ?? Infinity];
  /** A planner may repeat a read that the earlier release made once. */
  const results = new Map<string, unknown>();
  let isIncomplete = false;
  const runtime: DirectRuntime = {
    async read(name, args, options) {
      const call = { kind: 'activity', name, subject: getSubject(args[0]), digest: hashJson(args) } as const;
      const recorded = migration.isLive ? undefined : migration.takeRead(call, fromTask, untilTask);
      const key = `${name} ${call.digest}`;
      if (recorded !== undefined)
        results.set(key, proxyActivities({ ...options, activityId: String(recorded.seq) })[name]?.(...args));
      const result = results.get(key) ?? ownValue(neutralResults, name);
      if (result !== undefined) return result;
      isIncomplete = true;
      throw new Error(`the earlier release did not call ${name}`);
    },
    // The next recorded read has its own time. If the earlier release stopped polling sooner, its last results stand.
    async sleep() {
      if (!migration.wentOn) results.clear();
    },
  };
  try {
    const value = await withDirectRuntime(AsyncLocalStorage, runtime, plan);
    return migration.isLive ? null : value;
  } catch (error) {
    if (isIncomplete && !isCancellation(error)) return null;
    throw error;
  }
}
