import { describe, expect, it } from 'vitest';
import type { DrillRecord, EarlierDrill } from '../../../../contracts/recovery/drill.ts';
import type { Evidence } from '../../../../contracts/recovery/result.ts';
import { drillReport } from '../../../../workflows/engine/build-report.ts';
import { type JournalState, newJournal } from '../../../../workflows/engine/journal.ts';
import { drillLines } from '../../../../workflows/engine/render/report.ts';

const now = Date.parse('2026-10-05T09:00:00Z');
const contacts = ['Platform on-call: +1 555 0100'];

function record(previous: readonly EarlierDrill[], backup = 'nightly-1'): DrillRecord {
  return {
    ...{ source: 'prod', cluster: 'dr', backup, isolation: [], cleanup: [], previous },
    ...{ declaredAt: null, recoveryTimeSeconds: null, recoveryPointSeconds: null, recoveryPointBasis: null },
  };
}

function evidence(target: string, outcome: Evidence['outcome'] = 'disproved'): Evidence {
  return { claim: 'restored', target, outcome, detail: 'seen', source: 'GET' };
}

function journal(drill: DrillRecord, more: Partial<JournalState>): JournalState {
  return { ...newJournal(now), drill, ...more };
}

describe('a problem of a drill', () => {
  it.each([
    ['bound', 'claims of dr', 'PVCs of dr'],
    ['consistent', 'claim shop/data', 'PVC shop/data'],
  ] as const)('keeps the id that stored reports have for "%s %s"', (claim, stored, current) => {
    const idOf = (target: string) =>
      drillReport({ contacts }, journal(record([]), { evidence: [{ ...evidence(target), claim }] }))?.problems[0]?.id;
    expect(idOf(stored)).toMatch(/^[0-9a-f]{12}$/);
    expect(idOf(current)).toBe(idOf(stored));
  });

  it('is the same in the next one, from another backup and with another count, and open since the first', () => {
    const [first] =
      drillReport({ contacts }, journal(record([]), { evidence: [evidence('12 objects of backup nightly-1')] }))
        ?.problems ?? [];
    expect(first).toMatchObject({ severity: 'high', owner: contacts[0], openSince: '2026-10-05T09:00:00.000Z' });
    const openSince = '2026-07-05T09:00:00.000Z';
    const earlier = { problems: [{ id: first?.id, openSince }] } as unknown as EarlierDrill;
    const later = journal(record([earlier], 'nightly-2'), { evidence: [evidence('13 objects of backup nightly-2')] });
    expect(drillReport({ contacts }, later)?.problems).toMatchObject([{ id: first?.id, openSince }]);
  });

  it('that the drill before did not find is open since now', () => {
    const gap = [{ problems: [] }, { problems: [{ id: 'x', openSince: 'before' }] }] as unknown as EarlierDrill[];
    const found = drillReport({ contacts: [] }, journal(record(gap), { evidence: [evidence('claim a/b', 'unknown')] }));
    expect(found?.problems).toMatchObject([{ severity: 'medium', owner: null, openSince: '2026-10-05T09:00:00.000Z' }]);
  });

  it.each([
    ['claim a/b', 'PVC a/b'],
    ['production is out of reach of a for what came back', 'production is unreachable from a after the restore'],
  ])('keeps its id and its age when an earlier release called it "%s"', (former, current) => {
    const [first] = drillReport({ contacts }, journal(record([]), { evidence: [evidence(former)] }))?.problems ?? [];
    const open = { id: first?.id, openSince: '2026-07-05T09:00:00.000Z' };
    const later = journal(record([{ problems: [open] } as unknown as EarlierDrill]), { evidence: [evidence(current)] });
    expect(drillReport({ contacts }, later)?.problems).toMatchObject([open]);
  });

  it('is also why a drill was refused', () => {
    const result = {
      status: 'refused',
      reason: 'drill-not-isolated',
      message: 'one cluster',
      next: 'another',
    } as const;
    expect(drillReport({ contacts }, journal(record([]), { result }))?.problems).toMatchObject([
      { code: 'drill-not-isolated', message: 'one cluster', next: 'another' },
    ]);
  });

  it('is told apart from another by its target', () => {
    const found = drillReport(
      { contacts },
      journal(record([]), { evidence: [evidence('claim a/b'), evidence('claim a/c')] }),
    );
    expect(new Set(found?.problems.map(({ id }) => id)).size).toBe(2);
  });
});

