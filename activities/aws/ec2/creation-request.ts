import { createHash } from 'node:crypto';
import { takesIops, takesThroughput } from '../../../contracts/ebs-volume-types.ts';
import type { CreateVolumeInput, VolumeState } from './contract.ts';
import type { VolumeRequest } from './port.ts';
import { volumeTags } from './tags.ts';

/**
 * Deterministic, so that each retry sends the same request with the same token. IOPS and throughput are set only for
 * types that support them; EC2 rejects them otherwise.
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
    // EC2 rejects a key without encryption, and defaults to the snapshot's key.
    kmsKeyId: input.encrypted ? (input.kmsKeyId ?? null) : null,
    multiAttach: input.multiAttach ?? false,
    initializationRateMiBps: input.initializationRateMiBps ?? null,
    tags: volumeTags(input),
  };
}

/**
 * Makes CreateVolume idempotent within one attempt. Each attempt needs a new token, because an asynchronous failure
 * makes the token unusable for about 12 hours. EC2 allows 64 ASCII characters.
 */
export function volumeClientToken(recoveryId: string, pvName: string, attempt: number): string {
  const digest = createHash('sha256')
    .update(JSON.stringify([recoveryId, pvName, attempt]))
    .digest('hex');
  return `rekindle-${digest.slice(0, 48)}`;
}

/** One poll of a volume that is being created. */
export interface VolumePoll {
  readonly state: VolumeState;
  /** Whether an earlier poll found the volume. */
  readonly seenBefore: boolean;
  /** How long the volume has been continuously missing. */
  readonly missingForMs: number;
}

export type VolumeWaitState = 'wait' | 'available' | 'error' | 'missing' | 'deleting' | 'deleted';

/** EC2 is eventually consistent: a new volume may be missing for several seconds. */
const listLagMs = 20_000;
const seenListLagMs = 3_000;

/** A volume with an unusable KMS key never reaches `error`; it disappears. */
export function classifyVolumePoll(look: VolumePoll): VolumeWaitState {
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
