/** What a pod, or the pods of a workload, mount and read. The object may be from a backup, which no API server has validated. Pure. */

import { type ConfigSource, listConfigSources } from '../api/config-sources.ts';
import type { Pod, PodTemplate, Workload } from '../api/objects.ts';
import { podUsesClaim, templateOf, templateUseOf } from './workload-reference.ts';

export type PodSource = Pod | Workload;

export function getPodTemplate(source: PodSource): PodTemplate {
  const template = (source.spec && templateOf(source as Workload)) ?? (source as PodTemplate);
  return { ...template, spec: template.spec ?? {} };
}

export function usesPvc(source: PodSource, pvc: string): boolean {
  if (!source.spec) return false;
  return podUsesClaim(getPodTemplate(source).spec, pvc) || templateUseOf(source as Workload, pvc) !== null;
}

export function listSecretSources(source: PodSource): ConfigSource[] {
  return listConfigSources(getPodTemplate(source)).filter(({ kind }) => kind === 'Secret');
}

/** The names of the Secrets that the users of a PVC read. */
export function listSecretsOfPvc(sources: readonly PodSource[], pvc: string): string[] {
  const read = sources.filter((one) => usesPvc(one, pvc)).flatMap(listSecretSources);
  return [...new Set(read.map(({ name }) => name))].sort();
}
