import { ownValue } from './own-value.ts';

/**
 * Every phase of a PersistentVolume, and what a recovery makes of it. A test compares the keys with the enum of a real API server.
 *
 * - `unclaimed`  a claim can still be bound to it
 * - `claimed`    it serves a claim; only this phase proves a binding
 * - `released`   its claim is gone and no new one can take it; under the policy Delete it is about to go
 * - `stuck`      the same, but its deletion has failed: it stays until somebody removes it
 */
export const volumePhases = {
  Pending: 'unclaimed',
  Available: 'unclaimed',
  Bound: 'claimed',
  Released: 'released',
  Failed: 'stuck',
} as const;

export type VolumeStanding = (typeof volumePhases)[keyof typeof volumePhases];

/** A phase that the table lacks is in the way, and is not expected to pass. The API server's default is Pending. */
export function volumeStanding(phase = 'Pending'): VolumeStanding {
  return ownValue<VolumeStanding>(volumePhases, phase) ?? 'stuck';
}
