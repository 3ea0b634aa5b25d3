/** The Secrets and ConfigMaps that a pod reads. The spec may be from a backup, which no API server has validated. Pure. */

import { fieldsOf, objectsOf } from '../../../lib/objects.ts';

export interface ConfigSource {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
  /** Null if the pod reads all keys. */
  readonly keys: readonly string[] | null;
  /** The environment variable that gets a single key. */
  readonly variable: string | null;
  readonly isOptional: boolean;
}

/** From `env`, `envFrom`, volumes and projected volumes. */
export function listConfigSources({ spec }: { readonly spec: unknown }): ConfigSource[] {
  const { containers, initContainers, volumes } = fieldsOf(spec);
  const ofContainers = [...objectsOf(containers), ...objectsOf(initContainers)].flatMap(({ env, envFrom }) => [
    ...objectsOf(env).flatMap(({ name, valueFrom }) => parseSource(valueFrom, String(name))),
    ...objectsOf(envFrom).flatMap((source) => parseSource(source, null)),
  ]);
  const mounted = objectsOf(volumes).flatMap((volume) => [volume, ...objectsOf(fieldsOf(volume.projected).sources)]);
  return [...ofContainers, ...mounted.flatMap((source) => parseSource(source, null))];
}

function parseSource(value: unknown, variable: string | null): ConfigSource[] {
  const source = fieldsOf(value);
  const secret = source.secretKeyRef ?? source.secretRef ?? source.secret;
  const reference = fieldsOf(secret ?? source.configMapKeyRef ?? source.configMapRef ?? source.configMap);
  const name = reference.name ?? reference.secretName;
  if (typeof name !== 'string') return [];
  const keys = [reference, ...objectsOf(reference.items)].flatMap(({ key }) => (typeof key === 'string' ? key : []));
  const kind = secret ? 'Secret' : 'ConfigMap';
  return [{ kind, name, keys: keys.length === 0 ? null : keys, variable, isOptional: Boolean(reference.optional) }];
}
