import { expect, it } from 'vitest';
import { createPagerDutyEvents, renderNotice } from '../../../../../activities/notifications/messages.ts';
import { listDesiredSchedules } from '../../../../../client/schedules/desired-schedules.ts';
import { parseInventory } from '../../../../../config/load.ts';
import type { EarlierDrill } from '../../../../../contracts/recovery/drill.ts';
import type { TargetReadiness } from '../../../../../workflows/services/readiness/contract.ts';
import {
  drillFinding,
  failedCheckFinding,
  incidentOf,
  readinessFinding,
  resolvedFinding,
} from '../../../../../workflows/services/readiness-alerts/findings.ts';

const now = Date.parse('2026-12-24T00:00:00Z');
const drills = (...held: (readonly [status: string, startedAt: string])[]) => ({
  drills: held.map(([status, startedAt]) => ({ status, startedAt }) as EarlierDrill),
  skipped: [],
});

it.each([
  ['one of last month', drills(['recovered', '2026-11-24T00:00:00Z']), null],
  ['one that found problems', drills(['failed', '2026-12-23T00:00:00Z'], ['partial', '2026-11-24T00:00:00Z']), null],
  ['none but of last summer', drills(['recovered', '2026-08-01T00:00:00Z']), /2026-08-01\.$/],
  [
    'none that took place',
    drills(['refused', '2026-12-23T00:00:00Z'], ['failed', '2026-12-23T00:00:00Z']),
    /No drill report/,
  ],
  ['no answer', null, /cannot be read/],
])('after %s a drill is overdue: %s', (_what, earlier, expected) => {
  const found = drillFinding('prod', earlier, now);
  if (expected === null) expect(found).toBeNull();
  else expect(found?.lines[0]).toMatch(expected);
});

const target = (name: string, recoverable: TargetReadiness['recoverable']) =>
  ({ kind: 'namespace', name, recoverable }) as const;

it('what cannot be recovered is named, and called the same in whatever order it is found', () => {
  const find = (...targets: object[]) => readinessFinding({ cluster: 'prod', reasons: [], targets } as never);
  expect(find(target('a', 'yes'), target('b', 'partly'))).toBeNull();
  const both = [target('a', 'no'), target('b', 'unknown')];
  expect(find(...both)?.title).toBe('prod is not recoverable: namespace a, namespace b');
  expect(find(...both.toReversed())).toEqual(find(...both));
});

it('triggers a PagerDuty alert that links to the readiness page, and resolves it when the cluster is ready', () => {
  const events = [drillFinding('prod', null, now), resolvedFinding('prod')].flatMap((finding) => {
    const recovery = incidentOf('prod');
    if (finding === null) throw new Error('a drill is overdue');
    const notice = { id: 'n', at: '2026-12-24T00:00:00Z', recovery, result: null, ...finding };
    return createPagerDutyEvents(
      'k',
      notice,
      renderNotice(notice, 'https://rekindle.example.com/'),
      finding.urgent ? [] : ['n'],
    );
  });
  const incident = { dedup_key: 'rekindle/n' };
  expect(events).toMatchObject([
    { ...incident, event_action: 'trigger', client_url: 'https://rekindle.example.com/readiness' },
    { ...incident, event_action: 'resolve' },
    {
      dedup_key: expect.stringMatching(/^rekindle\/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/),
      event_action: 'resolve',
    },
  ]);
  expect(incidentOf('dr').recoveryId).not.toBe(incidentOf('prod').recoveryId);
});

it('the schedule knows where drills take place', () => {
  const wanted = (schedules: string) =>
    listDesiredSchedules(
      parseInventory(
        `{version: 1, approval: {default: automatic}, clusters: {dr: {kind: eks, context: d, region: us-east-1, buckets: {artefacts: abc}}, prod: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}, schedules: ${schedules}}}}`,
        'rekindle.yaml',
      ),
    ).find(({ id }) => id === 'readiness/prod')?.options.action.args;
  expect(wanted('{readiness: {every: 1d}}')).toEqual([{ cluster: 'prod', drillCluster: null }]);
  const drill = 'recovery-drill: {every: 90d, input: {drillCluster: dr, backup: latest}}';
  expect(wanted(`{readiness: {every: 1d}, ${drill}}`)).toEqual([{ cluster: 'prod', drillCluster: 'dr' }]);
  expect(() => wanted('{readiness: {every: 1d, input: {dryRun: true}}}')).toThrow('readiness.input');
});

it('a notice is urgent, bounded, and gives only the reasons that stop a recovery', () => {
  const names = [...'abcdefg'];
  const reason = {
    question: 'recoverable',
    readiness: 'not-ready',
    targets: names,
    detail: 'no backup',
    next: 'Take one.',
  };
  const others = [{ question: 'in-time' }, { readiness: 'at-risk' }].map((change) => ({
    ...reason,
    detail: 'late',
    ...change,
  }));
  const find = (count: number) =>
    readinessFinding({
      cluster: 'prod',
      targets: names.slice(0, count).map((name) => target(name, 'no')),
      reasons: [...others, ...Array(11).fill(reason)],
    } as never);
  expect(find(7)).toMatchObject({
    urgent: true,
    title: expect.stringMatching(/namespace e and 2 more$/),
    lines: Array(10).fill('a, b, c, d, e: no backup. Take one.'),
  });
  expect(find(5)?.title).toMatch(/namespace e$/);
});

it('a cluster that nobody could look at is urgent too', () => {
  const failure = { code: 'unavailable', message: 'no answer', next: 'Check the API.' } as Parameters<
    typeof failedCheckFinding
  >[1];
  expect(failedCheckFinding('prod', failure)).toMatchObject({
    urgent: true,
    lines: ['unavailable: no answer', 'Check the API.'],
  });
});
