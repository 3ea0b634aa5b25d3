import type { Client } from '@temporalio/client';
import { z } from 'zod';
import { type Progress, pickRequest, toChildProgress } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import type { ReportEntry, StoredReport } from '../../contracts/recovery/stored-report.ts';
import { checkFormat } from '../../errors/formats.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';
import { decodeActivityPayload } from '../recoveries/recorded-activities.ts';
import { orderTime } from './report-archive.ts';

/** The final report as the recovery passed it to `saveReport`: the same content as in the bucket, encrypted with the codec keys. */
export interface RecordedReport {
  readonly report: Report;
  readonly markdown: string;
  /** Of `report.md`. */
  readonly uri: string;
  /** False when the upload failed. Then only Temporal has the report. */
  readonly saved: boolean;
}

type HistoryPage = Awaited<ReturnType<Client['workflowService']['getWorkflowExecutionHistoryReverse']>>;

const saveReportInput = z.object({ bucket: z.string(), prefix: z.string(), json: z.string(), markdown: z.string() });

/** The report is saved at the end of a run. Only the closing of the checkpoint and late messages follow it. */
const lastEvents = 200;

/**
 * Reads the report from the end of a closed run's history. It needs no worker, no replay and no AWS credentials. Null when the run never got
 * as far as saving one, for example because it was terminated.
 */
export async function readRecordedReport(
  client: Client,
  workflowId: string,
  runId: string,
): Promise<RecordedReport | null> {
  const { namespace } = client.options;
  const uploads = new Set<string>();
  let nextPageToken: Uint8Array | null = null;
  for (let seen = 0; seen < lastEvents; ) {
    const page: HistoryPage = await client.workflowService.getWorkflowExecutionHistoryReverse({
      namespace,
      execution: { workflowId, runId },
      maximumPageSize: 20,
      nextPageToken,
    });
    for (const event of page.history?.events ?? []) {
      seen += 1;
      const completed = event.activityTaskCompletedEventAttributes;
      if (completed) uploads.add(String(completed.scheduledEventId));
      const scheduled = event.activityTaskScheduledEventAttributes;
      if (scheduled?.activityType?.name !== 'saveReport') continue;
      const recorded = await decodeActivityPayload(
        client,
        workflowId,
        scheduled.activityId,
        scheduled.input?.payloads?.[0],
      );
      const input = saveReportInput.safeParse(recorded);
      if (!input.success) return null;
      const { bucket, prefix, json, markdown } = input.data;
      const report = JSON.parse(json) as Report;
      checkFormat('report', `the history of ${workflowId}`, report);
      // Every run of a workflow id encrypts for the same context, so the payload could have been copied from another run.
      if (report.runId !== runId) return null;
      return { report, markdown, uri: `s3://${bucket}/${prefix}/report.md`, saved: uploads.has(String(event.eventId)) };
    }
    if (!page.nextPageToken?.length) break;
    nextPageToken = page.nextPageToken;
  }
  return null;
}

export type FinalReport =
  | ({ readonly source: 'bucket' } & StoredReport)
  | ({ readonly source: 'temporal' } & RecordedReport);

export function toListedRecovery({ report, storedAt, unverified }: StoredReport): ListedRecovery {
  const { workflowId, runId, slug: scenario, cluster, target, result, restoredFrom, parentWorkflowId } = report;
  return {
    ...{ workflowId, runId, scenario, cluster, target },
    status: result === null ? 'failed' : 'completed',
    phase: 'done',
    waitingFor: null,
    result: result?.status ?? null,
    startedAt: new Date(report.startedAt),
    closedAt: new Date(report.endedAt ?? storedAt),
    ...(restoredFrom !== undefined && { restoredFrom }),
    ...(parentWorkflowId !== undefined && { parentWorkflowId }),
    ...(unverified !== null && { unverified }),
  };
}

/** A report that is in the bucket but cannot be used. It is listed, so that it is not mistaken for a run that never happened. */
export function unreadableEntry(entry: ReportEntry, reason: string): ListedRecovery {
  const { workflowId, recoveryId: runId, scenario, cluster, storedAt } = entry;
  return {
    ...{ workflowId, runId, scenario, cluster, target: '' },
    ...{ status: 'unknown', phase: null, waitingFor: null, result: null },
    startedAt: new Date(orderTime(entry)),
    closedAt: new Date(storedAt),
    unverified: reason,
  };
}

export function toProgress(final: FinalReport): Progress {
  const { workflowId, runId, recoveryId, slug, cluster, target, plan, steps, evidence, timeline, result, children } =
    final.report;
  const startedAt = Date.parse(final.report.startedAt);
  const endedAt = final.report.endedAt === null ? (timeline.at(-1)?.at ?? startedAt) : Date.parse(final.report.endedAt);
  const uri = final.uri.replace(/\.json$/, '.md');
  const saved = final.source === 'bucket' || final.saved;
  return {
    ...{ workflowId, recoveryId, runId, slug, cluster, target, phase: 'done', standstill: null, startedAt },
    ...pickRequest(final.report),
    elapsedSeconds: (endedAt - startedAt) / 1000,
    etaSeconds: null,
    lateSeconds: 0,
    ...{ plan, steps, evidence, operatorRequest: null },
    ...(children !== undefined && { children: children.map((child) => toChildProgress(child, endedAt)) }),
    timeline: [
      ...timeline,
      { at: endedAt, what: `${saved ? 'Report saved' : 'Report not saved'}: ${uri}`, actor: null },
    ],
    result,
  };
}
