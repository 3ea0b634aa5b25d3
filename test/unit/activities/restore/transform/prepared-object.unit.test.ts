import { describe, expect, it } from 'vitest';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { readModifiers } from '../../../../../activities/restore/transform/modifiers.ts';
import { type PrepareContext, prepareObject } from '../../../../../activities/restore/transform/prepare-object.ts';

const context: PrepareContext = {
  mapping: {},
  modifiers: readModifiers([]),
  backup: 'nightly',
  restoreName: 'rekindle-run',
  recoveryId: 'run',
  workflowId: 'namespace-restore/prod',
  keepNodePorts: false,
  restoreStatus: [],
  volumes: { provisioned: new Set(['pv-anew']), snapshots: new Set(['pv-snap']), made: { 'pv-made': 'vol-1' } },
};

function saved(
  resource: string,
  object: object,
  metadata: object = {},
  namespace: string | null = 'shop',
): SavedObject {
  const home = namespace === null ? {} : { namespace };
  const whole = { apiVersion: 'v1', kind: 'Thing', ...object, metadata: { name: 'web', ...home, ...metadata } };
  return { resource, namespace, name: 'web', object: whole as KubernetesObject };
}

function created(one: SavedObject, changed: Partial<PrepareContext> = {}) {
  const prepared = prepareObject(one, { ...context, ...changed });
  if (prepared.kind !== 'create') throw new Error(`${prepared.kind}: ${prepared.why}`);
  return prepared;
}

