/** Restores from off-site copies. Nothing here calls the source's cluster, role, bucket or region. */

import type { BackupStoreFacts } from '../../../activities/admission/contract.ts';
import type { SnapshotSearchResult } from '../../../activities/aws/ec2/contract.ts';
import type { OffsiteCopy, OffsiteListing } from '../../../activities/offsite/contract.ts';
import type { SurveyStoredInput } from '../../../activities/restore/cross-cluster/contract.ts';
import { formatStartCommand } from '../../../contracts/recovery/advice.ts';
import type { PlanDraft } from '../../../contracts/recovery/plan.ts';
import { isAtOrBefore, normalizeAsOf } from '../../../contracts/restore-points/as-of.ts';
import { rankRestorePoints } from '../../../contracts/restore-points/select.ts';
import { ownValue } from '../../../lib/objects.ts';
import { formatTime } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import { refuse } from '../../engine/scenario.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import type { CrossFacts, OffsiteFacts } from './model.ts';
import { listOffsiteCopies, readOffsiteCopy } from './proxies.ts';

type Selection = Pick<CrossClusterRestoreInput, 'fromCluster' | 'toCluster' | 'backup' | 'namespaces' | 'asOf'>;

/** Each is one activity. Older damaged copies count as unusable, whatever is selected. */
const maxDamagedRead = 10;
const maxNamed = 5;

/** Lists the copies in the target's region and account, and finds those that lack something of the selection. */
export async function assessCopies(input: Selection, source: BackupStoreFacts): Promise<OffsiteFacts> {
  const { fromCluster: cluster, backup = 'latest', namespaces } = input;
  const destinations = ownValue(source.offsite ?? {}, input.toCluster)?.destinations ?? [];
  if (destinations.length === 0) return { destinations, location: null, copies: [], damaged: {}, unread: [] };
  const listing = await listOffsiteCopies({ cluster, destinations, ...getReach(input) });
  const location = await chooseLocation(input, destinations, listing);
  const here = listing.copies.filter((one) => one.location.destination === location?.destination);
  const suspects = here.filter((one) => !one.isIntact && (backup === 'latest' || backup === one.backup));
  const findings = await Promise.all(
    suspects.map(async ({ backup: name, location: { destination } }, index) => {
      const damage =
        index < maxDamagedRead
          ? listRelevantDamage(await readOffsiteCopy({ cluster, destination, backup: name }), namespaces)
          : ['a file or snapshot is missing'];
      return damage.length === 0 ? [] : [[name, damage.slice(0, maxNamed).join(', ')] as const];
    }),
  );
  const copies = here.map(({ backup: name, takenAt, copiedAt, isTampered }) => ({
    backup: name,
    takenAt,
    copiedAt,
    ...(isTampered && { isTampered }),
  }));
  return { destinations, location, copies, damaged: Object.fromEntries(findings.flat()), unread: listing.unread };
}

function getReach({ backup = 'latest', asOf }: Selection): { readonly reaching?: string } {
  if (backup !== 'latest') return { reaching: backup };
  return asOf === undefined ? {} : { reaching: normalizeAsOf(asOf) };
}

/** Policies may copy to different buckets in one account. The bucket with the best copy of the namespaces is used. */
async function chooseLocation(input: Selection, destinations: readonly string[], listing: OffsiteListing) {
  const { fromCluster: cluster, backup = 'latest', namespaces, asOf } = input;
  const narrows = destinations.length > 1 && namespaces !== undefined;
  const { copies } = narrows
    ? await listOffsiteCopies({ cluster, destinations, namespaces, ...getReach(input) })
    : listing;
  const candidates = copies.map(({ backup: id, newestDataAt: time, isIntact, location }) => ({
    ...{ id, time, location, volume: null, backup: id },
    obstacle: isIntact ? null : 'it is damaged',
  }));
  const best =
    backup === 'latest' ? rankRestorePoints({ candidates }, { asOf })[0] : candidates.find(({ id }) => id === backup);
  return (best ?? copies[0] ?? listing.copies[0])?.location ?? null;
}

