import { maxBackupErrors } from '../../contracts/backup-scope.ts';
import { builtInOperators } from '../../contracts/operators/table.ts';
import { createYielder } from '../../lib/concurrency.ts';
import { ownValue } from '../../lib/objects.ts';
import { maxFailingObjects } from '../kubernetes/health/contract.ts';
import { Placer } from '../kubernetes/scheduler/placer.ts';
import { parseResults } from '../velero/api/results.ts';
import { backupSummary } from '../velero/api/translate.ts';
import { parseNativeSnapshots, parseVolumeInfos, parseVolumeRecords } from '../velero/api/volume-infos.ts';
import { listSkippedRecords, readReleases } from './application/helm-releases.ts';
import { planApplication } from './application/plan-application.ts';
import { assignEngines } from './apply/choose-engines.ts';
import { dryRunCreations } from './apply/dry-run.ts';
import type { RestoreDependencies } from './archive/dependencies.ts';
import { openSaved, type SavedBackup } from './archive/open-saved.ts';
import { findNeededObjects } from './changes/find-gaps.ts';
import type { PlannedObject, Requirement, RestoreSurvey, SurveyInput } from './core/contract.ts';
import { LiveKinds } from './core/live-kinds.ts';
import { indexSavedObjects, isCustomResource, nameOf, type SavedObject, summarize } from './core/saved-objects.ts';
import { storeList } from './core/stored-list.ts';
import { planCompletedJobs } from './finish/completed-jobs.ts';
import { listPodsForVelero, listSavedHooks, planHooks } from './finish/hooks.ts';
import { listCreateOnlyResources } from './plan/against-live.ts';
import { listRelevantErrors } from './plan/backup-errors.ts';
import { findClaimProblems } from './plan/claim-findings.ts';
import { isClusterIdentity, isFromOtherCluster, isNamed } from './plan/cluster-identity.ts';
import { findConfigReaders } from './plan/config-readers.ts';
import { checkNodePorts } from './plan/created-object.ts';
import { findMissingCrds } from './plan/definitions.ts';
import { listExpectations } from './plan/expectations.ts';
import { findFailingNeighbours, findSavedFailures } from './plan/failing-before.ts';
import { surveyGitOps } from './plan/gitops.ts';
import { findDependents, findSideEffects, isHeldBack, summarizeHeldBack, writesArchive } from './plan/held-back.ts';
import { findLaterRelease } from './plan/later-release.ts';
import { listCopiedNamespaces, neutraliseCopy } from './plan/namespace-copy.ts';
import { changingActions, findEmptyNamespaces, readNamespaceStates } from './plan/namespaces.ts';
import { databaseResource, planOperators } from './plan/operators.ts';
import { getsData, OwnerIndex } from './plan/owner-index.ts';
import { planObjects } from './plan/plan-objects.ts';
import { resolveResourceNames, resolveSelection, statusKinds } from './plan/resolve-selection.ts';
import { planRollouts } from './plan/rollouts.ts';
import { buildExclusionRules } from './plan/select-objects.ts';
import { findUnreachableWebhooks } from './plan/webhooks.ts';
import { markRevertedSecrets, planRestoredSecrets } from './secrets/of-restore.ts';
import { readModifiers } from './transform/modifiers.ts';
import { mergeRules, releaseHolds } from './transform/patches.ts';
import { type PrepareContext, wantsStatus } from './transform/prepare-object.ts';
import { getVeleroSkipReason, onlyHooks } from './transform/skipped-objects.ts';
import { classifyVolumes, type RestoredVolumes } from './transform/volumes.ts';
import { findUnusedOptions, type GivenOptions } from './unused-options.ts';
import {
  assertUploaderSupported,
  fileVolumes,
  findAwaitedClaims,
  findDataMoverProblems,
  findSeparatedClaims,
  kopiaCopies,
  movedVolumes,
} from './velero/file-volumes.ts';
import { getSyncSource } from './velero/find-backup.ts';
import { snapshotVolumes } from './velero/snapshot-volumes.ts';
import { countExpected, findMissingPods } from './verify/readiness.ts';
import { readSinceBackup } from './volumes/deleted-database.ts';
import { createOccupantsReader, placeRestoredWorkloads } from './volumes/place-pods.ts';
import { ClaimPlan, maxVolumes } from './volumes/plan-claims.ts';

