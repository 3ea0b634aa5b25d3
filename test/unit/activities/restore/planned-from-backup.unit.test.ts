import { beforeEach, describe, expect, it } from 'vitest';
import { s3ErrorCodes } from '../../../../activities/aws/s3/translate.ts';
import { type Kind, kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import type { PlannedObject, SurveyInput } from '../../../../activities/restore/core/contract.ts';
import { surveyRestore } from '../../../../activities/restore/survey/survey.ts';
import { lists, place, SavedBackup } from '../../../worlds/restores/saved-backup.ts';

const widget: Kind = { apiVersion: 'example.org/v1', kind: 'Widget', plural: 'widgets', namespaced: true };
const configMap: Kind = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const service: Kind = { apiVersion: 'v1', kind: 'Service', plural: 'services', namespaced: true };
const definition = { metadata: { name: 'widgets.example.org' }, spec: { group: 'example.org' } };
const named = (name: string, namespace = 'shop') => ({ metadata: { name, namespace } });

let backup: SavedBackup;

beforeEach(() => {
  backup = new SavedBackup();
  backup.save(configMap, { ...named('settings'), data: { a: '1' } }, {});
  // Kinds that a cluster serves are those that the fake has an object of.
  backup.cluster.add(kinds.definition, { metadata: { name: 'others.example.com' } });
});

async function survey(more: Partial<SurveyInput> = {}) {
  const input: SurveyInput = {
    ...{ ...place, lists, backup: 'nightly', namespaces: ['shop'], resources: null, selector: null },
    ...{ namespaceMapping: {}, existing: 'keep', modifiers: [], ...more },
  };
  const found = await surveyRestore(backup.deps, input);
  const stored = await backup.s3.get(found.list.bucket, found.list.key);
  const objects = (stored?.body ?? '')
    .split('\n')
    .flatMap((line) => (line === '' ? [] : (JSON.parse(line) as PlannedObject)));
  const actions = objects.map(({ kind, name, action }) => `${action} ${kind} ${name}`);
  return { found, actions };
}

describe('a kind whose definition was deleted', () => {
  it('comes back with the definition, which is planned first', async () => {
    backup.save(kinds.definition, definition);
    backup.save(widget, named('w1'));
    const { found, actions } = await survey();
    expect(actions).toEqual([
      'same ConfigMap settings',
      'create CustomResourceDefinition widgets.example.org',
      'create Widget w1',
    ]);
    expect(found).toMatchObject({ definitions: 1, unservedKinds: [], excludedResources: [] });
  });

  it('is lost for good, and kept out of the Restore, where the backup has no definition', async () => {
    backup.save(widget, named('w1'));
    const { found, actions } = await survey();
    expect(actions).toContain('unserved Widget w1');
    expect(found).toMatchObject({ definitions: 0, excludedResources: ['widgets.example.org'] });
    expect(found.samples.unserved).toEqual([expect.stringContaining('no CRD')]);
  });

  it('is no reason to bring back definitions while the kind is served', async () => {
    backup.save(kinds.definition, definition);
    backup.save(widget, named('w1'), {});
    expect((await survey()).found).toMatchObject({ definitions: 0, counts: { create: 0 } });
  });
});

describe('a broken member', () => {
  it('of the API hides no other kind, and is named', async () => {
    backup.cluster.silentGroups.add('metrics.k8s.io');
    const { found, actions } = await survey();
    expect(actions).toEqual(['same ConfigMap settings']);
    expect(found.silences).toEqual([expect.stringContaining('metrics.k8s.io')]);
  });

  it('of the kinds is neither absent nor created again: nothing is known of it', async () => {
    backup.save(kinds.definition, definition, {});
    backup.save(widget, named('w1'), {});
    backup.cluster.brokenLists.add('widgets');
    const { found, actions } = await survey();
    expect(actions).toEqual(['same ConfigMap settings', 'unserved Widget w1']);
    expect(found.silences).toEqual([expect.stringContaining('widgets.example.org cannot be listed')]);
  });

  it('of the backup is a lost object, and hides none of the others', async () => {
    backup.files['resources/secrets/namespaces/shop/token.json'] = '{"meta';
    const { found, actions } = await survey();
    expect(actions).toEqual(['same ConfigMap settings']);
    expect(found.backupErrors).toEqual([expect.stringMatching(/shop\/token\.json .*damaged/)]);
  });
});

describe('what a user would miss', () => {
  const web = { ...named('web'), spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] } };

  it('are node ports: those that another Service has by now are named', async () => {
    backup.save(service, web);
    backup.cluster.add(service, { ...named('other', 'blog'), spec: { ports: [{ port: 1, nodePort: 30081 }] } });
    expect((await survey()).found.nodePorts).toEqual({ services: 1, taken: [] });
    backup.cluster.add(service, { ...named('third', 'blog'), spec: { ports: [{ port: 1, nodePort: 30080 }] } });
    expect((await survey()).found.nodePorts.taken).toEqual([expect.stringMatching(/shop\/web.*30080.*blog\/third/)]);
  });

  it('are the labels of a namespace that somebody made again without them', async () => {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    backup.save(
      kinds.namespace,
      { metadata: { name: 'shop', labels } },
      { metadata: { name: 'shop', labels: { own: 'x' } } },
    );
    const { found } = await survey();
    expect(found.samples.keep).toEqual([expect.stringContaining('labels.pod-security.kubernetes.io/enforce')]);
    expect((await survey({ namespaceMapping: { shop: 'copy' } })).found.samples.keep).toEqual([]);
  });
});

