import { expect, it } from 'vitest';
import { discoverKinds } from '../../../../../activities/kubernetes/api/discovery.ts';
import { translateConnection, translateStatus } from '../../../../../activities/kubernetes/client/translate.ts';

const groups = ['apps/v1', 'metrics.k8s.io/v1beta1', 'example.org/v1'];
const about = { cluster: 'prod', method: 'GET', target: 'kinds' };

function discover(broken: string, error: unknown) {
  return discoverKinds(async (path) => {
    if (path === '/apis') return { groups: groups.map((groupVersion) => ({ preferredVersion: { groupVersion } })) };
    if (path === broken) throw error;
    const name = path.split('/')[2] ?? '';
    return {
      resources: [
        { name, kind: name, namespaced: true, verbs: ['list'] },
        { name: `${name}/status`, kind: name, namespaced: true, verbs: ['get'] },
      ],
    };
  });
}

it.each([503, 500, 404])('a group whose backend answers %s is named, and hides no other', async (status) => {
  const found = await discover(
    '/apis/metrics.k8s.io/v1beta1',
    translateStatus(status, { message: 'no backend' }, about),
  );
  expect(found.kinds.map(({ apiVersion }) => apiVersion)).toEqual(['v1', 'apps/v1', 'example.org/v1']);
  expect(found.silent).toEqual([{ group: 'metrics.k8s.io', why: expect.stringContaining('no backend') }]);
});

it.each<[string, string, unknown]>([
  ['a group of the API server itself', '/apis/apps/v1', translateStatus(503, {}, about)],
  ['the core group', '/api/v1', translateStatus(503, {}, about)],
  ['a lack of permission', '/apis/example.org/v1', translateStatus(403, {}, about)],
  ['a connection that is cut', '/apis/example.org/v1', translateConnection(new Error('reset'), about)],
])('%s is no broken member: the whole question is asked again', async (_title, path, error) => {
  await expect(discover(path, error)).rejects.toBe(error);
});

it('finds a kind that only an older version of its group has, and the others in the preferred one', async () => {
  const [old, preferred] = [{ groupVersion: 'mesh.io/v1alpha3' }, { groupVersion: 'mesh.io/v1' }];
  const serving = (...names: string[]) => ({ resources: names.map((name) => ({ name, verbs: ['list'] })) });
  const answers: Record<string, object> = {
    '/apis': { groups: [{ preferredVersion: preferred, versions: [old, preferred] }] },
    '/api/v1': serving(),
    '/apis/mesh.io/v1': serving('gateways'),
    '/apis/mesh.io/v1alpha3': serving('gateways', 'filters'),
  };
  expect((await discoverKinds(async (path) => answers[path])).kinds).toMatchObject([
    { plural: 'gateways', apiVersion: preferred.groupVersion },
    { plural: 'filters', apiVersion: old.groupVersion },
  ]);
});
