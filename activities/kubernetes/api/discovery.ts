import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { Kind } from './kinds.ts';

/**
 * The kinds that a cluster serves. An unreachable API group, such as that of metrics-server, does not hide the others.
 */
export interface Discovery {
  /** Every kind that can be listed, each in the version that the server prefers. */
  readonly kinds: readonly Kind[];
  /** The kinds that have a `scale` subresource; absent if there are none. */
  readonly scalable?: readonly Kind[];
  /** The same kinds in every version that is served; absent if that is unknown. */
  readonly versions?: readonly Kind[];
  /** Registered groups that do not respond. Their kinds are unknown, not absent. */
  readonly silent: readonly UnreachableGroup[];
}

export interface UnreachableGroup {
  /** `metrics.k8s.io` */
  readonly group: string;
  readonly why: string;
}

/**
 * Built-in groups. If one fails, the API server is down and discovery is retried. Any other group may be broken for
 * weeks.
 */
const builtInGroups: ReadonlySet<string> = new Set([
  '',
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'apps',
  'authentication.k8s.io',
  'authorization.k8s.io',
  'autoscaling',
  'batch',
  'certificates.k8s.io',
  'coordination.k8s.io',
  'discovery.k8s.io',
  'events.k8s.io',
  'flowcontrol.apiserver.k8s.io',
  'networking.k8s.io',
  'node.k8s.io',
  'policy',
  'rbac.authorization.k8s.io',
  'resource.k8s.io',
  'scheduling.k8s.io',
  'storage.k8s.io',
]);

/** `apps` for `apps/v1`; empty for the core group. */
export function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
}

/**
 * Why a group can be skipped. Null if the error affects the whole cluster: no response, no permission, or a built-in
 * group.
 */
export function explainGroupFailure(apiVersion: string, error: unknown): string | null {
  if (builtInGroups.has(groupOf(apiVersion)) || !(error instanceof RekindleError)) return null;
  const { status } = error.details;
  return typeof status === 'number' && (status === 404 || status >= 500) ? error.message : null;
}

interface ApiGroups {
  readonly groups: readonly { readonly preferredVersion: ApiVersion; readonly versions?: readonly ApiVersion[] }[];
}

interface ApiVersion {
  readonly groupVersion: string;
}

interface ApiResources {
  readonly resources: readonly {
    readonly name: string;
    readonly kind: string;
    readonly namespaced: boolean;
    readonly verbs?: readonly string[];
  }[];
}

/**
 * Queries every version of every group, because the preferred version may lack kinds (Istio's EnvoyFilter,
 * Prometheus's AlertmanagerConfig).
 */
export async function discoverKinds(get: (path: string) => Promise<unknown>): Promise<Discovery> {
  const { groups } = (await get('/apis')) as ApiGroups;
  const served = groups.flatMap(({ preferredVersion, versions = [] }) => [preferredVersion, ...versions]);
  const versions = ['v1', ...new Set(served.map(({ groupVersion }) => groupVersion))];
  const silent: UnreachableGroup[] = [];
  const scaled = new Set<string>();
  const lists = await Promise.all(
    versions.map(async (version): Promise<readonly Kind[]> => {
      try {
        const { resources } = (await get(version === 'v1' ? '/api/v1' : `/apis/${version}`)) as ApiResources;
        for (const { name } of resources) if (name.endsWith('/scale')) scaled.add(`${version}/${name}`);
        return resources
          .filter(({ name, verbs = [] }) => verbs.includes('list') && !/\/|^componentstatuses$/.test(name))
          .map(({ name, kind, namespaced }): Kind => ({ apiVersion: version, kind, plural: name, namespaced }));
      } catch (error) {
        const why = explainGroupFailure(version, error);
        if (why === null) throw error;
        silent.push({ group: groupOf(version), why });
        return [];
      }
    }),
  );
  const byName = groupBy(lists.flat(), ({ apiVersion, plural }) => `${plural}.${groupOf(apiVersion)}`);
  const kinds = [...byName.values()].flatMap((inVersions) => inVersions.slice(0, 1));
  const scalable = kinds.filter(({ apiVersion, plural }) => scaled.has(`${apiVersion}/${plural}/scale`));
  return {
    kinds,
    ...(scalable.length > 0 && { scalable }),
    versions: lists.flat(),
    silent: silent.sort((one, other) => (`${one.group} ${one.why}` < `${other.group} ${other.why}` ? -1 : 1)),
  };
}
