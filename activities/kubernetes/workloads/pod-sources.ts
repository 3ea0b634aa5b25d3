/** What a pod, or the pods of a workload, mount and read. The object may be from a backup, which no API server has validated. Pure. */

import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { Pod, PodTemplate, Workload } from '../api/objects.ts';
import { podUsesClaim, templateOf, templateUseOf } from './workload-reference.ts';

export type PodSource = Pod | Workload;

export interface ConfigSource {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
  /** Null if the pod reads all keys. */
  readonly keys: readonly string[] | null;
  /** The environment variable that gets a single key. */
  readonly variable: string | null;
  readonly isOptional: boolean;
}

export function getPodTemplate(source: PodSource): PodTemplate {
  const template = (source.spec && templateOf(source as Workload)) ?? (source as PodTemplate);
  return { ...template, spec: template.spec ?? {} };
}

export function usesPvc(source: PodSource, pvc: string): boolean {
  if (!source.spec) return false;
  return podUsesClaim(getPodTemplate(source).spec, pvc) || templateUseOf(source as Workload, pvc) !== null;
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

export function listSecretSources(source: PodSource): ConfigSource[] {
  return listConfigSources(getPodTemplate(source)).filter(({ kind }) => kind === 'Secret');
}

/** The names of the Secrets that the users of a PVC read. */
export function listSecretsOfPvc(sources: readonly PodSource[], pvc: string): string[] {
  const read = sources.filter((one) => usesPvc(one, pvc)).flatMap(listSecretSources);
  return [...new Set(read.map(({ name }) => name))].sort();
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
