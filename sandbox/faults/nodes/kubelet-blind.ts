import type { V1Pod } from '@kubernetes/client-node';
import { unseenAnnotation } from '../../cluster/kwok-stages.ts';
import { getMutatingPolicyApi } from '../../cluster/static-pods.ts';
import { type Resource, resource, resources } from '../../controllers/kubernetes/resource.ts';
import { ensurePart } from '../../parts/ensure-part.ts';
import { waitFor } from '../../processes/wait-for.ts';
import { openCluster } from '../../seed/cluster-access.ts';
import type { Fault } from '../fault.ts';

const name = 'kubelet-blind.sandbox.rekindle.io';

async function getPolicyResources(): Promise<{ readonly policies: Resource; readonly bindings: Resource }> {
  const { version } = await ensurePart('kube-apiserver');
  const apiVersion = getMutatingPolicyApi(version);
  return {
    policies: resource(apiVersion, 'MutatingAdmissionPolicy', 'mutatingadmissionpolicies', false),
    bindings: resource(apiVersion, 'MutatingAdmissionPolicyBinding', 'mutatingadmissionpolicybindings', false),
  };
}

/** One kwok plays every kubelet, so an admission policy hides the new pods of one node from it. Pods that the scheduler binds are not hidden. */
function policyFor(node: string) {
  const expression = `Object{metadata: Object.metadata{annotations: {"${unseenAnnotation}": "true"}}}`;
  return {
    metadata: { name },
    spec: {
      matchConstraints: {
        resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      },
      matchConditions: [
        { name: 'on-node', expression: `has(object.spec.nodeName) && object.spec.nodeName == ${JSON.stringify(node)}` },
      ],
      reinvocationPolicy: 'Never',
      mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }],
    },
  };
}

export const fault: Fault = {
  name: 'kubelet-blind',
  summary:
    'a node stays Ready, but its kubelet ignores pods that are created for it, as after etcd’s revision was lowered',
  parameters: [
    { name: 'cluster', summary: 'the cluster', default: 'prod' },
    { name: 'node', summary: 'the name of the node' },
  ],

  async break({ context }, { cluster = 'prod', node = '' }) {
    const { api } = await openCluster(context, cluster);
    const { policies, bindings } = await getPolicyResources();
    await api.delete(policies, { name });
    await api.create(policies, policyFor(node));
    const binding = { metadata: { name }, spec: { policyName: name } };
    await api.ensure(bindings, binding);
    // An API server loads a policy within a second or two.
    const isActive = async () => {
      const spec = { nodeName: node, containers: [{ name: 'main', image: 'none' }] };
      const { metadata } = await api.create<V1Pod>(resources.pods, {
        metadata: { namespace: 'default', generateName: 'kubelet-blind-' },
        spec,
      });
      await api.delete(resources.pods, { namespace: 'default', name: metadata?.name ?? '' }, { gracePeriodSeconds: 0 });
      return metadata?.annotations?.[unseenAnnotation] !== undefined;
    };
    // Several times in a row, because a balancer may spread the requests over three API servers.
    let streak = 0;
    await waitFor(
      'the admission policy',
      async () => {
        streak = (await isActive()) ? streak + 1 : 0;
        return streak >= 10;
      },
      { timeoutMs: 60_000, intervalMs: 150 },
    );
    return `the kubelet of ${node} ignores new pods`;
  },

  async heal({ context }, { cluster = 'prod' }) {
    const { api } = await openCluster(context, cluster);
    const { policies, bindings } = await getPolicyResources();
    await api.delete(bindings, { name });
    await api.delete(policies, { name });
    for (const { metadata } of (await api.list<V1Pod>(resources.pods)).items) {
      if (metadata?.annotations?.[unseenAnnotation] === undefined) continue;
      const pod = { namespace: metadata.namespace, name: metadata.name ?? '' };
      await api.patch(resources.pods, pod, { metadata: { annotations: { [unseenAnnotation]: null } } });
    }
    return 'every kubelet sees its pods';
  },
};
