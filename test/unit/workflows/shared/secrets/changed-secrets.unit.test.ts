import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { listPasswordChecks } from '../../../../../workflows/scenarios/zone-evacuation/password-checks.ts';
import { listSecretChecks } from '../../../../../workflows/shared/secrets/verify.ts';
import { FakeWorld } from '../../../../worlds/histories/fake-world.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const namespace = 'shop';
const byKey = {
  container: { env: [{ name: 'POSTGRES_PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } }] },
};
const routes = {
  env: byKey,
  envFrom: { container: { envFrom: [{ secretRef: { name: 'db' } }] } },
  'an init container': { pod: { initContainers: [{ name: 'init', image: 'init', ...byKey.container }] } },
  'a volume': { pod: { volumes: [{ name: 'auth', secret: { secretName: 'db' } }] } },
  'a projected volume': { pod: { volumes: [{ name: 'auth', projected: { sources: [{ secret: { name: 'db' } }] } }] } },
};
const original = { password: 'original' };
const rotated = { password: 'rotated' };
const mapValues = (values, change) =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [key, change(value)]));

function setSecret(world, values, { name = 'db', metadata = {}, ...fields } = {}) {
  const managedFields = [{ manager: 'helm', time: new Date().toISOString(), fieldsV1: { 'f:data': {} } }];
  return world.apply(kinds.secret, name, {
    ...fields,
    metadata: { ...metadata, managedFields },
    data: mapValues(values, btoa),
  });
}

async function readSecret(world, name = 'db') {
  return mapValues((await world.clusters.prod.read(kinds.secret, { namespace, name })).data, atob);
}

/** Row 1 is in a backup. `asOf` is after it. */
async function createDatabase({ route = byKey, secrets = { db: original }, members = 1, tool = 'velero' } = {}) {
  const world = await FakeWorld.create({ hasWal: members === 1, members });
  const spec = { containers: [{ name: 'db', image: 'postgres:17', ...route.container }], ...route.pod };
  world.clusters.prod.edit(kinds.statefulSet, { namespace, name: 'db' }, { spec: { template: { spec } } });
  for (const [name, values] of Object.entries(secrets)) await setSecret(world, values, { name });
  await world.write(1);
  await world.snapshot(tool);
  const asOf = new Date().toISOString();
  await world.write(2);
  return { world, asOf };
}

async function listOutcomes({ work }) {
  return Promise.all(listSecretChecks(work, {}, {}).map(async (check) => (await check.run()).outcome ?? 'note'));
}

describe.each(['volume-rebind', 'namespace-restore'])('a rollback with %s', (by) => {
  it.each(Object.keys(routes))('asks, and reverts a rotated password that the pod reads through %s', async (name) => {
    const { world, asOf } = await createDatabase({ route: routes[name] });
    await setSecret(world, rotated);
    const { approval, verdict } = await world.recover(by, { asOf });
    expect(approval).toContain('Secret shop/db (password)');
    expect([await world.read(), await readSecret(world)]).toEqual([[1], original]);
    expect(JSON.stringify(verdict)).not.toMatch(new RegExp(`${btoa('original')}|${btoa('rotated')}|rotated`));
  });

  it('reverts connection strings with that password, and keeps unrelated and added keys', async () => {
    const secrets = { db: { ...original, token: 'revoked' }, web: { url: 'pg://app:original@db' } };
    const { world, asOf } = await createDatabase({ secrets });
    await setSecret(world, { ...rotated, token: 'valid', added: 'new' });
    await setSecret(world, { url: 'pg://app:rotated@db' }, { name: 'web' });
    await world.recover(by, { asOf });
    expect(await readSecret(world)).toEqual({ ...original, token: 'valid', added: 'new' });
    expect(await readSecret(world, 'web')).toEqual(secrets.web);
  });

  const certificate = (serial) => ({ 'tls.crt': `-----BEGIN CERTIFICATE-----${serial}`, 'tls.key': serial });
  it.each([
    ['a write that changed no value', original, original],
    ['an added key', original, { ...original, added: 'new' }],
    ['a renewed certificate', certificate('1'), certificate('2')],
  ])('does not ask about %s', async (_title, before, after) => {
    const { world, asOf } = await createDatabase({ route: routes.envFrom, secrets: { db: before } });
    await setSecret(world, after);
    const { verdict } = await world.plan(by, { asOf });
    expect([verdict.work.secrets, verdict.draft.warnings.join()]).toEqual([
      undefined,
      expect.not.stringContaining('not checked'),
    ]);
  });

  const ownerReferences = [
    { apiVersion: 'external-secrets.io/v1', kind: 'ExternalSecret', name: 'db', controller: true },
  ];
  it.each([
    ['kept', {}, { changedSecrets: 'keep' }],
    ['immutable', { immutable: true }, {}],
    ['managed', { metadata: { ownerReferences } }, {}],
    ['forbidden', {}, {}],
  ])('restores the data, but does not verify a password whose Secret is %s', async (obstacle, fields, options) => {
    const { world, asOf } = await createDatabase();
    await setSecret(world, rotated, fields);
    world.clusters.prod.allows = (permission) => obstacle !== 'forbidden' || permission !== 'patch secrets';
    const { verdict } = await world.recover(by, { asOf, ...options });
    expect(verdict.work.secrets.changed).toMatchObject([{ obstacle }]);
    expect([await world.read(), await readSecret(world), await listOutcomes(verdict)]).toEqual([
      [1],
      rotated,
      ['unknown'],
    ]);
  });

  it('restores the current password on a cancel before the commit', async () => {
    const { world, asOf } = await createDatabase();
    await setSecret(world, rotated);
    const seen = [];
    world.execute = async (steps) => {
      const begun = steps.slice(0, steps.findIndex(({ id }) => id === 'revert-secrets') + 1);
      for (const step of begun) await step.run();
      seen.push(await readSecret(world));
      for (const undo of new Set(begun.toReversed().map((step) => step.undo?.run))) await undo?.(false);
    };
    await world.recover(by, { asOf });
    expect([seen[0], await readSecret(world), await world.read()]).toEqual([original, rotated, [1, 2]]);
  });
});

describe('a rebind from a snapshot without objects', () => {
  it('keeps a password that was rotated before the snapshot, although the backup has another', async () => {
    const { world } = await createDatabase();
    await setSecret(world, rotated);
    await world.snapshot('dlm');
    expect((await world.plan('volume-rebind', { force: true })).verdict.work.secrets).toBeUndefined();
    expect(world.downloads).toEqual([]);
  });

  it('takes the password from a later backup that shows it unchanged since the snapshot', async () => {
    const { world } = await createDatabase();
    await setSecret(world, rotated);
    await world.snapshot('dlm');
    const asOf = new Date().toISOString();
    await world.snapshot('velero');
    await setSecret(world, { password: 'rotated again' });
    await world.recover('volume-rebind', { asOf });
    expect(await readSecret(world)).toEqual(rotated);
  });

  it.each([
    [{}, ['unknown']],
    [{ changedSecrets: 'keep' }, ['note']],
  ])('without any backup, judges a Secret that was written since with %j as %j', async (options, outcomes) => {
    const { world, asOf } = await createDatabase({ tool: 'dlm' });
    await setSecret(world, rotated);
    expect(await listOutcomes((await world.plan('volume-rebind', { asOf, ...options })).verdict)).toEqual(outcomes);
  });

  it('keeps the password that another member with newer data needs', async () => {
    const { world, asOf } = await createDatabase({ members: 2 });
    await setSecret(world, rotated);
    const { secrets } = (await world.plan('volume-rebind', { asOf })).verdict.work;
    expect([secrets.revert, secrets.changed[0].obstacle]).toEqual([undefined, 'shared']);
  });
});

it('a failover asks about the other password of a standby that is already installed', async () => {
  const { world } = await createDatabase();
  const { remote, prod } = world.clusters;
  remote.add(kinds.statefulSet, await prod.read(kinds.statefulSet, { namespace, name: 'db' }));
  remote.add(kinds.namespace, { metadata: { name: namespace } });
  remote.add(kinds.secret, { metadata: { namespace, name: 'db' }, data: mapValues(rotated, btoa) });
  expect((await world.planFailover()).approval).toContain('Secret shop/db (password)');
});

it.each([
  [rotated, 'unknown'],
  [original, undefined],
])('an evacuation from an older snapshot judges the Secret %j as %s', async (values, outcome) => {
  const { world, asOf } = await createDatabase();
  await setSecret(world, values);
  const move = { namespace, name: 'data-db-0', isDatabase: true };
  const context = { recoveryId: 'r', workflowId: 'w', settings: runSettings };
  const [check] = listPasswordChecks('prod', [{ move, snapshot: { startedAt: asOf } }], context);
  const findings = [];
  world.execute = async () => findings.push(await check.run());
  await world.plan('volume-rebind', { force: true });
  expect(findings.map((one) => [one.outcome, one.notes ?? []])).toEqual([[outcome, []]]);
});

it('a restore of objects alone warns of a reverted password whose database keeps its data', async () => {
  const { world } = await createDatabase();
  await setSecret(world, rotated);
  const { verdict } = await world.plan('namespace-restore', { backup: 'latest', existing: 'update' });
  expect(verdict.work.requirements).toMatchObject([
    { detail: expect.stringContaining('Secret shop/db (password)'), isUnmet: false },
  ]);
});
