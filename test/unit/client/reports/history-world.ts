import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { createS3Activities } from '../../../../activities/storage/reports/activities.ts';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import type { ListedRecovery } from '../../../../client/recoveries/listed-recovery.ts';
import type { RecordedReport } from '../../../../client/reports/recorded-report.ts';
import { RecoveryHistory, type TemporalRuns } from '../../../../client/reports/recovery-history.ts';
import { ReportArchive } from '../../../../client/reports/report-archive.ts';
import { readEnvironment } from '../../../../config/environment/environment.ts';
import { readKeyFile } from '../../../../config/keys/key-file.ts';
import type { KeyRing } from '../../../../config/keys/key-ring.ts';
import { parseInventory } from '../../../../config/load.ts';
import type { Report } from '../../../../contracts/recovery/report.ts';
import { reportFolder } from '../../../../contracts/recovery/stored-report.ts';
import { openReportStore } from '../../../../worker/reports/main.ts';
import { FakeS3Region } from '../../../adapters/fake-s3.ts';
import { reportOf } from './html/report-of.ts';

export const bucket = 'artefacts';
const cluster = `{kind: eks, context: c, region: us-east-1, buckets: {artefacts: ${bucket}}}`;
const inventory = parseInventory(`{version: 1, clusters: {prod: ${cluster}, prod-eu: ${cluster}}}`, 'rekindle.yaml');

/** A run id as Temporal creates it: a version 7 UUID of the start time. */
export function runIdAt(time: number): string {
  const hex = time.toString(16).padStart(12, '0');
  return `${hex.slice(0, 8)}-${hex.slice(8)}-7000-8000-${randomBytes(6).toString('hex')}`;
}

export function reportAt(startedAt: string | number, overrides: Partial<Report> = {}): Report {
  const start = new Date(startedAt);
  const runId = runIdAt(start.getTime());
  const endedAt = new Date(start.getTime() + 60_000).toISOString();
  const result = { status: 'recovered', summary: 'restored' } as const;
  return reportOf({ runId, recoveryId: runId, startedAt: start.toISOString(), endedAt, result, ...overrides });
}

/** The real writer and reader of reports on an in-memory bucket, with a Temporal that starts empty and counts as unable to replay. */
export class HistoryWorld {
  readonly s3 = new FakeS3Region(bucket);
  readonly keys: KeyRing;
  readonly runs: (ListedRecovery & { recorded?: RecordedReport })[] = [];
  /** ListObjectsV2 returns 1,000 keys per call. */
  readonly calls = { list: 0, get: 0 };
  temporalError: ClientError | null = null;
  readonly #keyFile: string;

  constructor(keyFileText = JSON.stringify({ keys: [{ id: 'k1', key: randomBytes(32).toString('base64') }] })) {
    const folder = mkdtempSync(join(tmpdir(), 'rekindle-history-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    this.#keyFile = join(folder, 'keys.json');
    writeFileSync(this.#keyFile, keyFileText, { mode: 0o600 });
    this.keys = readKeyFile(this.#keyFile);
    const { list, get } = FakeS3Region.prototype;
    this.s3.list = async (...args) => {
      const found = await list.apply(this.s3, args);
      this.calls.list += Math.max(1, Math.ceil(found.length / 1_000));
      return found;
    };
    this.s3.get = (...args) => {
      this.calls.get += 1;
      return get.apply(this.s3, args);
    };
  }

  async store(report: Report, keys: KeyRing | null = this.keys): Promise<Report> {
    const prefix = reportFolder(report);
    const input = { region: 'us-east-1', bucket, prefix, json: JSON.stringify(report, null, 2) };
    await createS3Activities({ regions: this.s3.regions, keys: () => keys }).saveReport({
      ...input,
      markdown: `# ${report.runId}`,
    });
    for (const file of ['report.json', 'report.md'])
      this.edit(report, file, { storedAt: report.endedAt ?? report.startedAt });
    return report;
  }

  object(report: Report, file = 'report.json') {
    const found = this.s3.objects.get(`${bucket}/${reportFolder(report)}/${file}`);
    if (found === undefined) throw new Error(`${file} is not stored`);
    return found;
  }

  edit(report: Report, file: string, change: object): void {
    this.s3.objects.set(`${bucket}/${reportFolder(report)}/${file}`, { ...this.object(report, file), ...change });
  }

  /** Makes Temporal know the run, with the report in its history. */
  inTemporal(report: Report, overrides: Partial<ListedRecovery> = {}, saved = true): void {
    const { workflowId, runId, slug: scenario, cluster, target } = report;
    this.runs.unshift({
      ...{ workflowId, runId, scenario, cluster, target, status: 'completed', phase: 'done', waitingFor: null },
      ...{ result: report.result?.status ?? null, startedAt: new Date(report.startedAt) },
      closedAt: new Date(report.endedAt ?? 0),
      recorded: { report, markdown: '# from the history', uri: 's3://artefacts/report.md', saved },
      ...overrides,
    });
  }

  reportStore(withKeys = true) {
    const settings = { inventory, environment: readEnvironment({}), codecKeyFile: withKeys ? this.#keyFile : null };
    return openReportStore(settings, { ...this.s3.regions, close: () => {} });
  }

  /** As a new process sees it: with an empty cache. */
  history(withKeys = true): RecoveryHistory {
    const archive = new ReportArchive(async () => this.reportStore(withKeys), Object.keys(inventory.clusters));
    return new RecoveryHistory(this.temporal(), archive);
  }

  temporal(): TemporalRuns {
    const describe = async (workflowId: string, runId?: string) => {
      if (this.temporalError !== null) throw this.temporalError;
      const run = this.runs.find((one) => one.workflowId === workflowId && (runId ?? one.runId) === one.runId);
      if (run === undefined) throw new ClientError('unknown-recovery', 'Temporal has no such recovery.');
      return run;
    };
    const replay = async (workflowId: string, runId?: string): Promise<never> => {
      await describe(workflowId, runId);
      throw new Error('queried the workflow');
    };
    return {
      describe,
      list: async ({ limit, scenario }) => {
        if (this.temporalError !== null) throw this.temporalError;
        return this.runs.filter((run) => (scenario ?? run.scenario) === run.scenario).slice(0, limit);
      },
      recordedReport: async (...run) => (await describe(...run)).recorded ?? null,
      ...{ progress: replay, report: replay, reportMarkdown: replay, result: replay },
    };
  }
}
