/** Nothing is deleted to be recreated before its deletion, its replacement and its undo were tried. */
import { beforeEach, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { Change } from '../../../../../activities/kubernetes/api/port.ts';
import { LiveKinds } from '../../../../../activities/restore/core/live-kinds.ts';
import { planObjects } from '../../../../../activities/restore/plan/plan-objects.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

let cluster: FakeKubernetes;
beforeEach(() => {
  cluster = new FakeKubernetes();
  cluster.refusePatch = () => 'field is immutable';
});

async function planned(finalizers: readonly string[] = []) {
  const ref = { name: 'a', namespace: 'shop' };
  cluster.add(kinds.configMap, { metadata: { ...ref, namespace: 'copy', finalizers }, data: 'live' });
  const saved = { ...ref, resource: 'configmaps', object: { kind: 'ConfigMap', metadata: ref, data: 'saved' } };
  const live = await LiveKinds.of(cluster, new AbortController().signal);
  const options = { existing: 'recreate', namespaceMapping: { shop: 'copy' }, modifiers: [] } as const;
  return (await planObjects([saved], { cluster, live, options, volumes: new Map(), returning: new Set() })).objects[0];
}

it('all three are tried where the object lives, and nothing is changed', async () => {
  expect(await planned(['service.kubernetes.io/load-balancer-cleanup'])).toMatchObject({ action: 'recreate' });
  expect(cluster.dryRuns).toEqual(['delete', 'create', 'create'].map((verb) => `${verb} ConfigMap copy/a`));
  expect(cluster.effects).toEqual([]);
});

it('an object with somebody’s finalizer stays', async () => {
  expect(await planned(['example.org/hold'])).toMatchObject({
    action: 'conflict',
    why: expect.stringContaining('example.org/hold'),
  });
});

it.each<[string, (change: Change) => boolean]>([
  ['deleting it', ({ verb }) => verb === 'delete'],
  ['creating the saved', (change) => change.verb === 'create' && change.object.data === 'saved'],
  ['rolling it back', (change) => change.verb === 'create' && change.object.data === 'live'],
])('it stays where a policy refuses %s', async (what, isRefused) => {
  cluster.refuseChange = (change) => (isRefused(change) ? new RekindleError('admission-refused', 's3cr3t') : null);
  const object = await planned();
  expect(object).toMatchObject({ action: 'conflict', why: expect.stringContaining(what) });
  expect(object?.why).not.toContain('s3cr3t');
});

it.each([
  ['quota-exceeded', 'exceeded quota', 'recreate'],
  ['rejected-by-api', 'provided IP is already allocated', 'recreate'],
  ['unavailable', 'failed calling webhook "a"', 'conflict'],
] as const)('%s (%s) gives %s', async (code, message, action) => {
  cluster.refuseChange = ({ verb }) => (verb === 'create' ? new RekindleError(code, message) : null);
  expect(await planned()).toMatchObject({ action });
});

it('an API server that does not answer decides nothing', async () => {
  cluster.refuseChange = () => new RekindleError('unavailable', 'ECONNREFUSED');
  await expect(planned()).rejects.toMatchObject({ code: 'unavailable' });
});
