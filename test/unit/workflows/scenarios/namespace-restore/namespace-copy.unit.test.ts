import { expect, it } from 'vitest';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { surveyRestore } from '../../../../../activities/restore/survey/survey.ts';
import type { RestorePlanData, RestoreWave } from '../../../../../workflows/scenarios/namespace-restore/model.ts';
import { restoreSpec } from '../../../../../workflows/scenarios/namespace-restore/restore-object.ts';
import { separateClusterScoped } from '../../../../../workflows/scenarios/namespace-restore/waves.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const binding = kind('rbac.authorization.k8s.io/v1', 'ClusterRoleBinding', 'clusterrolebindings', 'cluster');
const bindings = 'clusterrolebindings.rbac.authorization.k8s.io';

it.each([
  ['update', []],
  ['recreate', []],
  ['update', [{ conditions: { groupResource: bindings } }]],
] as const)('a copy with existing %s and the modifiers %j keeps a ClusterRoleBinding', async (existing, modifiers) => {
  const backup = new SavedBackup();
  backup.save(kinds.configMap, { metadata: { namespace: 'shop', name: 'settings' } }, {});
  backup.save(binding, { metadata: { name: 'agent' }, subjects: [{ name: 'agent', namespace: 'shop' }] }, {});
  const survey = await surveyRestore(backup.deps, {
    ...{ ...place, lists, backup: 'nightly', namespaces: null, resources: null, selector: null },
    ...{ namespaceMapping: { shop: 'copy' }, existing, modifiers },
  });
  expect(survey).toMatchObject({ counts: { keep: 1, update: 0, recreate: 0 }, createOnlyResources: [bindings] });
});

const wave: RestoreWave = { priority: null, namespaces: null, changes: 1, part: 'rest' };
const create = { existingResourcePolicy: 'none', includedResources: [bindings] };
const update = { existingResourcePolicy: 'update', includedResources: ['secrets'] };

it.each([
  [wave, null, [create, { existingResourcePolicy: 'update', excludedResources: expect.arrayContaining([bindings]) }]],
  [wave, [bindings, 'secrets'], [create, update]],
  [wave, [bindings, 'persistentvolumes'], [create]],
  [{ ...wave, resources: [bindings, 'secrets'] }, null, [create, update]],
])('Velero only creates cluster-scoped objects of a copy: %j of %j', (given, includedResources, expected) => {
  const work = {
    ...{ existing: 'update', namespaceMapping: { shop: 'copy' }, modifiers: [], labelSelector: null },
    ...{ includedResources, excludedResources: [], createOnlyResources: [bindings] },
  } as unknown as RestorePlanData;
  const waves = separateClusterScoped([given], [bindings], includedResources);
  expect(waves.map((one) => restoreSpec(work, one, 'r-1'))).toMatchObject(expected);
});

it('a copy keeps a RoleBinding of another namespace that names the original', async () => {
  const roleBinding = kind('rbac.authorization.k8s.io/v1', 'RoleBinding', 'rolebindings');
  const backup = new SavedBackup();
  const subjects = [{ name: 'agent', namespace: 'shop' }];
  backup.save(roleBinding, { metadata: { namespace: 'tools', name: 'outside' }, subjects }, {});
  backup.save(roleBinding, { metadata: { namespace: 'tools', name: 'unrelated' }, subjects: [] }, { subjects });
  backup.save(roleBinding, { metadata: { namespace: 'shop', name: 'inside' }, subjects }, {});
  const options = { namespaces: null, namespaceMapping: { shop: 'copy' }, existing: 'update' } as const;
  const { survey, actions } = await backup.plan(options);
  expect(actions).toEqual(['create RoleBinding inside', 'keep RoleBinding outside', 'update RoleBinding unrelated']);
  expect(survey.veleroExclusions).toMatchObject([
    { conditions: { namespaces: ['tools'], resourceNameRegex: '^(outside)$' } },
  ]);
});

it.each([
  [true, {}, 'leave', 'leave'],
  [true, { neutralise: false }, 'create', 'create'],
  [false, {}, 'create', 'create'],
  [true, { holdBack: false }, 'create', 'create'],
  [true, { holdBack: true }, 'leave', 'leave'],
])('original exists: %s, %j: a TargetGroupBinding is %s, a Widget is %s', async (exists, options, first, second) => {
  const backup = new SavedBackup();
  if (exists) backup.cluster.add(kinds.namespace, { metadata: { name: 'shop' } });
  const metadata = { namespace: 'shop', name: 'web' };
  backup.save(kind('elbv2.k8s.aws/v1beta1', 'TargetGroupBinding', 'targetgroupbindings'), { metadata }, {});
  backup.save(kind('example.org/v1', 'Widget', 'widgets'), { metadata }, {});
  const { actions } = await backup.plan({ namespaceMapping: { shop: 'copy' }, ...options });
  expect(actions).toEqual([`${first} TargetGroupBinding web`, `${second} Widget web`]);
});

it.each([
  [true, {}, ['CronJob shop/invoices: suspended']],
  [true, { neutralise: false }, undefined],
  [false, {}, undefined],
])('original exists: %s, %j: disables %j', async (exists, options, expected) => {
  const backup = new SavedBackup();
  if (exists) backup.cluster.add(kinds.namespace, { metadata: { name: 'shop' } });
  backup.save(kinds.cronJob, { metadata: { namespace: 'shop', name: 'invoices' }, spec: {} }, {});
  const { survey } = await backup.plan({ namespaceMapping: { shop: 'copy' }, ...options });
  expect(survey.neutralisedCopy?.samples).toEqual(expected);
});
