/**
 * What Velero 1.18 changes in an object of each kind before it creates it ("restore item actions"), without which the API refuses it, or a
 * controller takes it for what it was in the old cluster.
 */
import { fieldsOf, isObject, objectsOf, ownValue } from '../../../lib/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { changeAt, changeEach, omit, removeAt, type Tree } from './fields.ts';
import { preparedClaim, preparedVolume, type RestoredVolumes } from './volumes.ts';

export interface ActionContext {
  readonly mapping: Readonly<Record<string, string>>;
  /** Whether Services are to have the node ports of the backup, also those that the cluster gave out. */
  readonly keepNodePorts: boolean;
  readonly volumes: RestoredVolumes;
}

type Action = (object: KubernetesObject, context: ActionContext) => KubernetesObject;

const actions: Readonly<Record<string, Action>> = {
  pods: preparedPod,
  'jobs.batch': preparedJob,
  secrets: preparedSecret,
  services: (object, { keepNodePorts }) => preparedService(object, keepNodePorts),
  serviceaccounts: preparedAccount,
  'rolebindings.rbac.authorization.k8s.io': preparedBinding,
  'clusterrolebindings.rbac.authorization.k8s.io': preparedBinding,
  'customresourcedefinitions.apiextensions.k8s.io': preparedDefinition,
  'mutatingwebhookconfigurations.admissionregistration.k8s.io': preparedWebhooks,
  'validatingwebhookconfigurations.admissionregistration.k8s.io': preparedWebhooks,
  persistentvolumeclaims: (object, { volumes }) => preparedClaim(object, volumes),
  persistentvolumes: (object, { volumes, mapping }) => preparedVolume(object, volumes, mapping),
};

/** The object as its kind wants it. Pure. */
export function actedOn(resource: string, object: KubernetesObject, context: ActionContext): KubernetesObject {
  return ownValue(actions, resource)?.(object, context) ?? object;
}

/** The scheduler chooses the node, admission the priority; the token comes from the new cluster. */
function preparedPod(pod: KubernetesObject): KubernetesObject {
  const { serviceAccountName = '' } = (pod.spec ?? {}) as { serviceAccountName?: string };
  const isToken = (name: unknown) => typeof name === 'string' && name.startsWith(`${serviceAccountName}-token-`);
  const withoutTokens = (field: string) => (list: unknown) =>
    Array.isArray(list) ? list.filter((one) => !isObject(one) || !isToken(one[field])) : list;
  const mounted = (container: Tree) => changeAt(container, ['volumeMounts'], withoutTokens('name'));
  const free = removeAt(removeAt(pod, ['spec', 'nodeName']), ['spec', 'priority']);
  const clean = changeAt(free, ['spec', 'volumes'], withoutTokens('name'));
  return changeEach(changeEach(clean, ['spec', 'containers'], mounted), ['spec', 'initContainers'], mounted);
}

const controllerLabels = ['batch.kubernetes.io/controller-uid', 'controller-uid'];

/** The API server selects the pods of a Job by its new uid. */
function preparedJob(job: KubernetesObject): KubernetesObject {
  const withoutUid = (labels: unknown) => (isObject(labels) ? omit(labels, controllerLabels) : labels);
  const selected = changeAt(job, ['spec', 'selector', 'matchLabels'], withoutUid);
  return changeAt(selected, ['spec', 'template', 'metadata', 'labels'], withoutUid);
}

/** A token is of one cluster; the new one fills in its own. */
function preparedSecret(secret: KubernetesObject): KubernetesObject {
  if (secret.type !== 'kubernetes.io/service-account-token') return secret;
  const unnamed = removeAt(secret, ['metadata', 'annotations', 'kubernetes.io/service-account.uid']);
  return changeAt(unnamed, ['data'], (data) => (isObject(data) ? omit(data, ['token', 'ca.crt']) : data));
}

/** The token Secret that clusters before 1.24 made by themselves is not restored, so nothing names it. */
function preparedAccount(account: KubernetesObject): KubernetesObject {
  const own = `${account.metadata.name}-token-`;
  return changeAt(account, ['secrets'], (secrets) => {
    const listed = objectsOf(secrets);
    const last = listed.findLastIndex(({ name }) => typeof name === 'string' && name.startsWith(own));
    return last < 0 ? secrets : listed.filter((_secret, index) => index !== last);
  });
}

