import { expect, it } from 'vitest';
import { type Measured, renderRestores } from '../../bench/namespace-restore/render.ts';

const small: Measured = {
  ...{ objects: 2_000, createRate: 500, veleroRate: 40, raisedRate: 80, rate: 400, applyRate: 450 },
  ...{ callsAnObject: 1.05, workerMib: 210, openedBytes: 600 },
  ...{ planSeconds: 1, phaseSeconds: [0.1, 0.5, 2, 0.2], proofSeconds: 1, workerMs: 1, controlPlaneMs: 2 },
};

it('compares a size that Velero did not restore with the rate that it had before', () => {
  const section = renderRestores(
    [small, { ...small, objects: 100_000, veleroRate: null, raisedRate: null }],
    1,
    'today',
  );
  expect(section).toContain('| objects | goal | 2,000 | 100,000 |');
  expect(section).toContain('| a run : Velero with its defaults | >= 10 | **10.0** | **10.0** (by its rate) |');
  expect(section).toContain('| a run : Velero without its client limits | >= 5 | **5.0** | **5.0** (by its rate) |');
  expect(section).toContain('| creation in a run : all that the API server creates | >= 0.8 | **0.90** | **0.90** |');
  expect(section).toContain('| objects a second, Velero with its defaults |  | 40 |  |');
});
