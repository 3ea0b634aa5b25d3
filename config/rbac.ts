/** Selects the roles and bindings of `deploy/rbac` for a set of features. */
import { readFileSync } from 'node:fs';
import { parseAllDocuments, stringify } from 'yaml';
import { type Feature, features, getGroup } from '../contracts/features.ts';

export interface RbacObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly subjects?: readonly { readonly name: string }[];
  readonly rules?: readonly {
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly verbs: readonly string[];
  }[];
}

function readManifest(name: Feature | 'velero'): RbacObject[] {
  const text = readFileSync(new URL(`../deploy/rbac/${name}.yaml`, import.meta.url), 'utf8');
  return parseAllDocuments(text).map((document) => document.toJS() as RbacObject);
}

/**
 * The Roles of `velero.yaml` that the features use. Its bindings name every feature that shares a Role, so applying one again for
 * another feature removes no permission.
 */
export function listVeleroRbac(chosen: readonly Feature[], namespace: string): RbacObject[] {
  const groups = chosen.map(getGroup);
  const objects = readManifest('velero');
  const used = objects
    .filter(({ subjects = [] }) => subjects.some(({ name }) => groups.includes(name)))
    .map(({ metadata }) => metadata.name);
  return objects
    .filter(({ metadata }) => used.includes(metadata.name))
    .map((object) => ({ ...object, metadata: { ...object.metadata, namespace } }));
}

/** `veleroNamespace` is null for a cluster without Velero, where a Role in that namespace cannot be created. */
export function listRbac(chosen: readonly Feature[], veleroNamespace: string | null): RbacObject[] {
  return [
    ...chosen.flatMap(readManifest),
    ...(veleroNamespace === null ? [] : listVeleroRbac(chosen, veleroNamespace)),
  ];
}

/** One file for `kubectl apply`. It has no Namespace, so that `kubectl delete` on it removes only permissions. */
export function renderRbac(chosen: readonly Feature[], veleroNamespace: string | null): string {
  const summary = chosen.map((feature) => `#   ${feature}: ${features[feature].allows}\n`).join('');
  const documents = listRbac(chosen, veleroNamespace).map((object) => stringify(object));
  return `# Kubernetes permissions of Rekindle, by feature:\n${summary}${documents.join('---\n')}`;
}