describe('a selection', () => {
  it('takes kinds as people call them, and with claims their volumes', async () => {
    backup.save(kinds.deployment, named('web'), {});
    backup.save(widget, named('w1'));
    const kindsOf = async (...resources: string[]) => (await survey({ resources })).found.includedResources;
    expect(await kindsOf('Deployment', 'configmaps')).toEqual(['configmaps', 'deployments.apps']);
    expect(await kindsOf('deployments.apps')).toEqual(['deployments.apps']);
    backup.cluster.add(kinds.claim, named('data'));
    expect(await kindsOf('persistentvolumeclaims')).toEqual(['persistentvolumeclaims', 'persistentvolumes']);
    // Not served, and so kept out of the Restore.
    expect((await survey({ resources: ['widgets'] })).found).toMatchObject({
      ...{ includedResources: [], unservedKinds: ['widgets.example.org'] },
    });
  });

  it('names the kinds whose status comes back as Velero takes them', async () => {
    const kindsOf = async (...restoreStatus: string[]) => (await survey({ restoreStatus })).found.restoreStatus;
    expect(await kindsOf('ConfigMap')).toEqual(['configmaps']);
    expect(await kindsOf('configmaps', '*')).toEqual(['*']);
    expect((await survey()).found.restoreStatus).toBeUndefined();
  });

  it.each<[string, Partial<SurveyInput>, RegExp]>([
    ['a status of a kind that nobody knows', { restoreStatus: ['widgetz'] }, /restoreStatus: "widgetz"/],
    ['a kind that nobody knows', { resources: ['deploymnets'] }, /resources: "deploymnets" is not a resource type/],
    ['a selector that is none', { selector: 'a b' }, /selector: .*"a b"/],
  ])('with %s is refused', async (_what, more, message) => {
    await expect(survey(more)).rejects.toMatchObject({
      code: 'invalid-input',
      message: expect.stringMatching(message),
    });
  });
});

describe('a namespace in the cluster', () => {
  const conditions = [
    { type: 'NamespaceFinalizersRemaining', status: 'True', message: 'held by x' },
    { type: 'NamespaceContentRemaining', status: 'False' },
  ];
  it.each<[string, object | null, object]>([
    ['absent', null, { held: [] }],
    ['active', { status: { conditions } }, { held: [] }],
    [
      'terminating',
      { metadata: { name: 'shop', deletionTimestamp: '2026-01-01T00:00:00Z' }, status: { conditions } },
      { held: ['NamespaceFinalizersRemaining: held by x'] },
    ],
  ])('is %s, and what holds it is told only where it is to end', async (state, live, more) => {
    if (live !== null) backup.cluster.add(kinds.namespace, { metadata: { name: 'shop' }, ...live });
    backup.save(configMap, named('lost'));
    expect((await survey()).found.namespaces).toEqual([{ from: 'shop', name: 'shop', state, changes: 1, ...more }]);
  });
});

it('errors of the backup are told with their namespaces, twenty at most', async () => {
  const errors = { velero: ['no plugin'], namespaces: { shop: Array.from({ length: 25 }, (_, index) => `e${index}`) } };
  backup.results = JSON.stringify({ errors });
  const { backupErrors } = (await survey()).found;
  expect(backupErrors).toHaveLength(20);
  expect(backupErrors.slice(0, 2)).toEqual(['no plugin', 'shop: e0']);
});

it('a backup that is not there is named', async () => {
  await expect(survey({ backup: 'monday' })).rejects.toMatchObject({
    ...{ code: 'not-found', message: expect.stringMatching(/monday.*not found.*prod/) },
  });
});

it('a namespace of which the backup has only what every namespace has was gone when it was taken', async () => {
  backup.save(configMap, named('kube-root-ca.crt', 'blog'));
  expect((await survey({ namespaces: ['shop', 'blog'] })).found.emptyNamespaces).toEqual(['blog']);
  expect((await survey({ namespaces: ['shop'] })).found.emptyNamespaces).toEqual([]);
  expect((await survey({ selector: 'tier=none' })).found.emptyNamespaces).toEqual(['shop']);
});

it('a bucket that is not there is named as such, and is no object that is gone', async () => {
  await expect(survey({ lists: { ...lists, bucket: 'gone' } })).rejects.toMatchObject({ code: 'bucket-missing' });
  expect(s3ErrorCodes.NoSuchBucket).toBe('bucket-missing');
});
