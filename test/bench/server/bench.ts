import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Recoveries } from '../../../client/recoveries/recoveries.ts';
import { withSession } from '../../../client/session.ts';
import { CliWorld } from '../../workflow/cli/cli-world.ts';
import { startClaims, untilAsked } from '../../worlds/awaiting-recoveries.ts';
import { type ServerProcess, startServerProcess, writeCallers } from '../../worlds/server-process.ts';
import { startTemporal } from '../../worlds/temporary-temporal.ts';
import { renderHeading } from '../sections.ts';
import { askFor, type Speed } from './ask-for.ts';
import { benchOverview } from './overview.ts';

const page = 50;
const seconds = 15;
/** So many are asked about. */
const asked = 50;
/** Each may do 50 a second: together they are never held back. */
const callers = 400;

/** With `count` 0, only the console is measured. */
export async function benchServer(count: number): Promise<string> {
  const api = count === 0 ? [] : [...(await benchApi(count)), ''];
  const overview = await benchOverview();
  return [...renderHeading('server'), ...api, ...overview].join('\n');
}

/** What `rekindle server` answers in a second with so many recoveries in Temporal, against the same questions without it. */
async function benchApi(count: number): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-bench-server-'));
  const temporal = await startTemporal();
  const world = await CliWorld.open(temporal.address, 'bench');
  let server: ServerProcess | undefined;
  try {
    world.ladder.approvalTimeoutSeconds = 3_600;
    await world.startWorker();
    const tokensFile = join(folder, 'tokens.json');
    const tokens = writeCallers(tokensFile, 'viewer', callers);
    server = await startServerProcess({ ...world.environment, REKINDLE_API_TOKENS: tokensFile });
    const { url, peakMiB } = server;
    const names = Array.from({ length: count }, (_, index) => `d-${index}`);
    const ids = await startClaims(world, names.slice(0, asked));
    // The others wait for a worker: Temporal has them, and this machine does not spend minutes on them.
    await startClaims(world, names.slice(asked), 'nobody');
    await untilAsked(world, ids.length);
    console.log(`server memory before the first request: ${Math.round(peakMiB())} MiB`);
    const call = async (path: string, index: number) => {
      const headers = { authorization: `Bearer ${tokens[index % callers]}` };
      const answer = await fetch(`${url}${path}`, { headers });
      if (answer.status !== 200) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
      await answer.arrayBuffer();
    };
    const idOf = (index: number) => ids[(index * 7) % ids.length] ?? '';
    const rows = await withSession(async ({ recoveries }) => {
      const straight = straightTo(recoveries);
      return [
        row(
          `List ${page}`,
          await askFor(seconds, (index) => call(`/v1/recoveries?limit=${page}`, index)),
          await askFor(seconds, straight.list),
        ),
        row(
          'Show',
          await askFor(seconds, (index) => call(`/v1/recoveries/${encodeURIComponent(idOf(index))}`, index)),
          await askFor(seconds, (index) => straight.show(idOf(index))),
        ),
      ];
    }, world.settings());
    return [
      `16 concurrent callers for ${seconds} s, with ${count} recoveries. The baseline queries Temporal directly. The server's peak memory is ${Math.round(peakMiB())} MiB.`,
      '',
      '| Request | Ratio | Server, requests/s | p99 | Baseline, requests/s | p99 |',
      '|---|---|---|---|---|---|',
      ...rows,
    ];
  } finally {
    await server?.kill();
    await world.close();
    await temporal.stop();
    rmSync(folder, { recursive: true });
  }
}

function straightTo(recoveries: Recoveries) {
  return {
    list: () => recoveries.list({ limit: page + 1 }),
    show: async (id: string) => {
      await recoveries.describe(id);
      await recoveries.progress(id);
    },
  };
}

function row(what: string, server: Speed, baseline: Speed): string {
  const ratio = (server.perSecond / baseline.perSecond).toFixed(2);
  const figures = [server, baseline].map(({ perSecond, p99Ms }) => `${perSecond.toFixed(0)} | ${p99Ms.toFixed(0)} ms`);
  return `| ${what} | **${ratio}** | ${figures.join(' | ')} |`;
}
