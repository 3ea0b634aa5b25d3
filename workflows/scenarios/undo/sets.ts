/** Which PVCs must return together, and whether they can. Pure. */

import type { RecordedVolume } from '../../../activities/undo/contract.ts';
import type { SetHold } from '../../../activities/volume-sets/contract.ts';
import type { PlanDraft } from '../../../contracts/recovery/plan.ts';
import { joinSets } from '../../../contracts/volume-sets.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { joinHolds, toHoldInput, toWholeWorkload } from '../../shared/volumes/quiesce.ts';
import type { EbsPlanData } from '../volume-rebind/model.ts';
import { scenario as rebind } from '../volume-rebind/workflow.ts';
import type { AssessedPvc, UndoSet } from './model.ts';

export interface PlannedPvc extends AssessedPvc {
  readonly work: EbsPlanData;
  readonly draft: PlanDraft;
}

export interface PvcGroup {
  /** Without the PVCs that already have their old volumes. */
  readonly planned: readonly PlannedPvc[];
  /** If there is one, no PVC of the group returns. */
  readonly obstacles: readonly string[];
}

export function namePvc({ namespace, pvc }: Pick<RecordedVolume, 'namespace' | 'pvc'>): string {
  return `${namespace}/${pvc}`;
}

/** Joins the PVCs of a pod, of a workload, and of a primary and its replicas. */
export function groupPvcs(pvcs: readonly AssessedPvc[], replaced: readonly RecordedVolume[], now: number): PvcGroup[] {
  const findGroup = joinSets(pvcs.map(listLinks));
  const notOffered = new Map(replaced.flatMap((one) => (one.isOffered ? [] : [[namePvc(one), one] as const])));
  return [...groupBy(pvcs, ({ recorded }) => findGroup(namePvc(recorded))).values()].map((members) => {
    const plans = members.flatMap((one) => planPvc(one, now) ?? []);
    const planned = plans.filter((plan) => typeof plan !== 'string');
    const stuck = [...new Set(planned.flatMap(listSiblings))].flatMap((key) => notOffered.get(key) ?? []);
    return {
      planned,
      obstacles: [...plans.filter((plan) => typeof plan === 'string'), ...stuck.map(explainNotOffered)],
    };
  });
}

function listSiblings({ recorded: { namespace }, facts }: AssessedPvc): string[] {
  return (facts.cluster.siblings ?? []).map((pvc) => namePvc({ namespace, pvc }));
}

function listLinks(assessed: AssessedPvc): string[] {
  const { recorded, facts } = assessed;
  const peers = facts.cluster.replication?.peers.flatMap(({ claims }) => claims) ?? [];
  return [
    namePvc(recorded),
    ...listSiblings(assessed),
    ...peers.map((pvc) => namePvc({ ...recorded, pvc })),
    ...facts.cluster.consumers.flatMap(({ means, uid }) => (means.kind === 'none' ? [] : uid)),
  ];
}

export function explainNotOffered(volume: RecordedVolume): string {
  const { oldVolumeId } = volume;
  const pvc = `PVC ${namePvc(volume)}`;
  if (oldVolumeId === undefined) return `${pvc} had no volume left when the recovery replaced it`;
  if (!oldVolumeId.startsWith('vol-')) return `the old volume of ${pvc} is not on EBS`;
  return `${pvc} lost no data`;
}

/** Null if the PVC has its old volume. A string says why it cannot get it. */
function planPvc(assessed: AssessedPvc, now: number): PlannedPvc | string | null {
  const { request, facts, recorded } = assessed;
  const pvc = `PVC ${namePvc(recorded)}`;
  const verdict = rebind.decide(request, facts, now);
  if (verdict.kind === 'nothing-to-do') return null;
  if (verdict.kind === 'refuse') return verdict.message;
  const { work, draft } = verdict;
  if ('route' in work || work.volumeObject === null) return `${pvc} cannot be bound to ${recorded.oldVolumeId}`;
  const known = [...(facts.volumes?.candidates ?? []), ...(facts.recycleBin?.volumes ?? [])];
  const zone = known.find(({ volumeId, zone: own }) => volumeId === recorded.oldVolumeId && own)?.zone;
  const { fittingAlone = 0, reasons = ['it has no node'] } = facts.cluster.zones.find((one) => one.zone === zone) ?? {};
  if (fittingAlone === 0 && work.workloads.length > 0)
    return `the old volume of ${pvc} is in ${zone}, where its pod cannot run (${formatList(reasons)})`;
  return { ...assessed, work, draft };
}

/** `clients`: present if objects change too. Every workload then stops as a whole, as it does in a rollback. */
export function toSet(planned: readonly PlannedPvc[], clients?: readonly SetHold[]): UndoSet {
  const pvcs = planned.map(({ work }) => work);
  const consumers = planned.flatMap(({ facts }) => facts.cluster.consumers);
  const holds = joinHolds(
    pvcs.flatMap(({ workloads }) => workloads.map((one) => ({ ...toHoldInput(one), deletesJob: one.deletesJob }))),
    consumers,
  );
  if (clients === undefined) return { pvcs, holds };
  const others = clients.filter(({ workload }) => holds.every((one) => one.workload.uid !== workload.uid));
  const whole = holds.map((one) => (one.workload.kind === 'Pod' ? one : toWholeWorkload(one, consumers)));
  return { pvcs, holds: [...others.map((one) => ({ ...one, isClient: true })), ...whole] };
}
