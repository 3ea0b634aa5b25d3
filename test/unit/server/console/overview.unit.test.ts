import { afterEach, expect, it, vi } from 'vitest';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import type { StoredCheck } from '../../../../server/api/stored-readiness.ts';
import { maxConcurrentChecks } from '../../../../server/console/cluster-monitor.ts';
import type { ClusterReadiness } from '../../../../workflows/services/readiness/contract.ts';
import { browserOf } from '../api/browser-of.ts';
import { ago, awaitingApproval, day, fleetOf, hour, listFrom, minute, readinessOf, runOf } from './fleet.ts';

const opened: ReturnType<typeof browserOf>[] = [];
afterEach(() => Promise.all(opened.splice(0).map(({ server }) => server.close())));

async function consoleOf(over: Parameters<typeof browserOf>[0], token = 'admin') {
  const browser = browserOf(over);
  opened.push(browser);
  await browser.logIn(token);
  const text = async (path = '/') =>
    (await browser.open(path)).body.replaceAll(/<[^>]+>/g, ' ').replaceAll(/\s+/g, ' ');
  return { ...browser, text };
}

const stored = (result: ClusterReadiness | null, over: Partial<StoredCheck> = {}) => ({
  storedReadiness: async () => ({ result, running: false, failure: null, ...over }),
});

it('shows what needs a person, then each cluster with its score, RPO, backup, drills and gaps, worst first', async () => {
  const { text, open } = await consoleOf(fleetOf(3));
  expect(await text()).toMatch(
    /Needs attention \(1\) volume-rebind: PVC shop\/data .*Review plan.* 58 staging Checked 4 min ago ✗ Not ready Worst RPO 31 h exceeds target 24 h .* Last drill Never Next drill Not scheduled PVC billing\/ledger.* 72 prod .* Worst RPO 9 h within target 24 h Last backup 29 min ago Last drill 11 d ago ✓ Passed Next drill in 1\d d.* 100 prod-eu/,
  );
  expect((await open('/')).body).toContain('href="/start/cluster-backup?cluster=staging">Back up<');
  expect((await open('/start/cluster-backup?cluster=staging')).body).toContain('<option selected>staging<');
});

it('offers a viewer commands instead of buttons', async () => {
  const { open } = await consoleOf(fleetOf(3), 'viewer');
  const { body } = await open('/');
  expect(body).toContain('<code>rekindle start cluster-backup --cluster staging</code>');
  expect(body).not.toContain('href="/start/cluster-backup');
});

it('offers the command of a gap, and no drill because a name contains that word', async () => {
  const command = 'velero schedule unpause drilling-data';
  const reasons = [{ ...readinessOf('prod', 1).reasons[0], next: 'Resume drilling-data.', command }];
  const { open } = await consoleOf(stored(readinessOf('prod', 1, { reasons })));
  const [gaps] = /<ul class="gaps.*?<\/ul>/s.exec((await open('/')).body);
  expect(gaps).toContain(`<code>${command}</code>`);
  expect(gaps).not.toContain('/start/');
});

it('shows an old result at once with its age, and replaces it when the background check ends', async () => {
  let finish = (_result: ClusterReadiness) => {};
  const { text } = await consoleOf({
    ...stored(readinessOf('prod', 0, { madeAt: ago(4 * day) })),
    readiness: () => new Promise((resolve) => (finish = resolve)),
  });
  for (const path of ['/', '/readiness'])
    expect(await text(path)).toMatch(/100 prod Checked 4 d ago · checking \? Outdated/);
  finish(readinessOf('prod', 1));
  await expect.poll(text).toMatch(/86 prod Checked 4 min ago ! Partly ready/);
});

it('checks a few of 50 clusters at a time, each once', async () => {
  const finish: (() => void)[] = [];
  const readiness = vi.fn(
    (cluster: string) => new Promise<ClusterReadiness>((resolve) => finish.push(() => resolve(readinessOf(cluster)))),
  );
  const { text } = await consoleOf({ ...fleetOf(50), ...stored(null), readiness });
  for (const path of ['/', '/', '/readiness']) expect(await text(path)).not.toContain('✓ Ready');
  expect(await text()).toContain('50 not checked yet');
  expect(readiness).toHaveBeenCalledTimes(maxConcurrentChecks);
  for (let index = 0; index < 50; index += 1)
    (await vi.waitUntil(() => finish[index], { interval: 1, timeout: 20_000 }))();
  await expect.poll(text).toContain('50 ready');
  expect(readiness).toHaveBeenCalledTimes(50);
});

