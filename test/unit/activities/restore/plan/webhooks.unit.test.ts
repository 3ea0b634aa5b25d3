/** Webhooks whose backend is away would refuse every object of a restore: they are found, held, and put back as they were. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { Kind } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import {
  findUnreachableWebhooks,
  holdWebhooks,
  releaseWebhooks,
  webhookHoldAnnotation,
} from '../../../../../activities/restore/plan/webhooks.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const kindOf = (kind: string): Kind => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: false,
});
const validating = kindOf('ValidatingWebhookConfiguration');
const mutating = kindOf('MutatingWebhookConfiguration');
const service: Kind = { apiVersion: 'v1', kind: 'Service', plural: 'services', namespaced: true };
const slice: Kind = {
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  plural: 'endpointslices',
  namespaced: true,
};

let cluster: FakeKubernetes;
beforeEach(() => {
  cluster = new FakeKubernetes();
});

describe('a webhook whose backend is away', () => {
  const object: PlannedObject = {
    ...{ resource: 'deployments.apps', kind: 'Deployment', from: 'a', namespace: 'a', name: 'web', action: 'create' },
  };
  const rule = { apiGroups: ['apps'], resources: ['deployments'], operations: ['CREATE'] };
  const webhook = (more: object = {}) => ({
    ...{ name: 'w', failurePolicy: 'Fail', rules: [rule] },
    clientConfig: { service: { namespace: 'policy', name: 'hook' } },
    ...more,
  });
  const found = (changed: readonly PlannedObject[] = [object]) =>
    findUnreachableWebhooks(cluster, changed, new Map([['a', { team: 'y' }]]), new AbortController().signal);

  it.each<[string, object]>([
    ['for the kind', {}],
    ['without a policy, which means Fail', { failurePolicy: undefined }],
    ['for all kinds and groups', { rules: [{ apiGroups: ['*'], resources: ['*'], operations: ['*'] }] }],
    ['for everything and what is below it', { rules: [{ ...rule, resources: ['*/*'] }] }],
    ['for changes alone', { rules: [{ ...rule, operations: ['UPDATE'] }] }],
    ['for the namespaces of the team', { namespaceSelector: { matchLabels: { team: 'y' } } }],
  ])('must answer %s', async (_what, more) => {
    cluster.add(validating, { metadata: { name: 'policy' }, webhooks: [webhook(more)] });
    expect(await found()).toMatchObject([
      {
        kind: validating.kind,
        configuration: 'policy',
        webhook: 'w',
        why: expect.stringContaining('policy/hook does not exist'),
      },
    ]);
  });

  it.each<[string, object]>([
    ['that may fail', { failurePolicy: 'Ignore' }],
    ['for another group', { rules: [{ ...rule, apiGroups: [''] }] }],
    ['for another kind', { rules: [{ ...rule, resources: ['statefulsets'] }] }],
    ['for deletions alone', { rules: [{ ...rule, operations: ['DELETE'] }] }],
    ['for other namespaces', { namespaceSelector: { matchLabels: { team: 'x' } } }],
    ['without a rule', { rules: undefined }],
    ['behind an address, which is not asked', { clientConfig: { url: 'https://example.com' } }],
  ])('does not matter %s', async (_what, more) => {
    cluster.add(mutating, { metadata: { name: 'policy' }, webhooks: [webhook(more)] });
    expect(await found()).toEqual([]);
  });

  it.each([
    ['deployments.apps', '', 'pods', true],
    ['deployments.apps', '', 'pods/*', true],
    ['deployments.apps', 'apps', 'replicasets', true],
    ['statefulsets.apps', '', 'persistentvolumeclaims', true],
    ['services', 'discovery.k8s.io', 'endpointslices', true],
    ['deployments.apps', '', 'pods/exec', false],
    ['configmaps', '', 'pods', false],
  ])('blocks the controller of %s by a rule for "%s" %s: %s', async (resource, group, plural, blocks) => {
    const rules = [{ ...rule, apiGroups: [group], resources: [plural] }];
    cluster.add(validating, { metadata: { name: 'policy' }, webhooks: [webhook({ rules })] });
    expect(await found([{ ...object, resource }])).toMatchObject(blocks ? [{ blocksControllers: true }] : []);
  });

  it('is asked for objects of the cluster whatever its namespaces', async () => {
    const selective = webhook({
      namespaceSelector: { matchLabels: { team: 'x' } },
      rules: [{ ...rule, apiGroups: [''], resources: ['persistentvolumes'] }],
    });
    cluster.add(mutating, { metadata: { name: 'policy' }, webhooks: [selective] });
    expect(await found([{ ...object, resource: 'persistentvolumes', namespace: null }])).toMatchObject([
      { kind: mutating.kind },
    ]);
  });

  it.each<[string, readonly object[] | null, boolean]>([
    ['no endpoint', null, true],
    ['none that is ready', [{ conditions: { ready: false } }], true],
    ['one that is', [{ conditions: { ready: false } }, { conditions: { ready: true } }], false],
    ['one that says nothing of it', [{}], false],
  ])('is so by its service with %s', async (_what, endpoints, isDead) => {
    cluster.add(validating, { metadata: { name: 'policy' }, webhooks: [webhook()] });
    cluster.add(service, { metadata: { namespace: 'policy', name: 'hook' } });
    cluster.add(slice, { metadata: { namespace: 'policy', name: 'hook-1' }, endpoints } as never);
    cluster.add(slice, { metadata: { namespace: 'other', name: 'hook-1' }, endpoints: [{}] } as never);
    expect((await found()).map(({ why }) => why)).toEqual(
      isDead ? [expect.stringContaining('policy/hook has no ready endpoint')] : [],
    );
  });
});

