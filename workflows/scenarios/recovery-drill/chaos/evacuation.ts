/** The drill `zone-evacuation`: which zone fails, and how the evacuation's fence, old volumes and snapshots are removed. */
import { proxyActivities, sleep } from '@temporalio/workflow';
import type { DrillActivities } from '../../../../activities/drills/contract.ts';
import type { ZoneActivities } from '../../../../activities/kubernetes/zones/contract.ts';
import { proxyReads } from '../../../engine/direct-calls.ts';
import { EndedByStep } from '../../../engine/failure.ts';
import { reading, undoing } from '../../../engine/retries.ts';
import type { ScenarioContext } from '../../../engine/scenario.ts';
import type { DrillPlanData, DrillStepState, EvacuatedZone } from '../model.ts';
import { limits } from '../proxies.ts';
import { explainUnsuitableZone } from './victim.ts';

const { surveyZone } = proxyReads<ZoneActivities>(reading);
const { deleteEvacuatedVolumes } = proxyActivities<DrillActivities>({ ...undoing, startToCloseTimeout: '5 minutes' });

const pauseSeconds = 5;

/** The first zone that has restored PVCs and no others. Their EBS volumes are recorded, so that the clean-up checks them. */
export async function chooseZone(
  { cluster, names, chaos }: DrillPlanData,
  { volumeIds }: DrillStepState,
): Promise<EvacuatedZone> {
  const reasons: string[] = [];
  for (const { zone, instanceIds } of chaos?.zones ?? []) {
    const survey = await surveyZone({ cluster, zone });
    const reason = explainUnsuitableZone(survey, Object.values(names));
    if (reason === null) {
      const own = survey.pvcs.flatMap(({ volume }) => volume?.volumeId ?? []);
      volumeIds.push(...own.filter((id) => !volumeIds.includes(id)));
      return { zone, instanceIds, recoveryId: null };
    }
    reasons.push(`${zone} ${reason}`);
  }
  throw new EndedByStep({
    code: 'drill-kind-impossible',
    target: `zones of ${cluster}`,
    message: `no zone can be evacuated: ${reasons.join('; ')}`,
  });
}

/** An evacuation that is planned earlier would treat the stopped nodes as reachable. */
export async function waitForZoneFailure(
  cluster: string,
  { zone, instanceIds }: EvacuatedZone,
  context: ScenarioContext,
): Promise<void> {
  for (let waited = 0; waited < limits.noticing; waited += pauseSeconds) {
    const { nodes } = await surveyZone({ cluster, zone });
    if (!nodes.some(({ isReady, instanceId }) => isReady && instanceIds.includes(instanceId ?? ''))) return;
    context.report(`Waiting for the nodes of ${zone} to become NotReady`);
    await sleep(pauseSeconds * 1000);
  }
}

export function deleteOldVolumes(
  { cluster, restore: { restore } }: DrillPlanData,
  evacuationId: string,
  { recoveryId }: ScenarioContext,
): Promise<string> {
  return deleteEvacuatedVolumes({ cluster, region: restore.region, recoveryId, evacuationId });
}
