import { toolKinds } from '../backup-tools/kinds.ts';
import type { KubernetesClusters, KubernetesObject } from '../kubernetes/port.ts';
import { activityPace, type Pace } from '../pace.ts';
import type { S3Regions } from '../s3/port.ts';
import { cancelAction, watchAction } from './action-state.ts';
import type { KastenActivities, KastenRestoreActivities } from './contract.ts';
import { withHeldClaims } from './held-claims.ts';
import { actionKinds, kastenKinds, profileKind } from './kinds.ts';
import { policyFacts, startRun } from './policies.ts';
import { findRestored, startRestore } from './restore-action.ts';
import { surveyRestore } from './survey.ts';
import { kastenPoints } from './translate.ts';

export type { KastenActivities } from './contract.ts';

export interface KastenDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly pace?: Pace;
}

export function createKastenActivities({ clusters, pace = activityPace }: KastenDependencies): KastenActivities {
  return {
    /** Safe to retry: reads only. */
    async listKastenPoints(input) {
      const cluster = clusters.cluster(input.cluster);
      const [points, contents, profiles, policies] = await Promise.all([
        cluster.list<KubernetesObject>(kastenKinds.restorePoint, {}, pace.signal()),
        cluster.list<KubernetesObject>(kastenKinds.restorePointContent, {}, pace.signal()),
        cluster.list(profileKind, {}, pace.signal()),
        cluster.list(toolKinds.kastenPolicy, {}, pace.signal()),
      ]);
      const found = kastenPoints(points, contents, profiles);
      return {
        ...found,
        ...(input.withClaims && { points: await withHeldClaims(cluster, found.points, pace.signal()) }),
        policies: policies.map((one) => policyFacts(one, found.points, pace.now())),
      };
    },
    /** Safe to retry: the action is looked for by its name first. */
    startKastenRun: (input) => startRun(clusters.cluster(input.cluster), input, pace),
    /** Safe to retry: reads only. */
    watchKastenRun: (input) => watchAction({ clusters, pace }, input, actionKinds.run),
  };
}

export function createKastenRestoreActivities({
  clusters,
  regions,
  pace = activityPace,
}: KastenDependencies & { readonly regions: S3Regions }): KastenRestoreActivities {
  const deps = { clusters, regions, pace };
  return {
    /** Safe to retry: reads, and stores a list that is named after its content. */
    surveyKastenRestore: (input) => surveyRestore(deps, input),
    /** Safe to retry: namespace, RestorePoint and action are each looked for by name first. */
    startKastenRestore: (input) => startRestore(deps, input),
    /** Safe to retry: reads only. */
    watchKastenRestore: (input) => watchAction(deps, input),
    /** Safe to retry: a second request to cancel changes nothing. */
    cancelKastenRestore: (input) => cancelAction(deps, input),
    /** Safe to retry: reads only. */
    findKastenRestored: (input) => findRestored(deps, input),
  };
}
