import { isCancellation } from '@temporalio/workflow';
import type { BackupStoreFacts } from '../../../activities/admission/contract.ts';
import type { Requirement } from '../../../activities/restore/core/contract.ts';
import type { FoundStoredBackup, StoredSurvey } from '../../../activities/restore/cross-cluster/contract.ts';
import { usesOffsiteCopies } from '../../../contracts/backup-source.ts';
import type { EarlierDrill } from '../../../contracts/recovery/drill.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { entryOf } from '../../../errors/codes.ts';
import { ownValue } from '../../../lib/objects.ts';
import { admitRecovery } from '../../engine/retries.ts';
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
import { checkPlacement } from '../../shared/volumes/placement.ts';
import { findSnapshots } from '../../shared/volumes/proxies.ts';
import { assessClaimData } from '../namespace-restore/claim-data/verify.ts';
import { findEarlierState } from '../namespace-restore/earlier-state.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import { decide } from './decide.ts';
import { type CrossFacts, getStore } from './model.ts';
import { assessMove, moveDefaults } from './move/plan.ts';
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
 * not synced the backup yet. `purpose`: a drill and a readiness check assume that the source is lost, and the latter needs only the survey.
 */
export async function assessRestore(
  { input, settings }: Admitted<CrossClusterRestoreInput>,
  context: ScenarioContext,
  purpose: 'restore' | 'move' | 'drill' | 'readiness',
): Promise<CrossFacts> {
  const { recoveryId, workflowId } = context;
  const { cluster, backup = 'latest', namespaces = null } = input;
  const source = await readBackupStore({ cluster: input.fromCluster });
  const velero = await readVeleroSettings({ cluster });
  const { veleroNamespace } = velero;
  const place = { cluster, veleroNamespace };
  if (input.promote === true) {
    const mapped = namespaces?.map((name) => ownValue(input.namespaceMapping, name) ?? name) ?? null;
    const excluded = input.excludeNamespaces?.map((name) => ownValue(input.namespaceMapping, name) ?? name) ?? [];
    const all = await listNeutralised({ cluster, namespaces: mapped, fromCluster: input.fromCluster });
    const neutralised = all.filter(({ namespace }) => !excluded.includes(namespace));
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
        fromCluster: input.fromCluster,
        ...(input.excludeNamespaces !== undefined && { excludeNamespaces: input.excludeNamespaces }),
        ...((purpose === 'drill' || purpose === 'readiness') && { isRehearsal: true }),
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
        ...(found.earlier && purpose === 'restore' && { findsGaps: true }),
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
  if (survey === null || found.backup === null || purpose === 'move' || purpose === 'readiness') {
    return { ...known, found, target: null, survey };
  }
  const target = await readTarget({ ...place, backup: found.backup.name });
  const included = input.excludeNamespaces && { namespaces: survey.namespaces.map(({ from }) => from) };
  const earlier = await findEarlierState({ ...place, store }, { ...input, ...included }, { found, survey }, context);
  if (offsite !== undefined) {
    const { newVolumeSnapshots = [], ...claims } = await assessClaimData(cluster, settings.region, survey);
    return {
      ...known,
      ...claims,
      ...skippedBackups,
      ...earlier,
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
    ...earlier,
    ...{ ...claims, ...skippedBackups, velero, health, source, found, target, survey, snapshots, neutralised: null },
    ...(sharing !== undefined && {
      sharing,
      snapshots: includeShared(survey.movedVolumes, snapshots, sharing),
      newVolumeSnapshots: includeShared(survey.claimData?.newVolumes ?? [], claims.newVolumeSnapshots ?? [], sharing),
    }),
  };
  return drills === null ? facts : { ...facts, drills };
}

export async function assess(
  admitted: Admitted<CrossClusterRestoreInput>,
  context: ScenarioContext,
): Promise<CrossFacts> {
  if (!admitted.input.move) return assessRestore(admitted, context, 'restore');
  const facts = await assessRestore({ ...admitted, input: { ...moveDefaults, ...admitted.input } }, context, 'move');
  return { ...facts, move: await assessMove(admitted.input, facts.source, admitted.settings.region) };
}

/** What the target lacks for the latest backup. Part of a planner. */
export async function surveyFailover(
  selection: Pick<CrossClusterRestoreInput, 'fromCluster' | 'toCluster' | 'namespaces'>,
  context: ScenarioContext,
): Promise<readonly Requirement[]> {
  const input = { ...selection, cluster: selection.toCluster, backup: 'latest', volumeSource: 'backup' };
  const admitted = (await admitRecovery({
    slug: 'cross-cluster-restore',
    input,
  })) as Admitted<CrossClusterRestoreInput>;
  const facts = await assessRestore(admitted, { ...context, settings: admitted.settings }, 'readiness');
  const { survey, offsite } = facts;
  const refusal =
    survey === null ? decide(admitted, facts, Date.now()) : offsite && findCopyRefusal(admitted.input, offsite, facts);
  const refused =
    refusal?.kind === 'refuse' ? [{ detail: refusal.message, next: refusal.next ?? entryOf(refusal.code).next }] : [];
  const shared = (survey?.sharedVolumes ?? []).map((claim) => ({
    detail: `the backup has no data for PVC ${claim}`,
    next: 'Back up its volume with snapshots or a file-system backup.',
  }));
  const ofNodes = checkPlacement(survey?.placement, { isRequired: true })
    .filter(({ met }) => !met)
    .map(
      ({ detail, fix = '', blocking }): Requirement => ({
        detail,
        next: fix,
        isUnmet: blocking,
        ...(!blocking && { isUnchecked: true }),
      }),
    );
  return [
    ...[...refused, ...shared].map((one) => ({ ...one, isUnmet: true })),
    ...ofNodes,
    ...(survey?.requirements ?? []),
  ];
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
