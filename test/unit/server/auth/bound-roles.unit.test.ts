import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import { subjectOf, subjectOfInput } from '../../../../client/recoveries/scenario-input.ts';
import type { Slug } from '../../../../contracts/catalogue.ts';
import type { RecoveryInput } from '../../../../contracts/recovery/input.ts';
import type { Operation } from '../../../../server/api/operation.ts';
import { operations } from '../../../../server/api/routes/operations.ts';
import { type Role, roles } from '../../../../server/auth/caller.ts';
import { scenarios } from '../../../../workflows/scenarios/index.ts';
import { served } from '../api/served.ts';

const claim = { namespace: 'a', pvc: 'b' };
/** What each scenario demands beside its cluster. */
const demanded: Partial<Record<Slug, object>> = {
  'volume-rebind': claim,
  undo: { recovery: 'volume-rebind/prod/a/b' },
  'namespace-restore': { backup: 'latest' },
  'cross-cluster-restore': { fromCluster: 'dr', toCluster: 'prod', backup: 'latest' },
  'recovery-drill': { drillCluster: 'dr', backup: 'latest' },
  'consistency-check': { namespace: 'a' },
  'restore-test': { namespace: 'a' },
  'zone-evacuation': { zone: 'us-east-1a' },
};
const inputOf = (slug: Slug) => ({ cluster: 'prod', ...demanded[slug] });
const two = 'dr: {kind: eks, context: d, region: us-east-1, buckets: {artefacts: abc}}';

/** Calls it about `volume-rebind/prod/a/b`, or starts its scenario on `prod`. */
function ask(api: ReturnType<typeof served>, { method, path, id }: Operation, token: string) {
  const slug = /^start-(.+)$/.exec(id)?.[1] as Slug | undefined;
  const body = slug === undefined ? (method === 'POST' ? { planHash: 'a'.repeat(64) } : undefined) : inputOf(slug);
  const url = path.replace('{workflowId}', 'volume-rebind%2Fprod%2Fa%2Fb');
  return api.call(method, url, token, body, { 'idempotency-key': 'k' });
}

describe('a role that is bound to clusters or scenarios', () => {
  const bound = operations.filter(({ id, path }) => id.startsWith('start-') || path.includes('{workflowId}'));

  it.each(bound.map((one) => [one.method, one.path, one] as const))(
    'reaches %s %s there alone',
    async (_m, _p, one) => {
      const scenario = /^start-(.+)$/.exec(one.id)?.[1] ?? 'volume-rebind';
      const both = ['cross-cluster-restore', 'recovery-drill'].includes(scenario);
      const there = `${one.role}@prod/${scenario}${both ? ` ${one.role}@dr/${scenario}` : ''}`;
      const api = served({ clusters: two, recoveries: { describe: async () => ({ status: 'completed' }) } });
      for (const token of [there, `${one.role}@*/${scenario}`, `viewer ${there}`]) {
        expect([401, 403]).not.toContain((await ask(api, one, token)).statusCode);
      }
      const elsewhere = scenario === 'etcd-backup' ? 'config-backup' : 'etcd-backup';
      api.done.length = 0;
      for (const token of ['admin@other', `admin@prod/${elsewhere}`, `admin@dr`, ...weakerThan(one.role, there)]) {
        api.audited.length = 0;
        const answer = await ask(api, one, token);
        expect([token, answer.statusCode, answer.json().code]).toEqual([token, 403, 'role-too-low']);
        expect(api.done).toEqual([]);
        const refused = { outcome: 'refused', role: token.replaceAll(' ', ', '), code: 'role-too-low' };
        expect(api.audited).toMatchObject(one.changes ? [refused] : []);
      }
    },
  );

  /** The same place, and the next weaker role. */
  function weakerThan(role: Role, there: string): string[] {
    const weaker = roles[roles.indexOf(role) - 1];
    return weaker === undefined ? [] : [there.replaceAll(role, weaker)];
  }

  it('sees of lists what it is bound to', async () => {
    const api = served({ clusters: two });
    await api.call('GET', '/v1/recoveries', 'viewer@prod operator@*/etcd-backup');
    await api.call('GET', '/v1/recoveries', 'viewer approver@prod');
    expect(api.done).toMatchObject([
      [
        'list',
        {
          within: [
            { cluster: 'prod', scenario: null },
            { cluster: null, scenario: 'etcd-backup' },
          ],
        },
      ],
      ['list', expect.not.objectContaining({ within: expect.anything() })],
    ]);
    const readiness = async (token: string, query = '') =>
      (await api.call('GET', `/v1/readiness${query}`, token)).json();
    expect(await readiness('viewer@dr')).toMatchObject({ pending: ['dr'] });
    expect(await readiness('viewer@dr', '?cluster=prod')).toMatchObject({ code: 'role-too-low' });
    expect(await readiness('viewer@prod/etcd-backup')).toMatchObject({ code: 'role-too-low' });
    const runbook = await api.call('GET', '/v1/runbook', 'viewer@dr', undefined, { accept: 'application/json' });
    expect(runbook.json()).toMatchObject({ clusters: ['dr'] });
    expect((await api.call('GET', '/metrics', 'admin@prod')).statusCode).toBe(403);
  });

  it('starts no more by an alert than by a call', async () => {
    const rule = `{name: claim, match: {alertname: Lost}, scenario: volume-rebind, input: {cluster: prod, namespace: a, pvc: b}}`;
    const alert = {
      status: 'firing',
      labels: { alertname: 'Lost' },
      startsAt: '2026-11-05T03:04:00Z',
      fingerprint: 'a1',
    };
    const body = { version: '4', receiver: 'r', alerts: [alert] };
    const post = async (token: string) => {
      const none = { describe: async () => Promise.reject(new ClientError('unknown-recovery', 'none')) };
      const api = served({ clusters: two, alerts: `{rules: [${rule}]}`, recoveries: none });
      const { statusCode } = await api.call('POST', '/v1/alerts/alertmanager', token, body);
      return [statusCode, api.done.length];
    };
    expect(await post('operator@dr')).toEqual([422, 0]);
    expect(await post('operator@prod/volume-rebind')).toEqual([200, 1]);
  });

  it('is asked about every cluster that an id names: it says the same as the input', () => {
    for (const { slug, workflowId } of scenarios) {
      const input = inputOf(slug);
      const { scenario, clusters } = subjectOf(workflowId(input as unknown as RecoveryInput), 'all');
      expect([scenario, [...clusters].sort()]).toEqual([slug, [...subjectOfInput(slug, input).clusters].sort()]);
    }
    const scheduled = subjectOf('recovery-drill/prod/dr-2026-11-24T06:00:00Z', 'all');
    expect(scheduled).toEqual({ scenario: 'recovery-drill', clusters: ['prod', 'dr'] });
    expect(subjectOf('api-request/prod', 'all')).toEqual({ scenario: null, clusters: [] });
  });
});

it('only an admin starts a restore test that keeps its copy', async () => {
  const api = served({ clusters: two });
  const start = async (token, more) =>
    (
      await api.call(
        'POST',
        '/v1/recoveries/restore-test',
        token,
        { ...inputOf('restore-test'), ...more },
        { 'idempotency-key': 'k' },
      )
    ).statusCode;
  expect(await start('approver', { keepSeconds: 60 })).toBe(403);
  expect([await start('admin', { keepSeconds: 60 }), await start('operator', {})]).toEqual([202, 202]);
});
