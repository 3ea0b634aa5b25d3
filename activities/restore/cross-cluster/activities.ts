import { neutralisedAnnotation, sourceAnnotation } from '../../kubernetes/api/annotations.ts';
import { releasePatchedFields } from '../../kubernetes/api/field-managers.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import type { BackupObject } from '../../velero/api/objects.ts';
import { veleroKinds } from '../../velero/api/objects.ts';
import { findStoreRegion, listStoredBackups, readStoredBackup } from '../../velero/api/stored-backups.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { chooseBackup } from '../velero/find-backup.ts';
import type { Standby } from './check-standby.ts';
import type { BackupStoreActivities } from './contract.ts';
import { listHeldBack, recordHeldBack } from './held-back-records.ts';
import { ensureIngressClass } from './ingress-class.ts';
import { ensureReadOnlyLocation, removeReadOnlyLocation, waitSynced } from './location.ts';
import { placeLiveWorkloads } from './place-live.ts';

import { surveyStoredBackup } from './survey-stored.ts';

export type { BackupStoreActivities } from './contract.ts';

import { z } from 'zod';
import { drillLabel } from '../../../contracts/marks.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { parseJsonAnnotation, recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import type { Kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesPort, MergePatch } from '../../kubernetes/api/port.ts';
import type { NeutralisedObject } from './contract.ts';

export type BackupStoreDependencies = Omit<RestoreDependencies, 'pace'> & {
  openStandby(source: string, target: string): Standby;
  readonly pace?: ActivityRuntime;
};

const sourceVersion = 'velero.io/source-cluster-k8s-gitversion';

export function createBackupStoreActivities({
  pace = activityRuntime,
  openStandby,
  ...rest
}: BackupStoreDependencies): BackupStoreActivities {
  const deps: RestoreDependencies = { ...rest, pace };
  const open = (name: string) => deps.clusters.cluster(name);

  return {
    /** Safe to retry: reads only. */
    async findStoredBackup({ store, only, ...wanted }) {
      const { backup } = wanted;
      const named = backup === 'latest' ? null : await readStoredBackup(deps.regions, store, backup, pace.signal());
      // If the name is unknown, list all backups to suggest alternatives.
      const stored = named === null ? await listStoredBackups(deps.regions, store, pace.signal()) : [named];
      const all = stored.filter(({ metadata }) => only?.includes(metadata.name) ?? true);
      const chosen = chooseBackup(all, wanted);
      const object = all.find(({ metadata }) => metadata.name === chosen.backup?.name);
      return { ...chosen, sourceVersion: object?.metadata.annotations?.[sourceVersion] ?? null };
    },

    /**
     * Like `surveyRestore`, but reads the bucket directly, so the source cluster can be down.
     * Safe to retry: only reads, and stores a content-addressed list.
     * @throws RekindleError `velero-file-missing`, `velero-file-damaged`, `invalid-input`
     */
    surveyStoredBackup: (input) =>
      surveyStoredBackup(deps, input, openStandby(input.fromCluster ?? input.cluster, input.cluster)),

    /** Safe to retry: reads only. */
    placeLiveWorkloads: (input) => placeLiveWorkloads(deps, input),

    /** Safe to retry: reads only. */
    async readTarget({ cluster: name, veleroNamespace: namespace, backup }) {
      const cluster = open(name);
      const nodes = await cluster.list<NodeObject>(kinds.node, {}, pace.signal());
      const versions = nodes.flatMap(({ status }) => status?.nodeInfo?.kubeletVersion ?? []);
      const there = await cluster.read<BackupObject>(veleroKinds.backup, { namespace, name: backup }, pace.signal());
      const newest = versions.sort((one, other) => one.localeCompare(other, 'en', { numeric: true })).at(-1) ?? null;
      return { version: newest, backupFrom: there?.spec.storageLocation ?? null };
    },

    /** Safe to retry: reuses a read-only location with the same name and bucket. */
    async ensureReadOnlyLocation(input) {
      // Velero follows no redirect, and signs its download URLs for the region of the location.
      const store = { ...input.store, region: await findStoreRegion(deps.regions, input.store, pace.signal()) };
      return ensureReadOnlyLocation(open(input.cluster), { ...input, store }, pace.signal());
    },

    /** Safe to retry: an existing placeholder is left as it is. */
    ensureIngressClass: ({ cluster, ...holder }) => ensureIngressClass(open(cluster), holder, pace.signal()),

    /** Safe to retry: the record is named after the recovery. */
    recordHeldBack: (input) => recordHeldBack(deps, input),

    /** Safe to retry: reads only. */
    listHeldBack: (input) => listHeldBack(open(input.cluster), input, pace.signal()),

    /** Safe to retry: deletes only a location that this recovery created. */
    removeReadOnlyLocation: (input) => removeReadOnlyLocation(open(input.cluster), input, pace.signal()),

    /** Safe to retry: reads only. @throws RekindleError `not-yet` on timeout */
    waitBackupSynced: (input) => waitSynced(open(input.cluster), input, pace),

    /** Safe to retry: reads only. */
    listNeutralised: ({ cluster, namespaces, fromCluster }) =>
      listNeutralised(open(cluster), namespaces, pace.signal(), fromCluster),

    /** Safe to retry: skips objects without the annotation, which are already promoted. */
    promoteNeutralised: ({ cluster, objects, ...holder }) =>
      promoteNeutralised(open(cluster), objects, holder, pace.signal()),
  };
}

