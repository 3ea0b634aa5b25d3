/** Snapshots that must be fetched first. They are planned as if that had happened, so that the same rules decide whose they are. Pure. */
import type { SnapshotCandidate, SnapshotFetch } from '../../../activities/ec2/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { unarchivedDays } from '../../../contracts/snapshot-maker.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { decideEbs } from '../ebs/decide.ts';
import type { RebindFacts } from '../facts.ts';
import { storageRoute } from '../storage.ts';
import { amended, type Offer } from './offer.ts';

/** The best in the archive tier, and the best that can be copied. */
export function fetchOffers(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts, now: number): Offer[] {
  const { ec2Snapshots, copies = [] } = facts;
  const route = storageRoute(facts.cluster, facts.saved);
  if (ec2Snapshots === null || route.kind !== 'ebs') return [];
  const { vantage, candidates } = ec2Snapshots;
  const isOwn = ({ ownerAccountId }: SnapshotCandidate) => ownerAccountId === vantage.accountId;
  // Anybody can share a snapshot with any account.
  const isTrusted = (one: SnapshotCandidate) =>
    isOwn(one) || admitted.settings.snapshotCopies?.accounts.includes(one.ownerAccountId);
  const archived = candidates.filter((one) => isOwn(one) && one.storageTier === 'archive');
  const distant = [...candidates.filter((one) => !isOwn(one)), ...copies.flatMap((one) => one.candidates)]
    .filter((one) => isTrusted(one) && one.storageTier === 'standard')
    // Its key belongs to where it lies now.
    .map((one) => ({ ...one, kmsKeyId: null }));
  return [archived, distant].flatMap((group) => {
    const asFetched = group.map((one) => ({
      ...one,
      ownerAccountId: vantage.accountId,
      storageTier: 'standard' as const,
    }));
    const verdict = decideEbs(
      admitted,
      { ...facts, fetched: { vantage, candidates: asFetched, missing: [] } },
      route,
      now,
    );
    if (verdict.kind !== 'proceed') return [];
    const { work } = verdict;
    if (work.volumeObject === null || work.source.kind !== 'ebs-snapshot') return [];
    const { snapshotId, encrypted, kmsKeyId = null } = work.source.volume;
    const { region: fromRegion, ownerAccountId } = group.find(
      (one) => one.snapshotId === snapshotId,
    ) as SnapshotCandidate;
    const fetch: SnapshotFetch =
      group === archived
        ? { kind: 'unarchive', snapshotId }
        : { kind: 'copy', snapshotId, fromRegion, encrypted, kmsKeyId };
    const doubt =
      fetch.kind === 'copy'
        ? `${snapshotId} is first copied from account ${ownerAccountId} in ${fromRegion}, which may take hours; the copy stays, and is charged for`
        : `${snapshotId} is first restored from the archive tier for ${unarchivedDays} days, which takes up to 72 hours and is charged for`;
    return {
      verdict: amended({ ...verdict, work: { ...work, source: { ...work.source, fetch } } }, { doubts: [doubt] }),
      certain: verdict.draft.approvalBecause === undefined,
    };
  });
}
