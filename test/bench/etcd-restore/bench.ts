import { median } from '../../../lib/median.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { renderHeading, renderTable } from '../sections.ts';
import { renderProfile } from '../time-profile.ts';
import { demandWithinMemory, mebibytes, openRestoreBench, type RestoreFigures } from './measure-restore.ts';

/**
 * Restores of three members, from the snapshot of a small cluster and from one with so many MiB of data, against the shell script.
 * Gives the section for docs/benchmarks.md. Throws when a process held more memory than is allowed.
 */
export async function benchEtcdRestore(sandbox: Sandbox, rounds: number, largeMebibytes: number): Promise<string> {
  const say = (line: string): void => console.log(line);
  const bench = await openRestoreBench(sandbox);
  try {
    say(`a small snapshot, ${rounds} rounds`);
    const small = await bench.measure(0, rounds, say);
    say(`a snapshot of ${largeMebibytes} MiB`);
    const large = await bench.measure(largeMebibytes * 1024 * 1024, Math.max(1, Math.floor(rounds / 3)), say);
    for (const { snapshotBytes, phases, profile } of [small, large]) {
      say(`${mebibytes(snapshotBytes)} MiB by phase: ${renderProfile(phases, phases.size, 1)}`);
      say(`by activity: ${renderProfile(profile, 8, 1)}`);
    }
    const section = renderRestores(small, large);
    demandWithinMemory(large);
    return section;
  } finally {
    await bench.close();
  }
}

function renderRestores(small: RestoreFigures, large: RestoreFigures): string {
  const row = (name: string, cell: (figures: RestoreFigures) => string) => [name, cell(small), cell(large)];
  return [
    ...renderHeading('etcd-restore'),
    'Three members. The baseline runs `curl` and `etcdutl` on all hosts in parallel, verifies nothing and does not wait for the controllers.',
    '',
    ...renderTable([
      row('Snapshot', ({ snapshotBytes }) => `${mebibytes(snapshotBytes)} MiB`),
      row('Rounds', ({ rekindleSeconds }) => `${rekindleSeconds.length}`),
      row('Rekindle : baseline (median)', (one) => ratio(median(one.rekindleSeconds), median(one.plainSeconds), 2)),
      row('API downtime, last round', (one) => `${outageOf(one).toFixed(1)} s`),
    ]),
    '',
    `The large backup takes ${large.backupSeconds.toFixed(1)} s. Peak memory: ${peaksOf(large)}.`,
    '',
  ].join('\n');
}

/** Seconds of the last restore in which no API server answered. */
function outageOf(figures: RestoreFigures): number {
  return secondsOf(figures, 'stop-clients', 'start-api-servers');
}

function secondsOf({ phases }: RestoreFigures, first: string, last: string): number {
  const names = [...phases.keys()];
  return names
    .slice(names.indexOf(first), names.indexOf(last) + 1)
    .reduce((sum, phase) => sum + (phases.get(phase) ?? 0), 0);
}

function peaksOf({ peaks }: RestoreFigures): string {
  const worker = peaks.get('worker') ?? 0;
  const agents = [...peaks].filter(([process]) => process !== 'worker').map(([, bytes]) => bytes);
  return `worker ${mebibytes(worker)} MiB, agents at most ${mebibytes(Math.max(...agents))} MiB`;
}

function ratio(rekindle: number, plain: number, digits: number): string {
  return `**${(rekindle / plain).toFixed(digits)}** (${rekindle.toFixed(1)} s : ${plain.toFixed(1)} s)`;
}
