import { attachmentStates } from '../../../contracts/aws-states.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { DeletedVolumes } from './contract.ts';
import type { Ec2Region, Ec2Volume } from './port.ts';
import { recoveryResourceTags, recoveryTags } from './tags.ts';

interface DeleteRecoveryVolumeInput {
  readonly recoveryId: string;
  readonly pvName: string;
  /** Null: all volumes that this recovery created for the PV (and attempt, if given). */
  readonly volumeId: string | null;
  readonly attempt?: number;
}

/**
 * EC2 may not list a new volume yet. A rollback without a volume ID searches this many times before it concludes that
 * none exists.
 */
const maxSearches = 3;
const searchIntervalMs = 1_000;

/**
 * Deletes only volumes that this recovery created. The recovery tag is read from EC2 just before each deletion.
 * @throws RekindleError `volume-not-ours` if the tag differs or is missing, `volume-attached` while the volume is
 * attached
 */
export async function deleteRecoveryVolume(
  region: Ec2Region,
  input: DeleteRecoveryVolumeInput,
  pace: ActivityRuntime,
): Promise<DeletedVolumes> {
  if (input.volumeId === null) {
    const volumes = await findRecoveryVolumes(region, input, pace);
    const outcomes = [];
    for (const volume of volumes) outcomes.push(await deleteOne(region, volume, input));
    return mergeDeletions(outcomes);
  }
  const answer = await region.volume(input.volumeId, pace.signal());
  if ('notFound' in answer) return { deleted: [], alreadyGone: [input.volumeId] };
  return deleteOne(region, answer, input);
}

async function findRecoveryVolumes(
  region: Ec2Region,
  input: DeleteRecoveryVolumeInput,
  pace: ActivityRuntime,
): Promise<readonly Ec2Volume[]> {
  const tags = recoveryResourceTags(input.recoveryId, input.pvName, input.attempt);
  for (let look = 1; ; look += 1) {
    const found = await region.volumesTagged(tags, pace.signal());
    if (found.length > 0 || look === maxSearches) return found;
    await pace.sleep(searchIntervalMs);
  }
}

async function deleteOne(
  region: Ec2Region,
  volume: Ec2Volume,
  input: DeleteRecoveryVolumeInput,
): Promise<DeletedVolumes> {
  const { volumeId } = volume;
  const owner = volume.tags[recoveryTags.recovery];
  if (owner !== input.recoveryId) {
    throw new RekindleError(
      'volume-not-ours',
      `EBS volume ${volumeId} was not deleted, because this recovery did not create it`,
      {
        details: { volumeId, madeBy: owner ?? null, recoveryId: input.recoveryId },
      },
    );
  }
  if (volume.state === 'deleting' || volume.state === 'deleted') return { deleted: [], alreadyGone: [volumeId] };
  const holders = volume.attachments.filter(({ state }) => state === 'unknown' || attachmentStates[state] === 'held');
  if (holders.length > 0) {
    const names = holders.map((attachment) => `${attachment.instanceId} (${attachment.state})`);
    throw new RekindleError('volume-attached', `${volumeId} is attached to ${names.join(', ')}`, {
      details: { volumeId, instanceIds: holders.map((attachment) => attachment.instanceId) },
    });
  }
  const outcome = await region.deleteVolume(volumeId);
  return outcome === 'accepted' ? { deleted: [volumeId], alreadyGone: [] } : { deleted: [], alreadyGone: [volumeId] };
}

function mergeDeletions(outcomes: readonly DeletedVolumes[]): DeletedVolumes {
  return {
    deleted: outcomes.flatMap((outcome) => outcome.deleted),
    alreadyGone: outcomes.flatMap((outcome) => outcome.alreadyGone),
  };
}

/** EC2 accepts this many values in the filters of a call. */
export const maxFilterValues = 200;

/** Those of the volumes that are neither deleted nor being deleted, by ID. */
export async function findExistingVolumes(
  ec2: Ec2Region,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, Ec2Volume>> {
  const found: Ec2Volume[] = [];
  for (let from = 0; from < ids.length; from += maxFilterValues)
    found.push(...(await ec2.volumesLike({ 'volume-id': ids.slice(from, from + maxFilterValues) }, signal)));
  return new Map(
    found.filter(({ state }) => state !== 'deleting' && state !== 'deleted').map((one) => [one.volumeId, one]),
  );
}
