import { RekindleError } from '../../../errors/rekindle-error.ts';
import { grouped } from '../../../lib/objects.ts';
import type { Kind } from './kinds.ts';

/** What a cluster serves. A group whose backend is unreachable (metrics-server's, an operator's) hides none of the others. */
export interface Discovery {
  /** Every kind that can be listed, each in the version that the server prefers. */
  readonly kinds: readonly Kind[];
  /** The kinds that have a `scale` subresource; absent if there are none. */
  readonly scalable?: readonly Kind[];
  /** The same kinds in every version that is served; absent if that is unknown. */
  readonly versions?: readonly Kind[];
  /** Groups that are registered and do not answer: what they serve is unknown, which is not the same as absent. */
  readonly silent: readonly SilentGroup[];
}

export interface SilentGroup {
  /** `metrics.k8s.io` */
  readonly group: string;
  readonly why: string;
}

/**
 * Groups that the API server serves by itself. One of them without an answer is an outage of the server, and the whole call is repeated;
 * any other may be broken for weeks.
 */
const ownGroups: ReadonlySet<string> = new Set([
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

/** `apps/v1` is of `apps`, `v1` of the core group, which has no name. */
export function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
}

/**
 * Why one group may be passed over, or null where the error is about the whole cluster: no answer at all, no permission, or a group that
 * the API server serves by itself. Pure.
 */
export function brokenAlone(apiVersion: string, error: unknown): string | null {
  if (ownGroups.has(groupOf(apiVersion)) || !(error instanceof RekindleError)) return null;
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
 * Asks each version of each group for its kinds: the preferred one need not have them all (Istio's EnvoyFilter, Prometheus's AlertmanagerConfig).
 * `get` reads a path of the API.
 */
export async function discoverKinds(get: (path: string) => Promise<unknown>): Promise<Discovery> {
  const { groups } = (await get('/apis')) as ApiGroups;
  const served = groups.flatMap(({ preferredVersion, versions = [] }) => [preferredVersion, ...versions]);
  const versions = ['v1', ...new Set(served.map(({ groupVersion }) => groupVersion))];
  const silent: SilentGroup[] = [];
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
        const why = brokenAlone(version, error);
        if (why === null) throw error;
        silent.push({ group: groupOf(version), why });
        return [];
      }
    }),
  );
  const byName = grouped(lists.flat(), ({ apiVersion, plural }) => `${plural}.${groupOf(apiVersion)}`);
  const kinds = [...byName.values()].flatMap((inVersions) => inVersions.slice(0, 1));
  const scalable = kinds.filter(({ apiVersion, plural }) => scaled.has(`${apiVersion}/${plural}/scale`));
  return {
    kinds,
    ...(scalable.length > 0 && { scalable }),
    versions: lists.flat(),
    silent: silent.sort((one, other) => (`${one.group} ${one.why}` < `${other.group} ${other.why}` ? -1 : 1)),
  };
}
