import { renderHeading, renderTable } from '../sections.ts';

export interface Evacuation {
  readonly pvcs: number;
  readonly seconds: number;
  /** By the worker, including failed calls and the SDK's retries. */
  readonly awsCalls: number;
  readonly peakBytes: number;
}

const mebibyte = 1024 ** 2;
const memoryLimitMiB = 400;

export function renderEvacuations(measured: readonly Evacuation[]): string {
  const sorted = measured.toSorted((one, other) => one.pvcs - other.pvcs);
  const rows = sorted.map(({ pvcs, seconds, awsCalls, peakBytes }) => [
    String(pvcs),
    seconds.toFixed(0),
    String(awsCalls),
    (awsCalls / pvcs).toFixed(1),
    (peakBytes / mebibyte).toFixed(0),
  ]);
  const peakMiB = Math.max(...sorted.map(({ peakBytes }) => peakBytes / mebibyte));
  const memory = `The limit of ${memoryLimitMiB} MiB is ${peakMiB < memoryLimitMiB ? 'met' : '**exceeded**'}.`;
  return [
    ...renderHeading('zone-evacuation'),
    'Each PVC belongs to its own StatefulSet. The zone is down, so every volume is restored from its newest snapshot.',
    '',
    ...renderTable([['PVCs', 'Seconds', 'AWS calls', 'Calls per PVC', 'Worker peak, MiB'], ...rows]),
    '',
    [...describeGrowth(sorted), memory].join(' '),
    '',
  ].join('\n');
}

function describeGrowth(sorted: readonly Evacuation[]): string[] {
  const [first, last] = [sorted[0], sorted.at(-1)];
  if (first === undefined || last === undefined || first.pvcs === last.pvcs) return [];
  const growth = (figure: keyof Evacuation) => last[figure] / first[figure];
  const isLinear = Math.max(growth('awsCalls'), growth('peakBytes')) <= growth('pvcs');
  return [
    `With ${growth('pvcs').toFixed(1)} times the PVCs, AWS calls grow ${growth('awsCalls').toFixed(1)} times and memory ${growth('peakBytes').toFixed(2)} times: ${isLinear ? 'at most linear' : '**faster than linear**'}.`,
  ];
}