describe('an object of a backup', () => {
  it('loses what its old cluster wrote, and carries the marks of the restore', () => {
    const owner = { apiVersion: 'v1', kind: 'Owner', name: 'boss', uid: '1' };
    const managedFields = [{ manager: 'kubectl' }];
    const before = saved(
      'configmaps',
      { data: { a: '1' }, status: { phase: 'x' } },
      {
        ...{ uid: '2', resourceVersion: '3', generation: 4, creationTimestamp: 'then', generateName: 'web-' },
        ...{ ownerReferences: [owner], managedFields, finalizers: ['keep/me'], labels: { a: 'b' } },
      },
    );
    expect(created(before)).toEqual({
      kind: 'create',
      object: {
        apiVersion: 'v1',
        kind: 'Thing',
        data: { a: '1' },
        metadata: {
          name: 'web',
          namespace: 'shop',
          finalizers: ['keep/me'],
          labels: { a: 'b', 'velero.io/backup-name': 'nightly', 'velero.io/restore-name': 'rekindle-run' },
          annotations: { 'rekindle.io/recovery': 'run', 'rekindle.io/workflow-id': 'namespace-restore/prod' },
        },
      },
      managedFields,
    });
  });

  it('goes to the namespace that the mapping names, with the subjects of bindings', () => {
    const subjects = [{ kind: 'ServiceAccount', namespace: 'shop' }, { kind: 'User' }];
    const { object } = created(saved('rolebindings.rbac.authorization.k8s.io', { subjects }), {
      mapping: { shop: 'copy' },
    });
    expect(object.metadata.namespace).toBe('copy');
    expect(object.subjects).toEqual([{ kind: 'ServiceAccount', namespace: 'copy' }, { kind: 'User' }]);
  });

  it('is a namespace without labels of the restore, by its new name', () => {
    const { metadata } = created(saved('namespaces', {}, { labels: { team: 'a' } }, null), {
      mapping: { web: 'copy' },
    }).object;
    expect(metadata).toMatchObject({ name: 'copy', labels: { team: 'a' } });
  });

  it('gets its status where the restore or its own annotation says so', () => {
    const widget = (annotation?: string) =>
      saved(
        'widgets.example.org',
        { status: { ready: true } },
        { annotations: { 'velero.io/restore-status': annotation } },
      );
    expect(created(widget()).status).toBeUndefined();
    expect(created(widget(' True ')).status).toEqual({ ready: true });
    expect(created(widget(), { restoreStatus: ['widgets.example.org'] }).status).toEqual({ ready: true });
    expect(created(widget('false'), { restoreStatus: ['*'] }).status).toBeUndefined();
  });

  it.each<[string, string, object, object]>([
    [
      'a pod without its node, priority and token',
      'pods',
      {
        spec: {
          ...{
            nodeName: 'n',
            priority: 1,
            serviceAccountName: 'ci',
            volumes: [{ name: 'ci-token-x' }, { name: 'data' }],
          },
          containers: [{ name: 'a', volumeMounts: [{ name: 'ci-token-x' }, { name: 'data' }] }, { name: 'b' }],
        },
      },
      {
        spec: {
          ...{ serviceAccountName: 'ci', volumes: [{ name: 'data' }] },
          containers: [{ name: 'a', volumeMounts: [{ name: 'data' }] }, { name: 'b' }],
        },
      },
    ],
    [
      'a Job that selects its pods anew',
      'jobs.batch',
      {
        spec: {
          selector: { matchLabels: { 'batch.kubernetes.io/controller-uid': '1' } },
          template: { metadata: { labels: { 'controller-uid': '1', app: 'x' } } },
        },
      },
      { spec: { selector: { matchLabels: {} }, template: { metadata: { labels: { app: 'x' } } } } },
    ],
    [
      'a ServiceAccount without the token of the old cluster',
      'serviceaccounts',
      { secrets: [{ name: 'web-token-1' }, { name: 'pull' }] },
      { secrets: [{ name: 'pull' }] },
    ],
    [
      'a token Secret that the cluster fills again',
      'secrets',
      { type: 'kubernetes.io/service-account-token', data: { token: 'x', 'ca.crt': 'y', extra: 'z' } },
      { type: 'kubernetes.io/service-account-token', data: { extra: 'z' } },
    ],
    [
      'a claim whose volume does not come back',
      'persistentvolumeclaims',
      { spec: { volumeName: 'pv-anew' } },
      { spec: {} },
    ],
    [
      'a claim whose volume comes back',
      'persistentvolumeclaims',
      { spec: { volumeName: 'pv-kept' } },
      { spec: { volumeName: 'pv-kept' } },
    ],
    [
      'a headless Service as it is',
      'services',
      { spec: { clusterIP: 'None', clusterIPs: ['None'] } },
      { spec: { clusterIP: 'None', clusterIPs: ['None'] } },
    ],
    [
      'webhooks with side effects that version v1 takes',
      'validatingwebhookconfigurations.admissionregistration.k8s.io',
      {
        apiVersion: 'admissionregistration.k8s.io/v1',
        webhooks: [{ sideEffects: 'Some' }, { sideEffects: 'NoneOnDryRun' }],
      },
      { webhooks: [{ sideEffects: 'None' }, { sideEffects: 'NoneOnDryRun' }] },
    ],
    [
      'a definition that keeps unknown fields by its schemas',
      'customresourcedefinitions.apiextensions.k8s.io',
      {
        apiVersion: 'apiextensions.k8s.io/v1',
        spec: { preserveUnknownFields: true, versions: [{ schema: { openAPIV3Schema: { type: 'object' } } }] },
      },
      {
        spec: {
          preserveUnknownFields: false,
          versions: [{ schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } } }],
        },
      },
    ],
  ])('comes back as %s', (_what, resource, before, after) => {
    const { apiVersion: _version, kind: _kind, metadata: _metadata, ...rest } = created(saved(resource, before)).object;
    expect(rest).toEqual(after);
  });

  it('is a PersistentVolume that its claim can bind again', () => {
    const volume = (name: string): SavedObject => ({
      ...{ resource: 'persistentvolumes', namespace: null, name },
      object: {
        metadata: { name, annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes', a: 'b' } },
        spec: {
          claimRef: { namespace: 'shop', name: 'data', uid: '1', resourceVersion: '2' },
          csi: { volumeHandle: 'vol-0' },
        },
      },
    });
    const { object } = created(volume('pv-made'), { mapping: { shop: 'copy' } });
    expect(object.metadata.annotations).not.toHaveProperty(['pv.kubernetes.io/bound-by-controller']);
    expect(object.spec).toEqual({ claimRef: { namespace: 'copy', name: 'data' }, csi: { volumeHandle: 'vol-1' } });
    expect(prepareObject(volume('pv-anew'), context)).toMatchObject({ kind: 'skip' });
    expect(prepareObject(volume('pv-snap'), context)).toMatchObject({ kind: 'refuse' });
  });
});