it('no other recovery has this part of the report', () => {
  expect(drillReport({ contacts }, newJournal(now))).toBeNull();
});

const reported = (more: Partial<JournalState>, drill = record([])) =>
  drillReport({ contacts }, journal(drill, more)) ?? undefined;

it('what is proved is no problem, an unproved claim is one, and a skipped step weighs least', () => {
  const problems = (['claim-unproved', 'step-skipped', 'unavailable'] as const).map((code) => ({
    code,
    target: 'a',
    message: 'seen',
    next: 'look',
  }));
  const earlier = { problems: [{ id: 'another', openSince: 'before' }] } as unknown as EarlierDrill;
  expect(
    reported({ evidence: [evidence('a'), evidence('b', 'proved')], problems }, record([earlier]))?.problems,
  ).toMatchObject([
    { code: 'claim-unproved', openSince: '2026-10-05T09:00:00.000Z' },
    { code: 'step-skipped', severity: 'low' },
    { code: 'unavailable', severity: 'high' },
  ]);
});

it.each([
  ['run 01234567-89ab-7cde-8f01-23456789abcd', 'run fedcba98-7654-4321-a0fe-dcba98765432', 1],
  ['attempt 1', 'attempt 22', 1],
  ['claim db-0', 'claim db-1', 2],
])('%s and %s are %i problems', (one, other, count) => {
  expect(reported({ evidence: [evidence(one), evidence(other)] })?.problems).toHaveLength(count);
});

it('its phases are the steps that ended, in seconds', () => {
  const steps = [3_000, null].map((endedAt) => ({
    id: 'restore',
    title: 'Restore',
    startedAt: 1_000,
    endedAt,
  })) as unknown as JournalState['steps'];
  expect(reported({ steps })?.phases).toEqual([{ id: 'restore', title: 'Restore', seconds: 2 }]);
});

describe('the report in Markdown', () => {
  const startedAt = '2026-10-05T09:00:00Z';
  const rule = expect.stringContaining('---');

  it('compares with eight earlier drills, and has no empty section', () => {
    const earlier = {
      startedAt: '2026-07-05T09:00:00Z',
      status: 'recovered',
      recoveryTimeSeconds: 61.4,
      recoveryPointSeconds: 5,
      problems: [],
    };
    expect(drillLines(reported({}, record(Array(9).fill(earlier))), startedAt)).toEqual([
      '## Comparison with earlier drills',
      '',
      '| Drill | Result | Recovery time | Data loss | Problems |',
      rule,
      '| 2026-10-05 09:00:00 UTC | this drill | not measured | not measured | 0 |',
      ...Array(8).fill('| 2026-07-05 09:00:00 UTC | Passed | 1 min 01 s | 5 s | 0 |'),
      '',
    ]);
  });

  it('begins with the isolation and with what is to be settled', () => {
    const isolation = [{ question: 'other nodes', outcome: 'proved', detail: 'none shared' }] as const;
    const lines = drillLines(reported({ evidence: [evidence('a')] }, { ...record([]), isolation }), startedAt);
    expect(lines.slice(0, 10)).toEqual([
      '## Isolation',
      '',
      '| check | result | details |',
      rule,
      '| other nodes | passed | none shared |',
      '',
      '## Problems to fix before the next drill',
      '',
      expect.stringMatching(/^- \[ \] [0-9a-f]{12} \(high, .*open since 2026-10-05: a: /),
      '',
    ]);
  });
});
