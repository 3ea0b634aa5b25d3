import { createYielder } from '../../../lib/concurrency.ts';
import { assignEngines } from '../apply/choose-engines.ts';
import type { PlannedObject, RestoreSurvey } from '../core/contract.ts';
import { indexSavedObjects, isCustomResource, type SavedObject } from '../core/saved-objects.ts';
import { listPodsForVelero, listSavedHooks } from '../finish/hooks.ts';
import { changingActions } from '../plan/namespaces.ts';
import { OwnerIndex } from '../plan/owner-index.ts';
import { planObjects } from '../plan/plan-objects.ts';
import { planRollouts } from '../plan/rollouts.ts';
import { markRevertedSecrets, planRestoredSecrets } from '../secrets/of-restore.ts';
import { wantsStatus } from '../transform/prepare-object.ts';
import { onlyHooks } from '../transform/skipped-objects.ts';
import { assertUploaderSupported } from '../velero/file-volumes.ts';
import type { ClaimPlan } from '../volumes/plan-claims.ts';
import type { Selection } from './select-objects.ts';
import { describeInfos, type Source } from './source.ts';

export interface Changes {
  /** Every selected object, with its action and its engine. */
  readonly objects: readonly PlannedObject[];
  /** Those that are created, updated or recreated. */
  readonly changed: readonly PlannedObject[];
  readonly savedOf: ReturnType<typeof indexSavedObjects>;
  readonly volumes: ReturnType<ClaimPlan['listMethods']>;
  /** Rekindle creates the EBS volumes instead of Velero. */
  readonly ownVolumes: boolean;
  readonly veleroRestoresVolumes: boolean;
  readonly excludedResources: readonly string[];
  readonly engines: RestoreSurvey['engines'];
  readonly secrets: RestoreSurvey['secrets'];
  readonly rollouts: NonNullable<RestoreSurvey['rollouts']>;
}

type SelectedObjects = Pick<
  Selection,
  'input' | 'selected' | 'definitions' | 'holdsBack' | 'leftOut' | 'finishedKinds' | 'restoreStatus'
>;

/** Compares each selected object with the cluster, and decides what is done with it, and by which engine. */
export async function planChanges(source: Source, selection: SelectedObjects, claims: ClaimPlan): Promise<Changes> {
  const { deps, cluster, live, signal, saved, location } = source;
  const { backup, content, infos } = source.backup;
  const { input, restoreStatus } = selection;
  const volumes = claims.listMethods();
  const { planned, excludedKinds, hasInitHooks } = await planActions(source, selection, claims, volumes);
  const ownVolumes = input.ownVolumes || (input.engine === 'auto' && location !== null && claims.conflictsWithVelero());
  const pause = createYielder();
  await pause();
  assertUploaderSupported(planned, { infos, file: describeInfos(input), version: input.veleroVersion ?? '' });
  const secrets = await planRestoredSecrets(deps, input, { backup, content, saved, planned, live, claims });
  const pods = await planRollouts(markRevertedSecrets(planned, secrets), input, { cluster, live, saved, signal });
  const { objects, share } = await assignEngines(
    cluster,
    { ...input, ownVolumes, ...(restoreStatus && { restoreStatus }), ...(hasInitHooks && { onlyVelero: onlyHooks }) },
    pods.objects,
    { saved, volumes },
    signal,
  );
  await pause();
  const veleroRestoresVolumes = objects.some(isVolumeForVelero);
  const skipsVolumes = claims.conflictsWithVelero() && !veleroRestoresVolumes;
  return {
    objects,
    changed: objects.filter(({ action }) => changingActions.has(action)),
    savedOf: indexSavedObjects(saved, input.namespaceMapping),
    volumes,
    ownVolumes,
    veleroRestoresVolumes,
    excludedResources: [...new Set([...excludedKinds, ...(skipsVolumes ? ['persistentvolumes'] : [])])],
    engines: share,
    secrets: secrets ?? undefined,
    rollouts: pods.rollouts,
  };
}

interface Actions {
  readonly planned: readonly PlannedObject[];
  readonly excludedKinds: readonly string[];
  readonly hasInitHooks: boolean;
}

/** Velero runs an init hook only in a pod that it restores, and those pods are known only after a first pass. */
async function planActions(
  { cluster, live, saved }: Source,
  { input, selected, definitions, holdsBack, leftOut, finishedKinds, restoreStatus = [] }: SelectedObjects,
  claims: ClaimPlan,
  volumes: Changes['volumes'],
): Promise<Actions> {
  // A Job is never included for its status: the Job controller starts its pods before the status is written.
  const includesFinished = ({ resource, object }: SavedObject): boolean =>
    finishedKinds.has(resource) || (isCustomResource(resource) && wantsStatus(resource, object, { restoreStatus }));
  const returning = new Set(definitions.map(({ name }) => name));
  const plan = async (hookPods: ReadonlySet<SavedObject>): Promise<Actions> => {
    const context = { cluster, live, volumes, saved, holdsBack, includesFinished, leftOut, hookPods, returning };
    const { objects, excludedResources } = await planObjects(selected, { ...context, options: input });
    return { planned: claims.apply(objects), excludedKinds: excludedResources, hasInitHooks: hookPods.size > 0 };
  };
  const withoutPods = await plan(new Set());
  const hookPods = listPodsForVelero(
    listSavedHooks(saved, new OwnerIndex(saved, withoutPods.planned)),
    input.modifiers,
  );
  return hookPods.size > 0 ? plan(hookPods) : withoutPods;
}

/** A PVC with a reserved PV exists before Velero starts. */
function isVolumeForVelero({ resource, action, engine, data }: PlannedObject): boolean {
  return (
    resource.startsWith('persistentvolume') &&
    action === 'create' &&
    engine !== 'direct' &&
    data?.volumeName === undefined
  );
}