describe('node ports', () => {
  const ports = [
    { name: 'a', port: 80, protocol: 'TCP', nodePort: 30080 },
    { name: 'b', port: 81, protocol: 'TCP', nodePort: 30081 },
  ];
  const kept = (metadata: object, changed: Partial<PrepareContext> = {}) => {
    const { spec } = created(saved('services', { spec: { clusterIP: '10.0.0.1', ports } }, metadata), changed).object;
    const { clusterIP, ports: left } = spec as { clusterIP?: string; ports: { nodePort?: number }[] };
    expect(clusterIP).toBeUndefined();
    return left.flatMap(({ nodePort }) => nodePort ?? []);
  };

  it('are given out again, but for those that a person asked for', () => {
    const applied = JSON.stringify({ spec: { ports: [{ name: 'b', nodePort: 30081 }] } });
    const key = 'k:{"port":80,"protocol":"TCP"}';
    const managed = { fieldsV1: { 'f:spec': { 'f:ports': { [key]: { 'f:nodePort': {} } } } } };
    expect(kept({})).toEqual([]);
    expect(kept({ annotations: { 'kubectl.kubernetes.io/last-applied-configuration': applied } })).toEqual([30081]);
    expect(kept({ managedFields: [managed] })).toEqual([30080]);
    expect(kept({}, { keepNodePorts: true })).toEqual([30080, 30081]);
  });
});

describe('what is not created', () => {
  const token = { type: 'kubernetes.io/service-account-token' };
  const ofAccount = { annotations: { 'kubernetes.io/service-account.name': 'ci' } };
  const secret = (name: string): SavedObject => {
    const one = saved('secrets', token, { ...ofAccount, name });
    return { ...one, name };
  };

  it.each<[string, SavedObject, 'skip' | 'refuse' | 'create']>([
    ['a finished pod', saved('pods', { status: { phase: 'Succeeded' } }), 'skip'],
    ['a finished Job', saved('jobs.batch', { status: { completionTime: 'then' } }), 'skip'],
    ['the pod of a kubelet', saved('pods', {}, { annotations: { 'kubernetes.io/config.mirror': 'x' } }), 'skip'],
    ['a pod with hooks', saved('pods', {}, { annotations: { 'post.hook.restore.velero.io/command': 'x' } }), 'refuse'],
    ['a token Secret that an old cluster made', secret('ci-token-x7k2z'), 'skip'],
    ['a token Secret that a person made', secret('ci-token-deploy'), 'create'],
    ['a file that holds another object', { ...saved('secrets', {}), name: 'other' }, 'refuse'],
    ['a file that holds one of another namespace', { ...saved('secrets', {}), namespace: 'kube-system' }, 'refuse'],
    [
      'a number that lost digits',
      saved('widgets.example.org', JSON.parse('{"spec":{"id":9007199254740993}}')),
      'refuse',
    ],
    ['a number that is exact', saved('widgets.example.org', { spec: { id: 9007199254740991, share: 1.5 } }), 'create'],
  ])('%s', (_what, one, kind) => {
    expect(prepareObject(one, context).kind).toBe(kind);
  });

  it('names the number', () => {
    const one = saved('widgets.example.org', { spec: { ids: [1, 2 ** 60] } });
    expect(prepareObject(one, context)).toEqual({
      kind: 'refuse',
      why: expect.stringMatching(/^spec\.ids\.1 .*53 bits/),
    });
  });

  it('is what is nested without end', () => {
    const deep = JSON.parse(`${'{"a":'.repeat(5_000)}1${'}'.repeat(5_000)}`);
    expect(prepareObject(saved('widgets.example.org', { spec: deep }), context).kind).toBe('refuse');
  });

  it('leaves every key where it is, whatever it is called', () => {
    const data = JSON.parse('{"__proto__":"a","constructor":"b"}') as object;
    const { object } = created(saved('configmaps', { data }));
    expect(JSON.stringify(object.data)).toBe('{"__proto__":"a","constructor":"b"}');
  });
});
