/** Reads the off-site copies. */

import type {
  OffsiteActivities,
  OffsiteCopy,
  OffsiteCopySummary,
  OffsiteListing,
} from '../../../activities/offsite/contract.ts';
import type { DeclaredPolicy, KeyStatesInput } from '../../../activities/protection/contract.ts';
import { isCompleteCopy } from '../../../contracts/offsite-copies.ts';
import { groupBy } from '../../../lib/objects.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { shortReadOptions } from '../../engine/retries.ts';
import { describeCopyUser } from './evaluate-keys.ts';
import type { CheckedBackup, CopySeries, OffsiteFacts } from './facts.ts';
import { getBackupTime, isFinished } from './progress.ts';

const { listOffsiteCopies, readOffsiteCopy } = proxyReads<OffsiteActivities>(shortReadOptions);

/** In a workflow, each manifest is an activity with its whole result in the history. */
const maxManifests = 20;
const maxDamageLines = 5;

/** The newest intact copy of each policy and destination. It needs nothing of the cluster, which may be lost. */
export async function readNewestCopies(cluster: string): Promise<OffsiteFacts> {
  const { destinations, copies, unread } = await listOffsiteCopies({ cluster });
  const series = groupBySeries(copies.filter(({ isIntact }) => isIntact));
  const newest: OffsiteCopy[] = [];
  for (const [summary] of [...series.values()].slice(0, maxManifests))
    if (summary !== undefined) newest.push(await readCopy(cluster, summary));
  return { destinations, copies: listIntact(newest), unread };
}

export interface CheckedCopies {
  readonly offsite: OffsiteFacts;
  readonly keyUses: KeyStatesInput['uses'];
}

/** Part of a planner. Compares the copies with the backups, which are newest first. */
export async function checkCopies(
  cluster: string,
  policies: readonly DeclaredPolicy[],
  backups: readonly CheckedBackup[],
): Promise<CheckedCopies> {
  const listing = await listOffsiteCopies({ cluster });
  const summaries = groupBySeries(listing.copies);
  const manifests = new Map<OffsiteCopySummary, OffsiteCopy>();
  for (const own of summaries.values())
    for (const summary of [own[0], own.find(({ isIntact }) => isIntact), own.find(isCompleteCopy)])
      if (summary !== undefined && !manifests.has(summary)) manifests.set(summary, await readCopy(cluster, summary));
  const byPolicy = groupBy(backups.filter(isFinished), ({ policy }) => policy);
  const series = policies.flatMap(({ name: policy, copies }) =>
    copies.map(({ destination }) => {
      const own = (summaries.get(`${destination} ${policy}`) ?? []).flatMap((one) => manifests.get(one) ?? []);
      return { policy, destination, ...describeSeries(destination, own, byPolicy.get(policy) ?? [], listing) };
    }),
  );
  const { destinations, unread } = listing;
  const read = [...manifests.values()];
  return { offsite: { destinations, unread, series, copies: listIntact(read) }, keyUses: read.flatMap(listKeyUses) };
}

function groupBySeries(copies: readonly OffsiteCopySummary[]): ReadonlyMap<string, readonly OffsiteCopySummary[]> {
  return groupBy(copies, ({ location, policy }) => `${location.destination} ${policy}`);
}

async function readCopy(cluster: string, summary: OffsiteCopySummary): Promise<OffsiteCopy> {
  const { location, backup } = summary;
  return { ...summary, ...(await readOffsiteCopy({ cluster, destination: location.destination, backup })) };
}

function listIntact(copies: readonly OffsiteCopy[]): OffsiteFacts['copies'] {
  return copies
    .filter(({ damage }) => damage.length === 0)
    .map(({ location: { region }, takenAt, namespaces, volumes }) => ({
      region,
      takenAt,
      namespaces,
      claims: volumes.map(({ namespace, claim }) => `${namespace}/${claim}`),
    }));
}

/** Both lists are newest first. */
function describeSeries(
  destination: string,
  copies: readonly OffsiteCopy[],
  backups: readonly CheckedBackup[],
  { unread, tampering: { [destination]: tampering } = {} }: OffsiteListing,
): Omit<CopySeries, 'policy' | 'destination'> {
  const error = unread.find((message) => message.startsWith(`off-site destination ${destination}: `));
  if (error !== undefined) return { error, omitted: [] };
  const [newest] = copies;
  const uncopied = backups.filter(
    (one) => newest === undefined || (one.name !== newest.backup && getBackupTime(one) > Date.parse(newest.takenAt)),
  );
  const damage = [
    ...unread.filter((message) => uncopied.some(({ name }) => message.includes(`/${name}.json`))),
    ...(newest?.damage ?? []).map((line) => `in the copy of ${newest?.backup}, ${line}`),
  ].slice(0, maxDamageLines);
  const oldest = uncopied.at(-1);
  const finishedAt = oldest?.completedAt ?? oldest?.startedAt;
  return {
    ...(damage.length > 0 && { damage }),
    ...(tampering && { tampering: tampering.slice(0, maxDamageLines) }),
    ...(oldest && finishedAt && { uncopied: { backup: oldest.name, finishedAt } }),
    omitted: (newest?.omitted ?? []).flatMap(({ namespace, claim, reason, notBackedUp }) =>
      notBackedUp ? [] : { claim: `${namespace}/${claim}`, reason },
    ),
  };
}

function listKeyUses({ policy, location: { destination, region }, volumes }: OffsiteCopy): KeyStatesInput['uses'] {
  const user = describeCopyUser({ policy, destination });
  const keys = new Set(volumes.flatMap(({ kmsKeyId }) => kmsKeyId || []));
  return [...keys].map((key) => ({ key, region, user, destination }));
}