function preparedBinding(binding: KubernetesObject, { mapping }: ActionContext): KubernetesObject {
  return changeEach(binding, ['subjects'], (subject) =>
    changeAt(subject, ['namespace'], (namespace) => ownValue(mapping, String(namespace)) ?? namespace),
  );
}

/** Version v1 refuses `preserveUnknownFields: true`: its schemas say it instead. */
function preparedDefinition(definition: KubernetesObject): KubernetesObject {
  const { preserveUnknownFields } = (definition.spec ?? {}) as { preserveUnknownFields?: boolean };
  if (definition.apiVersion !== 'apiextensions.k8s.io/v1' || preserveUnknownFields !== true) return definition;
  const strict = changeAt(definition, ['spec', 'preserveUnknownFields'], () => false);
  return changeEach(strict, ['spec', 'versions'], (version) =>
    changeAt(version, ['schema', 'openAPIV3Schema'], (schema) =>
      isObject(schema) ? { ...schema, 'x-kubernetes-preserve-unknown-fields': true } : schema,
    ),
  );
}

/** Version v1 takes only these two; a configuration of an earlier version may have others. */
function preparedWebhooks(configuration: KubernetesObject): KubernetesObject {
  if (configuration.apiVersion !== 'admissionregistration.k8s.io/v1') return configuration;
  return changeEach(configuration, ['webhooks'], (webhook) =>
    webhook.sideEffects === 'None' || webhook.sideEffects === 'NoneOnDryRun'
      ? webhook
      : { ...webhook, sideEffects: 'None' },
  );
}

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** Addresses are given out by the cluster; so are node ports, but for those that a person asked for. */
export function preparedService(service: KubernetesObject, keepNodePorts: boolean): KubernetesObject {
  const headless = fieldsOf(service.spec).clusterIP === 'None';
  const free = headless ? service : changeAt(service, ['spec'], (spec) => omit(fieldsOf(spec), addresses));
  return keepNodePorts ? free : withoutGivenPorts(free);
}

const addresses = ['clusterIP', 'clusterIPs'];

function withoutGivenPorts(service: KubernetesObject): KubernetesObject {
  const { type, externalTrafficPolicy } = fieldsOf(service.spec);
  const applied = appliedSpec(service);
  const managed = managedSpecs(service);
  const asked = applied === null ? askedByManagers(managed) : askedByApply(applied);
  const ports =
    type === 'ExternalName'
      ? service
      : changeEach(service, ['spec', 'ports'], (port) => (asked(port) ? port : omit(port, ['nodePort'])));
  const local = type === 'LoadBalancer' && externalTrafficPolicy === 'Local';
  const checkAsked =
    Number(applied?.healthCheckNodePort ?? 0) !== 0 || managed.some((spec) => isObject(spec['f:healthCheckNodePort']));
  return local && !checkAsked ? removeAt(ports, ['spec', 'healthCheckNodePort']) : ports;
}

/** What `kubectl apply` was given; null where it was not used, or left nothing that can be read. */
function appliedSpec({ metadata }: KubernetesObject): Tree | null {
  const text = metadata.annotations?.[lastApplied];
  if (text === undefined) return null;
  try {
    return fieldsOf(fieldsOf(JSON.parse(text)).spec);
  } catch {
    return null;
  }
}

function managedSpecs({ metadata }: KubernetesObject): readonly Tree[] {
  return objectsOf(metadata.managedFields).map(({ fieldsV1 }) => fieldsOf(fieldsOf(fieldsV1)['f:spec']));
}

function askedByApply({ ports }: Tree): (port: Tree) => boolean {
  const explicit = objectsOf(ports).filter(({ nodePort }) => Number(nodePort) > 0);
  const names = new Set(explicit.flatMap(({ name }) => name ?? []));
  const numbers = new Set(explicit.filter(({ name }) => name === undefined).map(({ nodePort }) => Number(nodePort)));
  return ({ name, nodePort }) => (name ? names.has(name) : numbers.has(Number(nodePort)));
}

function askedByManagers(specs: readonly Tree[]): (port: Tree) => boolean {
  const keys = new Set(
    specs.flatMap((spec) =>
      Object.entries(fieldsOf(spec['f:ports'])).flatMap(([key, port]) =>
        Object.hasOwn(fieldsOf(port), 'f:nodePort') ? [key] : [],
      ),
    ),
  );
  return ({ port, protocol = '' }) => keys.has(`k:{"port":${port},"protocol":"${protocol}"}`);
}