describe('held webhooks', () => {
  const webhooks = [{ name: 'a' }, { name: 'b', failurePolicy: 'Fail' }, { name: 'c', failurePolicy: 'Fail' }];
  const dead = ['a', 'b'].map(
    (webhook) => ({ kind: 'ValidatingWebhookConfiguration', configuration: 'policy', webhook, why: '' }) as const,
  );
  const holder = { recoveryId: 'r', workflowId: 'w' };
  const seen = async () =>
    (await cluster.read(validating, { name: 'policy' })) as {
      webhooks?: unknown;
      metadata: { annotations?: object };
    } | null;

  it('are put back exactly, also when both are repeated, and only by their holder', async () => {
    cluster.add(validating, { metadata: { name: 'policy' }, webhooks });
    expect(await holdWebhooks(cluster, dead, holder)).toMatch(/Ignore.*: a, b$/);
    expect(await holdWebhooks(cluster, dead, holder)).toMatch(/Ignore.*: a, b$/);
    expect((await seen())?.webhooks).toEqual([
      { name: 'a', failurePolicy: 'Ignore' },
      { name: 'b', failurePolicy: 'Ignore' },
      { name: 'c', failurePolicy: 'Fail' },
    ]);
    expect(await releaseWebhooks(cluster, dead, { ...holder, recoveryId: 'other' })).toMatch(/: none$/);
    expect(await releaseWebhooks(cluster, dead, holder)).toMatch(/restored.*: a, b$/);
    expect(await releaseWebhooks(cluster, dead, holder)).toMatch(/: none$/);
    // `Fail` is what a webhook without a policy has.
    expect((await seen())?.webhooks).toEqual(webhooks.map((one) => ({ ...one, failurePolicy: 'Fail' })));
    expect((await seen())?.metadata.annotations).toEqual({});
    expect(cluster.effects).toHaveLength(2);
  });

  it.each([['another recovery', JSON.stringify({ recoveryId: 'other', policies: { a: 'Fail' } }), 'other']])(
    'by %s are left to them',
    async (_whom, note, by) => {
      cluster.add(validating, {
        metadata: { name: 'policy', annotations: { [webhookHoldAnnotation]: note } },
        webhooks,
      });
      expect(await holdWebhooks(cluster, dead, holder)).toContain(`recovery ${by}`);
      expect(await releaseWebhooks(cluster, dead, holder)).toMatch(/: none$/);
      expect(cluster.effects).toEqual([]);
    },
  );

  it('with a damaged annotation are reported and left unchanged', async () => {
    cluster.add(validating, { metadata: { name: 'policy', annotations: { [webhookHoldAnnotation]: '{' } }, webhooks });
    await expect(holdWebhooks(cluster, dead, holder)).rejects.toMatchObject({ code: 'hold-record-damaged' });
    await expect(releaseWebhooks(cluster, dead, holder)).rejects.toMatchObject({ code: 'hold-record-damaged' });
    expect(cluster.effects).toEqual([]);
  });

  it('that are gone meanwhile are nobody’s', async () => {
    expect(await holdWebhooks(cluster, dead, holder)).toMatch(/: none$/);
    expect(await releaseWebhooks(cluster, dead, holder)).toMatch(/: none$/);
  });
});