/** A lost snapshot of a namespace that is not restored does no harm. Pure. */
export function listRelevantDamage(
  { damage, volumes }: Pick<OffsiteCopy, 'damage' | 'volumes'>,
  namespaces: readonly string[] | undefined,
): readonly string[] {
  const unused = volumes.filter(({ namespace }) => namespaces !== undefined && !namespaces.includes(namespace));
  return damage.filter((finding) => !unused.some(({ snapshotId }) => finding.includes(snapshotId)));
}

/** Limits the search for a backup to the finished copies, and makes `latest` skip the damaged ones. Pure. */
export function restrictToCopies({ copies, damaged }: OffsiteFacts) {
  return { only: copies.map(({ backup }) => backup), unreadable: damaged };
}

/** What the survey needs from the manifest of one copy. */
export async function readCopiedSnapshots(
  { fromCluster: cluster, namespaces }: Selection,
  { destination }: NonNullable<OffsiteFacts['location']>,
  backup: string,
): Promise<NonNullable<SurveyStoredInput['offsite']>> {
  const {
    source,
    volumes,
    histories = [],
  } = await readOffsiteCopy({
    cluster,
    destination,
    backup,
    ...(flags.readsOffsiteHistories.isOn() && { withHistories: true }),
  });
  const snapshots = volumes
    .filter(({ namespace }) => namespaces?.includes(namespace) ?? true)
    .map(({ volume, snapshotId, zone, volumeType, iops }) => ({ volume, snapshotId, zone, volumeType, iops }));
  return { sourceRegion: source.region, snapshots, ...(histories.length > 0 && { histories }) };
}

/** A volume inherits the tags of its snapshot, and passes them on to its own snapshots, which are not copies. Pure. */
export function omitCopyTags(results: readonly SnapshotSearchResult[]): readonly SnapshotSearchResult[] {
  return results.map((result) => ({
    ...result,
    candidates: result.candidates.map((one) => ({
      ...one,
      tags: Object.fromEntries(Object.entries(one.tags).filter(([key]) => !key.startsWith('rekindle.io/'))),
    })),
  }));
}

const orOriginal = 'If the source’s bucket and snapshots are usable, re-run with `"backupSource":"original"`.';

/** Why no copy can be restored, or null. Pure. */
export function findCopyRefusal(input: Selection, offsite: OffsiteFacts, { survey }: Pick<CrossFacts, 'survey'>) {
  const { fromCluster, toCluster, backup = 'latest' } = input;
  const { destinations, location, copies, damaged, unread } = offsite;
  if (destinations.length === 0) {
    return refuse(
      'precondition-unmet',
      `no backup policy of ${fromCluster} copies to the region and account of ${toCluster}`,
      `Add them to \`policies.backups.<name>.copies\` of ${fromCluster} in the inventory. ${orOriginal}`,
    );
  }
  const unreadable = unread.length === 0 ? '' : `; not readable: ${unread.slice(0, maxNamed).join('; ')}`;
  if (location === null || (backup !== 'latest' && !copies.some((one) => one.backup === backup))) {
    const wanted = backup === 'latest' ? `a backup of ${fromCluster}` : `backup ${backup}`;
    const names = copies.slice(0, maxNamed).map((one) => one.backup);
    const others = names.length === 0 ? '' : `; the newest copies: ${names.join(', ')}`;
    const message = `${destinations.join(', ')} has no finished off-site copy of ${wanted}${others}${unreadable}`;
    return refuse('no-backup', message, `Choose a backup that was copied, or run cluster-backup. ${orOriginal}`);
  }
  const damage = ownValue(damaged, backup);
  if (damage !== undefined) {
    const next = `Choose another \`backup\`, or \`latest\` for the newest complete copy. ${orOriginal}`;
    return refuse('backup-not-usable', `the off-site copy of ${backup} is incomplete: ${damage}`, next);
  }
  const { uncopiedClaims = [] } = survey?.relocation ?? {};
  if (uncopiedClaims.length === 0) return null;
  return refuse(
    'precondition-unmet',
    `the off-site copy of ${survey?.backup.name} has no data for PVC ${uncopiedClaims.join(', ')}: only EBS snapshots are copied`,
    `Exclude these PVCs with \`namespaces\` or \`selector\`. ${orOriginal}`,
  );
}

