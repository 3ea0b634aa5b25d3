/** A volume other than the PVC's current one is a restore point, dated when it left service. Pure. */

import type { VolumeCandidate, VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { RecoveryPoint } from '../../../../contracts/recovery/plan.ts';
import { findEarliest, findEndOfService } from '../../../../contracts/restore-points/branches.ts';
import { epoch, listEntries, timeOf } from '../../../../contracts/restore-points/lineage.ts';
import { classifyOwner, isRestoredByVelero } from '../../../../contracts/restore-points/ownership.ts';
import { type Candidate, listEligible } from '../../../../contracts/restore-points/select.ts';
import { formatTime } from '../../../../lib/text.ts';
import { computeRecoveryPoint } from '../draft.ts';
import { listExistingVolumes } from '../ebs/choose-volume.ts';
import { listClusterTagNames } from '../ebs/other-volumes.ts';
import type { RebindFacts, RebindRequest } from '../model.ts';
import { findCurrentVolume } from '../storage.ts';
import type { PvcLineage } from './list.ts';

type Volume = Pick<VolumeFacts, 'volumeId' | 'createdAt'>;

/** Null if it is the volume that the PVC has, or had last. */
export function toFormerPoint(
  request: RebindRequest,
  facts: RebindFacts,
  lineage: PvcLineage,
  volume: Volume,
): Candidate | null {
  const { volumeId, createdAt } = volume;
  const recordedAt = findEndOfService(listEntries(lineage), volumeId);
  const successors = listSuccessors(request, facts, lineage, volume);
  if (recordedAt === undefined && !isSucceeded(request, facts, lineage, volume)) return null;
  // An empty volume is provisioned only once the PVC has lost its previous one.
  const emptiedAt = successors.flatMap((one) => (one.sourceSnapshotId === null && one.createdAt) || []);
  const deletedAt = facts.recycleBin?.volumes.find((one) => one.volumeId === volumeId)?.deletedAt;
  const bounds = [recordedAt ?? [], emptiedAt].flat();
  const leftAt = bounds.length === 0 ? undefined : findEarliest([bounds, deletedAt ?? []].flat());
  // The volume of an interrupted recovery is newer than its entry, and was never in service.
  const isUndated = leftAt === undefined || Date.parse(leftAt) <= Date.parse(createdAt ?? '');
  return { id: volumeId, volume: volumeId, time: isUndated ? epoch : leftAt, backup: null, isUndated };
}

/** The former volumes that exist and have a time. */
export function listFormerPoints(request: RebindRequest, facts: RebindFacts, lineage: PvcLineage): Candidate[] {
  return listExistingVolumes(facts)
    .flatMap((volume) => toFormerPoint(request, facts, lineage, volume) ?? [])
    .filter(({ isUndated }) => !isUndated);
}

/** Whether the PVC had another volume afterwards, although no recovery recorded that. */
function isSucceeded(request: RebindRequest, facts: RebindFacts, lineage: PvcLineage, volume: Volume): boolean {
  const { volumeId, createdAt } = volume;
  const { claim, volume: pv } = facts.cluster;
  const isKnown = findCurrentVolume(facts) === volumeId;
  if (pv !== null && !isKnown) return true;
  if (pv !== null && (claim !== null || request.input.volumeId === undefined)) return false;
  const isUnrelated = listExistingVolumes(facts).some((one) => one.volumeId === volumeId && !isLinked(one));
  const others = listEligible({ ...lineage, candidates: lineage.points }).filter(
    (one) => one.volume !== null && one.volume !== volumeId && !one.isUndated && !one.doubt,
  );
  return (
    others.some((one) => isUnrelated || timeOf(one) > Date.parse(createdAt ?? '')) ||
    (request.input.volumeId === volumeId && listSuccessors(request, facts, lineage, volume).length > 0)
  );
}

function isLinked({ matches }: VolumeCandidate): boolean {
  return matches.some((match) => match !== 'named');
}

/** The PVC's later volumes, except those that a recovery gave up while this one stayed in service. */
function listSuccessors(
  request: RebindRequest,
  facts: RebindFacts,
  lineage: PvcLineage,
  { volumeId, createdAt }: Volume,
): VolumeCandidate[] {
  const names = listClusterTagNames(request, facts);
  const entries = listEntries(lineage);
  const getEnd = (id: string): number => Date.parse(findEndOfService(entries, id) ?? '') || Infinity;
  const wasRebound = entries.some(({ volume, isRebound }) => volume === volumeId && isRebound);
  return (wasRebound ? [] : listExistingVolumes(facts))
    .filter((one) => isLinked(one) && !isRestoredByVelero(one) && classifyOwner(one.clusters, names) !== 'foreign')
    .filter((one) => Date.parse(one.createdAt ?? '') > Date.parse(createdAt ?? ''))
    .filter((one) => getEnd(one.volumeId) >= getEnd(volumeId));
}

export function computeFormerLoss({ id, time, isUndated }: Candidate, now: number): RecoveryPoint {
  if (isUndated)
    return { seconds: null, basis: `${id} is not the PVC's last volume, and the time of its data is unknown` };
  return {
    ...computeRecoveryPoint(id, time, now),
    basis: `${id} left service at ${formatTime(time)}, and lacks all later writes`,
  };
}
