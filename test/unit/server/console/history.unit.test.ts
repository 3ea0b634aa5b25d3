import { expect, it, vi } from 'vitest';
import { HistoryWorld, reportAt } from '../../client/reports/history-world.ts';
import { browserOf } from '../api/browser-of.ts';
import { day, fleetOf, hour, minute, runOf } from './fleet.ts';

async function historyOf(over: Parameters<typeof browserOf>[0]) {
  const { open, logIn } = browserOf(over);
  await logIn('viewer');
  const rows = async (query: string) =>
    [...(await open(`/history?${query}`)).body.matchAll(/rowheader"><a [^>]+>([^<]+)/g)].map(([, title]) => title);
  return { open, rows };
}

it('filters by cluster, scenario, result and date, and hides child recoveries unless asked', async () => {
  const { rows } = await historyOf(
    fleetOf(2, [
      runOf('etcd-restore/prod-eu', hour, { result: 'partial' }),
      runOf('node-replacement/prod-eu', hour, { parentWorkflowId: 'cluster-recovery/prod-eu' }),
      runOf('config-backup/prod', 0, { startedAt: new Date('2020-03-14T23:59:59Z') }),
      runOf('etcd-backup/prod', 0, { startedAt: new Date('2020-03-15T00:00:00Z') }),
    ]),
  );
  expect((await rows('cluster=prod-eu&scenario=&result=')).sort()).toEqual([
    'cluster-backup: policy default',
    'etcd-restore: prod-eu',
    'recovery-drill: prod-eu',
  ]);
  expect(await rows('result=failed')).toEqual(['etcd-restore: prod-eu']);
  expect(await rows('scenario=node-replacement')).toEqual([]);
  expect(await rows('scenario=node-replacement&children=yes')).toEqual(['node-replacement: prod-eu']);
  expect(await rows('from=2020-03-14&to=2020-03-14')).toEqual(['config-backup: prod']);
});

it('finds an old failure and the drills behind a thousand backups, and pages through the rest', async () => {
  const backups = Array.from({ length: 1_000 }, (_, index) =>
    runOf('etcd-backup/prod', (index + 2) * minute, { target: `n${index}` }),
  );
  const { rows, open } = await historyOf(
    fleetOf(1, [...backups, runOf('etcd-restore/prod', 400 * day, { result: 'partial' })]),
  );
  expect(await rows('result=partial')).toEqual(['etcd-restore: prod']);
  expect((await open('/history')).body).toMatch(
    /Recovery time \(RTO\): 6 of 8 within the target of 30.min.*Data loss \(RPO\): 8 of 8/s,
  );
  expect((await rows('scenario=etcd-backup&page=5'))[0]).toBe('etcd-backup: n100');
});

it('filters runs that only the bucket has', async () => {
  const world = new HistoryWorld();
  for (const date of ['2026-01-05', '2026-04-05', '2026-07-05']) await world.store(reportAt(date, { target: date }));
  const { rows } = await historyOf({ recoveries: world.temporal(), store: world.reportStore() });
  expect(await rows('from=2026-02-01&to=2026-04-05&result=recovered')).toEqual([expect.stringContaining('2026-04-05')]);
});

it.each([
  'cluster=prod" OR RekindleCluster != "x',
  'scenario=<script>',
  'result=x',
  'from=2026-02-30',
  'to=9999-12-31',
  'from=2026-02-02&to=2026-02-01',
  'cluster=prod&cluster=prod',
  'page=0',
])('rejects %s without querying Temporal', async (query) => {
  const list = vi.fn();
  const { statusCode, body } = await (await historyOf({ recoveries: { list } })).open(`/history?${encodeURI(query)}`);
  expect(statusCode).toBe(400);
  expect(body).not.toContain('<script>');
  expect(list).not.toHaveBeenCalled();
});
