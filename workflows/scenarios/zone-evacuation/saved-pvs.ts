/** The definitions of the zone's PVs in the artefact bucket. */

import type { KubernetesDefinition, PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import { withLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { plural } from '../../../lib/text.ts';
import { describeHistory, saveToBucket } from '../../engine/bucket-outage.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { saveDefinitions } from '../../shared/volumes/proxies.ts';
import type { EvacuationPlanData, ZoneStepState } from './model.ts';
import { getProgress, stateOf } from './model.ts';
import { listRestorableSets, recordLineage } from './sets.ts';

/** Each PV with the record that its successor gets. */
export function listSavedPvs(work: EvacuationPlanData, memory: ZoneStepState): readonly PersistentVolume[] {
  const restores = listRestorableSets(work, memory)
    .filter((set) => set.every(({ move }) => getProgress(memory, move).volumeId !== undefined))
    .flat();
  const moving = restores.filter(({ move }) => !stateOf(memory, move).isReturned);
  const records = new Map(moving.map((restore) => [restore.move, recordLineage(work, restore)]));
  return work.moves.map((move) => withLineage(move.pv, records.get(move)));
}

export async function savePvs(
  { cluster, region, zone }: EvacuationPlanData,
  pvs: readonly PersistentVolume[],
  { recoveryId, workflowId, settings, bucketOutage }: ScenarioContext,
): Promise<string> {
  // Saved definitions are stored by namespace and name. PVs are cluster-scoped, so a zone's PVs share one folder.
  const claim = { namespace: 'kube-system', name: `persistentvolumes.${zone}` };
  const objects = pvs as readonly KubernetesDefinition[];
  const input = { cluster, region, recoveryId, workflowId, bucket: settings.artefactBucket, claim, objects };
  const saved = await saveToBucket(bucketOutage, 'keep the definitions in the workflow history', (isOutageKnown) =>
    saveDefinitions(input, isOutageKnown),
  );
  if (saved !== null) return `${plural(saved.objects, 'PV')} in ${saved.uri}`;
  const location = `${describeHistory()}, as the input of the saveDefinitions activity`;
  bucketOutage.record(`The definitions of the replaced PVs are in ${location}.`);
  return `${plural(objects.length, 'PV')} in ${location}`;
}

export function createSaveStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  return {
    id: 'save-definitions',
    label: 'Save the definitions',
    title: 'Save the PV definitions',
    target: plural(work.moves.length, 'PV'),
    effect: 'create',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: () => savePvs(work, listSavedPvs(work, memory), context),
  };
}
