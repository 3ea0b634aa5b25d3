import { createHash } from 'node:crypto';
import { takesIops, takesThroughput } from '../../../contracts/ebs-volume-types.ts';
import type { CreateVolumeInput, VolumeState } from './contract.ts';
import type { VolumeRequest } from './port.ts';
import { volumeTags } from './tags.ts';

/**
 * The request of one attempt. A pure function of the input: each repeat sends the same bytes under the same token. Performance is
 * asked for only where the type takes it; EC2 refuses it for every other.
 */
export function volumeRequest(input: CreateVolumeInput): VolumeRequest {
  return {
    clientToken: volumeClientToken(input.recoveryId, input.pvName, input.attempt),
    snapshotId: input.snapshotId,
    zone: input.zone,
    sizeGiB: input.sizeGiB,
    type: input.type,
    iops: takesIops(input.type) ? (input.iops ?? null) : null,
    throughputMiBps: takesThroughput(input.type) ? (input.throughputMiBps ?? null) : null,
    encrypted: input.encrypted,
    // A key without encryption is refused; the snapshot's own key is EC2's default.
    kmsKeyId: input.encrypted ? (input.kmsKeyId ?? null) : null,
    multiAttach: input.multiAttach ?? false,
    initializationRateMiBps: input.initializationRateMiBps ?? null,
    tags: volumeTags(input),
  };
}

/**
 * Token that makes CreateVolume repeatable: the same for every try of one attempt, another for the next attempt, because a
 * creation that failed asynchronously burns its token for about twelve hours. EC2 takes at most 64 ASCII characters.
 */
export function volumeClientToken(recoveryId: string, pvName: string, attempt: number): string {
  const digest = createHash('sha256')
    .update(JSON.stringify([recoveryId, pvName, attempt]))
    .digest('hex');
  return `rekindle-${digest.slice(0, 48)}`;
}

/** What one look at a volume that is being made has shown. */
export interface Look {
  readonly state: VolumeState;
  /** Whether an earlier look has seen the volume. */
  readonly seenBefore: boolean;
  /** Milliseconds since the first of an unbroken run of looks that missed it. */
  readonly missingForMs: number;
}

export type Settlement = 'wait' | 'available' | 'error' | 'missing' | 'deleting' | 'deleted';

/** EC2's lists lag behind its effects; a new volume may be unknown to them for some seconds. */
const listLagMs = 20_000;
const seenListLagMs = 3_000;

/** Whether the waiting is over. A volume with an unusable key is never in `error` on EC2: it simply disappears. */
export function settle(look: Look): Settlement {
  switch (look.state) {
    case 'available':
    case 'in-use':
      return 'available';
    case 'error':
    case 'deleting':
    case 'deleted':
      return look.state;
    case 'missing':
      return look.missingForMs >= (look.seenBefore ? seenListLagMs : listLagMs) ? 'missing' : 'wait';
    case 'creating':
    case 'unknown':
      return 'wait';
  }
}
