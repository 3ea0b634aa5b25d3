import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDatabaseActivities } from '../../../activities/databases/activities.ts';
import type { CheckAnswer, LocatedCheck } from '../../../activities/databases/contract.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import { consistencyCheckSchema } from '../../../config/schema/consistency.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { fault as http500 } from '../../../sandbox/faults/databases/http-500.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployServer } from '../../../sandbox/seed/servers.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { evaluateCheck } from '../../../workflows/shared/database-checks/evaluate.ts';
import { FakeS3Region } from '../../adapters/fake-s3.ts';
import { realPace } from '../../adapters/test-pace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = `checks-${process.pid}`;
const rows = 250;
const inPod = { namespace, selector: 'app=db' };
const count = { rows: 'select count(*) from orders where id <= 200' };
const declared = [
  { name: 'orders', kind: 'postgresql', ...inPod, figures: count },
  { name: 'writes', kind: 'postgresql', ...inPod, figures: { made: 'select lo_create(0)::int' } },
  { name: 'page', kind: 'http', namespace, service: 'web', port: 80, expectBody: 'Welcome to the shop' },
  {
    name: 'other-page',
    kind: 'http',
    namespace,
    service: 'web',
    port: 'web',
    expectBody: 'nothing of it',
    timeoutSeconds: 5,
  },
  {
    name: 'silent-port',
    kind: 'tcp',
    namespace,
    service: 'web',
    port: 80,
    send: 'GET /\r\n\r\n',
    expectReply: 'SSH-2.0',
  },
  { name: 'program', kind: 'command', ...inPod, command: ['sh', '-c', 'echo orders=7'] },
  { name: 'failing', kind: 'command', ...inPod, command: ['false'] },
  { name: 'missing', kind: 'postgresql', namespace, selector: 'app=nothing' },
].map((check) => consistencyCheckSchema.parse(check));

const { locateChecks, runCheck } = createDatabaseActivities({
  clusters: connectKubernetes({ prod: { context: 'prod', kubeconfig: sandbox.kubeconfigPath } }),
  pace: realPace,
  regions: new FakeS3Region().regions,
  keys: () => null,
  checksOf: () => declared,
});
let access: ClusterAccess;
let located: ReadonlyMap<string, LocatedCheck>;
let round = 0;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  await deployDatabase(access, { namespace, rows, snapshot: 'none' });
  await deployServer(access, { namespace, name: 'web' });
  const { checks } = await locateChecks({ cluster: 'prod', namespaces: [namespace], checks: null });
  located = new Map(checks.map((check) => [check.name, check]));
});

afterAll(async () => {
  if (access !== undefined) await removeNamespace(access, namespace);
});

async function answerOf(name: string, limitSeconds = 60): Promise<CheckAnswer & { readonly outcome: string }> {
  const check = located.get(name);
  if (check === undefined) throw new Error(`no check ${name}`);
  round += 1;
  const answer = await runCheck({ cluster: 'prod', recoveryId: `${namespace}-${round}`, check, limitSeconds });
  return { ...answer, outcome: evaluateCheck(check, answer, null).outcome };
}

describe('checks on real parts', () => {
  it('a PostgreSQL is whole: it answers, has its rows, and no page is damaged', async () => {
    const answer = await answerOf('orders');
    expect(answer).toMatchObject({
      outcome: 'proved',
      server: expect.stringMatching(/^PostgreSQL \d/),
      figures: { 'rows postgres.public.orders': rows, 'figure rows': 200 },
    });
  });

  it('it is not written to, even by a query that tries', async () => {
    await answerOf('writes');
    const left = await answerOf('orders');
    expect(Object.keys(left.figures).filter((name) => name.includes('largeobject'))).toEqual([]);
  });

  it.each([
    ['page', 'proved'],
    ['other-page', 'disproved'],
    ['silent-port', 'disproved'],
    ['program', 'proved'],
    ['failing', 'disproved'],
    ['missing', 'unknown'],
  ])('%s is %s', async (name, outcome) => {
    expect(await answerOf(name, 5)).toMatchObject({ outcome });
  });

  it('a page that answers 500 is found although its pod is ready', async () => {
    const target = { cluster: 'prod', namespace, pod: 'web-0' };
    await http500.break(sandbox, target);
    expect(await answerOf('page', 5)).toMatchObject({
      outcome: 'disproved',
      findings: [{ detail: '/ returned HTTP 500' }, {}],
    });
    await http500.heal(sandbox, target);
    expect(await answerOf('page')).toMatchObject({ outcome: 'proved' });
  });

  it('a database is waited for while its pod is replaced', async () => {
    await access.api.delete(resources.pods, { name: 'db-0', namespace });
    expect(await answerOf('orders', 90)).toMatchObject({ outcome: 'proved' });
  });
});
