import { kinds } from '../kubernetes/kinds.ts';
import type { KubernetesClusters } from '../kubernetes/port.ts';
import { missingRights } from '../kubernetes/rights.ts';
import { activityPace, type Pace } from '../pace.ts';
import { readClaimShape } from './claim-shape.ts';
import type { StagingActivities } from './contract.ts';
import { findCopies } from './find-copies.ts';
import { moveVolume, removeStaging } from './leave.ts';
import { requestKinds, type Site } from './site.ts';
import { startStaging } from './start.ts';
import { watchStaging } from './watch.ts';

export interface StagingDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly settings: (cluster: string) => Pick<Site, 'veleroNamespace' | 'image'>;
  readonly pace?: Pace;
}

export function createStagingActivities({
  clusters,
  settings,
  pace = activityPace,
}: StagingDependencies): StagingActivities {
  const siteOf = ({ cluster }: { readonly cluster: string }): Site => ({
    port: clusters.cluster(cluster),
    pace,
    ...settings(cluster),
  });
  return {
    /** Safe to retry: reads only. */
    findClaimCopies: (input) => findCopies(siteOf(input), input),
    /** Safe to retry: reads only. */
    readClaimShape: (input) => readClaimShape(siteOf(input), input),
    /** Safe to retry: asks only. */
    findMissingStagingRights(input) {
      const { port, veleroNamespace: namespace } = siteOf(input);
      const { apiVersion, plural: resource } = requestKinds[input.kind];
      const [group = ''] = apiVersion.split('/');
      const own = [kinds.namespace, kinds.pod].flatMap(({ plural }) =>
        ['create', 'delete'].map((verb) => ({ verb, group: '', resource: plural })),
      );
      return missingRights(port, [
        ...own,
        { verb: 'create', group, resource, ...(group === 'velero.io' && { namespace }) },
      ]);
    },
    /** Safe to retry: each object is looked for by its name first. */
    startStaging: (input) => startStaging(siteOf(input), input),
    /** Safe to retry: reads, and after K10 creates the pod where it is missing. */
    watchStaging: (input) => watchStaging(siteOf(input), input),
    /** Safe to retry: one guarded patch, unless the volume has been moved already. */
    moveStagedVolume: (input) => moveVolume(siteOf(input), input),
    /** Safe to retry: what is gone is done. */
    removeStaging: (input) => removeStaging(siteOf(input), input),
  };
}
