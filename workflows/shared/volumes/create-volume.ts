import { ApplicationFailure } from '@temporalio/workflow';
import type { CreateVolumeInput } from '../../../activities/aws/ec2/contract.ts';
import { failureFacts } from '../../engine/failure.ts';
import { createVolumeFromSnapshot, deleteFailedVolume, limits, waitVolumeAvailable } from './proxies.ts';

/** Creation attempts before the step waits for an operator. */
const attemptsPerRun = 3;

export interface CreatedVolume {
  readonly volumeId: string;
  /** One line for the timeline. */
  readonly summary: string;
}

/**
 * Creates a volume from a snapshot and waits until it is available. `memory.attempt` is incremented after a failed
 * creation, whose client token cannot be reused. Idempotent: the current attempt's volume is found by its tags.
 */
export async function createAvailableVolume(
  volume: Omit<CreateVolumeInput, 'attempt'>,
  memory: { attempt: number },
  { report }: { readonly report: (detail: string) => void },
): Promise<CreatedVolume> {
  const { region, recoveryId, workflowId, pvName } = volume;
  const last = memory.attempt + attemptsPerRun - 1;
  for (;;) {
    const { attempt } = memory;
    const volumeId = await tryCreateVolume({ ...volume, attempt });
    if (volumeId === null) {
      memory.attempt = attempt + 1;
      if (attempt >= last)
        throw creationFailed(`the last of ${attemptsPerRun} attempts failed before EC2 returned a volume id`);
      continue;
    }
    const settled = await waitVolumeAvailable({ region, volumeId, limitSeconds: limits.volume });
    if (settled.outcome === 'available') {
      return { volumeId, summary: `${volumeId} is available${attempt > 1 ? `, attempt ${attempt}` : ''}` };
    }
    report(`${volumeId} entered state ${settled.state}; deleting it and creating another`);
    await deleteFailedVolume({ region, recoveryId, workflowId, pvName, volumeId, attempt });
    // The next attempt needs a new client token.
    memory.attempt = attempt + 1;
    if (attempt >= last) {
      throw creationFailed(`${volumeId}, the last of ${attemptsPerRun} attempts, entered state ${settled.state}`);
    }
  }
}

/**
 * Null if the client token is spent: the creation failed, the response was lost and the volume disappeared. EC2
 * rejects that token for about 12 hours.
 */
async function tryCreateVolume(input: CreateVolumeInput): Promise<string | null> {
  try {
    return (await createVolumeFromSnapshot(input)).volumeId;
  } catch (error) {
    if (failureFacts(error).code === 'client-token-burned') return null;
    throw error;
  }
}

function creationFailed(message: string): ApplicationFailure {
  return ApplicationFailure.nonRetryable(message, 'volume-creation-failed');
}
