import { isCancellation } from '@temporalio/workflow';
import type { SnapshotSurvey, SnapshotSurveyInput } from '../../../activities/aws/ec2/contract.ts';
import type { VeleroTarget } from '../../../activities/velero/api/contract.ts';
import type { BackupInventory, SavedVolume, ScopeClaim } from '../../../activities/velero/backup/contract.ts';
import { listOwnNames } from '../../../contracts/cluster-tags.ts';
import { ebsSnapshots, parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import { flags } from '../../engine/flags.ts';
import { tryRead } from '../../engine/retries.ts';
import type { CoverageSources } from '../velero/coverage.ts';
import { findCoveringBackups } from '../velero/coverage.ts';
import type { CopyFacts } from './found-point.ts';
import {
  findBackupTools,
  listFileCopies,
  listKastenPoints,
  surveyClusterSnapshots,
  surveyOffsiteCopies,
  surveySnapshots,
} from './proxies.ts';

/** The activity's limit per call. */
const idsAtOnce = 400;
/** Each namespace adds the snapshots of its PVCs, including deleted ones. */
const namespacesAtOnce = 1_000;

export interface CopySearch {
  readonly place: VeleroTarget;
  /** Whether Velero is installed. */
  readonly velero: boolean;
  readonly settings: Pick<
    RunSettings,
    'region' | 'snapshotCopies' | 'otherClusters' | 'awsClusterName' | 'hasOffsiteCopies'
  >;
  readonly claims: readonly ScopeClaim[];
  /** The backups' volume info, which links snapshots to PVCs when nothing else does. */
  readonly saved: CoverageSources['saved'];
  /** Namespaces to search by tag as well, which is the only way to find snapshots of deleted PVCs. */
  readonly namespaces: readonly string[];
  /** How many copies to list per volume. Default: the newest five. */
  readonly depth?: { readonly keep?: number };
}

/** Every volume copy known to the cluster or EC2. One failing source does not hide the others. */
export async function listVolumeCopies(looked: CopySearch): Promise<CopyFacts> {
  const { place, velero, settings, claims, saved, namespaces, depth } = looked;
  const { region, snapshotCopies, otherClusters = [] } = settings;
  const [files, held, kasten, tools] = await Promise.all([
    tryRead(async () => (velero ? listFileCopies({ ...place, ...depth }) : { copies: [], omitted: 0 })),
    tryRead(() => surveyClusterSnapshots({ cluster: place.cluster, ...depth })),
    tryRead(() => listKastenPoints({ cluster: place.cluster, withClaims: true, ...depth })),
    tryRead(() => findBackupTools({ cluster: place.cluster })),
  ]);
  const snapshotIds = ebsSnapshots([
    ...(held.kind === 'answer' ? held.answer.snapshots : []).map(({ handle }) => handle),
    ...Object.values(saved).flatMap((volumes) => (volumes ?? []).map(({ handle }) => handle)),
  ]);
  const ebs = await tryRead(() =>
    surveyEbs(region, { volumeIds: volumeIdsOf(claims), snapshotIds, namespaces, ...depth }),
  );
  const copies: CopyFacts['copies'][number][] = [];
  for (const other of (snapshotCopies?.regions ?? []).filter((one) => one !== region)) {
    // In another region only tags link a copy to its PVC.
    copies.push({
      region: other,
      survey: await tryRead(() => surveyEbs(other, { volumeIds: [], snapshotIds: [], namespaces, ...depth })),
    });
  }
  const offsite = settings.hasOffsiteCopies && {
    offsite: await tryRead(() => surveyOffsiteCopies({ cluster: place.cluster })),
  };
  const ownNames = listOwnNames(place.cluster, settings);
  return {
    cluster: place.cluster,
    region,
    ownNames,
    otherClusters,
    files,
    held,
    ebs,
    copies,
    kasten,
    tools,
    ...offsite,
  };
}

/** Queries in batches, so that each result fits into a Temporal payload. */
async function surveyEbs(
  region: string,
  { volumeIds, snapshotIds, namespaces, ...depth }: Omit<SnapshotSurveyInput, 'region'>,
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
    surveys.push(await surveySnapshots({ region, ...input, ...depth }));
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

/** The EBS volume ids of the PVCs, and of the volumes that they were restored from. */
function volumeIdsOf(claims: readonly ScopeClaim[]): string[] {
  const ids = claims.flatMap((claim) => [volumeIdOf(claim), claim.lineage?.restoredFrom?.volume]);
  return [...new Set(ids.flatMap((id) => parseVolumeHandle(id ?? '')?.volumeId ?? []))];
}

/** Null if the PVC is unbound or not on EBS. */
export function volumeIdOf({ volume }: Pick<ScopeClaim, 'volume'>): string | null {
  if (volume === null || volume.backedBy.kind === 'other') return null;
  return parseVolumeHandle(volume.backedBy.handle)?.volumeId ?? null;
}

/** Release 0.4.0 read only this many, one after another. */
const firstBackups = 5;
/** Velero signs one download URL at a time. */
const downloadsAtOnce = 8;

/** Reads the volume info of the backups that namespaces would be restored from. An unreadable one is null. */
export async function readBackupVolumeInfo(
  standing: BackupInventory,
  read: (backup: string) => Promise<readonly SavedVolume[]>,
): Promise<CoverageSources['saved']> {
  const saved: Record<string, readonly SavedVolume[] | null> = {};
  const save = async (backup: string): Promise<void> => {
    saved[backup] = await tryReadVolumes(() => read(backup));
  };
  const covering = findCoveringBackups(standing);
  for (const backup of [...new Set(covering.values())].slice(0, firstBackups)) await save(backup);
  const withPvcs = new Set(standing.claims.flatMap(({ namespace }) => covering.get(namespace) ?? []));
  const others = [...withPvcs].filter((backup) => !Object.hasOwn(saved, backup));
  // If none could be read, each further download would wait for its timeout too.
  if (others.length === 0 || Object.values(saved).every((volumes) => volumes === null)) return saved;
  if (!flags.readsAllCoveringBackups.isOn()) return saved;
  for (let start = 0; start < others.length; start += downloadsAtOnce)
    await Promise.all(others.slice(start, start + downloadsAtOnce).map(save));
  return saved;
}

/** An unreadable backup covers nothing, but does not stop the others from being read. */
async function tryReadVolumes(read: () => Promise<readonly SavedVolume[]>): Promise<readonly SavedVolume[] | null> {
  try {
    return await read();
  } catch (error) {
    if (isCancellation(error)) throw error;
    return null;
  }
}
