import { setImmediate } from 'node:timers/promises';
import { parseAllDocuments, stringify } from 'yaml';
import { cleanDefinition, withoutAnnotations } from '../../kubernetes/api/definitions.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';

/** May contain Secret data, and server-side apply does not use it. */
const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** One object of an archive. */
export interface ConfigObject {
  /** For example `Role production/reader`. Calico kinds are marked, because NetworkPolicy exists in two groups. */
  readonly id: string;
  readonly object: KubernetesObject;
  readonly yaml: string;
}

/** Prepares an object for reapplying: removes uid, status, managedFields and fields that controllers compute. */
export function configObject(object: KubernetesObject): ConfigObject {
  const clean = omitComputedFields(withoutAnnotations(cleanDefinition(object), [lastApplied]));
  const { apiVersion, kind, metadata, ...rest } = clean;
  const whole = { apiVersion, kind, metadata, ...rest } as KubernetesObject;
  return { id: idOf(whole), object: whole, yaml: stringify(whole, { sortMapEntries: true, lineWidth: 0 }) };
}

/** The controller computes the rules of an aggregated ClusterRole. */
function omitComputedFields(object: KubernetesObject): KubernetesObject {
  if (object.kind !== 'ClusterRole' || object.aggregationRule === undefined) return object;
  const { rules: _rules, ...rest } = object;
  return rest;
}

function idOf({ apiVersion = '', kind = '', metadata }: KubernetesObject): string {
  const group = apiVersion.includes('projectcalico') ? ' (Calico)' : '';
  return `${kind}${group} ${metadata.namespace === undefined ? '' : `${metadata.namespace}/`}${metadata.name}`;
}

/** The plaintext of an archive. Documents are sorted, so equal objects give equal bytes. */
export function archiveText(objects: readonly ConfigObject[]): string {
  const sorted = [...objects].sort((left, right) => (left.id < right.id ? -1 : left.id > right.id ? 1 : 0));
  return sorted.map(({ yaml }) => `---\n${yaml}`).join('');
}

/**
 * Parses an archive's plaintext. Yields after each document, because blocking the event loop could miss heartbeats and
 * make the activity retry forever.
 */
export async function parseArchiveText(text: string): Promise<readonly ConfigObject[]> {
  const objects: ConfigObject[] = [];
  // A `---` inside a value is indented, so it does not match.
  for (const part of text.split(/^---$/m).filter((one) => one.trim() !== '')) {
    objects.push(...parseAllDocuments(part).map((document) => configObject(document.toJS() as KubernetesObject)));
    await setImmediate();
  }
  return objects;
}
