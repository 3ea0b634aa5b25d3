import { sleep } from '@temporalio/workflow';
import type { DrillResources } from '../../../activities/drills/contract.ts';
import type { SettledRestores } from '../../../activities/restore/core/contract.ts';
import type { DrillFinding } from '../../../contracts/recovery/drill.ts';
import { plural } from '../../../lib/text.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { settleRestores, limits as velero } from '../../shared/velero/proxies.ts';
import { releaseSnapshots } from '../cross-cluster-restore/share-snapshots.ts';
import { directName } from '../namespace-restore/restore-object.ts';
import type { DrillPlanData, DrillStepState } from './model.ts';
import { findDrillRemains, limits, removeDrillRemains } from './proxies.ts';

/**
 * A Velero restore cannot be cancelled, and recreates deleted objects while it runs. After 30 min it is considered
 * dead.
 */
const mostWaits = 20;
/** A volume may be provisioned while others are being deleted. */
const mostRounds = 5;
const pause = '3 seconds';

/**
 * Deletes everything that the drill created, repeats until a listing is empty, and names what remains. Safe to repeat
 * after any step, because it finds resources by label and tag.
 */
export async function cleanUp(
  work: DrillPlanData,
  memory: DrillStepState,
  context: ScenarioContext,
): Promise<string | { readonly left: string }> {
  let settled = await settle(work, memory, context);
  for (let wait = 1; settled.running.length > 0 && wait < mostWaits; wait += 1) {
    settled = await settle(work, memory, context);
  }
  const { remains: own, description } = await remove(work, context.recoveryId, memory.volumeIds, context);
  // Resources of child recoveries carry their ids. They come second: their volumes are released only when the drill's
  // PVCs are deleted.
  const all = [own];
  for (const child of memory.children) all.push((await remove(work, child, memory.volumeIds, context)).remains);
  const remains = mergeRemains(all);
  const listed = await settle(work, memory, context);
  const restored = restoreNames(memory, context.recoveryId).length > 0;
  const cleanup = checkCleanup(work, remains, restored ? listed : null, memory.volumeIds);
  memory.record = { ...memory.record, cleanup };
  context.record(memory.record);
  const left = cleanup.filter(({ outcome }) => outcome !== 'proved');
  if (left.length === 0) return `${description}; no drill resource remains in the drill cluster, EC2 or the bucket`;
  return { left: left.map(({ question, detail }) => `${question}: ${detail}`).join('; ') };
}

/**
 * Cleans up after drills that were terminated or could not reach their cluster. The lease guarantees that none is
 * running.
 */
export async function removeLeftovers(work: DrillPlanData, context: ScenarioContext): Promise<string> {
  for (const recoveryId of work.leftovers) {
    context.report(`Deleting the leftovers of drill ${recoveryId}`);
    await remove(work, recoveryId, [], context);
    await releaseSnapshots(work.restore, recoveryId);
  }
  return work.leftovers.length === 0 ? '' : `deleted the leftovers of ${work.leftovers.join(', ')}; `;
}

/** Appends the volumes that it finds to `volumeIds`. */
async function remove(
  { cluster, store, restore: { restore, offsite } }: DrillPlanData,
  recoveryId: string,
  volumeIds: string[],
  context: ScenarioContext,
): Promise<{ readonly remains: DrillResources; readonly description: string }> {
  const { region, veleroNamespace } = restore;
  const find = async () => {
    const found = await findDrillRemains({
      cluster,
      region,
      veleroNamespace,
      recoveryId,
      volumeIds,
      ...(offsite === undefined && { store }),
    });
    const ids = found.volumes.flatMap(({ volumeId }) => volumeId ?? []);
    volumeIds.push(...ids.filter((id) => !volumeIds.includes(id)));
    return found;
  };
  let remains = await find();
  let description = 'nothing had been created';
  for (let round = 1; round <= mostRounds && countOf(remains) > 0; round += 1) {
    context.report(`${plural(countOf(remains), 'drill resource')} not deleted yet`);
    if (round > 1) await sleep(pause);
    const holder = { recoveryId: context.recoveryId, workflowId: context.workflowId };
    const done = await removeDrillRemains({
      cluster,
      veleroNamespace,
      remains,
      ...holder,
      limitSeconds: limits.removal,
    });
    if (round === 1) description = done;
    remains = await find();
  }
  return { remains, description };
}

