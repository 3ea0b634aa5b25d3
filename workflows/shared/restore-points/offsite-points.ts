import { isCompleteCopy } from '../../../contracts/offsite-copies.ts';
import { snapshotKey } from '../../../contracts/restore-point-key.ts';
import type { OffsiteStanding } from './contract.ts';
import { type CopyFacts, type FoundPoint, noLocation } from './found-point.ts';

const gibibyte = 1024 ** 3;

/** The snapshots of off-site copies, each with the original time of its data. */
export function offsitePoints({ offsite, region: home }: CopyFacts): FoundPoint[] {
  if (offsite?.kind !== 'answer') return [];
  return offsite.answer.volumes.map((volume) => {
    const { namespace, claim, snapshotId, takenAt, sizeGiB, region, accountId, backup, lockedUntil, damage } = volume;
    return {
      ...{
        kind: 'offsite-copy',
        name: snapshotId,
        maker: null,
        claim: `${namespace}/${claim}`,
        namespaces: [],
        takenAt,
      },
      ...{ ...noLocation, region, account: accountId, domain: region === home ? 'region' : 'elsewhere' },
      ...{ sizeBytes: sizeGiB * gibibyte, usable: damage === null, because: damage, certain: true, provedAt: null },
      isOwn: true,
      offsite: { region, accountId, backup, lockedUntil },
      keys: [snapshotKey(snapshotId)],
    };
  });
}

/** Null if the cluster has no destination, or the survey failed. `now` is in milliseconds since the epoch. */
export function summarizeOffsite({ offsite }: CopyFacts, now: number): OffsiteStanding | null {
  if (offsite?.kind !== 'answer') return null;
  const { destinations, copies, unread } = offsite.answer;
  const newest = copies.find(isCompleteCopy);
  const rpoSeconds = newest === undefined ? null : Math.max(0, Math.round((now - Date.parse(newest.takenAt)) / 1000));
  return { destinations, copies, unread, rpoSeconds };
}
