import { classWarnings } from '../../../contracts/class-parameters.ts';
import type { PlanDraft, RecoveryPoint } from '../../../contracts/recovery/plan.ts';
import { checkZone, isOutageShift } from '../../../contracts/zone-health.ts';
import { groupBy } from '../../../lib/objects.ts';
import { duration, formatTime, plural } from '../../../lib/text.ts';
import type { PlanOutline } from '../../engine/scenario.ts';
import { checkPlacement } from '../../shared/volumes/placement.ts';
import {
  type EvacuationPlanData,
  formatNames,
  getProgressSeconds,
  keyOf,
  type PlannedMove,
  type ZoneFacts,
} from './model.ts';

/** Of the reasons for an approval that concern snapshots. */
const maxDoubts = 10;

/** The evidence that the zone is impaired; null if there is none. Pure. */
export function describeOutage(zone: string, { survey, status, volumes }: ZoneFacts): string | null {
  const hidden = volumes.filter(({ shape }) => shape === null).length;
  const shifts = status.zonalShift.kind === 'enabled' ? status.zonalShift.shifts : [];
  const { state, because } = checkZone({
    nodes: survey.nodes.length,
    readyNodes: survey.nodes.filter(({ isReady }) => isReady).length,
    volumes: { used: volumes.length, omitted: hidden },
    state: status.zones.find(({ name }) => name === zone)?.state ?? null,
    isShifted: shifts.some((shift) => shift.zone === zone && isOutageShift(shift)),
  });
  return state === 'working' ? null : `zone ${zone} is impaired: ${because}`;
}

export function draftEvacuation(
  work: EvacuationPlanData,
  facts: ZoneFacts,
  { warnings, doubts }: { readonly warnings: readonly string[]; readonly doubts: readonly string[] },
  now: number,
): PlanDraft {
  const { zone, moves, left } = work;
  const { nodes, podCount, protectedPods } = facts.survey;
  const targets = listTargetZones(work).join(', ');
  const reasons = [
    ...(work.looksHealthy ? [`nothing shows that ${zone} is impaired, and its pods will be deleted`] : []),
    ...doubts.slice(0, maxDoubts),
    ...(doubts.length > maxDoubts ? [`and ${doubts.length - maxDoubts} more`] : []),
  ];
  return {
    summary:
      `Evacuate ${zone}: fence ${plural(nodes.length, 'node')} with ${plural(podCount, 'pod')}` +
      (moves.length === 0 ? '' : `, and move ${plural(moves.length, 'PVC')} to ${targets}`) +
      (left.length === 0 ? '' : `; leave ${plural(left.length, 'PVC')} in the zone`),
    recoveryPoint: estimateDataLoss(work, now),
    preconditions: checkPlacement(facts.survey.stateless),
    warnings: [
      ...[...groupBy(left, ({ cause }) => cause)].map(
        ([cause, all]) =>
          `not moved, so the result will be partial: PVC ${formatNames(all.map(({ pvc }) => pvc))}: ${cause}`,
      ),
      ...(work.keptOwners
        ? [`pods that have no other node keep running in ${zone}, so the result will be partial`]
        : []),
      ...listVolumeWarnings(work, facts),
      ...(moves.length > 0 ? [describeReturn(work)] : []),
      ...doubts.slice(0, maxDoubts),
      ...(protectedPods.length === 0 ? [] : [`these pods are not force-deleted: ${formatNames(protectedPods, 5)}`]),
      ...warnings,
      ...(facts.survey.unread ?? []),
      ...(facts.unreadRecords ?? [])
        .slice(0, maxDoubts)
        .map((problem) => `${problem}, so earlier volumes were not searched for snapshots`),
      ...listShiftWarnings(work, facts),
      ...(nodes.some(({ isKarpenter }) => isKarpenter) ? [karpenterWarning] : []),
      describeFence(work),
    ],
    ...(reasons.length > 0 && { approvalBecause: reasons.join('; ') }),
  };
}

const karpenterWarning = 'Karpenter launches its own nodes for the displaced pods';
const noShiftWarning = 'zonal shift is not enabled for the EKS cluster, so none is started';

function describeReturn(work: EvacuationPlanData): string {
  return `a PVC gets its old volume back if its pod cannot be scheduled within ${duration(work.readyTimeoutSeconds)}`;
}

function describeFence({ zone, moves }: EvacuationPlanData): string {
  return `${zone} stays fenced until you re-run with "end": true${moves.length === 0 ? '' : '; the old EBS volumes are kept'}`;
}

/** A plan that leaves PVCs or pods in the zone keeps its full description. Pure. */
export function outlineEvacuation(work: EvacuationPlanData, { survey }: ZoneFacts): PlanOutline {
  const { cluster, zone, moves, left } = work;
  const routine = [karpenterWarning, noShiftWarning, describeReturn(work), ...warnOfUndescribed(moves)];
  if (left.length > 0 || work.keptOwners) return { routine };
  const { losses = [] } = estimateDataLoss(work, Date.parse(work.plannedAt));
  return {
    outline: {
      kind: 'zone',
      cluster,
      zone,
      isImpaired: !work.looksHealthy,
      nodes: survey.nodes.length,
      readyNodes: survey.nodes.filter(({ isReady }) => isReady).length,
      pods: survey.podCount,
      pvcs: moves.length,
      targetZones: listTargetZones(work),
      takesSnapshots: work.snapshotTimeoutSeconds > 0,
    },
    routine: [...routine, describeFence(work), ...losses],
  };
}

