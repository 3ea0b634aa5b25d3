/** A namespace that has something in every wave of a direct restore, as manifests, and what must hold of it afterwards. */
import { type Kind, kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { isObject } from '../../lib/objects.ts';
import type { SeededObject } from './restores/seeded-backup.ts';

const core = (kind: string, plural: string): Kind => ({ apiVersion: 'v1', kind, plural, namespaced: true });
const layers = {
  account: core('ServiceAccount', 'serviceaccounts'),
  secret: core('Secret', 'secrets'),
  settings: core('ConfigMap', 'configmaps'),
  service: core('Service', 'services'),
  quota: core('ResourceQuota', 'resourcequotas'),
};
/** Of the custom kinds of all such namespaces: a worker has to be given rights on it. */
export const customGroup = 'layers.example.org';

export interface LayeredNamespace {
  /** As a backup has them; each Secret belongs to a custom resource, which comes after it. */
  readonly objects: readonly SeededObject[];
  readonly definition: KubernetesObject;
}

/** `name` is that of the namespace and, without its dashes, of a custom kind. By default a wave has more under way than have ended. */
export function layeredNamespace(name: string, ofEach = 24): LayeredNamespace {
  const plural = name.replaceAll('-', '');
  const custom: Kind = { apiVersion: `${customGroup}/v1`, kind: `K${plural}`, plural, namespaced: true };
  const preserving = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  const defined = {
    metadata: { name: `${plural}.${customGroup}` },
    spec: {
      group: customGroup,
      scope: 'Namespaced',
      names: { kind: custom.kind, plural, singular: plural, listKind: `${custom.kind}List` },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: preserving } }],
    },
  };
  const each = (kind: Kind, body: (index: number) => Omit<KubernetesObject, 'metadata'>, owned = false) =>
    Array.from({ length: ofEach }, (_, index): SeededObject => {
      const owner = {
        apiVersion: custom.apiVersion,
        kind: custom.kind,
        name: `one-${index}`,
        uid: 'of-the-old-cluster',
      };
      const metadata = { namespace: name, name: `one-${index}`, labels: { index: `${index}` } };
      return {
        kind,
        object: { metadata: owned ? { ...metadata, ownerReferences: [owner] } : metadata, ...body(index) },
      };
    });
  const pods = { metadata: { labels: { app: 'one' } }, spec: { containers: [{ name: 'one', image: 'one:1' }] } };
  return {
    definition: defined,
    objects: [
      { kind: kinds.definition, object: defined },
      { kind: kinds.namespace, object: { metadata: { name, labels: { team: 'layers' } } } },
      ...each(layers.account, () => ({ automountServiceAccountToken: false })),
      ...each(
        layers.secret,
        (index) => ({ type: 'Opaque', data: { key: Buffer.from(`${index}`).toString('base64') } }),
        true,
      ),
      ...each(layers.settings, (index) => ({ data: { index: `${index}` } })),
      ...each(layers.service, (index) => ({ spec: { clusterIP: 'None', ports: [{ port: 1000 + index }] } })),
      ...each(kinds.deployment, () => ({
        spec: { replicas: 0, selector: { matchLabels: { app: 'one' } }, template: pods },
      })),
      ...each(custom, (index) => ({ spec: { size: index, nested: [{ list: [1, null] }] } })),
      ...each(layers.quota, (index) => ({ spec: { hard: { configmaps: `${100 + index}` } } })),
    ],
  };
}

/** What does not hold of the objects in the cluster, one sentence each: each is there with all that was saved, and belongs to whom it did. */
export async function notRestored(port: KubernetesPort, objects: readonly SeededObject[]): Promise<string[]> {
  const lists = new Map<Kind, ReadonlyMap<string, KubernetesObject>>();
  for (const { kind, object } of objects) {
    if (lists.has(kind)) continue;
    const { namespace } = object.metadata;
    const found = await port.list(kind, namespace === undefined ? {} : { namespace });
    lists.set(kind, new Map(found.map((one) => [one.metadata.name, one])));
  }
  const byKind = new Map([...lists].map(([kind, found]) => [kind.kind, found]));
  return objects.flatMap(({ kind, object }) => {
    const about = `${kind.kind} ${object.metadata.name}`;
    const found = lists.get(kind)?.get(object.metadata.name);
    if (found === undefined) return [`${about} is not there`];
    const { ownerReferences: owners = [], ...metadata } = object.metadata;
    const lost = lacking({ ...object, metadata }, found, '');
    const owned = owners.every(
      (owner, index) =>
        found.metadata.ownerReferences?.[index]?.uid === byKind.get(owner.kind)?.get(owner.name)?.metadata.uid,
    );
    return [...lost.map((path) => `${about} differs in ${path}`), ...(owned ? [] : [`${about} has not its owner`])];
  });
}

/** Paths of what is saved and not there; whatever is there besides is no difference. */
function lacking(saved: unknown, found: unknown, path: string): string[] {
  if (Array.isArray(saved) && Array.isArray(found) && saved.length === found.length)
    return saved.flatMap((value, index) => lacking(value, found[index], `${path}[${index}]`));
  if (isObject(saved) && isObject(found))
    return Object.entries(saved).flatMap(([field, value]) => lacking(value, found[field], `${path}.${field}`));
  return saved === found ? [] : [path];
}
