import { builtInOperators } from '../../../contracts/operators/table.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { ownValue } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { getStoredBackup } from '../../velero/api/stored-backups.ts';
import {
  type NativeSnapshot,
  parseEbsSnapshots,
  parseNativeSnapshots,
  parseVolumeInfos,
} from '../../velero/api/volume-infos.ts';
import { bucketFiles } from '../archive/backup-files.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openFound } from '../archive/open-saved.ts';
import type { ModifierRule, RestoreSurvey, SnapshotVolume } from '../core/contract.ts';
import { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { describeSaved } from '../core/saved-objects.ts';
import { isClusterIdentity } from '../plan/cluster-identity.ts';
import { findDependents, isHeldBack, writesArchive } from '../plan/held-back.ts';
import { defaultNamespaceObjects } from '../plan/namespaces.ts';
import { resolveSelection } from '../plan/resolve-selection.ts';
import { listStorageClasses } from '../plan/unused-options.ts';
import { sortRequirements } from '../survey/check-application.ts';
import { planSaved } from '../survey/survey.ts';
import { readModifiers } from '../transform/modifiers.ts';
import { namesPlaceholderClass, neutralise } from '../transform/neutralise.ts';
import { mergeRules, releaseHolds } from '../transform/patches.ts';
import { getSkipReason } from '../transform/skipped-objects.ts';
import { mapVolumeZones, snapshotVolumes } from '../velero/snapshot-volumes.ts';
import { createOccupantsReader } from '../volumes/place-pods.ts';
import type { Standby } from './check-standby.ts';
import type { Relocation, StoredSurvey, SurveyStoredInput } from './contract.ts';
import { describeSkippedDependencies, removeSkippedPriorities } from './drill-dependencies.ts';
import { scanReferences } from './references.ts';
import {
  chooseStorageClasses,
  chooseZones,
  listTargetZones,
  listUncopiedClaims,
  listVolumeZones,
  mapClaimTemplates,
  relocateStorageClasses,
  removeRegion,
  replaceSnapshots,
  storageClassResource,
} from './relocate.ts';
import { describeStoppedWorkloads, findStoppedWorkloads, listRequirements } from './requirements.ts';
import { planSharedVolumes } from './shared-volumes.ts';
import type { ZoneMapping } from './zones.ts';
import { listRequiredZones, zoneChanges } from './zones.ts';

const maxNamed = 50;

/** Plans the restore of a backup in a bucket against the target cluster. */
export async function surveyStoredBackup(
  deps: RestoreDependencies,
  request: SurveyStoredInput,
  standby: Standby,
): Promise<StoredSurvey> {
  const { pace, regions } = deps;
  const { offsite, isRehearsal = false } = request;
  const file = `BackupVolumeInfos of ${request.backup}`;
  const backup = await getStoredBackup(regions, request.store, request.backup, pace.signal());
  const original = await openFound(deps, { backup, files: bucketFiles(deps, request.store, request.backup) });
  const opened = offsite ? { ...original, infos: replaceSnapshots(original.infos, file, offsite.snapshots) } : original;
  const { objects: saved, infos } = opened;
  const given = completeRequest(request, saved, standby);
  const meant = saved.filter(
    ({ namespace }) => given.namespaces === null || namespace === null || given.namespaces.includes(namespace),
  );
  const cluster = deps.clusters.cluster(given.cluster);
  const snapshots = parseNativeSnapshots(infos, file);
  const defaults = offsite && (await chooseMappings(deps, given, meant, snapshots));
  const zones = { ...defaults?.zones, ...given.neutralising.zones };
  const storageClasses = { ...defaults?.storageClasses, ...given.neutralising.storageClasses };
  const input = { ...given, neutralising: { ...given.neutralising, zones, storageClasses } };
  const { outward } = input.neutralising;
  const released = releaseHolds(meant);
  const allowed = deps.allowedCustomResources?.(input.cluster) ?? [];
  const rows = deps.operatorsOf?.(input.cluster) ?? builtInOperators;
  const holdsBack = ({ resource }: SavedObject): boolean =>
    isHeldBack(resource, allowed) || writesArchive(resource, rows);
  const dependents = outward ? findDependents(released.objects, holdsBack, rows) : undefined;
  const { rules, changes } = neutralise(
    released.objects,
    { ...input.neutralising, source: input.fromCluster },
    dependents,
  );
  // Controller-owned objects are recreated from their template, not restored.
  const made = meant.filter((saved) => getSkipReason(saved, { usesCsiSnapshots: false }) === null);
  const topology = { ...zones, ...(offsite && { [offsite.sourceRegion]: input.lists.region }) };
  const moved = zoneChanges(made, topology);
  const classes = offsite ? relocateStorageClasses(made, topology) : [];
  const templates = mapClaimTemplates(made, storageClasses);
  const live = await LiveKinds.of(cluster, pace.signal());
  const priorities = isRehearsal ? await removeSkippedPriorities(made, live) : [];
  const own = [
    ...mergeRules(released.patches),
    ...rules,
    ...mergeRules([...moved, ...classes, ...templates, ...priorities]),
  ];
  const { chosen: selected } = resolveSelection(input, saved, live);
  const methods = parseVolumeInfos(infos, file);
  const shared = await planSharedVolumes(cluster, selected, { ...input, methods }, standby, pace.signal());
  const isMade = new Set(made);
  const scanned = selected.filter(
    (one) =>
      isMade.has(one) &&
      !shared.leftOut.has(one) &&
      !isClusterIdentity(one) &&
      !(outward && isHeldBack(one.resource, allowed)),
  );
  const scan = (before: readonly ModifierRule[]) => scanReferences(scanned, readModifiers(before), standby);
  const references = await scan([...input.modifiers, ...own]);
  const modifiers = [...input.modifiers, ...own, ...references.rules];
  const movedCount = mapVolumeZones(snapshotVolumes(meant, snapshots), zones).length;
  const reserveAll = offsite !== undefined || (input.mayReserve === true && movedCount > 0);
  const { survey, claims, restored } = await planSaved(
    deps,
    {
      ...input,
      modifiers,
      holdBack: outward,
      zones: input.neutralising.zones,
      reserveAll,
      defaultedZones: Object.keys(zones).filter((name) => ownValue(given.neutralising.zones, name) === undefined),
      defaultedClasses: Object.keys(storageClasses).filter(
        (name) => ownValue(given.neutralising.storageClasses, name) === undefined,
      ),
      isOtherAccount: input.listSnapshots ?? false,
      isOffsite: offsite !== undefined,
      offsiteHistories: offsite?.histories ?? [],
    },
    opened,
    null,
    // A drill's modifiers are not the operator's, so an unused one needs no warning.
    { modifiers: isRehearsal ? [] : input.modifiers, storageClasses: input.neutralising.storageClasses },
    {
      live,
      leftOut: shared.leftOut,
      withoutData: shared.fileSystems,
      isDrill: isRehearsal,
      fromCluster: input.fromCluster,
    },
  );
  // A drill's modifiers remove the roles that a failover would need.
  const needed = isRehearsal && input.modifiers.length > 0 ? await scan(own) : references;
  const { dependencies, dependents: late, ...planned } = survey;
  const stopped = await findStoppedWorkloads(live, selected, input);
  const requirements = sortRequirements([
    ...(isRehearsal
      ? describeSkippedDependencies(
          [dependencies, late].flatMap((one) => one?.names ?? []),
          input.cluster,
        )
      : []),
    ...describeStoppedWorkloads(stopped, input.cluster),
    ...(survey.requirements ?? []),
    ...shared.requirements,
    ...(await listRequirements(standby, { ...needed, saved, restored }, input, pace.signal())),
  ]);
  const inOthers = mapVolumeZones(claims.completeVolumes(snapshotVolumes(selected, snapshots, storageClasses)), zones);
  const toMove = await filterAbsentVolumes(cluster, inOthers, pace.signal());
  const unusedOptions = [
    ...(survey.unusedOptions ?? []),
    ...describeUnusedZones(selected, snapshots, given.neutralising.zones),
  ];
  const { claimData } = survey;
  return {
    ...(isRehearsal ? planned : survey),
    ...(stopped.length > 0 && { hasStoppedWorkloads: true }),
    ...(requirements.length > 0 && { requirements: requirements.slice(0, maxNamed) }),
    ...(references.rules.length > 0 && { translatedCount: references.rules.length }),
    ...(offsite &&
      claimData && {
        claimData: {
          ...claimData,
          newVolumes: claimData.newVolumes.map((one) => ({ ...one, volume: removeRegion(one.volume) })),
        },
      }),
    ...(offsite &&
      defaults && {
        relocation: {
          ...defaults,
          classesWithoutKey: classes
            .filter(({ saved: one, patch }) => 'parameters' in patch && selected.includes(one))
            .map(({ saved: one }) => one.name),
          uncopiedClaims: listUncopiedClaims(selected, original.infos, offsite.snapshots).slice(0, maxNamed),
        },
      }),
    ...(unusedOptions.length > 0 && { unusedOptions }),
    ...(input.listSnapshots && listNeededSnapshots(selected, infos, survey)),
    rules: modifiers,
    neutralised: changes.slice(0, maxNamed),
    neutralisedCount: changes.length,
    ...(outward && selected.some(namesPlaceholderClass) && { needsIngressClass: true }),
    sharedVolumes: shared.blockVolumes,
    movedVolumes: toMove.slice(0, maxNamed),
    movedVolumeCount: toMove.length,
    movedWorkloads: moved.slice(0, maxNamed).map(({ saved: one }) => describeSaved(one)),
  };
}

/** Resolves `excludeNamespaces` to the names of the others, and adds the inventory's mapping of the StorageClasses in use. */
function completeRequest(
  request: SurveyStoredInput,
  saved: readonly SavedObject[],
  standby: Standby,
): SurveyStoredInput {
  const { excludeNamespaces: excluded, neutralising } = request;
  const listAll = (): string[] => [
    ...new Set(
      saved.flatMap(({ resource, namespace, name }) =>
        defaultNamespaceObjects.has(`${resource} ${name}`) ? [] : (namespace ?? []),
      ),
    ),
  ];
  const unknown = excluded?.filter((name) => !saved.some((one) => one.namespace === name)) ?? [];
  if (unknown.length > 0)
    throw new RekindleError(
      'invalid-input',
      `excludeNamespaces: backup ${request.backup} has no namespace ${formatList(unknown)}`,
    );
  const namespaces =
    excluded === undefined
      ? request.namespaces
      : (request.namespaces ?? listAll()).filter((name) => !excluded.includes(name));
  const used = new Set(
    saved.flatMap((one) => (namespaces?.includes(one.namespace ?? '') === false ? [] : listStorageClasses(one))),
  );
  const classes = Object.entries(standby.storageClasses).filter(([name]) => used.has(name));
  const storageClasses = { ...Object.fromEntries(classes), ...neutralising.storageClasses };
  return { ...request, namespaces, neutralising: { ...neutralising, storageClasses } };
}

/** The zones and StorageClasses that the target lacks and the input does not map, each with a replacement. */
async function chooseMappings(
  deps: RestoreDependencies,
  { cluster, namespaces, resources, selector, neutralising }: SurveyStoredInput,
  saved: readonly SavedObject[],
  snapshots: ReadonlyMap<string, NativeSnapshot>,
): Promise<Pick<Relocation, 'zones' | 'storageClasses'>> {
  const [occupants, live] = await Promise.all([
    createOccupantsReader(deps, cluster)(),
    deps.clusters.cluster(cluster).list(kinds.storageClass, {}, deps.pace.signal()),
  ]);
  const volumes = snapshotVolumes(saved, snapshots);
  // The zones of all PVs count, so that restores of different namespaces get the same mapping.
  const sourceZones = [
    ...listVolumeZones(saved),
    ...volumes.map(({ zone }) => zone),
    ...saved.flatMap((one) => listRequiredZones(one)),
  ];
  const isWhole = namespaces === null && resources === null && selector === null;
  const restored = saved.flatMap(({ resource, name }) => (isWhole && resource === storageClassResource ? name : []));
  const used = volumes.map(({ claim }) => claim.spec.storageClassName ?? '');
  return {
    zones: chooseZones(sourceZones, listTargetZones(occupants), neutralising.zones),
    storageClasses: chooseStorageClasses(used, restored, live, neutralising.storageClasses),
  };
}

/** Those of all selected PVCs: Velero cannot skip single PVs. */
function listNeededSnapshots(
  selected: readonly SavedObject[],
  infos: string | null,
  { backup, claimsWithData, claimData }: RestoreSurvey,
): Pick<StoredSurvey, 'neededSnapshots'> {
  if (claimsWithData === 0 && !claimData?.newVolumes.length) return {};
  const volumeNames = new Set(
    selected.flatMap(({ resource, object }) =>
      resource === 'persistentvolumeclaims' ? ((object as PersistentVolumeClaim).spec?.volumeName ?? []) : [],
    ),
  );
  const neededSnapshots = parseEbsSnapshots(infos, `BackupVolumeInfos of ${backup.name}`, volumeNames);
  return neededSnapshots.snapshotIds.length + neededSnapshots.csiSnapshotIds.length === 0 ? {} : { neededSnapshots };
}

function describeUnusedZones(
  selected: readonly SavedObject[],
  snapshots: ReadonlyMap<string, NativeSnapshot>,
  zones: ZoneMapping,
): string[] {
  if (Object.keys(zones).length === 0) return [];
  const ofVolumes = snapshotVolumes(selected, snapshots).map(({ fromZone }) => fromZone);
  const used = new Set([...ofVolumes, ...selected.flatMap((saved) => listRequiredZones(saved))]);
  const unused = Object.keys(zones).filter((zone) => !used.has(zone));
  const reason = 'no selected workload or EBS snapshot is in that zone';
  return unused.length === 0 ? [] : [`\`zoneMapping\` has no effect for ${unused.join(', ')}: ${reason}`];
}

/** Omits volumes whose PV or PVC already exists in the target. */
async function filterAbsentVolumes(cluster: KubernetesPort, volumes: readonly SnapshotVolume[], signal: AbortSignal) {
  if (volumes.length === 0) return [];
  const there = new Set((await cluster.list(kinds.volume, {}, signal)).map(({ metadata }) => metadata.name));
  const claims = await Promise.all(volumes.map(({ claim }) => cluster.read(kinds.claim, claim.metadata, signal)));
  return volumes.filter(({ volume }, index) => claims[index] === null && !there.has(volume.metadata.name));
}
