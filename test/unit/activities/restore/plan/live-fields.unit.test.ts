import { beforeEach, expect, it } from 'vitest';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { LiveKinds } from '../../../../../activities/restore/core/live-kinds.ts';
import { planObjects } from '../../../../../activities/restore/plan/plan-objects.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const ref = { name: 'web', namespace: 'shop' };
const deployment = kind('apps/v1', 'Deployment', 'deployments');
const statefulSet = kind('apps/v1', 'StatefulSet', 'statefulsets');
const pvc = kind('v1', 'PersistentVolumeClaim', 'persistentvolumeclaims');
let cluster: FakeKubernetes;

beforeEach(() => {
  cluster = new FakeKubernetes();
  cluster.refusePatch = ({ spec }) => (spec?.volumeClaimTemplates ? 'updates are forbidden' : null);
});

function save(resource, { apiVersion, kind }, spec, metadata = {}) {
  return { ...ref, resource, object: { apiVersion, kind, metadata: { ...ref, ...metadata }, spec } };
}

async function plan(selected, { others = [], existing = 'update', modifiers = [] } = {}) {
  const live = await LiveKinds.of(cluster, new AbortController().signal);
  const options = { existing, namespaceMapping: {}, modifiers };
  const sources = { cluster, live, options, volumes: new Map(), returning: new Set(), saved: [selected, ...others] };
  return (await planObjects([selected], sources)).objects[0];
}

const saveHpa = (metadata) =>
  save(
    'horizontalpodautoscalers.autoscaling',
    kinds.autoscaler,
    { scaleTargetRef: { kind: 'Deployment', name: 'web' } },
    metadata,
  );
const scaledObject = save('scaledobjects.keda.sh', kinds.scaledObject, { scaleTargetRef: { name: 'web' } });

it.each([
  ['KEDA', 0, [scaledObject, saveHpa()], 'same'],
  ['KEDA, listed after its HPA', 0, [saveHpa(), scaledObject], 'same'],
  ['KEDA, paused during the backup', 5, [scaledObject], 'same'],
  ['KEDA, of which the backup has only the HPA', 0, [saveHpa({ ownerReferences: [{ kind: 'ScaledObject' }] })], 'same'],
  ['an HPA', 5, [saveHpa()], 'same'],
  ['an HPA', 0, [saveHpa()], 'update'],
  ['nothing', 5, [], 'update'],
])('a Deployment that is scaled by %s and has %i replicas', async (_scaler, replicas, others, action) => {
  cluster.add(deployment, { metadata: ref, spec: { replicas } });
  expect(await plan(save('deployments.apps', deployment, { replicas: 2 }), { others })).toMatchObject({ action });
});

it.each([
  ['ScaledObject', 'leave'],
  ['Application', 'create'],
])('a missing HPA that a %s owns: %s', async (owner, action) => {
  cluster.add(kinds.autoscaler, { metadata: { ...ref, name: 'other' } });
  const hpa = saveHpa({ ownerReferences: [{ kind: owner, name: 'web', controller: true }] });
  expect(await plan(hpa)).toMatchObject({ action });
});

const sized = (storage, storageClassName = 'gp3') => ({ storageClassName, resources: { requests: { storage } } });
const setSpec = (image, ...size) => ({
  template: { image },
  volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: sized(...size) }],
});

it('a bound PVC is compared although there are modifiers for other objects', async () => {
  const spec = { ...sized('2Gi'), volumeName: 'pv-1' };
  const patches = [{ operation: 'replace', path: '/spec/replicas', value: '0' }];
  const modifiers = [{ conditions: { groupResource: 'deployments.apps' }, patches }];
  cluster.add(pvc, { metadata: ref, spec });
  expect(await plan(save('persistentvolumeclaims', pvc, spec), { modifiers })).toMatchObject({ action: 'same' });
});

it('an expanded PVC does not differ', async () => {
  cluster.add(pvc, { metadata: ref, spec: sized('4Gi') });
  expect(await plan(save('persistentvolumeclaims', pvc, sized('2Gi')))).toMatchObject({ action: 'same' });
});

it.each([
  ['a larger template', setSpec('db:2', '4Gi'), 'update', 'update'],
  ['a larger template', setSpec('db:2', '4Gi'), 'recreate', 'recreate'],
  ['another StorageClass', setSpec('db:2', '4Gi', 'io2'), 'update', 'conflict'],
])('a StatefulSet with %s', async (_change, spec, existing, action) => {
  cluster.add(statefulSet, { metadata: ref, spec });
  const saved = save('statefulsets.apps', statefulSet, setSpec('db:1', '2Gi'));
  expect(await plan(saved, { existing })).toMatchObject({ action });
});