interface NodeObject extends KubernetesObject {
  readonly status?: { readonly nodeInfo?: { readonly kubeletVersion?: string } };
}

const promotable: readonly Kind[] = [
  kinds.statefulSet,
  kinds.deployment,
  kinds.cronJob,
  { apiVersion: 'v1', kind: 'Service', plural: 'services', namespaced: true },
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', plural: 'ingresses', namespaced: true },
];

const patchSchema = z.looseObject({
  metadata: z.looseObject({ annotations: z.record(z.string(), z.unknown()).optional() }).optional(),
});

/** Lists the neutralised objects in promotion order: workloads before Services and Ingresses. Release 0.2.0 did not record their source. */
export async function listNeutralised(
  cluster: KubernetesPort,
  namespaces: readonly string[] | null,
  signal: AbortSignal,
  source?: string,
): Promise<NeutralisedObject[]> {
  // A promotion of all namespaces must not activate those of a running drill.
  const ofDrills = new Set(
    (await cluster.list(kinds.namespace, {}, signal)).flatMap(({ metadata }) =>
      metadata.labels?.[drillLabel] === undefined ? [] : metadata.name,
    ),
  );
  const found: NeutralisedObject[] = [];
  for (const kind of promotable) {
    for (const { metadata } of await cluster.list<KubernetesObject>(kind, {}, signal)) {
      const { name, namespace = '', annotations = {} } = metadata;
      if (annotations[neutralisedAnnotation] === undefined || ofDrills.has(namespace)) continue;
      if (source !== undefined && (annotations[sourceAnnotation] ?? source) !== source) continue;
      if (namespaces === null || namespaces.includes(namespace)) found.push({ kind: kind.kind, namespace, name });
    }
  }
  return found;
}

/** Reverts each object's neutralisation. Objects without the annotation are already promoted. */
export async function promoteNeutralised(
  cluster: KubernetesPort,
  objects: readonly NeutralisedObject[],
  holder: RecoveryIdentity,
  signal: AbortSignal,
): Promise<{ promoted: number; gone: string[] }> {
  const gone: string[] = [];
  let promoted = 0;
  for (const { kind: name, namespace, name: objectName } of objects) {
    const kind = promotable.find((one) => one.kind === name);
    const ref = { namespace, name: objectName };
    const seen = kind === undefined ? null : await cluster.read<KubernetesObject>(kind, ref, signal);
    if (kind === undefined || seen === null) {
      gone.push(`${name} ${namespace}/${objectName}`);
      continue;
    }
    const back = parseJsonAnnotation('neutralised', seen, neutralisedAnnotation, patchSchema);
    const { resourceVersion = '' } = seen.metadata;
    const active = back === null ? seen : await cluster.patch(kind, ref, promotion(back, holder), { resourceVersion });
    await releasePatchedFields(cluster, kind, active);
    promoted += 1;
  }
  return { promoted, gone };
}

function promotion({ version: _version, ...patch }: z.infer<typeof patchSchema>, holder: RecoveryIdentity): MergePatch {
  const annotations = {
    ...patch.metadata?.annotations,
    ...recoveryAnnotations(holder),
    [neutralisedAnnotation]: null,
    [sourceAnnotation]: null,
  };
  return { ...patch, metadata: { annotations } };
}
