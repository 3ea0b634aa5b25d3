/** Finds in the stored reports which volumes a recovery and its child recoveries have replaced. */

import type { Report } from '../../contracts/recovery/report.ts';
import { isVolumeUndo } from '../../contracts/recovery/undo.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { groupBy } from '../../lib/objects.ts';
import { listRunReports, type ReportBucket, readReport } from '../storage/reports/stored-reports.ts';
import type { RecordedVolume, RecordQuery, UndoRecord } from './contract.ts';

/** Bounds the reads for one workflow id. Dry runs and refusals leave reports too. */
const maxRuns = 200;
const childrenAtOnce = 8;
/** Results of release 0.4.0 offer no more than this, without saying so. */
const earlierUndoLimit = 50;

/** Without `run`: the newest run that replaced something, or else the newest. */
export async function findUndoRecord(bucket: ReportBucket, { recovery, run }: RecordQuery): Promise<UndoRecord | null> {
  let newest: UndoRecord | null = null;
  for await (const report of readRuns(bucket, recovery)) {
    if (run !== undefined && run !== report.recoveryId && run !== report.runId) continue;
    const record = toRecord(report, await readWithChildren(bucket, report));
    if (run !== undefined || record.volumes.length + record.otherActions.length > 0) return record;
    newest ??= record;
  }
  return newest;
}

/** Newest first. A report of unknown origin must not choose a workload's volume. */
async function* readRuns(bucket: ReportBucket, workflowId: string, since = 0): AsyncGenerator<Report> {
  const entries = (await listRunReports(bucket, workflowId)).filter(({ storedAt }) => storedAt >= since);
  for (const entry of entries.slice(0, maxRuns)) {
    const stored = await readReport(bucket, entry);
    if (stored === null) continue;
    if (stored.unverified !== null)
      throw new RekindleError('undo-impossible', `${stored.uri} cannot be verified: ${stored.unverified}`);
    yield stored.report;
  }
}

/** The clocks of Temporal and S3 may differ. */
const clockSkewMs = 300_000;

async function readWithChildren(bucket: ReportBucket, parent: Report): Promise<Report[]> {
  const found = [parent];
  const ids = new Set(parent.children?.map(({ workflowId }) => workflowId));
  await forEachLimited([...ids], childrenAtOnce, async (workflowId) => {
    for await (const child of readRuns(bucket, workflowId, Date.parse(parent.startedAt) - clockSkewMs)) {
      const isDuringParent = child.startedAt >= parent.startedAt && child.startedAt <= (parent.endedAt ?? '');
      if (isDuringParent && child.parentWorkflowId === parent.workflowId)
        found.push(...(await readWithChildren(bucket, child)));
    }
  });
  return found;
}

function toRecord({ recoveryId, startedAt, result }: Report, reports: readonly Report[]): UndoRecord {
  const oldestFirst = reports.toSorted(
    (one, other) => one.startedAt.localeCompare(other.startedAt) || one.workflowId.localeCompare(other.workflowId),
  );
  const byPvc = groupBy(oldestFirst.flatMap(listVolumes), ({ namespace, pvc }) => `${namespace}/${pvc}`);
  return {
    recoveryId,
    startedAt,
    volumes: [...byPvc.values()].flatMap(joinReplacements),
    sources: oldestFirst.map((one) => ({ workflowId: one.workflowId, recoveryId: one.effectsOf ?? one.recoveryId })),
    otherActions: (result?.undo ?? []).filter((action) => !isVolumeUndo(action)),
  };
}

/** Two children may have replaced the volume of one PVC. */
function joinReplacements(all: readonly RecordedVolume[]): RecordedVolume[] {
  const [first, last] = [all.find(({ isOffered }) => isOffered) ?? all[0], all.at(-1)];
  return first && last ? [{ ...first, volumeId: last.volumeId }] : [];
}

function listVolumes({ replacedVolumes = [], result }: Report): RecordedVolume[] {
  const { undo = [] } = result ?? {};
  const offered = new Set(undo.map(({ input }) => input.volumeId));
  // A failed run has no result.
  const isListIncomplete = result === null || undo.length === earlierUndoLimit;
  return replacedVolumes.map(({ snapshotIds: _snapshotIds, ...volume }) => ({
    ...volume,
    isOffered: volume.oldVolumeId !== undefined && (isListIncomplete || offered.has(volume.oldVolumeId)),
  }));
}