it('never shows a cluster as ready after its check failed', async () => {
  const failure = { at: Date.now(), cause: 'the API server is unreachable' };
  const { text } = await consoleOf({ ...fleetOf(1), ...stored(readinessOf('prod'), { failure }) });
  const page = await text();
  expect(page).toMatch(/Check failed The last check failed: the API server is unreachable/);
  expect(page).not.toMatch(/✓ Ready|within target/);
});

it('starts no check without a worker, and says so', async () => {
  const readiness = vi.fn();
  const { text } = await consoleOf({ recoveries: { workers: async () => 0 }, readiness });
  await expect.poll(text).toMatch(/Check failed .*No worker polls/);
  expect(readiness).not.toHaveBeenCalled();
});

it('does not claim that all is calm while Temporal is unreachable', async () => {
  const fail = () => Promise.reject(new ClientError('unreachable', 'Temporal is unreachable'));
  const { text } = await consoleOf({
    recoveries: { list: fail, workers: fail },
    storedReadiness: fail,
    schedules: fail,
  });
  const page = await text();
  expect(page).toMatch(/could not be listed.*Check failed.*Last backup Unknown Last drill Unknown Next drill Unknown/);
  expect(page).not.toContain('No recovery needs attention');
});

it('shows a failure that occurred since the last visit', async ({ onTestFinished }) => {
  let runs = [runOf('config-backup/prod', hour)];
  const list: ReturnType<typeof listFrom> = (filter) => listFrom(runs)(filter);
  const { text } = await consoleOf({ recoveries: { list } });
  expect(await text()).toContain('No recovery needs attention');
  runs = [runOf('etcd-backup/prod', minute, { result: 'partial' }), ...runs];
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 40_000 });
  onTestFinished(() => void vi.useRealTimers());
  expect(await text()).toContain('Needs attention (1) etcd-backup');
});

it('reports the RPO as not recoverable when one target has no backup', async () => {
  const { targets } = readinessOf('prod');
  const lost = { ...targets[0], name: 'billing', recoverable: 'no', ageSeconds: null } as (typeof targets)[number];
  const { text } = await consoleOf(stored(readinessOf('prod', 3, { targets: [...targets, lost] })));
  expect(await text()).toContain('Worst RPO Not recoverable namespace billing');
});

it('lists a failure until the run succeeds, and a waiting child only through its parent', async () => {
  const runs = [
    runOf('cluster-recovery/prod', minute, awaitingApproval),
    runOf('node-replacement/prod', minute, { ...awaitingApproval, parentWorkflowId: 'cluster-recovery/prod' }),
    runOf('etcd-backup/prod', 2 * hour, { result: 'partial' }),
    runOf('etcd-backup/prod', hour, { result: 'planned' }),
    runOf('config-backup/prod', 2 * hour, { result: 'partial' }),
    runOf('config-backup/prod', hour),
  ];
  const { text } = await consoleOf({ recoveries: { list: listFrom(runs) } });
  const [attention] = (await text()).split('Clusters');
  expect(attention).toMatch(/Needs attention \(2\) cluster-recovery.*etcd-backup/);
  expect(attention).not.toMatch(/node-replacement|config-backup/);
});

it('finds a waiting recovery behind hundreds of running ones', async () => {
  const busy = Array.from({ length: 300 }, (_, index) =>
    runOf(`volume-rebind/prod/a/${index}`, minute, { ...awaitingApproval, waitingFor: null }),
  );
  const list = listFrom([...busy, runOf('etcd-restore/prod', hour, awaitingApproval)]);
  expect(await (await consoleOf({ recoveries: { list } })).text()).toContain('Needs attention (1) etcd-restore');
});

it('shows and checks only the clusters of a scoped role, on every page', async () => {
  const readiness = vi.fn(async (cluster: string) => readinessOf(cluster));
  const { text, open, logIn } = await consoleOf({ ...fleetOf(3), ...stored(null), readiness }, 'operator@staging');
  const pages = ['/', '/history', '/readiness', '/restore-points'];
  for (const path of [...pages, '/start/cluster-backup']) expect(await text(path), path).not.toMatch(/\bprod\b/);
  expect(readiness.mock.calls.map(([cluster]) => cluster)).toEqual(['staging']);
  await logIn('admin');
  await text();
  await logIn('viewer@staging');
  expect(await text()).not.toMatch(/\bprod\b/);
  for (const path of pages.slice(1)) expect((await open(`${path}?cluster=prod`)).statusCode, path).toBe(403);
  await logIn('viewer@prod/volume-rebind');
  expect(await text()).toMatch(/volume-rebind.*No cluster to show/);
  expect(await text('/history')).not.toContain('recovery-drill: ');
});
