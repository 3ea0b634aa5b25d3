/** A part of a plan that is applied in this very process to a real API server, so that something can happen at an exact moment. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { BulkWrites, KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import { applyObjects } from '../../../activities/restore/apply/apply-objects.ts';
import { takeBackCreated } from '../../../activities/restore/apply/rollback.ts';
import type { RestoreDependencies } from '../../../activities/restore/archive/dependencies.ts';
import type { AppliedChunk, ApplyInput, PlannedObject } from '../../../activities/restore/core/contract.ts';
import { resourceOf } from '../../../activities/restore/core/live-kinds.ts';
import { surveyRestore } from '../../../activities/restore/survey/survey.ts';
import { realPace } from '../../adapters/test-pace.ts';
import { type BareCluster, openBareCluster } from '../../worlds/bare-cluster.ts';
import { lists, place, SavedBackup } from '../../worlds/restores/saved-backup.ts';
import type { SeededObject } from '../../worlds/restores/seeded-backup.ts';

export interface AppliedGround {
  readonly bare: BareCluster;
  /** Whom no share of the API server's time limits. */
  readonly admin: KubernetesPort;
  /** A backup of these objects, all of them to be created. */
  restore(name: string, objects: readonly SeededObject[]): Promise<DirectRestore>;
}

export interface DirectRestore {
  /** Called after each creation that was answered. */
  onCreated: (kind: Kind, created: number) => void;
  cancel(): void;
  validate(): ReturnType<typeof surveyRestore>;
  apply(): Promise<AppliedChunk>;
  takeBack(way: 'take-back' | 'leave', applied: AppliedChunk): ReturnType<typeof takeBackCreated>;
}

/** In whose name objects are restored, so that flow schemas can mean them alone. */
export const restorers = 'rekindle:namespace-restore-existing';

const roleBinding: Kind = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  plural: 'clusterrolebindings',
  namespaced: false,
};

export async function openAppliedGround(hosts = 1): Promise<AppliedGround> {
  const bare = await openBareCluster(hosts);
  const admin = connectKubernetes({ prod: { context: 'prod', kubeconfig: bare.kubeconfig } }).cluster('prod');
  await admin.create<KubernetesObject>(roleBinding, {
    metadata: { name: 'tests' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'Group', name: restorers }],
  });
  const kubeconfig = await bare.identity('restorer', [restorers]);
  const real = connectKubernetes({ prod: { context: 'prod', kubeconfig } });
  return { bare, admin, restore: (name, objects) => openRestore(real, name, objects) };
}

async function openRestore(
  real: ReturnType<typeof connectKubernetes>,
  name: string,
  objects: readonly SeededObject[],
): Promise<DirectRestore> {
  const world = new SavedBackup();
  for (const { kind, object } of objects) world.save(kind, object);
  const planned = objects.map(planOf);
  const cancel = new AbortController();
  setMaxListeners(0, cancel.signal);
  const run: DirectRestore = {
    onCreated: () => {},
    cancel: () => cancel.abort(),
    validate: () =>
      surveyRestore(deps, {
        ...input,
        namespaces: null,
        resources: null,
        selector: null,
        engine: 'direct',
        validate: 'server',
      }),
    apply: () => applyObjects(deps, input),
    takeBack: (way, { list }) =>
      takeBackCreated(
        { ...deps, pace: realPace },
        {
          ...{ cluster: input.cluster, lists, list: input.list, recoveryId: name, workflowId: input.workflowId, way },
          ...{ restoreName: input.restoreName, applied: list === null ? [] : [list] },
        },
      ),
  };
  let created = 0;
  const bulk: BulkWrites = {
    ...real.bulk('prod'),
    async create(kind, ...object) {
      const made = await real.bulk('prod').create(kind, ...object);
      created += 1;
      run.onCreated(kind, created);
      return made;
    },
  };
  const pace = {
    ...realPace,
    // Velero, which is none, signs what it is asked for while time passes.
    sleep: (milliseconds: number) => Promise.all([sleep(milliseconds), world.pace.sleep(milliseconds)]).then(() => {}),
    signal: () => cancel.signal,
  };
  const clusters = { cluster: () => besideVelero(real.cluster('prod'), world.cluster), bulk: () => bulk };
  const deps: RestoreDependencies = { ...world.deps, clusters, pace };
  const input: ApplyInput = {
    ...{ ...place, recoveryId: name, lists, list: await world.list(planned), backup: 'nightly' },
    ...{ restoreName: `rekindle-${name}`, content: world.content, namespaceMapping: {}, modifiers: [] },
    ...{ existing: 'keep', keepNodePorts: false, priorities: [], from: 0, count: planned.length },
  };
  return run;
}

/** The cluster is real, and Velero's answers are not. */
function besideVelero(real: KubernetesPort, velero: KubernetesPort): KubernetesPort {
  const of = ({ apiVersion }: Kind) => (apiVersion.startsWith('velero.io/') ? velero : real);
  return {
    ...real,
    read: (kind, ref, signal) => of(kind).read(kind, ref, signal),
    create: (kind, object) => of(kind).create(kind, object),
    remove: (kind, ref, when) => of(kind).remove(kind, ref, when),
  };
}

function planOf({ kind, object: { metadata } }: SeededObject): PlannedObject {
  const { name, namespace = null } = metadata;
  const about = { resource: resourceOf(kind), kind: kind.kind, from: namespace, namespace, name };
  return { ...about, action: 'create', engine: 'direct' };
}

/** A namespace of many ConfigMaps. */
export function manyObjects(namespace: string, many = 600): readonly SeededObject[] {
  const maps = Array.from({ length: many }, (_, index): SeededObject => {
    const metadata = { namespace, name: `settings-${index}` };
    return { kind: kinds.configMap, object: { metadata, data: { index: `${index}` } } };
  });
  return [{ kind: kinds.namespace, object: { metadata: { name: namespace } } }, ...maps];
}
