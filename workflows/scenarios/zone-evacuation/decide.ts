import type { ZonePvc, ZoneVolume } from '../../../activities/kubernetes/zones/contract.ts';
import { cloudNativePg } from '../../../contracts/operators/table.ts';
import { adviseRecovery, createRerun } from '../../../contracts/recovery/advice.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { describePassedOver, selectRestorePoints, toleratedSkewMs } from '../../../contracts/restore-points/select.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { refuse, warnOfIneffectiveOptions } from '../../engine/scenario.ts';
import type { ZoneEvacuationInput } from './contract.ts';
import { describeOutage, draftEvacuation } from './draft.ts';
import {
  type EvacuationPlanData,
  formatNames,
  keyOf,
  type LeftPvc,
  type PlannedMove,
  toRestorePoint,
  type ZoneFacts,
  type ZonePlanData,
} from './model.ts';

const defaults = {
  snapshotTimeoutSeconds: 180,
  plannedSnapshotSeconds: 600,
  readyTimeoutSeconds: 600,
  zonalShiftHours: 24,
} as const;

export function decide(admitted: Admitted<ZoneEvacuationInput>, facts: ZoneFacts, now: number): Verdict<ZonePlanData> {
  const { input, settings } = admitted;
  const { cluster, zone, movePvcs = [], skipPvcs = [] } = input;
  const { survey, status } = facts;
  if (input.end === true) return decideEnd(input, facts);
  if (survey.nodes.length === 0 && survey.pvcs.length === 0) return refuseUnknownZone(input, facts);
  if (survey.healthyZones.length === 0) {
    const cause = survey.zones.some((other) => other !== zone)
      ? `no zone other than ${zone} has a Ready, schedulable worker node`
      : `every node of ${cluster} is in ${zone}`;
    return refuse(
      'no-healthy-zone',
      `${cause}, and no known group or NodePool can launch one elsewhere, so its workloads have nowhere to go`,
    );
  }
  // A misspelt name would move a PVC that the operator wants to keep in place.
  const known = new Set(survey.pvcs.map(keyOf));
  const unknown = skipPvcs.filter((pvc) => !known.has(pvc));
  if (unknown.length > 0)
    return refuse('invalid-input', `skipPvcs: no PVC with a volume in ${zone} is named ${formatNames(unknown)}`);

  const { zonalShift } = status;
  // AWS can end an autoshift or a practice run at any time.
  const isShifted =
    zonalShift.kind === 'enabled' &&
    zonalShift.shifts.some((shift) => shift.zone === zone && shift.type === 'ZONAL_SHIFT');
  const startsShift = zonalShift.kind === 'enabled' && !isShifted;
  const isFenced = survey.nodes.every((node) => node.isFenced);
  if (isFenced && !startsShift && survey.pvcs.length === 0 && survey.podCount === 0) {
    return { kind: 'nothing-to-do', code: 'zone-evacuated', message: `${zone} is already evacuated` };
  }
  const outage = describeOutage(zone, facts);
  const patience = outage === null ? defaults.plannedSnapshotSeconds : defaults.snapshotTimeoutSeconds;
  const snapshotTimeoutSeconds = input.snapshotTimeoutSeconds ?? patience;
  const { moves, left, doubts } = planMoves(input, facts, snapshotTimeoutSeconds > 0, outage === null);
  const capacity = planCapacity(facts, zone, moves, outage === null && zonalShift.kind !== 'enabled');
  const work: EvacuationPlanData = {
    ...{ kind: 'evacuate', cluster, zone, region: settings.region, clusterName: settings.awsClusterName ?? cluster },
    plannedAt: new Date(now).toISOString(),
    shiftMinutes: startsShift ? (input.zonalShiftHours ?? defaults.zonalShiftHours) * 60 : null,
    additions: capacity.additions,
    looksHealthy: outage === null,
    moves,
    left,
    storageClasses: survey.storageClasses,
    owners: survey.owners,
    ...(survey.stateless?.keptOwners.length && { keptOwners: survey.stateless.keptOwners }),
    snapshotTimeoutSeconds,
    // A snapshot in a lost zone may never leave 0%.
    ...(input.snapshotTimeoutSeconds === undefined && {
      snapshotPatience: { waitsAtZero: outage === null ? 12 : 2, waitsUnchanged: 12 },
    }),
    readyTimeoutSeconds: input.readyTimeoutSeconds ?? defaults.readyTimeoutSeconds,
    ...(survey.podCount === 0 && facts.volumes.every(({ shape }) => shape !== null) && { isIdle: true }),
  };
  const absent = movePvcs.filter((pvc) => !known.has(pvc));
  const warnings = [
    ...(absent.length === 0 ? [] : [`\`movePvcs\` names PVCs that have no volume in ${zone}: ${formatNames(absent)}`]),
    ...capacity.warnings,
  ];
  const reason = outage ?? `the evacuation of ${zone} was requested, although it looks healthy`;
  const verdict = {
    kind: 'proceed',
    reason,
    work,
    draft: draftEvacuation(work, facts, { warnings, doubts }, now),
  } as const;
  return warnOfIneffectiveOptions(verdict, input, { zonalShiftHours: !startsShift && 'no zonal shift is started' });
}

