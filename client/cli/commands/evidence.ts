import { createHash } from 'node:crypto';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Schedule } from '../../../config/schema.ts';
import { loadSettings } from '../../../config/settings.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { ownValue } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { ClientError } from '../../recoveries/client-error.ts';
import type { ListedRecovery } from '../../recoveries/listed-recovery.ts';
import { buildEvidence, type CollectedRun, type Evidence } from '../../reports/evidence.ts';
import { evidencePage } from '../../reports/html/evidence-page.ts';
import { reportPage } from '../../reports/html/report-page.ts';
import type { RecoveryHistory } from '../../reports/recovery-history.ts';
import { withLocalHistory } from '../../session.ts';
import { resolveClusterName } from '../complete-input.ts';
import { printJson, printText, printWarning, UsageError } from '../output.ts';
import { printable } from '../render/format.ts';

interface EvidenceOptions {
  readonly cluster: string;
  readonly from: Date;
  readonly to: Date;
  readonly output: string;
  readonly o: 'text' | 'json';
}

export function evidenceCommand(): Command {
  return new Command('evidence')
    .description(
      'Write evidence.json, index.html and the report of each recovery that started in the period. Reports are read from the ' +
        'artefact bucket, so the evidence also covers runs that Temporal has deleted.',
    )
    .requiredOption('-c, --cluster <name>', 'Cluster name in the inventory')
    .requiredOption('--from <date>', 'First day (UTC), such as 2026-10-01', parseDay)
    .requiredOption('--to <date>', 'Last day (UTC), such as 2026-12-31', parseDay)
    .requiredOption('--output <folder>', 'New or empty output directory')
    .addOption(new Option('-o <format>', 'Output format').choices(['text', 'json']).default('text'))
    .action(async ({ cluster: name, from, to, output, o: format }: EvidenceOptions) => {
      const end = new Date(to.getTime() + 86_400_000);
      if (end <= from) throw new UsageError('--to is before --from. Swap the dates.');
      await requireEmptyDirectory(output);
      const settings = loadSettings();
      const cluster = resolveClusterName(settings.inventory, name);
      const known = ownValue(settings.inventory.clusters, cluster);
      if (known === undefined) {
        const names = Object.keys(settings.inventory.clusters).join(', ');
        throw new UsageError(`--cluster: got ${JSON.stringify(cluster)}, the inventory has ${names}.`);
      }
      const problems: string[] = [];
      const runs: CollectedRun[] = [];
      await withLocalHistory(async (history) => {
        await mkdir(output, { recursive: true });
        for await (const listed of history.scan({ cluster, from, to: end }, problems)) {
          runs.push(await collect(history, listed, output, problems));
        }
      }, settings);
      const evidence = buildEvidence({ cluster, from: from.toISOString(), to: end.toISOString() }, runs, {
        madeAt: new Date().toISOString(),
        drillSchedule: formatSchedule(known.schedules['recovery-drill']),
        hasCodecKeys: settings.codecKeyFile !== null,
        problems: [...new Set(problems)],
      });
      new Set(problems).forEach(printWarning);
      await writeFile(join(output, 'evidence.json'), `${JSON.stringify(evidence, null, 2)}\n`);
      await writeFile(join(output, 'index.html'), evidencePage(evidence));
      if (format === 'json') printJson(evidence);
      else printText(printable(summary(evidence, output)));
    });
}

/** Writes the report of one run. A report from the bucket is copied byte for byte, so that `report verify` accepts the file. */
async function collect(
  history: RecoveryHistory,
  listed: ListedRecovery,
  folder: string,
  problems: string[],
): Promise<CollectedRun> {
  const { workflowId, runId } = listed;
  // The scan has already reported why this one cannot be read.
  if (listed.status === 'unknown') return { listed, report: null, file: null };
  try {
    // The id comes from Temporal or the bucket, and becomes a file name.
    if (!/^[0-9a-f-]{36}$/.test(runId)) throw new ClientError('failed', `${runId} is not a run id`);
    const warnings: string[] = [];
    const final = await history.finalReport(workflowId, runId, (message) => warnings.push(message));
    problems.push(...warnings);
    const report = final?.report ?? (await history.report(workflowId, runId));
    const json = final?.source === 'bucket' ? final.text : `${JSON.stringify(report, null, 2)}\n`;
    const name = `${runId}.json`;
    await writeFile(join(folder, name), json);
    await writeFile(join(folder, `${runId}.html`), reportPage(report, warnings));
    const { dryRun, requestedBy, decisions, plan } = report;
    const unverified = final?.source === 'bucket' ? final.unverified : null;
    return {
      listed: unverified === null ? listed : { ...listed, unverified },
      // A year of whole reports would not fit in memory.
      report: { dryRun, requestedBy, decisions, plan: plan && { hash: plan.hash } },
      file: { name, sha256: createHash('sha256').update(json).digest('hex'), source: final?.source ?? 'temporal' },
    };
  } catch (error) {
    if (!(error instanceof ClientError || error instanceof RekindleError)) throw error;
    problems.push(`The report of ${workflowId} (run ${runId}) is missing: ${error.message}`);
    return { listed, report: null, file: null };
  }
}

function summary({ runs, drillsByQuarter, complete }: Evidence, folder: string): string {
  const gaps = drillsByQuarter.filter(({ recovered }) => recovered === 0).map(({ quarter }) => quarter);
  const drills = gaps.length === 0 ? 'a drill passed in every quarter' : `no drill passed in ${gaps.join(', ')}`;
  return `${join(folder, 'index.html')}: ${plural(runs.length, 'recovery', 'recoveries')}; ${drills}${complete ? '' : '; see the warnings'}`;
}

function formatSchedule(schedule: Schedule | undefined): string | null {
  if (schedule === undefined) return null;
  const { cron, every, timeZone } = schedule;
  return cron === undefined ? `every ${every}` : `${cron}${timeZone === undefined ? '' : ` (${timeZone})`}`;
}

/** The evidence must not be mixed with other files. */
async function requireEmptyDirectory(folder: string): Promise<void> {
  const there = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw new UsageError(`--output: ${error.message}. Pass a directory.`);
  });
  if (there.length > 0) throw new UsageError(`--output: ${folder} is not empty. Pass a new or empty directory.`);
}

function parseDay(text: string): Date {
  const date = new Date(`${text}T00:00:00Z`);
  if (!/^\d{4}-\d\d-\d\d$/.test(text) || Number.isNaN(date.getTime()) || !date.toISOString().startsWith(text)) {
    throw new InvalidArgumentError('expected a date such as 2026-10-01');
  }
  return date;
}
