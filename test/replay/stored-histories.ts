/** Runs that are kept in the repository, compressed: the workflows of tomorrow must go on with them. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import proto from '@temporalio/proto';
import { decideUpdate } from '../../contracts/recovery/messages.ts';
import type { RecordedHistory, Run } from './replay.ts';

const { History } = proto.temporal.api.history.v1;
const folder = fileURLToPath(new URL('./histories', import.meta.url));
const ending = '.binpb.gz';

export function recordedNames(): string[] {
  return readdirSync(folder).map((file) => file.slice(0, -ending.length));
}

export function recordedRun(name: string): Run {
  const history = History.decode(gunzipSync(readFileSync(join(folder, `${name}${ending}`))));
  return { workflowId: 'recorded', history };
}

export const slugOf = ({ workflowId }: Run) => workflowId.split('/')[0] ?? '';

export const isRecording = process.env.REKINDLE_RECORD_HISTORIES === '1';

/** Keeps one run of each scenario and end that has none yet: `volume-rebind-recovered`. The older a recording, the more it proves. */
export function recordIfAsked(runs: readonly Run[]): void {
  if (!isRecording) return;
  for (const run of runs) {
    const end = endOf(run.history);
    const name = `${slugOf(run)}-${wasParked(run.history) ? 'parked-' : ''}${end}`;
    if (end !== null && !recordedNames().includes(name)) store(name, run.history);
  }
}

function wasParked({ events }: RecordedHistory): boolean {
  return (events ?? []).some(
    ({ workflowExecutionUpdateAcceptedEventAttributes: update }) =>
      update?.acceptedRequest?.input?.name === decideUpdate.name,
  );
}

/** Null for a run that is under way, or that ended without a result. */
function endOf({ events }: RecordedHistory): string | null {
  const last = events?.at(-1);
  if (last?.workflowExecutionContinuedAsNewEventAttributes) return 'continued';
  const [result] = last?.workflowExecutionCompletedEventAttributes?.result?.payloads ?? [];
  if (!result?.data) return null;
  const { status } = Object(JSON.parse(Buffer.from(result.data).toString('utf8')));
  return typeof status === 'string' ? status : 'done';
}

export function store(name: string, history: RecordedHistory): void {
  const bytes = Buffer.from(History.encode(history).finish());
  // Stack traces name the checkout. Overwritten in place, so that every length in the encoding stays right.
  const checkout = Buffer.from(join(folder, '..', '..', '..', '/'));
  for (let at = bytes.indexOf(checkout); at >= 0; at = bytes.indexOf(checkout, at + 1))
    bytes.fill('.', at, at + checkout.length - 1);
  writeFileSync(join(folder, `${name}${ending}`), gzipSync(bytes, { level: 9 }));
}