const maxErrors = 20;
const maxFindings = 50;

/** Reads the backup and the cluster, and plans every object. Writes only the stored lists. */
export async function surveyRestore(deps: RestoreDependencies, input: SurveyInput): Promise<RestoreSurvey> {
  const saved = await openSaved(deps, input);
  return surveySaved(deps, input, saved, backupSummary(saved.backup).storageLocation);
}

/** Plans an opened backup against the live cluster. `location` is set for this cluster's own backups. */
export async function surveySaved(...args: Parameters<typeof planSaved>): Promise<RestoreSurvey> {
  return (await planSaved(...args)).survey;
}

/** What a restore into another cluster has decided before the objects are planned. */
export interface CrossClusterPlan {
  readonly leftOut: ReadonlyMap<SavedObject, string>;
  /** PVCs and PVs for which the backup promises no data. */
  readonly withoutData: ReadonlySet<SavedObject>;
  readonly isDrill?: boolean;
  readonly fromCluster?: string | undefined;
}

/** The survey, and the plan of its PVCs. */
export async function planSaved(
  deps: RestoreDependencies,
  request: SurveyInput,
  { backup, content, objects: saved, damaged, results, infos, listed = [] }: SavedBackup,
  location: string | null = null,
  given: Pick<GivenOptions, 'modifiers' | 'storageClasses'> = { modifiers: request.modifiers, storageClasses: {} },
  crossing?: CrossClusterPlan & { readonly live: LiveKinds },
): Promise<{ readonly survey: RestoreSurvey; readonly claims: ClaimPlan; readonly restored: readonly SavedObject[] }> {
  const { clusters, regions, pace } = deps;
  const signal = pace.signal();
  const cluster = clusters.cluster(request.cluster);
  const live = crossing?.live ?? (await LiveKinds.of(cluster, signal));
  const { labelSelector, includedResources, chosen } = resolveSelection(request, saved, live);
  const syncedFrom = location === null ? undefined : getSyncSource(backup);
  const isOwnBackup = location !== null && syncedFrom === undefined;
  const methods = parseVolumeInfos(infos, `BackupVolumeInfos of ${request.backup}`);
  const rows = deps.operatorsOf?.(request.cluster) ?? builtInOperators;
  const allowed = deps.allowedCustomResources?.(request.cluster) ?? [];
  const duplicated = crossing === undefined ? await listCopiedNamespaces(request.namespaceMapping, live) : [];
  const neutralised = request.neutralise === false ? [] : duplicated;
  const isCopy = (namespace: string | null): boolean =>
    request.holdBack === true || duplicated.includes(namespace ?? '');
  const holdsBack = ({ resource, namespace }: SavedObject): boolean => {
    // It is restored without its archive. An unpromoted restore leaves that to the promotion, which keeps the archive.
    if (resource === databaseResource && (crossing?.isDrill || !request.holdBack))
      return live.kind(resource) === null && isCopy(namespace);
    if (isCopy(namespace) && writesArchive(resource, rows)) return true;
    return (request.holdBack ?? neutralised.includes(namespace ?? '')) && isHeldBack(resource, allowed);
  };
  const getPlace = (namespace: string): 'copy' | 'same' | 'moved' => {
    if (isCopy(namespace)) return 'copy';
    return isOwnBackup && (ownValue(request.namespaceMapping, namespace) ?? namespace) === namespace ? 'same' : 'moved';
  };
  const operators = await planOperators(request, {
    ...{ rows, saved, selected: chosen, live, methods, getPlace, holdsBack },
    readSinceBackup: (database) => readSinceBackup(deps, request, database, backupSummary(backup).startedAt),
  });
  // A restore into another cluster has the rules for holds in its modifiers.
  const released = releaseHolds(crossing === undefined ? chosen : []);
  const inCopy = released.objects.filter(({ namespace }) => neutralised.includes(namespace ?? ''));
  const copy = neutraliseCopy(request.cluster, inCopy, findDependents(inCopy, holdsBack, rows));
  const ownRules = [...mergeRules(operators.patches), ...mergeRules(released.patches), ...copy.rules];
  const input = { ...request, modifiers: [...ownRules, ...request.modifiers] };
  const withStatus =
    operators.withStatus.size === 0 ? input.restoreStatus : [...(input.restoreStatus ?? []), ...operators.withStatus];
  const restoreStatus = withStatus && statusKinds(withStatus, live, saved);
  const finishedKinds = resolveResourceNames('includeFinished', input.includeFinished ?? [], live, saved);
  // A Job is never included for its status: the Job controller starts its pods before the status is written.
  const includesFinished = ({ resource, object }: SavedObject) =>
    finishedKinds.has(resource) ||
    (isCustomResource(resource) && wantsStatus(resource, object, { restoreStatus: restoreStatus ?? [] }));
  const isOtherCluster = !isOwnBackup || (await isFromOtherCluster(saved, live));
  const identity = new Set(isOtherCluster ? chosen.filter(isClusterIdentity) : []);
  const releases = await readReleases(saved, input, live);
  const leftOut = new Map([
    ...(crossing?.leftOut ?? []),
    ...operators.leftOut,
    ...listSkippedRecords(releases, neutralised),
  ]);
  for (const one of identity) if (!isNamed(one, input)) leftOut.set(one, 'it belongs to the source cluster');
  const restored = chosen.filter((one) => !holdsBack(one));
  const definitions = await findMissingCrds(restored, saved, live);
  const selected = [...new Set([...chosen, ...definitions])];
  const rebuiltVolumes = [...operators.leftOut.keys()].flatMap(({ resource, name }) =>
    resource === 'persistentvolumes' && methods.get(name) === 'native-snapshot' ? name : [],
  );
  const readOccupants = createOccupantsReader(deps, input.cluster);
  const claims = await ClaimPlan.create(deps, input, {
    readOccupants,
    ...{ saved, live, methods, rebuiltVolumes, storageClasses: given.storageClasses },
    selected: selected.filter((one) => !crossing?.withoutData.has(one) && !operators.leftOut.has(one)),
    snapshots: parseNativeSnapshots(infos, `BackupVolumeInfos of ${input.backup}`),
    infos: new Map(
      parseVolumeRecords(infos, `BackupVolumeInfos of ${input.backup}`).map((one) => [one.pvName ?? '', one]),
    ),
    savedAt: backupSummary(backup).startedAt,
    completedAt: backupSummary(backup).completedAt,
    claimSelector: includedResources?.includes('persistentvolumeclaims') === false ? null : (labelSelector ?? {}),
    isOwnBackup,
    isOtherCluster,
    fromCluster: crossing?.fromCluster ?? syncedFrom,
  });
  const volumes = claims.listMethods();
  const planSelection = async (hookPods: ReadonlySet<SavedObject>) => {
    const { objects: byName, excludedResources: excludedKinds } = await planObjects(selected, {
      ...{ cluster, live, volumes, saved, holdsBack, includesFinished, leftOut, hookPods, options: input },
      returning: new Set(definitions.map(({ name }) => name)),
    });
    return { planned: claims.apply(byName), excludedKinds };
  };
  const withoutPods = await planSelection(new Set());
  const hookPods = listPodsForVelero(
    listSavedHooks(saved, new OwnerIndex(saved, withoutPods.planned)),
    input.modifiers,
  );
  const hasInitHooks = hookPods.size > 0;
  const { planned, excludedKinds } = hasInitHooks ? await planSelection(hookPods) : withoutPods;
  const ownVolumes = input.ownVolumes || (input.engine === 'auto' && location !== null && claims.conflictsWithVelero());
  const pause = createYielder();
  await pause();
  const { veleroVersion: version = '' } = input;
  assertUploaderSupported(planned, { infos, file: `BackupVolumeInfos of ${input.backup}`, version });
  const secrets = await planRestoredSecrets(deps, input, { backup, content, saved, planned, live, claims });
  const pods = await planRollouts(markRevertedSecrets(planned, secrets), input, { cluster, live, saved, signal });
  const { objects, share } = await assignEngines(
    cluster,
    { ...input, ownVolumes, ...(restoreStatus && { restoreStatus }), ...(hasInitHooks && { onlyVelero: onlyHooks }) },
    pods.objects,
    { saved, volumes },
    signal,
  );
  await pause();
  const veleroRestoresVolumes = objects.some(isVolumeForVelero);
  const skipsVolumes = claims.conflictsWithVelero() && !veleroRestoresVolumes;
  const excludedResources = [...new Set([...excludedKinds, ...(skipsVolumes ? ['persistentvolumes'] : [])])];
  const claimData = await claims.summarize(cluster, veleroRestoresVolumes);
  const unusedOptions = await findUnusedOptions(selected, objects, {
    ...{ ...given, restoreStatus },
    ...{ namespaceMapping: input.namespaceMapping, resources: includedResources },
  });
  const changed = objects.filter(({ action }) => changingActions.has(action));
  const { states, labels } = await readNamespaceStates(deps, input, objects, saved);
  const remapped = Object.keys(input.namespaceMapping).length > 0;
  const { zones } = input;
  const { findings, withData } = await findClaimProblems(cluster, saved, objects, methods, {
    remapped,
    zones,
    placed: claims.listZones(),
    listUsableZones: async () => new Placer(await readOccupants()).listUsableZones(),
    signal,
  });
  await pause();
  const list = await storeList(regions, input.lists, input, 'plan', objects);
  await pause();
  const files = fileVolumes(objects, infos, input.backup);
  const awaitedClaims = await findAwaitedClaims(cluster, files, signal);
  const uploaded = [...files, ...movedVolumes(objects, infos, input.backup)];
  const obstacles = [
    ...findSeparatedClaims(files),
    ...(await findDataMoverProblems(live, uploaded, input.veleroNamespace, location)),
  ];
  const { errors: allErrors } = parseResults(results, `BackupResults of ${input.backup}`);
  const errors = listRelevantErrors(allErrors, { listed, saved, selected, namespaces: input.namespaces });
  const heldBack = summarizeHeldBack(objects, findDependents(chosen, holdsBack, rows));
  const index = new OwnerIndex(saved, objects);
  const expectations = await listExpectations(saved, index);
  const savedAt = Date.parse(backupSummary(backup).startedAt ?? '');
  const { failingBefore: inBackup, failingTargets } = await findSavedFailures(
    saved,
    index,
    savedAt,
    changed.length === 0,
  );
  // If nothing changes, a neighbour's failure may be the reason for this run.
  const active = changed.length === 0 ? [] : states.flatMap(({ name, state }) => (state === 'active' ? name : []));
  const failingBefore = [...inBackup, ...(await findFailingNeighbours(cluster, objects, active, pace))].slice(
    0,
    maxFailingObjects,
  );
  const configReaders = await findConfigReaders(cluster, objects, signal);
  const namespaces = new Set(claimData?.replacements.map(({ namespace }) => namespace));
  const laterRelease =
    claimData?.revertsObjects && (await findLaterRelease(cluster, input, { namespaces, objects }, signal));
  const missingPods =
    changed.length === 0 ? await findMissingPods(deps, input.cluster, expectations, failingBefore) : undefined;
  const savedOf = indexSavedObjects(saved, input.namespaceMapping);
  const includesJobs = finishedKinds.has('jobs.batch');
  const jobs = await planCompletedJobs({ cluster, planned: objects, savedOf, includesJobs, signal });
  const isCompleted = ({ resource, namespace, name }: PlannedObject): boolean =>
    resource === 'jobs.batch' && !!jobs.completedJobs?.some((job) => job.namespace === namespace && job.name === name);
  const sideEffects = await findSideEffects(
    objects.filter((one) => !isCompleted(one)),
    savedOf,
  );
  const veleroExclusions = buildExclusionRules(objects, (object) => {
    const { resource, action } = object;
    if (excludedResources.includes(resource) || (action === 'keep' && input.existing === 'keep')) return false;
    // Velero creates the EBS volume before the PV is rejected, and in a copy the rule would not find the renamed PV.
    if (resource === 'persistentvolumes' && rebuiltVolumes.includes(object.name)) return false;
    const isVeleroKind = !share?.direct || share.kinds.some((kind) => kind.resource === resource);
    const one = savedOf(object);
    return isVeleroKind && one !== undefined && getVeleroSkipReason(one) === null;
  });
  const createOnlyResources = listCreateOnlyResources(objects, input).filter((one) => !excludedResources.includes(one));
  const gitOps = await surveyGitOps({ cluster, live, savedOf }, objects, input.existing);
  const carried =
    identity.size === 0 ? [] : changed.filter((one) => identity.has(savedOf(one) as SavedObject)).map(nameOf);
  // In its own cluster, an object that exists may have lost a binding on purpose.
  const users = objects.flatMap((one) =>
    one.action === 'create' || (isOtherCluster && one.action !== 'leave') ? (savedOf(one) ?? []) : [],
  );
  const isRollback = !isOtherCluster && (input.existing !== 'keep' || input.asOf !== undefined);
  const inPlace = states.flatMap(({ from, name, state }) => (state === 'active' && from === name ? name : []));
  const application = await planApplication(
    deps,
    {
      input,
      cluster,
      live,
      backup,
      saved,
      selected,
      savedOf,
      planned: objects,
      restored: users,
      releases,
      copied: duplicated,
      isDrill: crossing?.isDrill ?? false,
      holdsBack,
    },
    isRollback ? { namespaces: inPlace, resources: includedResources, labelSelector } : null,
  );
  const requirements = sortRequirements([...operators.requirements, ...application.requirements]);
  const placement = await placeRestoredWorkloads(changed, {
    replacesOriginals: input.replacesOriginals === true,
    savedOf,
    claims,
    readOccupants,
    modifiers: readModifiers(input.modifiers),
  });
  const survey: RestoreSurvey = {
    ...(placement && { placement }),
    ...application.plan,
    ...(secrets && { secrets }),
    ...jobs,
    ...(pods.rollouts.length > 0 && { rollouts: pods.rollouts }),
    ...(input.findsGaps && {
      gaps: {
        needed: await findNeededObjects({ saved, selected: restored }, live, input.namespaceMapping),
        blankPvcs: claims.listBlank(),
      },
    }),
    ...(ownRules.length > 0 && { releaseRules: ownRules }),
    ...(copy.summary.count > 0 && { neutralisedCopy: copy.summary }),
    ...(application.manualSteps.length > 0 && { manualSteps: application.manualSteps }),
    ...(requirements.length > 0 && { requirements: requirements.slice(0, maxFindings) }),
    ...(carried.length > 0 && { identityObjects: carried.slice(0, maxErrors) }),
    ...(gitOps !== undefined && { gitOps }),
    ...(heldBack !== undefined && { heldBack: { ...heldBack, ...(!input.holdBack && { isCopy: true }) } }),
    ...(expectations.length > 0 && {
      expectations: await storeList(regions, input.lists, input, 'expected', expectations),
    }),
    ...(missingPods !== undefined && { missingPods }),
    ...(sideEffects !== undefined && { sideEffects }),
    ...(failingBefore.length > 0 && { failingBefore }),
    ...(failingTargets.length > 0 && { failingTargets }),
    ...(configReaders.length > 0 && { configReaders }),
    ...(await planHooks(deps, input, listSavedHooks(saved, index))),
    ...(veleroExclusions.length > 0 && { veleroExclusions }),
    ...(createOnlyResources.length > 0 && { createOnlyResources }),
    backup: backupSummary(backup),
    content,
    ...(claims.overview.dataAt !== undefined && { dataAt: claims.overview.dataAt }),
    backupErrors: [
      ...damaged.map((file) => `${file} in the backup is damaged`),
      ...errors.map(({ namespace, text }) => (namespace === null ? text : `${namespace}: ${text}`)),
    ].slice(0, maxBackupErrors),
    ...summarize(objects),
    list,
    namespaces: states,
    excludedResources,
    includedResources: includedResources?.filter((resource) => !excludedResources.includes(resource)) ?? null,
    labelSelector,
    ...(restoreStatus && { restoreStatus }),
    unservedKinds: [...new Set(objects.flatMap(({ action, resource }) => (action === 'unserved' ? resource : [])))],
    definitions: definitions.length,
    nodePorts: await checkNodePorts(objects, saved, live),
    emptyNamespaces: findEmptyNamespaces(input.namespaces, saved, chosen),
    silences: live.silences().slice(0, maxErrors),
    webhooks: await findUnreachableWebhooks(cluster, changed, labels, signal, expectations),
    claims: findings.slice(0, maxFindings),
    ...(operators.databases.length > 0 && { databases: operators.databases }),
    ...(operators.replayedPvcs.length > 0 && { replayedPvcs: operators.replayedPvcs }),
    claimsWithData: withData + objects.filter((one) => one.action !== 'create' && getsData(one)).length,
    ...(claimData !== undefined && { claimData: { ...claimData, ...(laterRelease && { laterRelease }) } }),
    ...(unusedOptions.length > 0 && { unusedOptions }),
    ...(obstacles.length > 0 && { fileObstacles: obstacles.slice(0, maxErrors) }),
    ...(awaitedClaims.length > 0 && { awaitedClaims: awaitedClaims.slice(0, maxErrors) }),
    ...(input.listFiles && { files: kopiaCopies(files, backupSummary(backup).storageLocation) }),
    expected: countExpected(objects),
    ...(share !== undefined && { engines: share }),
    ...(ownVolumes && listVolumesToCreate(objects, selected, claims, infos, input.backup)),
    ...(input.validate === 'server' && {
      dryRuns: await dryRunCreations(objects, {
        cluster,
        live,
        pace,
        saved,
        context: dryRunContext(input, classifyVolumes(saved, volumes)),
      }),
    }),
  };
  return { survey, claims, restored: users };
}

