/** Asks the planners of the recoveries what each loss would cost. Part of a planner. */

import type { NodeActivities } from '../../../activities/kubernetes/nodes/contract.ts';
import type { BackupInventory } from '../../../activities/velero/backup/contract.ts';
import { groupBy } from '../../../lib/objects.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { previewPlan } from '../../engine/preview-plan.ts';
import { shortReadOptions, tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { scenario as volumeRebind } from '../../scenarios/volume-rebind/workflow.ts';
import { previewZoneLoss } from '../../scenarios/zone-evacuation/preview.ts';
import { claimsWithData } from '../../shared/restore-points/exposed-claims.ts';
import { pathOf } from '../../shared/restore-points/found-point.ts';
import type { EvacuationPreview, RebindPreview } from './facts.ts';

const { readNodes } = proxyReads<NodeActivities>(shortReadOptions);

/** Each plan takes a dozen calls. */
const maxRebinds = 50;
const rebindsAtOnce = 5;

/** `critical` is in priority order. */
export async function previewRebinds(
  cluster: string,
  { claims }: BackupInventory,
  critical: readonly string[],
  context: ScenarioContext,
): Promise<RebindPreview[]> {
  const byNamespace = groupBy(claimsWithData(claims), ({ namespace }) => namespace);
  const wanted = critical.flatMap((namespace) => byNamespace.get(namespace) ?? []).slice(0, maxRebinds);
  const previews: RebindPreview[] = [];
  context.report('the PVCs');
  for (let from = 0; from < wanted.length; from += rebindsAtOnce) {
    const batch = wanted.slice(from, from + rebindsAtOnce).map(async (claim) => {
      const input = { cluster, namespace: claim.namespace, pvc: claim.name, force: true, dryRun: true };
      return { claim: pathOf(claim), plan: await tryRead(() => previewPlan(volumeRebind, input, context)) };
    });
    previews.push(...(await Promise.all(batch)));
  }
  return previews;
}

export async function previewEvacuations(cluster: string, context: ScenarioContext): Promise<EvacuationPreview[]> {
  const { ready, nodes } = await readNodes({ cluster, named: [] });
  const zones = new Set([...ready.map(([, zone]) => zone), ...nodes.map(({ zone }) => zone)]);
  const previews: EvacuationPreview[] = [];
  for (const zone of [...zones].filter(Boolean).sort()) {
    context.report(`zone ${zone}`);
    previews.push({ zone, ...(await previewZoneLoss({ cluster, zone })) });
  }
  return previews;
}