function mergeRemains(all: readonly DrillResources[]): DrillResources {
  return {
    namespaces: all.flatMap(({ namespaces }) => namespaces),
    volumes: all.flatMap(({ volumes }) => volumes),
    definitions: all.flatMap(({ definitions }) => definitions),
    ingressClasses: all.flatMap(({ ingressClasses = [] }) => ingressClasses),
    restores: all.flatMap(({ restores }) => restores),
    locations: all.flatMap(({ locations }) => locations),
    configMaps: all.flatMap(({ configMaps }) => configMaps),
    ec2Volumes: [...new Set(all.flatMap(({ ec2Volumes }) => ec2Volumes))],
    bucketObjects: all.flatMap(({ bucketObjects }) => bucketObjects),
  };
}

/** Objects in the source bucket are not counted, because the drill cannot delete them. */
function countOf({ bucketObjects: _beyond, ...ours }: DrillResources): number {
  return Object.values(ours).reduce((sum, list) => sum + list.length, 0);
}

/** The restore names that Velero or Rekindle put in the labels of restored objects. */
function restoreNames({ restore: { restores, applied } }: DrillStepState, recoveryId: string): string[] {
  return [...restores, ...(applied === undefined ? [] : [directName(recoveryId)])];
}

function settle(
  { restore: { restore } }: DrillPlanData,
  memory: DrillStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Promise<SettledRestores> {
  const { cluster, veleroNamespace, region, artefactBucket: bucket } = restore;
  const lists = { region, bucket };
  const limitSeconds = velero.settle;
  return settleRestores({
    cluster,
    veleroNamespace,
    names: restoreNames(memory, recoveryId),
    lists,
    limitSeconds,
    recoveryId,
    workflowId,
  });
}

/**
 * One finding for each kind of resource, from the listing after the clean-up. `listed` is null if no restore began;
 * restored objects are then not reported.
 */
function checkCleanup(
  { cluster, store, restore }: Pick<DrillPlanData, 'cluster' | 'store' | 'restore'>,
  remains: DrillResources,
  listed: SettledRestores | null,
  volumeIds: readonly string[],
): readonly DrillFinding[] {
  const names = (list: readonly { readonly name: string }[]) => list.map(({ name }) => name);
  const none = (question: string, left: readonly string[], detail: string): DrillFinding => ({
    question,
    outcome: left.length === 0 ? 'proved' : 'disproved',
    detail: left.length === 0 ? detail : `not deleted: ${left.slice(0, 10).join(', ')}`,
  });
  const velero = [...(listed?.running ?? []), ...remains.restores, ...remains.locations, ...remains.configMaps];
  return [
    none('no namespace', names(remains.namespaces), `no namespace in ${cluster} has the drill's label`),
    ...(listed === null ? [] : [{ question: 'no restored object', ...objectsLeft(cluster, listed) }]),
    none('no PersistentVolume', names(remains.volumes), `no PV in ${cluster} belongs to the drill's PVCs`),
    none(
      'no EC2 volume',
      remains.ec2Volumes,
      volumeIds.length === 0 ? 'the drill created none' : `deleted: ${volumeIds.join(', ')}`,
    ),
    none('nothing in Velero', velero, 'no Restore, storage location or resource modifier remains'),
    none('no custom kind', names(remains.definitions), 'no restored CRD remains'),
    ...(restore.needsIngressClass
      ? [none('no IngressClass', names(remains.ingressClasses ?? []), 'the drill left no unused placeholder')]
      : []),
    ...(restore.offsite
      ? []
      : [
          none(
            'nothing in the bucket of the source',
            remains.bucketObjects,
            `s3://${store.bucket} has no files of the drill's restores`,
          ),
        ]),
  ];
}

function objectsLeft(
  cluster: string,
  { created, samples, silences = [] }: SettledRestores,
): Pick<DrillFinding, 'outcome' | 'detail'> {
  if (created > 0) return { outcome: 'disproved', detail: `${created} not deleted: ${samples.join(', ')}` };
  if (silences.length > 0) return { outcome: 'unknown', detail: `could not be listed: ${silences.join('; ')}` };
  return { outcome: 'proved', detail: `no object in ${cluster} has the label of the drill's restores` };
}