/** The list is cut off, so those that affect the approval or the result come first. */
export function sortRequirements(requirements: readonly Requirement[]): Requirement[] {
  const rank = ({ needsApproval, isUnmet }: Requirement): number => (needsApproval ? 2 : Number(isUnmet));
  return requirements.toSorted((one, other) => rank(other) - rank(one));
}

/** A PVC with a reserved PV exists before Velero starts. */
function isVolumeForVelero({ resource, action, engine, data }: PlannedObject): boolean {
  return (
    resource.startsWith('persistentvolume') &&
    action === 'create' &&
    engine !== 'direct' &&
    data?.volumeName === undefined
  );
}

function dryRunContext(
  { recoveryId, workflowId, backup, ...input }: SurveyInput,
  volumes: RestoredVolumes,
): PrepareContext {
  return {
    ...{ recoveryId, workflowId, backup, volumes, restoreName: 'dry-run', keepNodePorts: false, restoreStatus: [] },
    ...{ mapping: input.namespaceMapping, modifiers: readModifiers(input.modifiers) },
  };
}

/** The volumes to create for PVCs that get new PVs. */
function listVolumesToCreate(
  planned: readonly PlannedObject[],
  selected: readonly SavedObject[],
  claims: ClaimPlan,
  infos: string | null,
  backup: string,
): Pick<RestoreSurvey, 'volumes' | 'volumeCount'> {
  const created = new Set(
    planned.flatMap(({ resource, name, action, engine }) =>
      resource === 'persistentvolumes' && action === 'create' && engine !== 'velero' ? [name] : [],
    ),
  );
  const snapshots = parseNativeSnapshots(infos, `BackupVolumeInfos of ${backup}`);
  const all = claims
    .completeVolumes(snapshotVolumes(selected, snapshots))
    .filter(({ volume }) => created.has(volume.metadata.name));
  return { volumes: all.slice(0, maxVolumes), volumeCount: all.length };
}
