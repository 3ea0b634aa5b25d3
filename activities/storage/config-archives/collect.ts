import pLimit from 'p-limit';

import type { Kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { type ConfigObject, configObject } from './clean-yaml.ts';

export interface CollectedConfig {
  readonly objects: readonly ConfigObject[];
  readonly counts: Readonly<Record<string, number>>;
  readonly skipped: readonly string[];
}

/** Reads the cluster's current configuration. Kinds that the cluster does not serve are reported as skipped. */
export async function collectConfiguration(cluster: KubernetesPort, signal: AbortSignal): Promise<CollectedConfig> {
  const limited = pLimit(4);
  const found = await Promise.all(
    configurationKinds.map((entry) =>
      limited(async () => ({ ...entry, objects: await listOf(cluster, entry, signal) })),
    ),
  );
  const served = found.filter(({ objects }) => objects !== null);
  return {
    objects: served.flatMap(({ objects }) => objects ?? []),
    counts: Object.fromEntries(served.map(({ label, objects }) => [label, objects?.length ?? 0])),
    skipped: found.flatMap(({ label, objects }) => (objects === null ? label : [])),
  };
}

async function listOf(cluster: KubernetesPort, { kind, namespace }: ConfigurationKind, signal: AbortSignal) {
  // Single-namespace kinds are core kinds. Skipping the check avoids needing cluster-wide permissions for them.
  if (namespace === null && !(await cluster.serves(kind, signal))) return null;
  const found = await cluster.list(kind, namespace === null ? {} : { namespace }, signal);
  return found
    .filter((object) => isConfiguration(object))
    .map((object) => configObject({ ...object, apiVersion: kind.apiVersion, kind: kind.kind }));
}

/** A kind to back up. A null `namespace` means all namespaces. */
export interface ConfigurationKind {
  readonly kind: Kind;
  readonly namespace: string | null;
  /** The name in reports. NetworkPolicy exists in two groups. */
  readonly label: string;
}

function kind(apiVersion: string, name: string, plural: string, namespaced: boolean): Kind {
  return { apiVersion, kind: name, plural, namespaced };
}

const rbac = 'rbac.authorization.k8s.io/v1';
const calico = 'crd.projectcalico.org/v1';

/** In the order of the archive. */
export const configurationKinds: readonly ConfigurationKind[] = [
  { kind: kind(rbac, 'ClusterRole', 'clusterroles', false), namespace: null, label: 'ClusterRole' },
  {
    kind: kind(rbac, 'ClusterRoleBinding', 'clusterrolebindings', false),
    namespace: null,
    label: 'ClusterRoleBinding',
  },
  { kind: kind(rbac, 'Role', 'roles', true), namespace: null, label: 'Role' },
  { kind: kind(rbac, 'RoleBinding', 'rolebindings', true), namespace: null, label: 'RoleBinding' },
  { kind: kind('v1', 'ConfigMap', 'configmaps', true), namespace: 'kube-system', label: 'ConfigMap' },
  { kind: kind('v1', 'Secret', 'secrets', true), namespace: 'kube-system', label: 'Secret' },
  {
    kind: kind('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies', true),
    namespace: null,
    label: 'NetworkPolicy',
  },
  {
    kind: kind(calico, 'GlobalNetworkPolicy', 'globalnetworkpolicies', false),
    namespace: null,
    label: 'GlobalNetworkPolicy (Calico)',
  },
  { kind: kind(calico, 'NetworkPolicy', 'networkpolicies', true), namespace: null, label: 'NetworkPolicy (Calico)' },
];

const leaderAnnotation = 'control-plane.alpha.kubernetes.io/leader';
const tokenTypes = new Set(['kubernetes.io/service-account-token', 'bootstrap.kubernetes.io/token']);

/** False for leader-election locks and cluster-generated tokens. */
export function isConfiguration({ metadata, type }: KubernetesObject): boolean {
  return metadata.annotations?.[leaderAnnotation] === undefined && !tokenTypes.has(String(type ?? ''));
}
