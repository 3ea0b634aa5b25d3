import { renderHeading, renderTable } from '../sections.ts';
import { mixedPvcs } from './mixed.ts';

/** Rates are objects a second. */
export interface Measured {
  readonly objects: number;
  readonly isMixed?: boolean;
  /** What the API server creates for a client that does nothing else. */
  readonly createRate: number;
  /** Null where Velero did not restore so many. */
  readonly veleroRate: number | null;
  readonly raisedRate: number | null;
  /** Of a run, from its request to the proof, and while it creates. */
  readonly rate: number;
  readonly applyRate: number;
  readonly callsAnObject: number;
  readonly planSeconds: number;
  readonly proofSeconds: number;
  /** Of the creation, as `EngineTime.phases`. */
  readonly phaseSeconds: readonly number[];
  /** Of a processor, for each object. */
  readonly workerMs: number;
  readonly controlPlaneMs: number;
  readonly workerMib: number;
  /** Of memory, for each object of an opened backup. */
  readonly openedBytes: number;
}

/** The namespace-restore section of docs/benchmarks.md. A size that Velero did not restore uses its rate at the largest size that it did. */
export function renderRestores(measured: readonly Measured[], rounds: number): string {
  const known = (field: 'veleroRate' | 'raisedRate') =>
    measured.findLast((one) => one[field] !== null && !one.isMixed)?.[field] ?? null;
  const speedup = (field: 'veleroRate' | 'raisedRate') => (one: Measured) => {
    const velero = one[field] ?? (one.veleroRate === null ? known(field) : null);
    return velero === null ? '' : `**${(one.rate / velero).toFixed(1)}**${one[field] === null ? '\\*' : ''}`;
  };
  const number = (value: number | null) => (value === null ? '' : value.toFixed(0));
  const row = (name: string, cell: (one: Measured) => string) => [name, ...measured.map(cell)];
  return [
    ...renderHeading('namespace-restore'),
    `Mostly ConfigMaps, restored with \`engine: direct\` and by Velero 1.18; ${rounds === 1 ? 'one round' : `medians of ${rounds}`}. ` +
      `The mixed backup is half custom resources, and also has ${mixedPvcs} Deployments with EBS-backed PVCs. ` +
      "Only Rekindle's time includes planning, verification and the wait for Ready pods." +
      (measured.some(({ veleroRate }) => veleroRate === null)
        ? " Ratios marked * use Velero's rate at its largest measured size."
        : ''),
    '',
    ...renderTable([
      row('Objects', ({ objects, isMixed }) => `${objects.toLocaleString('en')}${isMixed ? ', mixed' : ''}`),
      row('Rekindle, s', ({ objects, rate }) => (objects / rate).toFixed(1)),
      row('Speedup over Velero', speedup('veleroRate')),
      row('Speedup over Velero without client rate limits', speedup('raisedRate')),
      row('Rekindle, objects/s', ({ rate }) => number(rate)),
      row('Velero, objects/s', ({ veleroRate }) => number(veleroRate)),
      row('API server alone, objects/s', ({ createRate }) => number(createRate)),
      row("Share of the API server's rate", ({ rate, createRate }) => `${number((100 * rate) / createRate)}%`),
      row('Planning, s', ({ planSeconds }) => planSeconds.toFixed(1)),
      row('API calls per object', ({ callsAnObject }) => callsAnObject.toFixed(2)),
      row('Worker peak memory so far, MiB', ({ workerMib }) => number(workerMib)),
    ]),
    '',
  ].join('\n');
}
