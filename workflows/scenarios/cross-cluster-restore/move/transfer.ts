/** How long the data of a move takes. Pure. */

import { estimateChangedGiB, estimateChangesSeconds, estimateCopySeconds } from '../../../../contracts/ebs-timing.ts';
import type { MoveFacts, MoveTransfer } from '../model.ts';

/** EC2's limit for one destination region. */
const concurrentCopies = 20;

/** Snapshots run side by side, so the largest volume decides. */
export function estimateTransfer(sizesGiB: readonly number[], destination: MoveFacts['destination']): MoveTransfer {
  const largest = Math.max(0, ...sizesGiB);
  const snapshot = estimateChangesSeconds(largest);
  if (destination === undefined) return { earlySeconds: snapshot, finalSeconds: snapshot, isFull: false };
  const { fullCopies, completionMinutes } = destination;
  const inSequence = Math.max(largest, sizesGiB.reduce((sum, size) => sum + size, 0) / concurrentCopies);
  const whole = estimateCopySeconds(inSequence, completionMinutes);
  // The first copy re-encrypts the snapshot, and the second takes it to the other account.
  if (fullCopies === 'aws-managed-key')
    return { earlySeconds: snapshot + 2 * whole, finalSeconds: snapshot + 2 * whole, isFull: true };
  const changes = estimateCopySeconds(estimateChangedGiB(inSequence), completionMinutes);
  return {
    earlySeconds: snapshot + (fullCopies === 'first' ? whole : changes),
    finalSeconds: snapshot + changes,
    isFull: false,
  };
}

export function warnOfFullCopies({ destination }: MoveFacts): string[] {
  if (destination?.fullCopies !== 'aws-managed-key') return [];
  const time =
    destination.completionMinutes === undefined
      ? ' AWS guarantees no time for that, unless the policy’s copies have `completionMinutes`.'
      : '';
  return [
    `Each volume that is encrypted with aws/ebs is copied in full, twice, while the application is stopped.${time} Under a customer managed key only its changes are copied`,
  ];
}

/** A pass of hours leaves hours of changes. Another helps for as long as each is much shorter than the one before. */
export function isAnotherPassUseful(passSeconds: readonly number[]): boolean {
  const [last = 0, before = Infinity] = passSeconds.toReversed();
  return passSeconds.length < 3 && last > 1_800 && last < before / 2;
}