function refuseUnknownZone({ cluster, zone }: ZoneEvacuationInput, { survey }: ZoneFacts): Verdict<never> {
  const zones = survey.zones.join(', ') || 'no zone that their labels name';
  return refuse('zone-unknown', `${cluster} has no node and no PVC in ${zone}; its nodes are in ${zones}`);
}

/** Its replicas would follow a primary that starts from an older snapshot. A rebind restores a replica, or snapshots one first. */
function explainLeftPrimary({ cluster }: ZoneEvacuationInput, pvc: ZonePvc): Omit<LeftPvc, 'pvc'> {
  const { namespace, name, replicaPvcs = [], sourceReplica } = pvc;
  const rebind = { cluster, namespace, pvc: name, force: true, ...(sourceReplica && { fromReplica: sourceReplica }) };
  return {
    cause: `its replicas in other zones (PVC ${formatNames(replicaPvcs)}) may have newer data than its snapshot`,
    ...adviseRecovery('volume-rebind', rebind, (command) => `Recover it with \`${command}\`, or wait for the zone.`),
  };
}

/** The PVCs of one pod move together or not at all. */
function planMoves(
  input: ZoneEvacuationInput,
  { survey, volumes }: ZoneFacts,
  takesSnapshots: boolean,
  looksHealthy: boolean,
): Pick<EvacuationPlanData, 'moves' | 'left'> & { readonly doubts: readonly string[] } {
  const byId = new Map(volumes.map((volume) => [volume.volumeId, volume]));
  const moves: PlannedMove[] = [];
  const left: LeftPvc[] = [];
  const doubts: string[] = [];
  for (const set of groupBy(survey.pvcs, (pvc) => pvc.set).values()) {
    const isChosen = input.selfReplicating === 'move' || set.some((pvc) => input.movePvcs?.includes(keyOf(pvc)));
    const explainLeft = (pvc: ZonePvc): Omit<LeftPvc, 'pvc'> | undefined => {
      if (input.skipPvcs?.includes(keyOf(pvc)))
        return {
          cause: `PVC ${keyOf(pvc)} is in \`skipPvcs\``,
          next: 'Wait for the zone, or re-run without `skipPvcs`.',
        };
      if (pvc.selfReplicating !== null && !isChosen) {
        const cause = `its workload replicates its own data (${pvc.selfReplicating})`;
        const move = `wait for the zone, or re-run with "movePvcs": ["${keyOf(pvc)}"] or "selfReplicating": "move".`;
        if (!pvc.selfReplicating.endsWith(cloudNativePg.name))
          return { cause, next: `Rebuild the replica from its peers, ${move}` };
        const rebind = { cluster: input.cluster, namespace: pvc.namespace, pvc: pvc.name };
        return {
          cause,
          ...adviseRecovery(
            'volume-rebind',
            rebind,
            (command) => `Rebuild it from its peers with \`${command}\`, ${move}`,
          ),
        };
      }
      // In a healthy zone the primary moves with a fresh snapshot, or the run asks.
      if (pvc.replicaPvcs !== undefined && !isChosen && !(looksHealthy && takesSnapshots))
        return explainLeftPrimary(input, pvc);
      if (pvc.obstacle?.isOverLimit)
        return {
          cause: pvc.obstacle.cause,
          next: pvc.obstacle.next,
          nextActions: [createRerun('zone-evacuation', input, {})],
        };
      if (pvc.obstacle !== undefined || takesSnapshots || byId.get(pvc.volume?.volumeId ?? '')?.snapshot)
        return pvc.obstacle;
      return {
        cause: `PVC ${keyOf(pvc)} has no completed snapshot`,
        next: 'Re-run without `"snapshotTimeoutSeconds": 0`.',
        nextActions: [createRerun('zone-evacuation', input, { snapshotTimeoutSeconds: undefined })],
      };
    };
    const obstacle = set.map(explainLeft).find((one) => one !== undefined);
    if (obstacle !== undefined) {
      left.push(...set.map((pvc) => ({ pvc: keyOf(pvc), ...obstacle })));
      continue;
    }
    const planned = planSet(set, byId);
    moves.push(...planned.moves);
    doubts.push(...planned.doubts);
  }
  return { moves, left, doubts };
}

