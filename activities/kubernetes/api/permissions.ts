import type { Kind } from './kinds.ts';
import type { KubernetesObject, KubernetesPort } from './port.ts';

export interface KubernetesPermission {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace?: string;
}

const review: Kind = {
  apiVersion: 'authorization.k8s.io/v1',
  kind: 'SelfSubjectAccessReview',
  plural: 'selfsubjectaccessreviews',
  namespaced: false,
};

interface AccessReview extends KubernetesObject {
  readonly spec: unknown;
  readonly status?: { readonly allowed: boolean };
}

/** Returns the missing permissions, such as `patch persistentvolumes`. A SelfSubjectAccessReview persists nothing. */
export async function findMissingPermissions(
  cluster: Pick<KubernetesPort, 'create'>,
  rights: readonly KubernetesPermission[],
): Promise<readonly string[]> {
  const answers = await Promise.all(
    rights.map(async (right) => {
      const answer = await cluster.create<AccessReview>(review, {
        apiVersion: review.apiVersion,
        kind: review.kind,
        metadata: { name: '' }, // the API rejects a named review
        spec: { resourceAttributes: right },
      });
      return answer.status?.allowed === true ? null : formatPermission(right);
    }),
  );
  return answers.filter((missing) => missing !== null);
}

function formatPermission({ verb, resource, subresource, namespace }: KubernetesPermission): string {
  const path = subresource === undefined ? resource : `${resource}/${subresource}`;
  return `${verb} ${path}${namespace === undefined ? '' : ` in ${namespace}`}`;
}
