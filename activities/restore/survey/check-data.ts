import { Placer } from '../../kubernetes/scheduler/placer.ts';
import { parseNativeSnapshots } from '../../velero/api/volume-infos.ts';
import type { PlannedObject, RestoreSurvey, SurveyInput } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { findClaimProblems } from '../plan/claim-findings.ts';
import { findLaterRelease } from '../plan/later-release.ts';
import { getsData } from '../plan/owner-index.ts';
import {
  fileVolumes,
  findAwaitedClaims,
  findDataMoverProblems,
  findSeparatedClaims,
  kopiaCopies,
  movedVolumes,
} from '../velero/file-volumes.ts';
import { snapshotVolumes } from '../velero/snapshot-volumes.ts';
import { type ClaimPlan, maxVolumes } from '../volumes/plan-claims.ts';
import type { Changes } from './plan-changes.ts';
import type { VolumePlan } from './plan-volumes.ts';
import type { Selection } from './select-objects.ts';
import { describeInfos, maxErrors, maxFindings, type Source } from './source.ts';

type DataFindings = Pick<
  RestoreSurvey,
  | 'claims'
  | 'claimsWithData'
  | 'claimData'
  | 'dataAt'
  | 'fileObstacles'
  | 'awaitedClaims'
  | 'files'
  | 'volumes'
  | 'volumeCount'
>;

/** What the PVCs get, and what keeps one from getting its data. */
export async function checkData(
  source: Source,
  { input, selected }: Pick<Selection, 'input' | 'selected'>,
  { claims, readOccupants }: VolumePlan,
  { objects, ownVolumes, veleroRestoresVolumes }: Pick<Changes, 'objects' | 'ownVolumes' | 'veleroRestoresVolumes'>,
): Promise<DataFindings> {
  const { cluster, saved, methods, signal } = source;
  const claimData = await claims.summarize(cluster, veleroRestoresVolumes);
  const { findings, withData } = await findClaimProblems(cluster, saved, objects, methods, {
    remapped: Object.keys(input.namespaceMapping).length > 0,
    zones: input.zones,
    placed: claims.listZones(),
    listUsableZones: async () => new Placer(await readOccupants()).listUsableZones(),
    signal,
  });
  const files = await checkFiles(source, input, objects);
  const namespaces = new Set(claimData?.replacements.map(({ namespace }) => namespace));
  const laterRelease =
    claimData?.revertsObjects && (await findLaterRelease(cluster, input, { namespaces, objects }, signal));
  return {
    claims: findings.slice(0, maxFindings),
    claimsWithData: withData + objects.filter((one) => one.action !== 'create' && getsData(one)).length,
    ...(claimData !== undefined && { claimData: { ...claimData, ...(laterRelease && { laterRelease }) } }),
    ...(claims.overview.dataAt !== undefined && { dataAt: claims.overview.dataAt }),
    ...files,
    ...(ownVolumes && listVolumesToCreate(objects, selected, claims, source.backup.infos, input.backup)),
  };
}

/** For the volumes that Velero fills from a file-system backup or with its data mover. */
async function checkFiles(
  { cluster, live, signal, backup: { infos }, summary, location }: Source,
  input: SurveyInput,
  objects: readonly PlannedObject[],
): Promise<Pick<RestoreSurvey, 'fileObstacles' | 'awaitedClaims' | 'files'>> {
  const files = fileVolumes(objects, infos, input.backup);
  const awaitedClaims = await findAwaitedClaims(cluster, files, signal);
  const uploaded = [...files, ...movedVolumes(objects, infos, input.backup)];
  const obstacles = [
    ...findSeparatedClaims(files),
    ...(await findDataMoverProblems(live, uploaded, input.veleroNamespace, location)),
  ];
  return {
    ...(obstacles.length > 0 && { fileObstacles: obstacles.slice(0, maxErrors) }),
    ...(awaitedClaims.length > 0 && { awaitedClaims: awaitedClaims.slice(0, maxErrors) }),
    ...(input.listFiles && { files: kopiaCopies(files, summary.storageLocation) }),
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
  const snapshots = parseNativeSnapshots(infos, describeInfos({ backup }));
  const all = claims
    .completeVolumes(snapshotVolumes(selected, snapshots))
    .filter(({ volume }) => created.has(volume.metadata.name));
  return { volumes: all.slice(0, maxVolumes), volumeCount: all.length };
}
