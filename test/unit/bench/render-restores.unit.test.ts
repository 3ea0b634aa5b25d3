import { expect, it } from 'vitest';
import { type Measured, renderRestores } from '../../bench/namespace-restore/render.ts';

const small: Measured = {
  ...{ objects: 2_000, createRate: 500, veleroRate: 40, raisedRate: 80, rate: 400, applyRate: 450 },
  ...{ callsAnObject: 1.05, workerMib: 210, openedBytes: 600 },
  ...{ planSeconds: 1, phaseSeconds: [0.1, 0.5, 2, 0.2], proofSeconds: 1, workerMs: 1, controlPlaneMs: 2 },
};

it('compares a size that Velero did not restore with the rate that it had before', () => {
  const section = renderRestores([small, { ...small, objects: 100_000, veleroRate: null, raisedRate: null }], 1);
  expect(section).toContain('| Objects | 2,000 | 100,000 |');
  expect(section).toContain('| Speedup over Velero | **10.0** | **10.0**\\* |');
  expect(section).toContain('without client rate limits | **5.0** | **5.0**\\* |');
  expect(section).toContain('| API server alone, objects/s | 500 | 500 |');
  expect(section).toContain('| Velero, objects/s | 40 |  |');
});
