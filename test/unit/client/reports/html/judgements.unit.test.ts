import { describe, expect, it } from 'vitest';
import { shares } from '../../../../../client/reports/html/index-page.ts';
import { style } from '../../../../../client/reports/html/page.ts';
import { barsOf, gantt, listAxisTicks } from '../../../../../client/reports/html/timeline.ts';
import { compareWithTargets } from '../../../../../contracts/recovery/report-view.ts';
import { reportOf } from './report-of.ts';
import { elementsOf } from './structure.ts';

describe('recovery time against its target', () => {
  const recovered = { status: 'recovered', summary: '' } as const;
  it.each([
    ['within', recovered, 100, 900, 'within the target'],
    ['at the limit', recovered, 900, 900, 'within the target'],
    ['over it', recovered, 901, 900, 'target missed'],
    ['not measured', recovered, null, 900, 'unknown'],
    ['without a target', recovered, 100, null, 'no target set'],
    ['quick, but not recovered in full', { status: 'partial', problems: [] }, 100, 900, 'not verified'],
    ['late, and not recovered in full', { status: 'partial', problems: [] }, 901, 900, 'target missed'],
    ['broken off', null, 100, 900, 'not verified'],
  ] as const)('%s', (_case, result, measured, target, word) => {
    const times = { ...reportOf().times, recoveryTimeSeconds: measured, recoveryTimeTargetSeconds: target };
    expect(compareWithTargets(reportOf({ result, times }))[0]?.verdict.word).toBe(word);
  });
});

describe('the picture of a timeline', () => {
  it('shows the wait for an approval apart from the work', () => {
    const bars = barsOf(reportOf()).map(({ name, kind, from, to }) => [name, kind, (to - from) / 1000]);
    expect(bars).toEqual([
      ['Assessment and planning', 'work', 4],
      ['Waiting for approval', 'wait', 60],
      ['Stop the workload', 'work', 15],
      ['Create the volume', 'work', 70],
      ['Bind the claim', 'work', 50],
      ['Clean-up and verification', 'work', 30],
    ]);
  });

  it('goes on to the last thing that is known while a recovery runs', () => {
    const [first, ...rest] = reportOf().steps;
    const steps = first === undefined ? [] : [{ ...first, state: 'running' as const, endedAt: null }];
    expect(rest).toHaveLength(2);
    const bars = barsOf(
      reportOf({ endedAt: null, result: null, steps, times: { ...reportOf().times, recoveryTimeSeconds: null } }),
    );
    expect(bars.at(-1)).toMatchObject({ name: 'Stop the workload (running)', to: reportOf().timeline.at(-1)?.at });
  });

  it('has a title and a description, and stays within its frame', () => {
    const picture = gantt('a <title>', [
      { name: 'x'.repeat(200), from: 0, to: 0, kind: 'work' },
      { name: 'long', from: 0, to: 86_400_000 * 40, kind: 'bad' },
    ]).text;
    const elements = elementsOf(picture);
    expect(elements[0]?.attributes).toContain('role="img" aria-labelledby="gantt-title gantt-desc"');
    expect(picture).toContain('<title id="gantt-title">a &lt;title&gt;</title>');
    for (const [, percent] of picture.matchAll(/"([\d.]+)%"/g)) expect(Number(percent)).toBeLessThanOrEqual(100);
    expect(picture).not.toContain('x'.repeat(60));
  });

  it.each([1, 7, 59, 230, 3600, 90_000, 86_400 * 40])('has between 1 and 5 marks over %d s', (seconds) => {
    expect(listAxisTicks(seconds).length).toBeGreaterThanOrEqual(1);
    expect(listAxisTicks(seconds).length).toBeLessThanOrEqual(5);
  });
});

describe('success by scenario', () => {
  it('counts what set out to recover: a run that broke off is none, and a plan or a healthy cluster says nothing', () => {
    const run = (scenario: string, result: string | null, status = 'completed') => ({ scenario, result, status });
    const runs = [
      run('volume-rebind', 'recovered'),
      run('volume-rebind', 'partial'),
      run('volume-rebind', 'planned'),
      run('volume-rebind', null, 'running'),
      run('etcd-restore', null, 'terminated'),
      run('etcd-backup', 'nothing-to-do'),
    ];
    expect(shares(runs)).toEqual([
      { scenario: 'etcd-restore', recovered: 0, of: 1 },
      { scenario: 'volume-rebind', recovered: 1, of: 2 },
    ]);
  });
});

describe('colours', () => {
  const schemes = [...style.text.matchAll(/:root \{([^}]*)\}/g)].map(([, rules = '']) =>
    Object.fromEntries([...rules.matchAll(/--([a-z-]+): (#[0-9a-f]+)/g)].map(([, name, value]) => [name, value])),
  );

  it('are readable on both grounds, in light, dark and print', () => {
    expect(schemes).toHaveLength(3);
    for (const scheme of schemes) {
      for (const text of ['text', 'quiet', 'link', 'good', 'bad', 'warn', 'plain']) {
        for (const ground of ['ground', 'card']) {
          const contrast = contrastOf(scheme[text] ?? '', scheme[ground] ?? '');
          expect(contrast, `${text} on ${ground}: ${scheme[text]}`).toBeGreaterThanOrEqual(4.5);
        }
      }
    }
  });
});

/** WCAG 2.2, contrast ratio of `#rgb` or `#rrggbb`. */
function contrastOf(one: string, other: string): number {
  const [low = 0, high = 0] = [luminance(one), luminance(other)].sort((left, right) => left - right);
  return (high + 0.05) / (low + 0.05);
}

function luminance(colour: string): number {
  const digits = colour.length === 4 ? colour.replaceAll(/[0-9a-f]/g, '$&$&') : colour;
  const [red = 0, green = 0, blue = 0] = [1, 3, 5].map((at) => {
    const part = Number.parseInt(digits.slice(at, at + 2), 16) / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
