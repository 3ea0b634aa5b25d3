/** Rates are objects a second. */
export interface Measured {
  readonly objects: number;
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

/** The section of docs/benchmarks.md. Where Velero did not restore a size, its rate is that of the largest that it did. Pure. */
export function renderRestores(measured: readonly Measured[], rounds: number, where: string): string {
  const known = (field: 'veleroRate' | 'raisedRate') =>
    measured.findLast((one) => one[field] !== null)?.[field] ?? null;
  const ratio = (field: 'veleroRate' | 'raisedRate') => (one: Measured) => {
    const velero = one[field] ?? known(field);
    return velero === null ? '' : `**${(one.rate / velero).toFixed(1)}**${one[field] === null ? ' (by its rate)' : ''}`;
  };
  const number = (value: number | null) => (value === null ? '' : value.toFixed(0));
  const rows: readonly (readonly [string, string, (one: Measured) => string])[] = [
    ['a run : Velero with its defaults', '>= 10', ratio('veleroRate')],
    ['a run : Velero without its client limits', '>= 5', ratio('raisedRate')],
    [
      'creation in a run : all that the API server creates',
      '>= 0.8',
      (one) => `**${(one.applyRate / one.createRate).toFixed(2)}**`,
    ],
    ['objects a second, a run from its request to the proof', '', (one) => number(one.rate)],
    ['the same while it creates', '', (one) => number(one.applyRate)],
    ['objects a second, Velero with its defaults', '', (one) => number(one.veleroRate)],
    ['the same without its client limits', '', (one) => number(one.raisedRate)],
    ['objects a second, the API server alone', '', (one) => number(one.createRate)],
    [
      'seconds until the first creation: health, reading, plan, lease',
      '<= 60 at 31,000',
      (one) => one.planSeconds.toFixed(1),
    ],
    [
      'seconds of creation: before the ConfigMaps + the first 200 + the others + afterwards',
      '',
      (one) => one.phaseSeconds.map((seconds) => seconds.toFixed(1)).join(' + '),
    ],
    ['seconds after the last: judgement, readiness, report', '', (one) => one.proofSeconds.toFixed(1)],
    ['processor ms for each object, worker', '', (one) => one.workerMs.toFixed(2)],
    ['the same of API server, etcd and controller manager', '', (one) => one.controlPlaneMs.toFixed(2)],
    ['calls to the API server for each object', '<= 1.2', (one) => one.callsAnObject.toFixed(2)],
    ['largest resident set of the worker until then', '< 300 MiB', (one) => `${number(one.workerMib)} MiB`],
    ['memory for each object of an opened backup', '< 1,024 bytes', (one) => `${number(one.openedBytes)} bytes`],
  ];
  return [
    '## namespace-restore',
    '',
    `Measured on ${where}. ${rounds === 1 ? '1 round' : `Medians of ${rounds} rounds`}.`,
    'A namespace of ConfigMaps and a front end, restored by a bare Restore of Velero 1.18 and by a run with `engine: direct`, in turns.',
    '',
    `| objects | goal | ${measured.map(({ objects }) => objects.toLocaleString('en')).join(' | ')} |`,
    `|---|---|${measured.map(() => '---:|').join('')}`,
    ...rows.map(([what, goal, cell]) => `| ${what} | ${goal} | ${measured.map(cell).join(' | ')} |`),
    '',
    'A run also plans against the live cluster, judges every object and waits for claims and workloads; Velero says `Completed`. The API server’s own',
    'rate is that of the same client with 64 requests under way and nothing else to do. API server, etcd, worker and Temporal share the cores.',
    'A backup that is too large for Velero to restore here is written in its format by the bench, without the front end; the API server’s rate is then that of a sample.',
    '',
  ].join('\n');
}
