/** Creates a volume from a snapshot. Only the volume sets and restore tests call this. */

import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { CreatedVolume, CreateVolumeInput, VolumeWaitResult } from './contract.ts';
import type { VolumeWaitState } from './creation-request.ts';
import { classifyVolumePoll, volumeRequest } from './creation-request.ts';
import type { Ec2Region, Ec2Volume, VolumeRequest } from './port.ts';
import { recoveryResourceTags } from './tags.ts';

/** A volume takes seconds, and the application is down meanwhile. Concurrent recoveries share each poll. */
const pauses = { firstMs: 250, longestMs: 250, perLook: 1 } as const;

/**
 * Searches for this attempt's tags first, and the client token makes CreateVolume idempotent.
 * @throws RekindleError `client-token-burned` if this attempt already failed; use the next attempt
 */
export async function createVolumeFromSnapshot(
  region: Ec2Region,
  input: CreateVolumeInput,
  pace: ActivityRuntime,
): Promise<CreatedVolume> {
  const tagged = await region.volumesTagged(
    recoveryResourceTags(input.recoveryId, input.pvName, input.attempt),
    pace.signal(),
  );
  const found = tagged.filter((volume) => volume.state !== 'deleting' && volume.state !== 'deleted');
  if (found.length > 1) {
    const ids = found.map((volume) => volume.volumeId).sort();
    throw new RekindleError(
      'volume-duplicated',
      `Found ${found.length} EBS volumes for one creation attempt: ${ids.join(', ')}`,
      {
        details: { volumeIds: ids, pvName: input.pvName, attempt: input.attempt },
      },
    );
  }
  const { volume, rateRefusal } = found[0]
    ? { volume: found[0], rateRefusal: undefined }
    : await createWithOptionalRate(region, volumeRequest(input));
  // After a takeover, a snapshot may have completed that the lost run had to do without.
  if (found[0]?.sourceSnapshotId && found[0].sourceSnapshotId !== input.snapshotId)
    throw new RekindleError(
      'drifted',
      `${volume.volumeId} was created from ${volume.sourceSnapshotId}, not ${input.snapshotId}`,
    );
  return {
    volumeId: volume.volumeId,
    state: volume.state,
    zone: volume.zone,
    attempt: input.attempt,
    alreadyThere: found.length === 1,
    ...(rateRefusal && { rateRefusal }),
  };
}

/**
 * A slow volume now is better than a fast one when the region's quota has cleared. AWS documents no error code for that quota, so any
 * definite refusal counts. If the rate was not its cause, the second request fails too.
 */
async function createWithOptionalRate(
  region: Ec2Region,
  request: VolumeRequest,
): Promise<{ readonly volume: Ec2Volume; readonly rateRefusal?: string }> {
  const volume = await catchFailure(region.createVolume(request));
  if (!(volume instanceof RekindleError)) return { volume };
  const isRefused = ['rejected-by-api', 'quota-exceeded', 'no-capacity', 'forbidden'].includes(volume.code);
  if (request.initializationRateMiBps === null || !isRefused) throw volume;
  const plain = { ...request, initializationRateMiBps: null, clientToken: `${request.clientToken}-plain` };
  return { volume: await region.createVolume(plain), rateRefusal: volume.message.slice(0, 200) };
}

interface WaitVolumeInput {
  readonly volumeId: string;
  readonly limitSeconds: number;
}

/**
 * `available` means attachable, not fully initialized.
 * @throws RekindleError `not-yet` on timeout
 */
export async function waitVolumeAvailable(
  region: Ec2Region,
  input: WaitVolumeInput,
  pace: ActivityRuntime,
): Promise<VolumeWaitResult> {
  const state = await waitForVolumeState(region, input, pace);
  return state === 'available' ? { outcome: state } : { outcome: 'failed', state };
}

async function waitForVolumeState(
  region: Ec2Region,
  input: WaitVolumeInput,
  pace: ActivityRuntime,
): Promise<Exclude<VolumeWaitState, 'wait'>> {
  let seenBefore = false;
  let missingSince: number | null = null;
  return poll(
    pace,
    input.limitSeconds,
    'ebs-volume',
    async () => {
      const answer = await region.volume(input.volumeId, pace.signal());
      const now = pace.now();
      const state = 'notFound' in answer ? 'missing' : answer.state;
      missingSince = state === 'missing' ? (missingSince ?? now) : null;
      const settlement = classifyVolumePoll({
        state,
        seenBefore,
        missingForMs: missingSince === null ? 0 : now - missingSince,
      });
      if (settlement !== 'wait') return { done: settlement };
      seenBefore ||= state !== 'missing';
      return { missing: `${input.volumeId} is ${state} in ${region.region}` };
    },
    pace.now(),
    pauses,
  );
}
