/** Replays recorded runs under the upgrade probe, with the current wording or with all display text changed. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import proto from '@temporalio/proto';
import { parseSync, Visitor } from 'oxc-parser';
import type { Plan } from '../../contracts/recovery/plan.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import { repository } from '../../worker/workflow-bundle.ts';
import { workflowIndex } from '../../worker/workflow-index.ts';
import { bundledWorkflows } from '../worlds/bundled-workflows.ts';
import { type Run, replay } from './replay.ts';
import type { ProbeEvent } from './upgrade-probe.ts';
import { payload } from './written-history.ts';

const { History } = proto.temporal.api.history.v1;

export interface ProbeResult {
  readonly error: Error | undefined;
  readonly events: readonly ProbeEvent[];
  /** The report that the run saved, and the plan in it. */
  readonly report: Report | undefined;
  readonly plan: Plan | undefined;
}

export async function bundleWithProbe(): Promise<string> {
  // The package leaves out dist/programs.
  const index = join(repository, 'dist', 'programs', 'probed-workflows.ts');
  mkdirSync(dirname(index), { recursive: true });
  const source = workflowIndex(join(repository, 'workflows'));
  // The bundle is cached until one of its files changes. Other test files may read the index at this moment.
  if (!existsSync(index) || readFileSync(index, 'utf8') !== source) {
    writeFileSync(`${index}.${process.pid}`, source);
    renameSync(`${index}.${process.pid}`, index);
  }
  const probe = fileURLToPath(new URL('./upgrade-probe.ts', import.meta.url));
  return (await bundledWorkflows(pathToFileURL(index), [probe])).code;
}

/** Upper-cases every string with a space in the workflows and the error registry. */
export function rewordBundle(code: string): string {
  const { program } = parseSync('workflows.js', code);
  const modules: { start: number; end: number }[] = [];
  const strings: { start: number; end: number }[] = [];
  new Visitor({
    Property(node) {
      const name = node.key.type === 'Literal' ? String(node.key.value) : '';
      if (/^\.\/(workflows|errors)\/.*\.ts$/.test(name)) modules.push(node);
    },
    Literal(node) {
      if (typeof node.value === 'string' && node.value !== 'use strict') strings.push(node);
    },
    TemplateElement: (node) => void strings.push(node),
  }).visit(program);
  const characters = code.split('');
  for (const { start, end } of strings) {
    const text = code.slice(start, end);
    if (!isSentence(text) || !modules.some((module) => module.start < start && end < module.end)) continue;
    const reworded = text.replaceAll(/\\u[\da-f]{4}|\\.|[a-z]/g, (one) => (one.length === 1 ? one.toUpperCase() : one));
    for (let at = 0; at < text.length; at += 1) characters[start + at] = reworded.charAt(at);
  }
  return characters.join('');
}

/** Velero names its plugins with a space. */
function isSentence(text: string): boolean {
  return text.includes(' ') && !text.includes('ObjectStore ');
}

export async function replayProbed(code: string, runs: readonly Run[]): Promise<ProbeResult[]> {
  const events = runs.map((): ProbeEvent[] => []);
  const marked = runs.map((run, index) => {
    const copy = copyRun(run);
    const started = copy.history.events?.[0]?.workflowExecutionStartedEventAttributes ?? {};
    started.memo = { fields: { ...started.memo?.fields, probe: payload(index) } };
    return copy;
  });
  const record = (_info: unknown, index: number, event: ProbeEvent) => void events[index]?.push(event);
  const sinks = { probe: { record: { fn: record, callDuringReplay: true } } };
  const errors = await replay(marked, { workflowBundle: { code }, sinks });
  return events.map((own, index) => {
    const report =
      findReport(own.filter((event) => event.kind === 'activity')) ??
      own.find((event) => event.kind === 'report')?.report;
    return { error: errors[index], events: own, report, plan: report?.plan ?? undefined };
  });
}

/** The report among the activities that a run scheduled. A migration cancels a running one through a call without input. */
export function findReport(activities: readonly { activityType: string; input: unknown }[]): Report | undefined {
  const saved = activities.find(({ activityType, input }) => activityType === 'saveReport' && input?.json);
  return saved === undefined ? undefined : JSON.parse((saved.input as { json: string }).json);
}

function copyRun<Copied extends Run>(run: Copied): Copied {
  return { ...run, history: History.decode(History.encode(run.history).finish()) };
}

/** A copy of the run in which the JSON of the activity results was edited. Throws if the edit changes nothing. */
export function editResults<Edited extends Run>(run: Edited, edit: (json: string) => string): Edited {
  const copy = copyRun(run);
  let changes = 0;
  for (const event of copy.history.events ?? []) {
    const [result] = event.activityTaskCompletedEventAttributes?.result?.payloads ?? [];
    if (!result?.data) continue;
    const before = Buffer.from(result.data).toString('utf8');
    const after = edit(before);
    if (after !== before) changes += 1;
    result.data = Buffer.from(after);
  }
  if (changes === 0) throw new Error(`the edit changes no activity result of ${run.workflowId}: ${edit}`);
  return copy;
}

/** A copy of the run in which the JSON of each activity argument was edited. */
export function editInputs<Edited extends Run>(run: Edited, edit: (json: string) => string): Edited {
  const copy = copyRun(run);
  for (const event of copy.history.events ?? []) {
    for (const argument of event.activityTaskScheduledEventAttributes?.input?.payloads ?? [])
      argument.data = Buffer.from(edit(Buffer.from(argument.data ?? []).toString('utf8')));
  }
  return copy;
}
