import { describe, expect, it } from 'vitest';
import { listRbac } from '../../../../config/rbac.ts';
import { clusterSchema } from '../../../../config/schema/cluster.ts';
import { getStackBucket, renderStackParameters } from '../../../../config/stack.ts';
import { featureNames, getGroup } from '../../../../contracts/features.ts';
import { checkPermissions } from '../../../../worker/doctor/check-permissions.ts';
import { checkRecoveries } from '../../../../worker/doctor/check-recoveries.ts';
import { fail, ok, warn } from '../../../../worker/doctor/finding.ts';
import { getGrantCommand } from '../../../../worker/doctor/grant-commands.ts';

/** `isAllowed` answers each access review. */
async function check(isAllowed, fields = {}, others = []) {
  const cluster = clusterSchema.parse({
    kind: 'eks',
    context: 'prod',
    region: 'us-east-1',
    buckets: { artefacts: 'acme' },
    ...fields,
  });
  const port = { create: async (_kind, { spec }) => ({ status: { allowed: isAllowed(spec.resourceAttributes) } }) };
  const getFix = (features) => `grant ${features}`;
  const { findings, permissions } = await checkPermissions('prod', cluster, {
    port,
    veleroNamespace: 'velero',
    getFix,
  });
  const answers = checkRecoveries({
    name: 'prod',
    cluster,
    permissions,
    findings: others,
    hasTemporal: false,
    hasOtherCluster: false,
  });
  return {
    states: new Set([...findings, ...answers].map(({ state }) => state)),
    ...Object.fromEntries(answers.map(({ recovery }) => [recovery.command, recovery])),
  };
}

const withoutNamespaces = ({ verb, resource }) => `${verb} ${resource}` !== 'create namespaces';

describe('the answer for a command', () => {
  it('names only the features that it lacks', async () => {
    const lacking = { works: 'no', fix: 'grant namespace-restore-existing' };
    expect(await check(withoutNamespaces)).toMatchObject({
      states: new Set(['ok', 'warn']),
      'recover pvc': { works: 'yes' },
      'recover namespace': lacking,
      'recover namespace --as-of': lacking,
    });
  });

  it('is no warning for a feature that was not chosen, and says how to add it', async () => {
    expect(await check(withoutNamespaces, { features: ['namespace-restore'] })).toMatchObject({
      states: new Set(['ok']),
      'recover namespace': { works: 'yes' },
      'recover namespace --as-of': { works: 'not-chosen', fix: 'grant namespace-restore-existing' },
    });
  });

  it('does not promise a cluster recovery without the host agents', async () => {
    const found = await check(() => true, {}, [warn('cluster prod: host agents', 'none on cp-1', 'Start the agent.')]);
    expect(found['recover cluster']).toMatchObject({ works: 'no', fix: 'Start the agent.' });
    expect(found['recover pvc'].works).toBe('yes');
  });

  it('counts a feature that was granted later', async () => {
    const found = await check(() => true, { features: ['zone-evacuation'] }, [
      ok('cluster prod: Auto Scaling groups', ''),
    ]);
    expect(found['recover nodes'].works).toBe('yes');
  });

  it('fails the doctor for a feature that the inventory lists', async () => {
    expect((await check(withoutNamespaces, { features: ['cluster-recovery'] })).states).toContain('fail');
  });

  it('is unknown if the reviews fail', async () => {
    const found = await check(() => {
      throw new Error('connection reset');
    });
    expect(found['recover pvc'].works).toBe('unknown');
  });

  it.each([
    [warn('cluster prod: Velero', 'not installed', 'fix'), 'recover namespace', 'no'],
    [warn('cluster prod: Velero', 'not installed', 'fix'), 'recover pvc', 'yes'],
    [warn('cluster prod: EBS', 'denied', 'fix'), 'recover pvc', 'no'],
    [fail('worker', 'none', 'fix'), 'recover nodes', 'no'],
    [fail('cluster other: API', 'down', 'fix'), 'recover nodes', 'yes'],
    [{ ...fail('cluster prod: EBS', 'late', 'fix'), unknown: 'no-response' }, 'recover zone', 'unknown'],
  ])('after %j, for %s is %s', async (finding, command, works) => {
    expect((await check(() => true, {}, [finding]))[command].works).toBe(works);
  });
});

it('a grant names the groups that no access entry provides', () => {
  const target = { rbac: 'rekindle rbac', kubectl: { prepare: [], command: 'kubectl' }, entry: null };
  expect(getGrantCommand(target, ['volume-rebind'])).toBe(
    'rekindle rbac --features volume-rebind | kubectl apply -f - # The worker must be in rekindle:volume-rebind',
  );
});

it.each(featureNames)('the RBAC file of %s binds its group, and fits the cluster’s Velero', (feature) => {
  const listNamespaces = (velero) => listRbac([feature], velero).map(({ metadata }) => metadata.namespace);
  expect([...listNamespaces(null), ...listNamespaces('backups')]).not.toContain('velero');
  const groups = listRbac([feature], null).flatMap(({ subjects = [] }) => subjects.map(({ name }) => name));
  expect(new Set(groups)).toEqual(new Set([getGroup(feature)]));
});

it('long cluster names get distinct, valid buckets', () => {
  const [one, other] = ['111122223333', '444455556666'].map((account) =>
    getStackBucket('a'.repeat(63), 'us-east-1', account),
  );
  expect(one).toMatch(/^[a-z0-9-]{63}$/);
  expect(one).not.toBe(other);
});

it('a discovered value cannot add a stack parameter', () => {
  expect(() => renderStackParameters({ VeleroPrefix: 'x ChaosDrills=true' })).toThrow('does not accept');
});