/** Chooses the snapshots that the PVCs of one pod get if no fresh ones complete. */
function planSet(
  set: readonly ZonePvc[],
  volumes: ReadonlyMap<string, ZoneVolume>,
): { readonly moves: readonly PlannedMove[]; readonly doubts: readonly string[] } {
  const pvcs = set.flatMap(({ namespace, name, set: key, volume }) => {
    if (volume === undefined) return [];
    const { shape = null, snapshot = null, older = [], unusable, tags = {} } = volumes.get(volume.volumeId) ?? {};
    const candidates = [unusable ?? [], snapshot ?? [], older].flat().map((one) => ({
      ...toRestorePoint(volume.volumeId, one),
      snapshot: one,
      obstacle: one === unusable ? unusable.obstacle : null,
    }));
    return { move: { namespace, name, set: key, ...volume, shape, tags }, candidates };
  });
  const { choices, skewMs } = selectRestorePoints(pvcs);
  const moves = pvcs.map(({ move }, index) => ({ ...move, snapshot: choices[index]?.chosen?.snapshot ?? null }));
  const passedOver = moves.flatMap((move, index) =>
    describePassedOver(choices[index]?.passedOver ?? []).doubts.map((doubt) => `PVC ${keyOf(move)}: ${doubt}`),
  );
  const skewed = `the existing snapshots of one pod were taken at different times, and may be inconsistent: PVC ${formatNames(moves.map(keyOf))}`;
  return { moves, doubts: [...passedOver, ...((skewMs ?? Infinity) > toleratedSkewMs ? [skewed] : [])] };
}

/**
 * Adds the nodes that the displaced pods need, and then one for each further member in the zone: to its own group if that
 * spans other zones, and otherwise to the groups of the healthy zones in turn. Members that an earlier run has fenced were replaced by that run.
 */
