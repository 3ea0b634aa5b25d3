import { describe, expect, it } from 'vitest';
import { readPvcHistory } from '../../../../contracts/restore-points/history/read-history.ts';
import { recordRestore } from '../../../../contracts/restore-points/lineage.ts';
import { readLineage, withLineage } from '../../../../contracts/restore-points/lineage-record.ts';
import {
  describePassedOver,
  limitCandidates,
  selectRestorePoints,
} from '../../../../contracts/restore-points/select.ts';

const at = (clock: string) => `2026-01-01T${clock}:00.000Z`;
const point = (volume: string, clock: string, more = {}) => ({
  ...{ id: `${volume}@${clock}`, volume, time: at(clock), backup: null },
  ...more,
});
const abandoned = [{ volume: 'old', after: at('09:00'), until: at('10:00') }];

describe('of one PVC', () => {
  it.each([
    ['the newest', [point('a', '09:00'), point('a', '10:00')], undefined, 'a@10:00', []],
    ['none that was abandoned', [point('old', '09:00'), point('old', '11:00')], undefined, 'old@09:00', ['abandoned']],
    ['what was current at asOf', [point('old', '09:00'), point('old', '09:30')], at('09:45'), 'old@09:30', []],
    [
      'one in the second of asOf',
      [point('a', '09:00', { time: '2026-01-01T09:00:00.9Z' })],
      '2026-01-01 09:00:00 UTC',
      'a@09:00',
      [],
    ],
    [
      'a usable one',
      [point('a', '09:00'), point('a', '10:00', { obstacle: 'archived' })],
      undefined,
      'a@09:00',
      ['unusable'],
    ],
    [
      'a certain one',
      [point('a', '09:00'), point('b', '10:00', { doubt: 'tags' })],
      undefined,
      'a@09:00',
      ['unconfirmed'],
    ],
    ['a dated one', [point('a', '09:00'), point('a', '10:00', { isUndated: true })], undefined, 'a@09:00', []],
  ])('the selector takes %s', (_title, candidates, asOf, id, causes) => {
    const [{ chosen, passedOver }] = selectRestorePoints([{ candidates, abandoned }], { asOf }).choices;
    expect([chosen?.id, passedOver.map(({ cause }) => cause)]).toEqual([id, causes]);
    expect(describePassedOver(passedOver).doubts).toHaveLength(causes.filter((one) => one !== 'abandoned').length);
  });
});

describe("of a pod's PVCs", () => {
  const select = (...lists) => selectRestorePoints(lists.map((candidates) => ({ candidates })));

  it('it takes the newest common round, and names the newer snapshot', () => {
    const { choices, skewMs } = select([point('data', '10:00')], [point('wal', '11:00'), point('wal', '10:00')]);
    expect([choices.map(({ chosen }) => chosen?.id), skewMs]).toEqual([['data@10:00', 'wal@10:00'], 0]);
    expect(describePassedOver(choices[1].passedOver).doubts).toEqual([expect.stringContaining('wal@11:00')]);
  });

  it('it reports that there is no round', () => {
    expect(select([point('data', '10:00')], [point('wal', '11:00')]).skewMs).toBeNull();
  });
});

describe('lineage', () => {
  it("is inferred from EC2 for an earlier release's restore", () => {
    const current = { id: 'new', boundAt: at('10:00'), createdAt: at('10:00'), sourceSnapshotId: 'old@09:00' };
    const points = [point('old', '09:00'), point('old', '11:00'), point('unknown', '12:00')];
    expect(readPvcHistory({ onObjects: [], current, listPoints: () => points })).toMatchObject({
      abandoned,
      presumed: [{ volume: 'unknown' }],
    });
  });

  it('makes abandoned data current again when it is restored', () => {
    expect(recordRestore(abandoned, point('old', '09:30'), ['new'], at('12:00')).abandoned).toEqual([
      { volume: 'old', after: at('09:30'), until: at('10:00') },
      { volume: 'new', after: at('09:30'), until: at('12:00') },
    ]);
  });

  it('does not abandon the volume of a saved PV that an operator has applied again', () => {
    const pv = { metadata: { name: 'pv' }, spec: { csi: { volumeHandle: 'old' } } };
    const saved = withLineage(pv, recordRestore([], point('old', '09:00'), ['old'], at('10:00')));
    expect(readLineage([saved]).lineage).toMatchObject({ abandoned: [], restoredFrom: null });
  });
});

it('keeps a requested point and the usable ones among many that were abandoned', () => {
  const candidates = Array.from({ length: 99 }, (_, hour) => ({
    id: `${hour}`,
    volume: 'v',
    backup: null,
    time: new Date(hour * 3_600_000).toISOString(),
  }));
  const abandoned = [{ volume: 'v', after: candidates[1].time, until: candidates[98].time }];
  const kept = limitCandidates({ candidates, abandoned }, {}, new Set(['7']));
  expect(kept.map(({ id }) => id)).toEqual(['98', '97', '96', '7', '1', '0']);
});
