import { isCancellation } from '@temporalio/workflow';
import type { BackupStoreFacts } from '../../../activities/admission/contract.ts';
import type { FoundStoredBackup, StoredSurvey } from '../../../activities/restore/cross-cluster/contract.ts';
import { usesOffsiteCopies } from '../../../contracts/backup-source.ts';
import type { EarlierDrill } from '../../../contracts/recovery/drill.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { ownValue } from '../../../lib/objects.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { isUsable, surveyBestBackup } from '../../shared/velero/find-backup.ts';
import { evaluateVeleroHealth } from '../../shared/velero/health.ts';
import {
  readVeleroHealth,
  readVeleroSettings,
  limits as restoring,
  surveyUntilSettled,
} from '../../shared/velero/proxies.ts';
import { chooseEngineOptions, pickDataOptions } from '../../shared/velero/selection.ts';
import { findSnapshots } from '../../shared/volumes/proxies.ts';
import { assessClaimData } from '../namespace-restore/part.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import { type CrossFacts, getStore } from './model.ts';
import { assessCopies, findCopyRefusal, omitCopyTags, readCopiedSnapshots, restrictToCopies } from './offsite.ts';
import {
  findEarlierDrills,
  findStoredBackup,
  listHeldBack,
  listNeutralised,
  readBackupStore,
  readTarget,
  surveyStoredBackup,
} from './proxies.ts';
import { assessSharing, includeShared } from './share-snapshots.ts';

/**
 * Reads the source's bucket, or its off-site copies, and the target cluster. The source cluster is never contacted, and the target's Velero has
 * not synced the backup yet.
 */
export async function assess(
  { input, settings }: Admitted<CrossClusterRestoreInput>,
  context: ScenarioContext,
): Promise<CrossFacts> {
  const { recoveryId, workflowId } = context;
  const { cluster, backup = 'latest', namespaces = null } = input;
  const source = await readBackupStore({ cluster: input.fromCluster });
  const velero = await readVeleroSettings({ cluster });
  const { veleroNamespace } = velero;
  const place = { cluster, veleroNamespace };
  if (input.promote === true) {
    const mapped = namespaces?.map((name) => ownValue(input.namespaceMapping, name) ?? name) ?? null;
    const neutralised = await listNeutralised({ cluster, namespaces: mapped });
    const pending = await listHeldBack({ ...place, fromCluster: input.fromCluster, namespaces: mapped });
    const health = { kind: 'ill', code: 'velero-down', message: 'not asked' } as const;
    return { velero, health, source, found: null, target: null, survey: null, snapshots: [], neutralised, pending };
  }
  const veleroHealth = await readVeleroHealth({ ...place, recoveryId, workflowId, limitSeconds: restoring.health });
  const health = evaluateVeleroHealth(veleroHealth, { cluster, location: null, access: 'read' });
  const usesCopies = usesOffsiteCopies(input.backupSource, ownValue(source.offsite ?? {}, cluster));
  const offsite = usesCopies ? await assessCopies(input, source) : undefined;
  const known = { velero, health, source, ...(offsite && { offsite }), snapshots: [], neutralised: null };
  const store = getStore({ source, ...(offsite && { offsite }) });
  if (health.kind === 'ill' || store === null || (offsite && findCopyRefusal(input, offsite, { survey: null }))) {
    return { ...known, found: null, target: null, survey: null };
  }
  const resources = input.resources ?? null;
  const surveyBackup = async (found: FoundStoredBackup): Promise<StoredSurvey | null> => {
    if (!isUsable(found)) return null;
    const { name } = found.backup;
    const copied = offsite?.location && (await readCopiedSnapshots(input, offsite.location, name));
    const runSurvey = () =>
      surveyStoredBackup({
        ...place,
        ...{ recoveryId, workflowId, store, namespaces, resources },
        backup: name,
        selector: input.selector ?? null,
        namespaceMapping: input.namespaceMapping ?? {},
        existing: input.existing ?? 'keep',
        modifiers: (input.modifiers ?? []) as Parameters<typeof surveyStoredBackup>[0]['modifiers'],
        neutralising: {
          outward: input.neutralise ?? true,
          replicas: input.replicas ?? 'keep',
          storageClasses: input.storageClassMapping ?? {},
          zones: input.zoneMapping ?? {},
        },
        ...(input.restoreStatus !== undefined && { restoreStatus: input.restoreStatus }),
        ...(input.includeFinished !== undefined && { includeFinished: input.includeFinished }),
        ...(input.validate !== undefined && { validate: input.validate }),
        lists: { region: settings.region, bucket: settings.artefactBucket },
        ...(copied ? { offsite: copied } : source.foreignClusters?.includes(cluster) && { listSnapshots: true }),
        ...(input.zoneMapping !== undefined && { mayReserve: true }),
        ...pickDataOptions(input),
        ...chooseEngineOptions(input, veleroHealth),
      });
    return surveyUntilSettled(runSurvey, context);
  };
  const { found, survey, ...skippedBackups } = await surveyBestBackup(
    input,
    (skipped) => {
      const copies = offsite && restrictToCopies(offsite);
      const unreadable = { ...skipped.unreadable, ...copies?.unreadable };
      return findStoredBackup({ store, backup, namespaces, resources, ...skipped, ...copies, unreadable });
    },
    surveyBackup,
  );
  if (survey === null || found.backup === null) {
    return { ...known, found, target: null, survey: null };
  }
  const target = await readTarget({ ...place, backup: found.backup.name });
  if (offsite !== undefined) {
    const { newVolumeSnapshots = [], ...claims } = await assessClaimData(cluster, settings.region, survey);
    return {
      ...known,
      ...claims,
      ...skippedBackups,
      found,
      target,
      survey,
      newVolumeSnapshots: omitCopyTags(newVolumeSnapshots),
    };
  }
  const snapshots = await Promise.all(
    survey.movedVolumes.map(({ snapshotId }) => findSnapshots({ region: settings.region, snapshotId })),
  );
  const drills = await findDrills(input, source);
  const claims = await assessClaimData(cluster, settings.region, survey);
  const sharing = await assessSharing({ cluster, fromCluster: input.fromCluster }, survey);
  const facts = {
    ...{ ...claims, ...skippedBackups, velero, health, source, found, target, survey, snapshots, neutralised: null },
    ...(sharing !== undefined && {
      sharing,
      snapshots: includeShared(survey.movedVolumes, snapshots, sharing),
      newVolumeSnapshots: includeShared(survey.claimData?.newVolumes ?? [], claims.newVolumeSnapshots ?? [], sharing),
    }),
  };
  return drills === null ? facts : { ...facts, drills };
}

/** Null if the drill reports cannot be read, which must not block a recovery. */
async function findDrills(
  { fromCluster, toCluster }: CrossClusterRestoreInput,
  { region, artefactBucket: bucket }: BackupStoreFacts,
): Promise<readonly EarlierDrill[] | null> {
  try {
    return (await findEarlierDrills({ source: fromCluster, cluster: toCluster, region, bucket })).drills;
  } catch (error) {
    if (isCancellation(error)) throw error;
    return null;
  }
}
