import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { readDrill } from '../../../../activities/drills/earlier-drills.ts';
import { toProbeAnswer } from '../../../../activities/drills/probe.ts';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import { withReportHmac } from '../../../../config/keys/report-hmac.ts';

const ring = new KeyRing([{ id: 'k', bytes: randomBytes(32) }]);
const report = {
  ...{ recoveryId: 'one', startedAt: '2026-07-05T09:00:00.000Z', dryRun: false, result: { status: 'recovered' } },
  drill: {
    ...{ source: 'prod', cluster: 'dr', recoveryTimeSeconds: 61.5, recoveryPointSeconds: 3_600 },
    ...{ phases: [{ id: 'restore-1', title: 'Restore', seconds: 20 }], problems: [] },
  },
};
const stored = (value: object) => withReportHmac(ring, JSON.stringify(value));

describe('the stored report of an earlier drill', () => {
  it('is believed with its code', () => {
    expect(readDrill(ring, stored(report))).toMatchObject({ cluster: 'dr', drill: { status: 'recovered' } });
  });

  it('is no drill where it was only planned', () => {
    expect(readDrill(ring, stored({ ...report, dryRun: true }))).toMatchObject({ drill: null });
  });

  it.each([
    ['altered', stored(report).replace('61.5', '1.5')],
    ['without its code', JSON.stringify(report)],
  ])('is passed over with the reason when it is %s', (_what, text) => {
    expect(readDrill(ring, text)).toEqual(expect.any(String));
  });

  it('counts without keys, which could tell nothing', () => {
    expect(readDrill(null, JSON.stringify(report))).toMatchObject({ drill: { recoveryId: 'one' } });
  });
});

it('what a pod printed is read by endpoint, and silence is unknown', () => {
  const lines = new Map([
    ['10.0.0.1:6443', '0'],
    ['prod:6443', '1'],
    ['pay:443', '9'],
  ]);
  expect(toProbeAnswer({ pod: 'a/b', lines }, false, ['prod:6443', 'pay:443', 'db:5432'])).toEqual({
    from: 'pod a/b',
    control: 'open',
    endpoints: [
      { endpoint: 'prod:6443', outcome: 'closed' },
      { endpoint: 'pay:443', outcome: 'unknown' },
      { endpoint: 'db:5432', outcome: 'unknown' },
    ],
  });
  expect(toProbeAnswer(null, false, ['prod:6443'])).toMatchObject({ from: null, control: 'unknown' });
  expect(toProbeAnswer({ pod: 'a/b', lines }, true, ['prod:6443'])).toMatchObject({ control: 'unknown' });
});
