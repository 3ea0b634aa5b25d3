import { isCancellation } from '@temporalio/workflow';
import type { SnapshotSurvey, SnapshotSurveyInput } from '../../../activities/aws/ec2/contract.ts';
import type { VeleroPlace } from '../../../activities/velero/api/contract.ts';
import type { BackupStanding, SavedVolume, ScopeClaim } from '../../../activities/velero/backup/contract.ts';
import { listOwnNames } from '../../../contracts/cluster-tags.ts';
import { ebsSnapshots, parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import { asked } from '../../engine/retries.ts';
import type { CoverageSources } from '../velero/coverage.ts';
import { coveringBackups } from '../velero/coverage.ts';
import type { CopyFacts } from './found-point.ts';
import {
  findBackupTools,
  listFileCopies,
  listKastenPoints,
  surveyClusterSnapshots,
  surveySnapshots,
} from './proxies.ts';

/** As many as the activity takes at once. */
const idsAtOnce = 400;
/** Each has claims of its own, also those that are gone. */
const namespacesAtOnce = 1_000;

export interface Looked {
  readonly place: VeleroPlace;
  /** Whether there is a Velero. */
  readonly velero: boolean;
  readonly settings: Pick<RunSettings, 'region' | 'snapshotCopies' | 'otherClusters' | 'awsClusterName'>;
  readonly claims: readonly ScopeClaim[];
  /** How backups saved their volumes: they name snapshots that nothing else connects with a claim. */
  readonly saved: CoverageSources['saved'];
  /** Whose claims are looked for by tags as well: those that are gone have nothing else. */
  readonly namespaces: readonly string[];
}

/** Every copy of volumes that the cluster and EC2 know, whatever made it. A source that does not answer hides none of the others. */
export async function seeCopies(looked: Looked): Promise<CopyFacts> {
  const { place, velero, settings, claims, saved, namespaces } = looked;
  const { region, snapshotCopies, otherClusters = [] } = settings;
  const [files, held, kasten, tools] = await Promise.all([
    asked(async () => (velero ? listFileCopies(place) : { copies: [], omitted: 0 })),
    asked(() => surveyClusterSnapshots({ cluster: place.cluster })),
    asked(() => listKastenPoints({ cluster: place.cluster, withClaims: true })),
    asked(() => findBackupTools({ cluster: place.cluster })),
  ]);
  const snapshotIds = ebsSnapshots([
    ...(held.kind === 'answer' ? held.answer.snapshots : []).map(({ handle }) => handle),
    ...Object.values(saved).flatMap((volumes) => (volumes ?? []).map(({ handle }) => handle)),
  ]);
  const ebs = await asked(() => surveyEbs(region, { volumeIds: volumeIdsOf(claims), snapshotIds, namespaces }));
  const copies: CopyFacts['copies'][number][] = [];
  for (const other of (snapshotCopies?.regions ?? []).filter((one) => one !== region)) {
    // There EC2 no longer knows the volume: tags alone say whose a copy is.
    copies.push({
      region: other,
      survey: await asked(() => surveyEbs(other, { volumeIds: [], snapshotIds: [], namespaces })),
    });
  }
  const ownNames = listOwnNames(place.cluster, settings);
  return { cluster: place.cluster, region, ownNames, otherClusters, files, held, ebs, copies, kasten, tools };
}

/** One call after another, each with an answer that fits into a message of Temporal. */
async function surveyEbs(
  region: string,
  { volumeIds, snapshotIds, namespaces }: Omit<SnapshotSurveyInput, 'region'>,
): Promise<SnapshotSurvey> {
  const surveys: SnapshotSurvey[] = [];
  const ids = Math.max(volumeIds.length, snapshotIds.length);
  const calls = Math.max(1, Math.ceil(ids / idsAtOnce), Math.ceil(namespaces.length / namespacesAtOnce));
  for (let call = 0; call < calls; call += 1) {
    const share = (all: readonly string[], atOnce: number) => all.slice(call * atOnce, (call + 1) * atOnce);
    const input = {
      volumeIds: share(volumeIds, idsAtOnce),
      snapshotIds: share(snapshotIds, idsAtOnce),
      namespaces: share(namespaces, namespacesAtOnce),
    };
    surveys.push(await surveySnapshots({ region, ...input }));
  }
  const [first, ...rest] = surveys as [SnapshotSurvey, ...SnapshotSurvey[]];
  const snapshots = new Map(surveys.flatMap((one) => one.snapshots.map((found) => [found.snapshotId, found])));
  return {
    vantage: first.vantage,
    snapshots: [...snapshots.values()],
    omitted: rest.reduce((sum, { omitted }) => sum + omitted, first.omitted),
    missing: surveys.flatMap(({ missing }) => missing),
    restored: surveys.flatMap(({ restored }) => restored),
  };
}

/** The volumes of EBS among those behind the claims. Pure. */
function volumeIdsOf(claims: readonly ScopeClaim[]): string[] {
  return [...new Set(claims.flatMap((claim) => volumeIdOf(claim) ?? []))];
}

/** Null for a claim that lies on another storage, or on none. Pure. */
export function volumeIdOf({ volume }: Pick<ScopeClaim, 'volume'>): string | null {
  if (volume === null || volume.backedBy.kind === 'other') return null;
  return parseVolumeHandle(volume.backedBy.handle)?.volumeId ?? null;
}

/** Backups whose volumes are looked at: the newest cover most namespaces, and each is downloaded. */
const mostBackups = 5;

/** How the backups that namespaces would be restored from saved their volumes. `read` asks for that of one; null where it cannot be read. */
export async function savedByCovering(
  standing: BackupStanding,
  read: (backup: string) => Promise<readonly SavedVolume[]>,
): Promise<CoverageSources['saved']> {
  const saved: Record<string, readonly SavedVolume[] | null> = {};
  for (const backup of [...new Set(coveringBackups(standing).values())].slice(0, mostBackups)) {
    saved[backup] = await accountOf(() => read(backup));
  }
  return saved;
}

/** A backup whose account cannot be read covers nothing, and ends no look at the others. */
async function accountOf(read: () => Promise<readonly SavedVolume[]>): Promise<readonly SavedVolume[] | null> {
  try {
    return await read();
  } catch (error) {
    if (isCancellation(error)) throw error;
    return null;
  }
}
