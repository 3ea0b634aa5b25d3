/** The demo's console process on a real Temporal server, without a worker. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openSession } from '../../../client/session.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { loadSettings } from '../../../config/settings.ts';
import { recoveryAttributes } from '../../../contracts/recovery/search-attributes.ts';
import { openContext } from '../../../sandbox/context.ts';
import { startConsole } from '../../../sandbox/demo/start-console.ts';
import { stopAll } from '../../../sandbox/lifecycle.ts';
import { readinessOf } from '../../unit/server/console/fleet.ts';
import { storeRun } from '../../worlds/store-run.ts';
import { startTemporal } from '../../worlds/temporary-temporal.ts';

it('logs in by link, shows what Temporal stored before the start, and stops with the sandbox', {
  timeout: 400_000,
}, async () => {
  const temporal = await startTemporal();
  const context = openContext(mkdtempSync(join(tmpdir(), 'rekindle-console-')), () => {});
  onTestFinished(async () => {
    await stopAll(context);
    await temporal.stop();
    rmSync(context.dir, { recursive: true });
  });
  mkdirSync(context.path('secrets'), { recursive: true });
  const cluster = '{kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}';
  writeFileSync(context.path('rekindle.yaml'), `{version: 1, clusters: {prod: ${cluster}, staging: ${cluster}}}`);
  const env = {
    ...{
      REKINDLE_CONFIG: context.path('rekindle.yaml'),
      TEMPORAL_ADDRESS: temporal.address,
      TEMPORAL_NAMESPACE: 'default',
    },
    ...{ AWS_EC2_METADATA_DISABLED: 'true', AWS_CONFIG_FILE: '/dev/null', AWS_SHARED_CREDENTIALS_FILE: '/dev/null' },
  };
  const { client, recoveries, close } = await openSession(loadSettings(readEnvironment(env)));
  onTestFinished(close);
  await storeRun(client, { workflowId: 'readiness/prod' }, readinessOf('prod', 1));
  await storeRun(client, { workflowId: 'readiness/staging' }, readinessOf('staging'));
  await (await client.workflow.start('check', { workflowId: 'readiness/staging', taskQueue: 'unserved' })).terminate();
  await client.workflow.start('recovery', {
    ...{ workflowId: 'etcd-restore/prod', taskQueue: 'unserved' },
    typedSearchAttributes: [
      { key: recoveryAttributes.scenario, value: 'etcd-restore' },
      { key: recoveryAttributes.cluster, value: 'prod' },
      { key: recoveryAttributes.waitingFor, value: 'paused' },
    ],
  });

  const link = new URL((await startConsole({ context, env })).link);
  const cookie = (await fetch(link, { redirect: 'manual' })).headers.get('set-cookie')?.split(';')[0] ?? '';
  const open = async (path: string) => (await fetch(new URL(path, link), { headers: { cookie } })).text();
  await expect.poll(() => open('/')).toMatch(/Needs attention \(1\).*score: 100 of.*Check failed.*score: 86 of/s);
  expect(await open('/history?from=2020-01-01&to=2199-12-31')).toContain('etcd-restore: prod');
  expect(await open('/history?to=2020-01-01')).toContain('No run matches');
  expect(await recoveries.list({ waitingFor: ['paused', 'a"b'], limit: 5, checkReplay: false })).toHaveLength(1);
  for (const file of ['state.json', 'logs/rekindle-console.log'])
    expect(readFileSync(context.path(file), 'utf8')).not.toContain(link.searchParams.get('code'));

  await stopAll(context);
  await expect(fetch(link)).rejects.toThrow();
});
