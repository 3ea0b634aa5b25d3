import { describe, expect, it } from 'vitest';
import { plain } from '../../../../client/cli/render/format.ts';
import { renderBriefPlan, renderPlan } from '../../../../client/cli/render/plan.ts';
import { listUnplannedSteps } from '../../../../contracts/recovery/earlier-releases.ts';
import type { Plan, PlanStep } from '../../../../contracts/recovery/plan.ts';
import {
  type PlanSource,
  type SummaryEntry,
  type SummaryTopic,
  summarizePlan,
  summaryLabels,
} from '../../../../contracts/recovery/plan-summary.ts';
import { planSummary } from '../../../../server/console/pages/recovery-plan.ts';
import { approvalNotice } from '../../../../workflows/engine/notifications/announcements.ts';
import { planOfLayer } from '../../../../workflows/scenarios/cluster-recovery/steps.ts';
import {
  listStoredReports,
  planLostControlPlane,
  planLostNodesAndVolumes,
  planNodeReplacement,
  planZoneEvacuation,
} from '../../../worlds/real-plans.ts';

const reports = listStoredReports();
const getReport = (slug: string) => reports.find((report) => report.slug === slug) ?? expect.unreachable(slug);
const getPlan = (slug: string) => ({ ...(getReport(slug).plan as Plan), scenario: slug });

function summarize(plan: Plan, source?: PlanSource): Record<SummaryTopic, SummaryEntry> {
  return Object.fromEntries(summarizePlan(plan, source).map((entry) => [entry.topic, entry])) as never;
}

const step = (id: string, over: Partial<PlanStep> = {}): PlanStep => ({
  ...{ id, title: id, target: 'shop', effect: 'create', undo: null, expectedSeconds: 60, pointOfNoReturn: null },
  ...over,
});

describe('a cluster recovery', () => {
  const pvcs = Array.from({ length: 40 }, (_, index) => `data-${index}`);
  const large = planLostNodesAndVolumes(planNodeReplacement(30), getPlan('volume-rebind'), pvcs);

  it('with layers that are not planned yet has unknown loss, downtime, deletions and rollback', () => {
    const plan = planLostControlPlane(getPlan('etcd-restore'));
    const { dataLoss, downtime, deletions, irreversible } = summarize(plan);
    for (const entry of [dataLoss, downtime, deletions, irreversible])
      expect(entry).toMatchObject({ state: 'unknown', text: expect.stringMatching(/^Unknown/) });
    expect(deletions.text).toMatch(/terminate instances.*nodes, PVCs/);
    expect(irreversible.items.join()).toContain('Start the API servers');
    expect(listUnplannedSteps(plan)).toEqual(['nodes', 'data', 'applications']);
  });

  it('lists every deletion of its child recoveries, the irreversible ones first', () => {
    const { state, text, items } = summarize(large).deletions;
    expect(state).toBe('known');
    expect(text).toMatch(/^Terminate the instances.*PersistentVolume.*and \d+ more$/);
    for (const pvc of pvcs) expect(items.some((item) => item.endsWith(`-${pvc}`))).toBe(true);
  });

  it('has the same six answers in the same order in the console, the CLI and a notification', () => {
    const inOrder = new RegExp(Object.values(summaryLabels).join('.*'), 'is');
    const { lines } = approvalNotice('cluster-recovery/prod', large, 60);
    expect(planSummary(large, {}).text).toMatch(inOrder);
    expect(renderPlan(large, plain).join('\n')).toMatch(inOrder);
    expect(lines.slice(0, 6).map((line) => line.split(':')[0])).toEqual(Object.values(summaryLabels));
    expect(lines[4]).toMatch(/(\d+ more|\d+ items in the plan\))$/);
  });

  it('does not report "nothing" for a layer whose child recovery did not list its consequences', () => {
    const part = { slug: 'node-replacement', rank: 0, input: { cluster: 'prod' } } as const;
    const plan = planOfLayer('nodes', [{ part, foreseen: { kind: 'planned', plan: planNodeReplacement(1) } }]);
    expect(summarize(plan, { slug: 'cluster-recovery' }).deletions.state).toBe('unknown');
  });
});

