/** The cluster-scoped objects that a selection refers to. Velero leaves them out of a restore of named namespaces. */

import { createYielder } from '../../../lib/concurrency.ts';
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { PlannedObject, Requirement } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { describeSaved, findPodSpec } from '../core/saved-objects.ts';
import { findKindsWithoutPermission } from './permissions.ts';

const clusterRoles = 'clusterroles.rbac.authorization.k8s.io';
const clusterRoleBindings = 'clusterrolebindings.rbac.authorization.k8s.io';
const ingressClasses = 'ingressclasses.networking.k8s.io';

const kindNames: Readonly<Record<string, string>> = {
  [clusterRoles]: 'ClusterRole',
  [clusterRoleBindings]: 'ClusterRoleBinding',
  [ingressClasses]: 'IngressClass',
  'priorityclasses.scheduling.k8s.io': 'PriorityClass',
  'runtimeclasses.node.k8s.io': 'RuntimeClass',
};

export interface Dependencies {
  /** Missing in the cluster, and created from the backup. */
  readonly objects: readonly PlannedObject[];
  /** Those that stay missing. */
  readonly requirements: readonly Requirement[];
}

interface Sources {
  readonly cluster: KubernetesPort;
  readonly live: LiveKinds;
  readonly saved: readonly SavedObject[];
  /** The restore already covers these. */
  readonly selected: readonly SavedObject[];
}

/** `users`: the objects whose references count. */
export async function planDependencies(users: readonly SavedObject[], sources: Sources): Promise<Dependencies> {
  const { cluster, live, saved, selected } = sources;
  const keyOf = (resource: string, name: string): string => `${resource} ${name}`;
  const isDependency = ({ resource }: SavedObject): boolean => Object.hasOwn(kindNames, resource);
  const covered = new Set(selected.filter(isDependency).map(({ resource, name }) => keyOf(resource, name)));
  const inBackup = new Set(saved.filter(isDependency).map(({ resource, name }) => keyOf(resource, name)));
  const missing: { planned: PlannedObject; user: string }[] = [];
  const requirements: Requirement[] = [];
  for (const { resource, name, user } of await listReferences(users, saved)) {
    const key = keyOf(resource, name);
    if (covered.has(key)) continue;
    covered.add(key);
    if ((await live.find(resource, null, name)) !== null || live.silence(resource) !== null) continue;
    const kind = kindNames[resource] ?? resource;
    if (inBackup.has(key)) {
      const planned = {
        resource,
        kind,
        from: null,
        namespace: null,
        name,
        action: 'create',
        engine: 'direct',
      } as const;
      missing.push({ planned, user });
    } else if (resource !== ingressClasses) {
      // The source may have lacked it too. Some Ingress controllers serve a class that has no object.
      const detail = `${kind} ${name}, which ${user} refers to, is in neither the cluster nor the backup`;
      requirements.push({ detail, next: `Create ${kind} ${name}.`, isUnmet: false });
    }
  }
  const forbidden = await findKindsWithoutPermission(
    cluster,
    missing.map(({ planned }) => planned),
  );
  for (const { planned, user } of missing) {
    const { resource, kind, name } = planned;
    if (!forbidden.has(resource)) continue;
    const manifest = resource.includes('.rbac.') ? 'config-restore.yaml' : 'namespace-restore-existing.yaml';
    requirements.push({
      detail: `${kind} ${name}, which ${user} needs, is missing and cannot be restored: ${forbidden.get(resource)}`,
      next: `Create ${kind} ${name}, or apply deploy/rbac/${manifest} and re-run the restore.`,
      isUnmet: true,
    });
  }
  return { objects: missing.flatMap(({ planned }) => (forbidden.has(planned.resource) ? [] : planned)), requirements };
}

interface Reference {
  readonly resource: string;
  readonly name: string;
  /** `Deployment shop/web` */
  readonly user: string;
}

async function listReferences(users: readonly SavedObject[], saved: readonly SavedObject[]): Promise<Reference[]> {
  const references: Reference[] = [];
  const add = (resource: string, name: unknown, user: string): void => {
    if (typeof name === 'string' && name !== '') references.push({ resource, name, user });
  };
  const addRole = (binding: SavedObject, user: string): void => {
    const { kind, name } = fieldsOf(binding.object.roleRef);
    if (kind === 'ClusterRole') add(clusterRoles, name, user);
  };
  const accounts = new Set<string>();
  const pause = createYielder();
  for (const one of users) {
    await pause();
    const { resource, namespace, name } = one;
    if (resource === 'serviceaccounts') accounts.add(`${namespace}/${name}`);
    if (resource === 'rolebindings.rbac.authorization.k8s.io') addRole(one, describeSaved(one));
    if (resource === 'ingresses.networking.k8s.io')
      add(ingressClasses, fieldsOf(one.object.spec).ingressClassName, describeSaved(one));
    const pod = findPodSpec(one);
    if (pod === undefined) continue;
    add('priorityclasses.scheduling.k8s.io', pod.priorityClassName, describeSaved(one));
    add('runtimeclasses.node.k8s.io', pod.runtimeClassName, describeSaved(one));
  }
  for (const binding of accounts.size === 0 ? [] : saved.filter(({ resource }) => resource === clusterRoleBindings)) {
    const subject = objectsOf(binding.object.subjects).find(
      ({ kind, namespace, name }) => kind === 'ServiceAccount' && accounts.has(`${namespace}/${name}`),
    );
    if (subject === undefined) continue;
    const user = `ServiceAccount ${subject.namespace}/${subject.name}`;
    addRole(binding, user);
    add(clusterRoleBindings, binding.name, user);
  }
  return references;
}