function planCapacity(
  { survey, groups, groupsUnread }: ZoneFacts,
  zone: string,
  moves: readonly PlannedMove[],
  launchesInZone: boolean,
) {
  const fenced = new Set(survey.nodes.filter(({ isFenced }) => isFenced).map(({ instanceId }) => instanceId));
  const explainUnusable = ({ obstacle, heldBy }: (typeof groups)[number]) =>
    obstacle ?? (heldBy === null ? null : `recovery ${heldBy} has paused it`);
  const elsewhere = groups.filter(({ zones }) =>
    zones.some((one) => one !== zone && survey.healthyZones.includes(one)),
  );
  const usable = elsewhere.filter((group) => explainUnusable(group) === null);
  const newNodes = [...moves.flatMap(({ newNode }) => newNode ?? []), ...(survey.stateless?.newNodes ?? [])];
  const needed = new Map(newNodes.map(({ index, group }) => [index, group]));
  const counts = new Map(
    [...groupBy([...needed.values()], (name) => name)].map(([name, { length }]) => [name, length]),
  );
  let surplus = needed.size;
  const warnings =
    groupsUnread === undefined ? [] : [`no nodes are added, because the groups cannot be read: ${groupsUnread}`];
  let turn = 0;
  for (const group of groups) {
    const members = group.zoneMemberIds.filter((id) => !fenced.has(id));
    const lost = members.slice(surplus);
    surplus -= members.length - lost.length;
    if (lost.length === 0) continue;
    const targets = usable.includes(group) ? [group] : findSimilarGroups(group.name, usable);
    if (targets.length === 0)
      warnings.push(`no group in another zone can replace the ${plural(lost.length, 'node')} of ${group.name}`);
    for (const _ of targets.length === 0 ? [] : lost) {
      const { name } = targets[turn++ % targets.length] ?? group;
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
  }
  for (const group of elsewhere) {
    const reason = explainUnusable(group);
    if (reason !== null) warnings.push(`no nodes are added to ${group.name}: ${reason}`);
  }
  for (const group of usable) {
    const { name, desired, max } = group;
    const count = counts.get(name) ?? 0;
    const unused = launchesInZone && count > 0 ? countLaunchesInZone(group, zone, count) : 0;
    if (unused > 0) {
      counts.set(name, count + unused);
      warnings.push(
        `Auto Scaling may launch ${plural(unused, 'new node')} of ${name} in ${zone}, where they stay unused; to avoid that, first remove the zone's subnet from the group, or enable zonal shift`,
      );
    }
    const wanted = desired + (counts.get(name) ?? 0);
    if (wanted > max) warnings.push(`the maximum size of ${name} is raised from ${max} to ${wanted}`);
  }
  return { additions: [...counts].map(([name, count]) => ({ name, count })), warnings };
}

/** Auto Scaling launches in the zone with the fewest members, so it fills the evacuated zone up to the level of the others. */
function countLaunchesInZone(
  { zones, memberIds, zoneMemberIds }: ZoneFacts['groups'][number],
  zone: string,
  elsewhere: number,
): number {
  if (!zones.includes(zone)) return 0;
  const level = Math.ceil((memberIds.length - zoneMemberIds.length + elsewhere) / (zones.length - 1));
  return Math.max(0, level - zoneMemberIds.length);
}

/** Groups of one kind usually differ only in a zone suffix, so those whose names share the most leading words win. */
function findSimilarGroups<Group extends { readonly name: string }>(
  name: string,
  groups: readonly Group[],
): readonly Group[] {
  const words = name.split(/[-_.]/);
  const countShared = (group: Group) => {
    const other = group.name.split(/[-_.]/);
    return [...words, null].findIndex((word, index) => word !== other[index]);
  };
  const most = Math.max(...groups.map(countShared));
  return groups.filter((group) => countShared(group) === most);
}

function decideEnd(input: ZoneEvacuationInput, facts: ZoneFacts): Verdict<ZonePlanData> {
  const { cluster, zone } = input;
  const { survey, status } = facts;
  const { zonalShift } = status;
  const fenced = survey.nodes.filter(({ isFenced }) => isFenced);
  const shifts =
    zonalShift.kind === 'enabled' ? zonalShift.shifts.filter((shift) => (shift.zone ?? zone) === zone) : [];
  const cancelsShift = shifts.some(({ recoveryId }) => recoveryId !== null);
  const unread =
    zonalShift.kind === 'unread'
      ? [`no zonal shift is cancelled, because none could be read: ${zonalShift.because}`]
      : [];
  const down = survey.nodes.filter(({ isReady }) => !isReady).map(({ name }) => name);
  const { held = [], attached = [] } = survey.leftovers ?? {};
  const leftovers = { held, attached: attached.filter(({ node }) => !down.includes(node)) };
  const stuck = attached.flatMap(({ pvName, node }) => (down.includes(node) ? `PV ${pvName} on ${node}` : []));
  const hasLeftovers = held.length + leftovers.attached.length > 0;
  if (fenced.length === 0 && !cancelsShift && !hasLeftovers) {
    if (stuck.length > 0) {
      const next = 'Re-run with "end": true when these nodes are Ready, or replace them with node-replacement.';
      return refuse(
        'precondition-unmet',
        `these volumes may still be attached to NotReady nodes: ${formatNames(stuck)}`,
        next,
      );
    }
    const isKnown = survey.nodes.length > 0 || status.zones.some(({ name }) => name === zone);
    if (!isKnown) return refuseUnknownZone(input, facts);
    return {
      kind: 'nothing-to-do',
      code: 'zone-not-evacuated',
      message: [`${zone} is not evacuated`, ...unread].join('; '),
    };
  }
  const draft = {
    summary: `End the evacuation of ${zone}, so that pods can be scheduled there again`,
    recoveryPoint: { seconds: 0, basis: 'no data is changed' },
    preconditions: [],
    warnings: [
      ...unread,
      ...(shifts.some(({ recoveryId }) => recoveryId === null)
        ? ['a zonal shift that Rekindle did not start stays active']
        : []),
      ...(stuck.length === 0
        ? []
        : [`these volumes may stay attached, so run \`end\` again when their nodes are Ready: ${formatNames(stuck)}`]),
      'moved PVCs stay in their new zones; the added nodes and the old EBS volumes are kept',
    ],
    ...(down.length > 0 && { approvalBecause: `the zone may still be impaired: ${formatNames(down)} not Ready` }),
  };
  const reason = `${zone} is evacuated, with ${plural(fenced.length, 'fenced node')}`;
  const work = {
    kind: 'end',
    cluster,
    zone,
    cancelsShift,
    ...(hasLeftovers && { leftovers }),
    ...(stuck.length > 0 && { stuck }),
  } as const;
  const ignored = 'the evacuation is ended';
  return warnOfIneffectiveOptions({ kind: 'proceed', reason, work, draft }, input, {
    ...{ selfReplicating: ignored, movePvcs: ignored, skipPvcs: ignored, addCapacity: ignored },
    ...{ snapshotTimeoutSeconds: ignored, readyTimeoutSeconds: ignored, zonalShiftHours: ignored },
  });
}

/**
 * Leaves out what changes by itself during an outage and does not affect the data: the state of the nodes, the target
 * zones, and whether EC2 describes a volume.
 */
export function identifyPlan(work: ZonePlanData): unknown {
  if (work.kind === 'end') return work;
  const { cluster, zone, shiftMinutes, snapshotTimeoutSeconds } = work;
  // The groups that get the nodes follow the target zones.
  const additions = work.additions.reduce((sum, { count }) => sum + count, 0);
  return {
    ...{ cluster, zone, shiftMinutes, additions, snapshotTimeoutSeconds },
    moves: work.moves.map(({ claimUid, pvUid, volumeId, snapshot }) => [
      claimUid,
      pvUid,
      volumeId,
      snapshot?.snapshotId ?? null,
    ]),
    left: work.left.map(({ pvc }) => pvc),
    keptOwners: work.keptOwners,
  };
}
