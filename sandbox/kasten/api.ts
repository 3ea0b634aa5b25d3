/** K10's aggregated API: create, get, list and delete, and `details`. No watch, no update, no patch. */
import { KubernetesError } from '../controllers/kubernetes/kubernetes-error.ts';
import type { Resource } from '../controllers/kubernetes/resource.ts';
import { type Acting, runAction } from './actions.ts';
import { type KastenObject, served } from './catalogue.ts';
import { runPolicy } from './policies.ts';

const route = /^\/apis\/([^/]+\/v1alpha1)(?:\/namespaces\/([^/]+))?(?:\/([^/]+))?(?:\/([^/]+))?(\/details)?$/;

/** Throws KubernetesError for what is refused. */
export function answer(acting: Acting, method: string, { pathname, searchParams }: URL, body: string): object {
  const { catalogue } = acting;
  const [, groupVersion, namespace, plural, name, details] = route.exec(pathname) ?? [];
  const kinds = Object.values(served).filter(({ apiVersion }) => apiVersion === groupVersion);
  if (kinds.length > 0 && plural === undefined) {
    return { apiVersion: 'v1', kind: 'APIResourceList', groupVersion, resources: kinds.map(discovered) };
  }
  const of = kinds.find((one) => one.plural === plural);
  if (of === undefined) throw new KubernetesError(404, 'NotFound', 'the server could not find the requested resource');
  if (method === 'POST' && of !== served.contents) return create(acting, of, JSON.parse(body));
  if (method === 'GET' && name === undefined && !searchParams.has('watch')) {
    const terms = (searchParams.get('labelSelector') || null)?.split(',').map((term) => term.split('=')) ?? [];
    const items = catalogue
      .list(of, namespace)
      .map(({ object }) => object)
      .filter(({ metadata }) => terms.every(([key = '', value]) => metadata?.labels?.[key] === value));
    return { apiVersion: groupVersion, kind: `${of.kind}List`, metadata: {}, items };
  }
  if (name === undefined || !['GET', 'DELETE'].includes(method)) {
    throw new KubernetesError(405, 'MethodNotAllowed', `the server does not allow this method on ${plural}`);
  }
  const entry = catalogue.get(of, { namespace, name });
  if (method === 'DELETE') catalogue.remove(entry);
  return { ...entry.object, status: { ...entry.object.status, ...(details && entry.details) } };
}

function discovered(of: Resource): object {
  const verbs =
    of === served.cancels ? ['create'] : ['get', 'list', 'delete', ...(of === served.contents ? [] : ['create'])];
  return { name: of.plural, singularName: of.kind.toLowerCase(), kind: of.kind, namespaced: of.namespaced, verbs };
}

function create(acting: Acting, of: Resource, given: KastenObject): object {
  const { catalogue } = acting;
  const { metadata, spec } = given;
  if (of === served.cancels) {
    catalogue.get(served.restores, spec?.subject).cancelled = true;
    return given;
  }
  if (of === served.points) {
    const { status = {} } = catalogue.get(served.contents, spec?.restorePointContentRef).object;
    return catalogue.add(of, { ...given, status }).object;
  }
  if (
    of === served.backups &&
    !['appName', 'appNamespace'].every((key) => metadata?.labels?.[`k10.kasten.io/${key}`])
  ) {
    throw new KubernetesError(422, 'Invalid', 'the labels appName and appNamespace are required');
  }
  if (of === served.restores && spec?.targetNamespace !== metadata?.namespace) {
    throw new KubernetesError(422, 'Invalid', 'the namespace of the action must be its targetNamespace');
  }
  const entry = catalogue.add(of, { ...given, status: { state: 'Pending' } });
  setImmediate(() => void runAction(acting, entry, of === served.runs ? runPolicy : undefined));
  return entry.object;
}
