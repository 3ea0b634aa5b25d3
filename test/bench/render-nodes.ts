import { loadavg } from 'node:os';
import type { NodesRecovery } from './measure-nodes.ts';
import { renderHeading, renderTable } from './sections.ts';

/** The node-replacement section of docs/benchmarks.md. Keeps the sizes of the `earlier` section that this run did not measure. */
export function renderNodes(slug: string, recoveries: readonly NodesRecovery[], earlier: string | null): string {
  const row = (name: string, figure: (one: NodesRecovery) => string) => [name, ...recoveries.map(figure)];
  const [, load = 0] = loadavg();
  const table = [
    row('Dead nodes', ({ count }) => `${count}`),
    row('Load', () => load.toFixed(1)),
    row('Rekindle, s', ({ seconds }) => seconds.toFixed(0)),
    row('Baseline, s', ({ plainSeconds }) => plainSeconds.toFixed(0)),
    row('Baseline sample', ({ plainSample }) => `${plainSample}`),
    row('Ratio', ({ seconds, plainSeconds }) => `**${(seconds / plainSeconds).toFixed(3)}**`),
    row('AWS reads/writes', ({ awsReads, awsEffects }) => `${awsReads}/${sumCounts(awsEffects)}`),
    row('Kubernetes reads/writes', (one) => `${one.kubernetesReads}/${sumCounts(one.kubernetesEffects)}`),
    row('Worker peak memory, MiB', ({ workerBytes }) => (workerBytes / 1024 ** 2).toFixed(0)),
  ];
  return [
    ...renderHeading(slug),
    '`maxParallel` is 100; the default is 10. The baseline replaces one node at a time and is extrapolated from its sample.',
    '',
    ...renderTable(mergeColumns(tableOf(earlier ?? ''), table)),
    '',
  ].join('\n');
}

function sumCounts(counts: Readonly<Record<string, number>>): number {
  return Object.values(counts).reduce((sum, count) => sum + count, 0);
}

/** Cells of the table in a section, row by row, without the line under its header. Pure. */
function tableOf(section: string): string[][] {
  return section
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) => line.slice(2, -2).split(' | '));
}

/** The columns of both by their headers, in numeric order; those of `later` win. Nothing of a table with other rows. Pure. */
function mergeColumns(earlier: readonly string[][], later: readonly string[][]): string[][] {
  const labels = (table: readonly string[][]) => table.map(([label]) => label).join('\n');
  const columns = new Map<string, string[]>();
  for (const table of labels(earlier) === labels(later) ? [earlier, later] : [later]) {
    const [header = []] = table;
    for (const [index, name] of header.entries()) {
      if (index > 0)
        columns.set(
          name,
          table.map((cells) => cells[index] ?? ''),
        );
    }
  }
  const names = [...columns.keys()].sort((left, right) => Number(left) - Number(right));
  return later.map(([label = ''], row) => [label, ...names.map((name) => columns.get(name)?.[row] ?? '')]);
}
