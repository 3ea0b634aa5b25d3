/** What people read of a recovery: the page in the Temporal UI while it runs, and the report afterwards. */
import { describe, expect, it } from 'vitest';
import type { RecoveryResult } from '../../../../../contracts/recovery/result.ts';
import { renderDetails } from '../../../../../workflows/engine/render/details.ts';
import { renderReport } from '../../../../../workflows/engine/render/report.ts';
import { progressOf, stepOf } from '../../../client/progress-of.ts';
import { reportOf } from '../../../client/reports/html/report-of.ts';
import { pageOf } from './markdown-blocks.ts';

const problem = { code: 'not-yet', target: 'pod db-0', message: 'not Ready', next: 'Look at it.' };

describe('the report', () => {
  const page = pageOf(renderReport(reportOf()));
  const [facts = [], evidence = [], steps = []] = page.tables;

  it('has every part that there is something for, under its own heading', () => {
    expect(page.headings).toEqual([
      'volume-rebind: claim production/data-db-0',
      ...[
        'Problems',
        'Evidence',
        'Steps',
        'Not rolled back',
        'Changes that the plan discards',
        'Warnings',
        'Details of the plan',
      ],
      ...['Preconditions', 'Decisions', 'Timeline', 'Post-mortem'],
    ]);
    expect(page.texts).toEqual([expect.stringContaining('1 problem.')]);
    expect(page.lists).toHaveLength(9);
  });

  it('tells who asked for what, when, and how long it took against what was promised', () => {
    expect(Object.fromEntries(facts.map(({ field, value }) => [field, value]))).toEqual({
      cluster: 'prod',
      workflow: 'volume-rebind/prod/production/data-db-0',
      'recovery id': '11111111-2222-4333-8444-555555555555',
      'requested by': 'jo',
      reason: 'alert KubePersistentVolumeErrors',
      incident: 'INC-42',
      started: '2026-03-04 02:58:00 UTC',
      ended: '2026-03-04 03:01:52 UTC',
      'Recovery time (RTO)': expect.stringMatching(/^3 min 50 s.*15 min.*2 min 30 s/),
      'Data loss (RPO)': expect.stringMatching(/45 min.*30 min; target missed.*snapshot/),
      plan: '4f2a90c1d7e6b35508aa',
    });
  });

  it('has each claim with its evidence, and each step with its undo', () => {
    expect(evidence[1]).toEqual({
      check: 'ready',
      target: 'pod production/db-0',
      result: 'failed',
      details: 'not Ready',
      source: 'GET pods',
    });
    expect(steps[0]).toEqual({
      step: 'Stop the workload',
      target: 'StatefulSet production/db',
      effect: 'change',
      state: 'done',
      detail: '1 pod ended',
      rollback: 'scale it back to 1',
    });
    expect(steps[2]).toMatchObject({ rollback: 'none' });
  });

  it('gives the time of day and the person of each decision', () => {
    expect(renderReport(reportOf())).toMatch(/## Decisions\n\n- 02:59:04 sam: Approved/);
    expect(renderReport(reportOf())).toMatch(/- 02:58:04 Plan/);
  });

  it('of a run that came to nothing says so, and has no empty parts', () => {
    const empty = { steps: [], evidence: [], problems: [], timeline: [], decisions: [], left: [], contacts: [] };
    const unknown = { requestedBy: null, reason: null, incident: null, endedAt: null, plan: null, target: '' };
    const times = { ...reportOf().times, recoveryTimeSeconds: null, recoveryPointBasis: null };
    const markdown = renderReport(reportOf({ ...empty, ...unknown, times, result: null }));
    const { headings, tables, lists } = pageOf(markdown);
    expect(headings).toEqual(['volume-rebind: prod', 'Post-mortem']);
    const values = Object.fromEntries((tables[0] ?? []).map(({ field, value }) => [field, value]));
    expect(values).toMatchObject({ 'requested by': 'unknown', ended: 'running', plan: 'none', reason: '' });
    expect([values.incident, values['Recovery time (RTO)'], values['Data loss (RPO)']]).toEqual([
      '',
      expect.stringMatching(/^unknown/),
      expect.stringContaining('no plan'),
    ]);
    const postMortem = lists[0]?.join('\n') ?? '';
    expect(postMortem).toMatch(
      /cluster prod.*ended\*\*: to be filled.*none in the inventory.*Actions\*\*: to be filled/s,
    );
  });

  it('of a finished one has its end, its actions and whom to inform in the post-mortem', () => {
    const postMortem = page.lists.at(-1)?.join('\n');
    expect(postMortem).toMatch(/claim production\/data-db-0.*03:01:52.*sre@example\.com.*\[ \] database/s);
    expect(postMortem).not.toContain('Actions**: to be filled');
    const times = { ...reportOf().times, recoveryTimeSeconds: 12.345 };
    expect(renderReport(reportOf({ times, undone: ['the volume'] }))).toMatch(
      /\| 12 s.*## Rolled back\n\n- the volume/s,
    );
  });
});

describe('how it ended', () => {
  const next = 'Go on.';
  it.each<[RecoveryResult | null, RegExp]>([
    [null, /^\*\*executing\*\*, started 1970-01-01 00:00:00 UTC$/],
    [{ status: 'recovered', summary: 'all is back' }, /^\*\*Recovered\.\*\* all is back$/],
    [{ status: 'planned', planHash: 'h', summary: 'it can' }, /nothing changed\.\*\* it can$/],
    [
      { status: 'nothing-to-do', reason: 'etcd-healthy', message: 'all agree', next },
      /etcd-healthy\.\*\* all agree\. Go/,
    ],
    [
      { status: 'refused', reason: 'no-snapshot', message: 'there is none!', next },
      /no-snapshot\.\*\* there is none! Go/,
    ],
    [{ status: 'partial', problems: [problem, problem] }, /2 problem/],
    [
      { status: 'cancelled', reason: 'by jo', undone: ['a'], left: [] },
      /by jo\. Changes rolled back: 1; left in place: 0/,
    ],
  ])('is one sentence: %j', (result, sentence) => {
    expect(pageOf(renderDetails(progressOf({ result }))).texts).toEqual([expect.stringMatching(sentence)]);
  });
});

describe('the page of a recovery that runs', () => {
  it('shows its steps with a mark each, and what was proved', () => {
    const states = ['pending', 'running', 'done', 'skipped', 'failed', 'undone', 'left'] as const;
    const steps = states.map((state) => stepOf(state, { state, detail: `is ${state}` }));
    const evidence = [
      { claim: 'bound', target: 'claim a/b', outcome: 'proved', detail: 'Bound', source: 'GET claims' } as const,
    ];
    const { headings, tables, texts, lists, code } = pageOf(renderDetails(progressOf({ steps, evidence })));
    const [shown = [], proved = []] = tables;
    expect(shown.map(({ state }) => state?.replace(/^\S\u00a0/, ''))).toEqual([
      ...states.slice(0, 5),
      'rolled back',
      'not rolled back',
    ]);
    expect(new Set(shown.map(({ state }) => state?.[0])).size).toBe(states.length);
    expect(shown[0]).toMatchObject({ step: 'Pending', target: 'claim a/b', detail: 'is pending' });
    expect(proved).toEqual([{ result: 'passed', check: 'bound', target: 'claim a/b', details: 'Bound' }]);
    expect([headings, texts.length, lists, code]).toEqual([['volume-rebind: claim a/b'], 1, [], []]);
  });

  it('is called after its cluster before its target is known, and tells what it looks at', () => {
    const timeline = [{ at: 0, what: 'Reading the cluster', actor: null }];
    const { headings, texts, tables } = pageOf(renderDetails(progressOf({ target: '', phase: 'assessing', timeline })));
    expect(headings).toEqual(['volume-rebind: prod']);
    expect(texts).toEqual([expect.stringMatching(/assessing.*: Reading the cluster$/)]);
    expect(tables).toEqual([]);
    expect(renderDetails(progressOf({ timeline }))).not.toContain('Reading');
  });

  it('says how a pause ends, and how a parked step goes on', () => {
    expect(pageOf(renderDetails(progressOf({ standstill: 'paused' }))).texts).toEqual([
      expect.stringContaining('paused'),
      expect.stringContaining('rekindle resume volume-rebind/prod/a/b'),
    ]);
    expect(renderDetails(progressOf({}))).not.toContain('resume');
    const operatorRequest = {
      ...problem,
      stepId: 'bind',
      title: 'Bind',
      since: 0,
      allowed: ['retry', 'abort'] as const,
    };
    const { texts, lists, code } = pageOf(renderDetails(progressOf({ standstill: 'needs-operator', operatorRequest })));
    expect(texts.slice(1, 3)).toEqual([expect.stringContaining('Bind** failed'), 'Look at it.']);
    expect(lists).toEqual([['retry', 'abort'].map((word) => `- \`rekindle decide volume-rebind/prod/a/b ${word}\``)]);
    expect(JSON.parse(code[0] ?? '')).toMatchObject({
      decision: 'retry',
      stepId: 'bind',
      singleUse: { message: 'decide' },
    });
  });

  it('shows a plan in whole, and asks for nothing that is not awaited', () => {
    const { plan } = reportOf();
    const waiting = pageOf(renderDetails(progressOf({ plan, standstill: 'awaiting-approval' })));
    expect(waiting.code[0]).toBe('rekindle approve volume-rebind/prod/a/b --plan 4f2a90c1d7e6b35508aa');
    expect(JSON.parse(waiting.code[1] ?? '')).toMatchObject({ actor: 'YOUR_NAME', decision: 'approve' });
    expect(waiting.lists.map((list) => list.length)).toEqual([1, 1, 3]);
    const running = pageOf(renderDetails(progressOf({ plan })));
    expect([running.code, running.texts.length]).toEqual([[], 11]);
  });
});
