import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kubernetes/api/objects.ts';
import { findMissingPermissions } from '../kubernetes/api/permissions.ts';
import type { KubernetesClusters } from '../kubernetes/api/port.ts';
import type { ClaimName } from '../kubernetes/volumes/contract.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import { requestKinds, type StagingContext } from './context.ts';
import type { StagingActivities } from './contract.ts';
import { findCopies } from './find-copies.ts';
import { removeStaging } from './finish.ts';
import { startStaging } from './start.ts';
import { watchStaging } from './watch.ts';

export interface StagingDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly settings: (cluster: string) => Pick<StagingContext, 'veleroNamespace' | 'image'>;
  readonly pace?: ActivityRuntime;
}

export function createStagingActivities({
  clusters,
  settings,
  pace = activityRuntime,
}: StagingDependencies): StagingActivities {
  const siteOf = ({ cluster }: { readonly cluster: string }): StagingContext => ({
    port: clusters.cluster(cluster),
    pace,
    ...settings(cluster),
  });
  return {
    /** Safe to retry: reads only. */
    findClaimCopies: (input) => findCopies(siteOf(input), input),
    /** Safe to retry: reads only. */
    readClaimShape: (input) => readClaimShape(siteOf(input), input),
    /** Safe to retry: only checks permissions. */
    findMissingStagingRights(input) {
      const { port, veleroNamespace: namespace } = siteOf(input);
      const { apiVersion, plural: resource } = requestKinds[input.kind];
      const [group = ''] = apiVersion.split('/');
      const own = [kinds.namespace, kinds.pod].flatMap(({ plural }) =>
        ['create', 'delete'].map((verb) => ({ verb, group: '', resource: plural })),
      );
      return findMissingPermissions(port, [
        ...own,
        { verb: 'create', group, resource, ...(group === 'velero.io' && { namespace }) },
      ]);
    },
    /** Safe to retry: existing objects are reused. */
    startStaging: (input) => startStaging(siteOf(input), input),
    /** Safe to retry: only reads, except that it creates the missing pod after a K10 restore. */
    watchStaging: (input) => watchStaging(siteOf(input), input),
    /** Safe to retry: ignores objects that are already deleted. */
    removeStaging: (input) => removeStaging(siteOf(input), input),
  };
}

export async function readClaimShape(
  { port, pace }: StagingContext,
  { namespace, claim: name }: ClaimName,
): ReturnType<StagingActivities['readClaimShape']> {
  const claim = await port.read<PersistentVolumeClaim>(kinds.claim, { namespace, name }, pace.signal());
  const volumes = await port.list<PersistentVolume>(kinds.volume, {}, pace.signal());
  const own = volumes.find(({ metadata }) => metadata.name === claim?.spec.volumeName);
  const { csi, capacity, storageClassName, volumeMode, accessModes = [] } = own?.spec ?? {};
  if (csi === undefined || !storageClassName || capacity?.storage === undefined || volumeMode === 'Block') return null;
  // A scratch PVC would bind to such a free PV, whose data would then be overwritten or deleted.
  if (volumes.some(({ spec }) => spec.storageClassName === storageClassName && spec.claimRef === undefined))
    return null;
  return { driver: csi.driver, volume: { storage: capacity.storage, accessModes, storageClassName } };
}