describe('a plan that an earlier release stored', () => {
  it.each([
    ['cluster-recovery', 'unknown', 'unknown', 'unknown'],
    ['volume-rebind', 'known', 'known', 'known'],
    ['node-replacement', 'known', 'known', 'known'],
    ['etcd-restore', 'known', 'none', 'known'],
    ['namespace-restore', 'known', 'none', 'known'],
    ['etcd-backup', 'none', 'known', 'known'],
    ['consistency-check', 'none', 'none', 'none'],
  ])('of %s has downtime %s, deletions %s, irreversible %s', (slug, ...states) => {
    const report = getReport(slug);
    const { downtime, deletions, irreversible } = summarize(report.plan as Plan, report);
    expect([downtime.state, deletions.state, irreversible.state]).toEqual(states);
  });

  it('takes the problem from the timeline, and says so if there is none', () => {
    const report = getReport('volume-rebind');
    expect(summarize(report.plan as Plan, report).problem.text).toMatch(/vol-0/);
    expect(summarize(report.plan as Plan).problem.state).toBe('unknown');
  });
});

it.each([
  ['etcd-restore', 'restore-first-1'],
  ['recovery-drill', 'recover-node'],
])('the deletions of %s are unknown if step %s starts a child recovery', (slug, id) => {
  const { deletions, irreversible } = summarize({ ...getPlan(slug), steps: [step(id)] });
  expect([deletions.state, irreversible.state]).toEqual(['unknown', 'unknown']);
});

it('a drill loses no data, and names its cleanup as a deletion', () => {
  const { dataLoss, deletions } = summarize(getPlan('recovery-drill'));
  expect(dataLoss.state).toBe('none');
  expect(deletions.text).toMatch(/namespaces and volumes/);
});

it('force-deleted pods cannot be rolled back, although their step has a rollback', () => {
  const steps = [step('fence-unreplaced', { effect: 'delete', undo: 'Remove the out-of-service taint' })];
  expect(summarize({ ...getPlan('node-replacement'), steps }).irreversible.state).toBe('known');
});

it('a zone evacuation names the outage, the replaced PVs and its point of no return', () => {
  const { problem, dataLoss, deletions, irreversible } = summarize(planZoneEvacuation(['data-0']));
  expect(problem.text).toContain('us-east-1a is impaired');
  expect(dataLoss.text).toMatch(/^40 min/);
  expect(deletions.text).toMatch(/Force-delete the old pods.*recreate the PVs/);
  expect(irreversible.text).toContain('writes to the recovered volume');
});

describe('a namespace restore', () => {
  const plan = (counts: string, more = {}) => ({
    ...getPlan('namespace-restore'),
    ...{ summary: `Restore backup b into prod: ${counts}`, recoveryPoint: { seconds: 600, basis: 'b' }, ...more },
  });

  it('words its facts without zero counts', () => {
    const objects = { create: 10, update: 0, recreate: 2 };
    const outline = {
      kind: 'restore',
      cause: 'rollback',
      pvcs: ['shop/data'],
      source: { kind: 'backup', name: 'b' },
      dataAt: '2026-01-01T12:00:00Z',
      restarts: [],
      objects,
    };
    const { problem, action, dataLoss } = summarize(plan('', { outline, problem: 'a rollback' }));
    expect([problem.text, action.text, dataLoss.text]).toEqual([
      'The data of PVC shop/data is to be replaced',
      'Restore backup b (create 10 objects, delete and recreate 2 objects)',
      '10 min: all writes since 2026-01-01 12:00:00 UTC',
    ]);
  });

  it('shows a deletion that has no short form, in its own words', () => {
    const step = {
      id: 'remove-pruned',
      title: 'Delete the newer objects',
      target: '3 objects',
      effect: 'delete',
      undo: null,
      pointOfNoReturn: null,
    };
    const pruning = plan('', { steps: [step], deletingSteps: ['replace-pvc', step.id] });
    expect(renderBriefPlan(pruning, plain, {}, 100)).toContain('  Deletes    Delete the newer objects: 3 objects');
  });

  it('fits a screen by counting warnings, but never hides a loss or the reason for the approval', () => {
    const warnings = ['9 objects to create: many', ...Array.from({ length: 40 }, (_, index) => `warning ${index}`)];
    const recoveryPoint = { seconds: 1, basis: 'b', losses: ['a table'] };
    const long = plan('', { warnings, routineWarnings: [0], recoveryPoint, approvalBecause: 'it is risky' });
    const lines = renderBriefPlan(long, plain, {}, 100, 27);
    expect(lines).toHaveLength(27);
    expect(lines.at(-1)).toMatch(/^! Answer `details` for \d+ more warnings$/);
    expect(renderBriefPlan(long, plain, {}, 100, 3).join('\n')).toMatch(/it is risky\n.*Loses: a table\n.*40 more/);
  });
});
