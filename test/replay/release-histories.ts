/** Workflow histories that a release recorded, in `releases/<release>/`: one file per run, and one index per scenario. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import proto from '@temporalio/proto';
import { type Slug, slugs } from '../../contracts/catalogue.ts';
import type { Run } from './replay.ts';

const { History } = proto.temporal.api.history.v1;
const root = fileURLToPath(new URL('./releases', import.meta.url));
const checkout = join(root, '..', '..', '..');

export type RunState = 'awaiting-approval' | 'needs-operator' | 'half-done';

export interface IndexEntry {
  /** File name without its extension. */
  readonly name: string;
  readonly workflowId: string;
  /** For each state that the run passed through, the number of events that its history had at that time. */
  readonly states?: Readonly<Partial<Record<RunState, number>>>;
  /** The plan that the release showed to the approver, or returned from the dry run. */
  readonly plan?: { readonly hash: string; readonly summary: string };
}

export interface ReleaseRun extends IndexEntry, Run {
  readonly release: string;
}

export function listReleases(): string[] {
  return readdirSync(root);
}

export function readReleaseRuns(release: string): ReleaseRun[] {
  const read = (file: string) => readFileSync(join(root, release, file));
  return readdirSync(join(root, release))
    .filter((file) => file.endsWith('.json'))
    .flatMap((file): IndexEntry[] => JSON.parse(read(file).toString('utf8')))
    .map((entry) => ({ ...entry, release, history: History.decode(gunzipSync(read(`${entry.name}.binpb.gz`))) }));
}

/** The scenarios that the release had. */
export function listRecordedSlugs(runs: readonly ReleaseRun[]): Slug[] {
  return slugs.filter((slug) => runs.some(({ workflowId }) => workflowId.startsWith(`${slug}/`)));
}

export function getReleaseRun(runs: readonly ReleaseRun[], name: string): ReleaseRun {
  const run = runs.find((one) => one.name === name);
  if (run === undefined) throw new Error(`there is no recording ${name}`);
  return run;
}

/** The activities that the run scheduled, with their input. The last argument of each is the mark of the run. */
export function listScheduledActivities({ history }: Run): { activityType: string; input: unknown }[] {
  return (history.events ?? []).flatMap(({ activityTaskScheduledEventAttributes: scheduled }) => {
    if (!scheduled) return [];
    const [argument] = scheduled.input?.payloads?.slice(0, -1) ?? [];
    const input = argument?.data ? JSON.parse(Buffer.from(argument.data).toString('utf8')) : undefined;
    return { activityType: scheduled.activityType?.name ?? '', input };
  });
}

/** Fails if the group was already recorded: a recording is never replaced. */
export function writeReleaseRuns(release: string, group: string, runs: readonly (IndexEntry & Run)[]): void {
  const folder = join(root, release);
  mkdirSync(folder, { recursive: true });
  const index = runs.map(({ history: _history, ...entry }) => entry);
  writeFileSync(join(folder, `${group}.json`), `${JSON.stringify(index, null, 2)}\n`, { flag: 'wx' });
  for (const { name, history } of runs) {
    const bytes = Buffer.from(History.encode(history).finish());
    // Overwritten in place, so that every length in the encoding stays valid.
    for (const text of [checkout, `${homedir()}/`, `@${hostname()}`]) {
      const length = Buffer.byteLength(text);
      for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) bytes.fill('.', at, at + length);
    }
    writeFileSync(join(folder, `${name}.binpb.gz`), gzipSync(bytes, { level: 9 }));
  }
}
