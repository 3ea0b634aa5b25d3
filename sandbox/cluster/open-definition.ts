import type { V1CustomResourceDefinition } from '@kubernetes/client-node';
import type { Resource } from '../controllers/kubernetes/resource.ts';

/** The definition of a kind whose `spec` and `status` may have any shape. */
export function openDefinition({ apiVersion, kind, plural, namespaced }: Resource): V1CustomResourceDefinition {
  const [group = '', name = ''] = apiVersion.split('/');
  const any = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  return {
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase() },
      scope: namespaced ? 'Namespaced' : 'Cluster',
      versions: [
        {
          ...{ name, served: true, storage: true },
          schema: { openAPIV3Schema: { type: 'object', properties: { spec: any, status: any } } },
        },
      ],
    },
  };
}