/** The damaged copies that would have been chosen instead of the restored one. Pure. */
export function listSkippedCopies(
  { backup = 'latest', asOf }: Selection,
  { copies, damaged }: OffsiteFacts,
  chosen: string,
): readonly string[] {
  if (backup !== 'latest') return [];
  const position = copies.findIndex((one) => one.backup === chosen);
  return copies
    .slice(0, Math.max(0, position))
    .filter((one) => ownValue(damaged, one.backup) !== undefined)
    .filter(({ takenAt }) => asOf === undefined || isAtOrBefore(takenAt, asOf))
    .map((one) => one.backup);
}

function describeMapping(mapping: Readonly<Record<string, string>> = {}): string {
  return Object.entries(mapping)
    .map(([from, to]) => `${from} to ${to}`)
    .join(', ');
}

/** Adds the copy, the mappings that the survey chose, and what is left to do. Pure. */
export function describeCopy(
  draft: PlanDraft,
  input: CrossClusterRestoreInput,
  offsite: OffsiteFacts,
  { survey }: Pick<CrossFacts, 'survey'>,
): PlanDraft {
  const { location, copies, damaged, unread } = offsite;
  const backup = survey?.backup.name ?? '';
  const { zones, storageClasses, classesWithoutKey = [] } = survey?.relocation ?? {};
  const copy = copies.find((one) => one.backup === backup);
  const skipped = listSkippedCopies(input, offsite, backup).slice(0, maxNamed);
  const unknown = (input.backup ?? 'latest') === 'latest' ? unread.slice(0, maxNamed) : [];
  const approvalBecause = [
    ...(draft.approvalBecause === undefined ? [] : [draft.approvalBecause]),
    ...skipped.map((name) => `the newer copy of ${name} is incomplete (${ownValue(damaged, name)})`),
    ...unknown.map((message) => `a copy that may be newer cannot be read (${message})`),
  ].join('; ');
  const notes: readonly (readonly [string, string])[] = [
    ['Zones mapped by default (override with `zoneMapping`)', describeMapping(zones)],
    ['Missing StorageClasses mapped by default (override with `storageClassMapping`)', describeMapping(storageClasses)],
    ['StorageClasses restored with the default EBS key instead of the source’s KMS key', classesWithoutKey.join(', ')],
  ];
  const copied = copy === undefined ? '' : `, copied at ${formatTime(copy.copiedAt)}`;
  return {
    ...draft,
    summary: `${draft.summary}. The backup is the off-site copy of ${input.fromCluster} in ${location?.region}, account ${location?.accountId}. Left to do afterwards: ${listRemainingTasks(input, survey?.heldBack !== undefined).join('; ')}`,
    warnings: [
      `Reads s3://${location?.bucket}/${location?.prefix}${copied}. Row counts are not compared with the baselines of ${input.fromCluster}, which are in its own bucket`,
      ...(copy?.isTampered
        ? ['Files of this copy were hidden or overwritten. The versions that its manifest pins are used']
        : []),
      ...notes.flatMap(([title, list]) => (list === '' ? [] : `${title}: ${list}`)),
      ...draft.warnings,
    ],
    ...(approvalBecause !== '' && { approvalBecause }),
  };
}

export function listRemainingTasks(input: CrossClusterRestoreInput, holdsBack: boolean): string[] {
  const { fromCluster, toCluster, namespaces, namespaceMapping, neutralise = true, replicas } = input;
  const scope = namespaces === undefined ? {} : { namespaces, ...(namespaceMapping && { namespaceMapping }) };
  const promotion = { fromCluster, toCluster, backup: 'latest', ...scope, promote: true };
  const command = formatStartCommand({
    scenario: 'cross-cluster-restore',
    input: { cluster: toCluster, ...promotion },
  });
  return [
    `keep the workloads of ${fromCluster} from running when it returns`,
    ...(neutralise || replicas === 'zero' ? [`promote the restore (${command})`] : []),
    ...(holdsBack ? ['restore the held-back custom resources'] : []),
    `switch DNS to ${toCluster}`,
    `schedule backups of ${toCluster}`,
  ];
}
