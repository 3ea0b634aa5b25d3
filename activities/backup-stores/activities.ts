import { kinds } from '../kubernetes/kinds.ts';
import type { KubernetesObject } from '../kubernetes/port.ts';
import { activityPace, type Pace } from '../pace.ts';
import type { RestoreDependencies } from '../restores/dependencies.ts';
import { chooseBackup } from '../restores/velero/find-backup.ts';
import { veleroKinds } from '../velero/kinds.ts';
import type { BackupObject } from '../velero/objects.ts';
import { findStoreRegion, storedBackup, storedBackups } from '../velero/stored-backups.ts';
import type { BackupStoreActivities } from './contract.ts';
import { ensureNamespace } from './ensure-namespace.ts';
import { listHeldBack, recordHeldBack } from './held-back-records.ts';
import { ensureIngressClass } from './ingress-class.ts';
import { ensureReadOnlyLocation, removeReadOnlyLocation, waitSynced } from './location.ts';
import { listNeutralised, promoteNeutralised } from './promote.ts';
import { surveyStoredBackup } from './survey-stored.ts';

export type { BackupStoreActivities } from './contract.ts';

export type BackupStoreDependencies = Omit<RestoreDependencies, 'pace'> & { readonly pace?: Pace };

const sourceVersion = 'velero.io/source-cluster-k8s-gitversion';

export function createBackupStoreActivities({
  pace = activityPace,
  ...rest
}: BackupStoreDependencies): BackupStoreActivities {
  const deps: RestoreDependencies = { ...rest, pace };
  const open = (name: string) => deps.clusters.cluster(name);

  return {
    /** Safe to retry: reads only. */
    async findStoredBackup({ store, ...wanted }) {
      const { backup } = wanted;
      const named = backup === 'latest' ? null : await storedBackup(deps.regions, store, backup, pace.signal());
      // To name what there is instead, everything is looked at.
      const all = named === null ? await storedBackups(deps.regions, store, pace.signal()) : [named];
      const chosen = chooseBackup(all, wanted);
      const object = all.find(({ metadata }) => metadata.name === chosen.backup?.name);
      return { ...chosen, sourceVersion: object?.metadata.annotations?.[sourceVersion] ?? null };
    },

    /**
     * As `surveyRestore`, from the bucket itself: neither cluster is changed, and the source need not live.
     * Safe to retry: reads only; the list that it stores is named by its content.
     * @throws RekindleError `velero-file-missing`, `velero-file-damaged`, `invalid-input`
     */
    surveyStoredBackup: (input) => surveyStoredBackup(deps, input),

    /** Safe to retry: reads only. */
    async readTarget({ cluster: name, veleroNamespace: namespace, backup }) {
      const cluster = open(name);
      const nodes = await cluster.list<NodeObject>(kinds.node, {}, pace.signal());
      const versions = nodes.flatMap(({ status }) => status?.nodeInfo?.kubeletVersion ?? []);
      const there = await cluster.read<BackupObject>(veleroKinds.backup, { namespace, name: backup }, pace.signal());
      const newest = versions.sort((one, other) => one.localeCompare(other, 'en', { numeric: true })).at(-1) ?? null;
      return { version: newest, backupFrom: there?.spec.storageLocation ?? null };
    },

    /** Safe to retry: a location of that name that reads the same bucket is left as it is. */
    async ensureReadOnlyLocation(input) {
      // Velero follows no redirect, and signs its download URLs for the region of the location.
      const store = { ...input.store, region: await findStoreRegion(deps.regions, input.store, pace.signal()) };
      return ensureReadOnlyLocation(open(input.cluster), { ...input, store }, pace.signal());
    },

    /** Safe to retry: creates only where nothing is. */
    ensureNamespace: ({ cluster, namespace, ...holder }) => ensureNamespace(open(cluster), namespace, holder),

    /** Safe to retry: an existing placeholder is left as it is. */
    ensureIngressClass: ({ cluster, ...holder }) => ensureIngressClass(open(cluster), holder, pace.signal()),

    /** Safe to retry: the record is named after the recovery. */
    recordHeldBack: (input) => recordHeldBack(deps, input),

    /** Safe to retry: reads only. */
    listHeldBack: (input) => listHeldBack(open(input.cluster), input, pace.signal()),

    /** Safe to retry: takes away only what carries this recovery's mark. */
    removeReadOnlyLocation: (input) => removeReadOnlyLocation(open(input.cluster), input, pace.signal()),

    /** Safe to retry: reads only. @throws RekindleError `not-yet` at the limit */
    waitBackupSynced: (input) => waitSynced(open(input.cluster), input, pace),

    /** Safe to retry: reads only. */
    listNeutralised: ({ cluster, namespaces }) => listNeutralised(open(cluster), namespaces, pace.signal()),

    /** Safe to retry: an object without the mark is promoted already and left alone. */
    promoteNeutralised: ({ cluster, objects, ...holder }) =>
      promoteNeutralised(open(cluster), objects, holder, pace.signal()),
  };
}

interface NodeObject extends KubernetesObject {
  readonly status?: { readonly nodeInfo?: { readonly kubeletVersion?: string } };
}