function listTargetZones({ moves }: EvacuationPlanData): string[] {
  return [...new Set(moves.map(({ targetZone }) => targetZone))].sort();
}

/** The worst case: no fresh snapshot completes, and the pods have been writing until now. */
function estimateDataLoss(work: EvacuationPlanData, now: number): RecoveryPoint {
  const { moves, left, snapshotTimeoutSeconds } = work;
  const ageOf = ({ snapshot }: PlannedMove) =>
    snapshot === null ? 0 : Math.max(0, Math.round((now - Date.parse(snapshot.startedAt)) / 1000));
  const worstFirst = moves.toSorted((one, other) => ageOf(other) - ageOf(one));
  const losses = [
    ...worstFirst.map((move) => {
      const { snapshot } = move;
      return snapshot === null
        ? `PVC ${keyOf(move)}: no snapshot; it moves only if a fresh one completes`
        : `PVC ${keyOf(move)}: up to ${duration(ageOf(move))}, the writes since ${snapshot.snapshotId} of ${formatTime(snapshot.startedAt)}`;
    }),
    ...left.map(({ pvc }) => `PVC ${pvc}: not moved; its data is unavailable until the zone returns`),
  ];
  const worst = worstFirst.find(({ snapshot }) => snapshot !== null);
  if (worst === undefined) {
    return {
      seconds: 0,
      basis: moves.length === 0 ? 'no volume is replaced' : 'only fresh snapshots are used',
      losses,
    };
  }
  const fresh =
    snapshotTimeoutSeconds === 0
      ? ''
      : `, unless a fresh one starts within ${duration(snapshotTimeoutSeconds)} and makes progress within ${duration(getProgressSeconds(work))}`;
  return { seconds: ageOf(worst), basis: `the newest snapshot of PVC ${keyOf(worst)}${fresh}`, losses };
}

function warn(pvcs: readonly { readonly namespace: string; readonly name: string }[], text: string): string[] {
  return pvcs.length === 0 ? [] : [`${text}: PVC ${formatNames(pvcs.map(keyOf))}`];
}

function warnOfUndescribed(moves: readonly PlannedMove[]): string[] {
  return warn(
    moves.filter(({ shape }) => shape === null),
    'EC2 does not describe the old volume, so type and performance come from the StorageClass and the PVC',
  );
}

function listVolumeWarnings({ moves, storageClasses }: EvacuationPlanData, { survey }: ZoneFacts): readonly string[] {
  const moved = new Set(moves.map(keyOf));
  const surveyed = survey.pvcs.filter((pvc) => moved.has(keyOf(pvc)));
  return [
    ...warn(
      moves.filter(({ snapshot }) => snapshot === null),
      'no snapshot exists, so without a fresh one the workload stays down and the result is partial',
    ),
    ...warn(
      surveyed.filter(({ selfReplicating }) => selfReplicating !== null),
      'a replica of a self-replicating workload starts from a snapshot, which may be behind its peers',
    ),
    ...warn(
      surveyed.filter(({ replicaPvcs }) => replicaPvcs),
      'without a fresh snapshot, this primary makes its replicas discard their newer data',
    ),
    ...new Set(surveyed.flatMap(({ manualSteps = [] }) => manualSteps)),
    ...warn(
      surveyed.filter(({ selfReplicating, replicas }) => selfReplicating === null && replicas > 1),
      'these StatefulSet replicas are taken not to replicate their data; use `skipPvcs` if they do',
    ),
    ...warnOfUndescribed(moves),
    ...storageClasses
      .filter(({ name }) => moves.some(({ pv }) => pv.spec.storageClassName === name))
      .flatMap((one) => classWarnings(one)),
  ];
}

function listShiftWarnings(
  { zone, region }: EvacuationPlanData,
  { status: { zonalShift } }: ZoneFacts,
): readonly string[] {
  if (zonalShift.kind === 'disabled') return [noShiftWarning];
  if (zonalShift.kind === 'unread')
    return [`no zonal shift is started, because its state cannot be read: ${zonalShift.because}`];
  if (zonalShift.kind === 'not-eks') return [];
  return zonalShift.shifts.flatMap(({ id, type, expiresAt, ...shift }) => {
    if (shift.zone !== zone)
      return `the cluster is shifted away from ${shift.zone ?? shift.zoneId}, which may prevent a second zonal shift`;
    if (type !== 'ZONAL_SHIFT' || expiresAt === null) return [];
    return `the active zonal shift expires at ${formatTime(expiresAt)}; to extend it, run \`aws arc-zonal-shift update-zonal-shift --region ${region} --zonal-shift-id ${id} --expires-in 24h\``;
  });
}
