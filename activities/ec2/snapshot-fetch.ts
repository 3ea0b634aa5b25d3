/** Makes a snapshot usable where the cluster is: out of the archive tier, or by a copy from another region or account. */
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Pace } from '../pace.ts';
import { poll } from '../polling.ts';
import type { FetchInput } from './contract.ts';
import type { Ec2Region, Ec2Snapshot } from './port.ts';
import { newestFirst } from './snapshot-search.ts';
import { copyTags } from './tags.ts';

/** It takes minutes to days. */
const pauses = { firstMs: 500, longestMs: 30_000, perLook: 1 } as const;
/** EC2 may not list a new copy at once. */
const unlistedMs = 300_000;

export async function startFetch(region: Ec2Region, input: FetchInput, pace: Pace): Promise<string> {
  const { fetch, recoveryId, pvName } = input;
  const { snapshotId } = fetch;
  if (fetch.kind === 'copy') {
    const earliest = (await copiesOf(region, input, pace)).findLast(({ state }) => state !== 'error');
    if (earliest !== undefined) return earliest.snapshotId;
  } else {
    // In this order: a restore that ends between the two looks is seen by the second.
    if ((await region.tieringStatus(snapshotId, pace.signal()))?.endsWith('restore-in-progress')) return snapshotId;
    if ((await ownSnapshot(region, snapshotId, pace))?.storageTier === 'standard') return snapshotId;
  }
  return region.fetchSnapshot(fetch, copyTags(recoveryId, pvName), false);
}

export function waitFetched(region: Ec2Region, snapshotId: string, limitSeconds: number, pace: Pace): Promise<void> {
  const began = pace.now();
  const look = async () => {
    const { state = 'missing', storageTier, progressPercent } = (await ownSnapshot(region, snapshotId, pace)) ?? {};
    if (state === 'completed' && storageTier === 'standard') return { done: undefined };
    const tiering = storageTier === 'archive' ? await region.tieringStatus(snapshotId, pace.signal()) : null;
    const gone = state === 'missing' && pace.now() - began > unlistedMs;
    if (state === 'error' || gone || tiering?.endsWith('restore-failed'))
      throw new RekindleError('snapshot-fetch-failed', `EC2 reports ${snapshotId} as ${tiering ?? state}`);
    return { missing: `${snapshotId}: ${tiering ?? `${state}, ${progressPercent ?? 0} % copied`}` };
  };
  return poll(pace, limitSeconds, 'not-yet', look, began, pauses);
}

export async function deleteCopies(region: Ec2Region, input: Omit<FetchInput, 'fetch'>, pace: Pace): Promise<string[]> {
  const ids = (await copiesOf(region, input, pace)).map(({ snapshotId }) => snapshotId);
  for (const id of ids) await region.deleteSnapshot(id);
  return ids;
}

/** Newest first. */
async function copiesOf(region: Ec2Region, { recoveryId, pvName }: Omit<FetchInput, 'fetch'>, pace: Pace) {
  const filters = Object.fromEntries(
    Object.entries(copyTags(recoveryId, pvName)).map(([key, value]) => [`tag:${key}`, [value]]),
  );
  return (await region.snapshots({ owner: 'self', filters }, pace.signal())).toSorted(newestFirst);
}

async function ownSnapshot(region: Ec2Region, snapshotId: string, pace: Pace): Promise<Ec2Snapshot | undefined> {
  return (await region.snapshots({ owner: 'self', filters: { 'snapshot-id': [snapshotId] } }, pace.signal()))[0];
}
