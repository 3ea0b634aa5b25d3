/** The variables of a database pod: its container's own, and where its PostgreSQL listens. */
import { posix } from 'node:path';
import type { V1ConfigMap, V1Container, V1EnvFromSource, V1EnvVar, V1Pod, V1Secret } from '@kubernetes/client-node';
import type { KubernetesApi } from '../kubernetes/kubernetes-api.ts';
import { resources } from '../kubernetes/resource.ts';

/** Literals and references to Secrets, ConfigMaps and the pod's own fields; what cannot be resolved is left out. */
export async function containerEnvironment(
  api: KubernetesApi,
  pod: V1Pod,
  container: V1Container,
): Promise<Record<string, string>> {
  const resolved: Record<string, string> = {};
  for (const source of container.envFrom ?? []) {
    for (const [key, value] of await listImported(api, pod, source)) resolved[`${source.prefix ?? ''}${key}`] = value;
  }
  for (const variable of container.env ?? []) {
    const value = await resolve(api, pod, variable);
    if (value !== undefined) resolved[variable.name] = value;
  }
  return resolved;
}

/** The passwords that the sandbox's servers set. */
const passwordVariables = [
  ...['POSTGRES_PASSWORD', 'POSTGRES_POSTGRES_PASSWORD', 'REDIS_PASSWORD', 'MONGO_INITDB_ROOT_PASSWORD'],
  ...['MYSQL_ROOT_PASSWORD', 'MYSQL_PASSWORD', 'MARIADB_ROOT_PASSWORD', 'MARIADB_PASSWORD'],
];

/** The official and Bitnami images read `NAME` from the file that `NAME_FILE` names. No Secret is mounted here, so this reads its key. */
export async function readPasswordFiles(
  api: KubernetesApi,
  pod: V1Pod,
  { volumeMounts = [] }: V1Container,
  environment: Readonly<Record<string, string>>,
): Promise<Record<string, string>> {
  const passwords: Record<string, string> = {};
  for (const name of passwordVariables) {
    const file = environment[`${name}_FILE`];
    if (file === undefined) continue;
    const mount = volumeMounts.find(({ mountPath }) => posix.relative(mountPath, posix.dirname(file)) === '');
    const secret = pod.spec?.volumes?.find((volume) => volume.name === mount?.name)?.secret;
    if (secret?.secretName === undefined) continue;
    const path = posix.basename(file);
    const key = secret.items?.find((item) => item.path === path)?.key ?? path;
    const value = await resolve(api, pod, { name, valueFrom: { secretKeyRef: { name: secret.secretName, key } } });
    if (value !== undefined) passwords[name] = value;
  }
  return passwords;
}

async function listImported(
  api: KubernetesApi,
  pod: V1Pod,
  { secretRef, configMapRef }: V1EnvFromSource,
): Promise<[string, string][]> {
  const ref = { name: (secretRef ?? configMapRef)?.name ?? '', namespace: pod.metadata?.namespace };
  if (secretRef === undefined)
    return Object.entries((await api.find<V1ConfigMap>(resources.configMaps, ref))?.data ?? {});
  const { data = {} } = (await api.find<V1Secret>(resources.secrets, ref)) ?? {};
  return Object.entries(data).map(([key, encoded]) => [key, Buffer.from(encoded, 'base64').toString()]);
}

async function resolve(api: KubernetesApi, pod: V1Pod, { value, valueFrom }: V1EnvVar): Promise<string | undefined> {
  const namespace = pod.metadata?.namespace;
  if (value !== undefined) return value;
  if (valueFrom?.secretKeyRef) {
    const { name = '', key } = valueFrom.secretKeyRef;
    const encoded = (await api.find<V1Secret>(resources.secrets, { name, namespace }))?.data?.[key];
    return encoded === undefined ? undefined : Buffer.from(encoded, 'base64').toString();
  }
  if (valueFrom?.configMapKeyRef) {
    const { name = '', key } = valueFrom.configMapKeyRef;
    return (await api.find<V1ConfigMap>(resources.configMaps, { name, namespace }))?.data?.[key];
  }
  const fields: Record<string, string | undefined> = {
    'metadata.name': pod.metadata?.name,
    'metadata.namespace': namespace,
    'metadata.uid': pod.metadata?.uid,
    'spec.nodeName': pod.spec?.nodeName,
  };
  return fields[valueFrom?.fieldRef?.fieldPath ?? ''];
}

export interface DatabaseIdentity {
  readonly user: string;
  readonly database: string;
}

/** The variables of the official image, with its defaults. */
export function databaseIdentity(environment: Readonly<Record<string, string>>): DatabaseIdentity {
  const user = environment.POSTGRES_USER || 'postgres';
  return { user, database: environment.POSTGRES_DB || user };
}
