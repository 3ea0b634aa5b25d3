import { ownValue } from '../../contracts/own-value.ts';
import { kinds } from '../kubernetes/kinds.ts';
import type { Node, PersistentVolumeClaim } from '../kubernetes/objects.ts';
import type { KubernetesPort } from '../kubernetes/port.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import type { RestoreSurvey, SnapshotVolume } from '../restores/contract.ts';
import type { RestoreDependencies } from '../restores/dependencies.ts';
import { findDependents } from '../restores/objects/held-back.ts';
import { leftAlone } from '../restores/objects/left-alone.ts';
import type { SavedObject } from '../restores/objects/saved-objects.ts';
import { selectObjects } from '../restores/objects/select-objects.ts';
import { bucketFiles } from '../restores/saved/backup-files.ts';
import { openFound } from '../restores/saved/open-saved.ts';
import { planSaved } from '../restores/survey.ts';
import { inOtherZones, snapshotVolumes } from '../restores/velero/snapshot-volumes.ts';
import {
  type NativeSnapshot,
  parseEbsSnapshots,
  parseNativeSnapshots,
  parseVolumeInfos,
} from '../restores/velero/volume-infos.ts';
import { knownStoredBackup } from '../velero/stored-backups.ts';
import type { StoredSurvey, SurveyStoredInput } from './contract.ts';
import { mergeRules } from './merge-rules.ts';
import { namesPlaceholderClass, neutralise } from './neutralise.ts';
import { type ZoneMapping, zoneChanges, zonesAskedFor } from './zones.ts';

const mostNamed = 50;

/** The backup of a bucket against the cluster that it is restored into. */
export async function surveyStoredBackup(deps: RestoreDependencies, input: SurveyStoredInput): Promise<StoredSurvey> {
  const { pace, regions } = deps;
  const backup = await knownStoredBackup(regions, input.store, input.backup, pace.signal());
  const opened = await openFound(deps, { backup, files: bucketFiles(deps, input.store, input.backup) });
  const { objects: saved, infos } = opened;
  const meant = saved.filter(
    ({ namespace }) => input.namespaces === null || namespace === null || input.namespaces.includes(namespace),
  );
  const { outward } = input.neutralising;
  const dependents = outward ? findDependents(meant, deps.allowedCustomResources?.(input.cluster) ?? []) : undefined;
  const { rules, changes } = neutralise(meant, input.neutralising, dependents);
  // What a controller makes comes from its template, and is not restored.
  const made = meant.filter((saved) => leftAlone(saved, { usesCsiSnapshots: false }) === null);
  const moved = zoneChanges(made, input.neutralising.zones);
  const modifiers = [...input.modifiers, ...rules, ...mergeRules(moved)];
  const { survey, claims } = await planSaved(
    deps,
    {
      ...input,
      modifiers,
      holdBack: outward,
      zones: input.neutralising.zones,
      isOtherAccount: input.listSnapshots ?? false,
    },
    opened,
    null,
    { modifiers: input.modifiers, storageClasses: input.neutralising.storageClasses },
  );
  const selected = selectObjects(saved, {
    namespaces: input.namespaces,
    resources: survey.includedResources,
    labelSelector: survey.labelSelector,
  });
  const cluster = deps.clusters.cluster(input.cluster);
  const snapshots = parseNativeSnapshots(infos, `BackupVolumeInfos of ${input.backup}`);
  const { zones, storageClasses } = input.neutralising;
  const inOthers = inOtherZones(claims.completeVolumes(snapshotVolumes(selected, snapshots, storageClasses)), zones);
  const toMove = await absentFrom(cluster, inOthers, pace.signal());
  const unusedOptions = [...(survey.unusedOptions ?? []), ...describeUnusedZones(selected, snapshots, zones)];
  return {
    ...survey,
    ...(unusedOptions.length > 0 && { unusedOptions }),
    ...(input.listSnapshots && listNeededSnapshots(selected, infos, survey)),
    rules: modifiers,
    neutralised: changes.slice(0, mostNamed),
    neutralisedCount: changes.length,
    ...(outward && selected.some(namesPlaceholderClass) && { needsIngressClass: true }),
    sharedVolumes: sharedVolumes(meant, infos, survey),
    movedVolumes: toMove.slice(0, mostNamed),
    movedVolumeCount: toMove.length,
    movedWorkloads: moved.slice(0, mostNamed).map(({ saved: one }) => nameOf(one)),
    unplacedWorkloads: await unplaced(cluster, selected, input.neutralising.zones, pace.signal()),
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
  const used = new Set([...ofVolumes, ...selected.flatMap((saved) => zonesAskedFor(saved))]);
  const unused = Object.keys(zones).filter((zone) => !used.has(zone));
  const reason = 'no selected workload or EBS snapshot is in that zone';
  return unused.length === 0 ? [] : [`\`zoneMapping\` has no effect for ${unused.join(', ')}: ${reason}`];
}

function nameOf({ resource, namespace, name, object }: SavedObject): string {
  return `${object.kind ?? resource} ${namespace}/${name}`;
}

/** What the target has of a name already stays as it is. */
async function absentFrom(cluster: KubernetesPort, volumes: readonly SnapshotVolume[], signal: AbortSignal) {
  if (volumes.length === 0) return [];
  const there = new Set((await cluster.list(kinds.volume, {}, signal)).map(({ metadata }) => metadata.name));
  const claims = await Promise.all(volumes.map(({ claim }) => cluster.read(kinds.claim, claim.metadata, signal)));
  return volumes.filter(({ volume }, index) => claims[index] === null && !there.has(volume.metadata.name));
}

/** Workloads that no node takes for its zone alone. */
async function unplaced(
  cluster: KubernetesPort,
  selected: readonly SavedObject[],
  zones: ZoneMapping,
  signal: AbortSignal,
): Promise<string[]> {
  const nodes = await cluster.list<Node>(kinds.node, {}, signal);
  const there = new Set(nodes.map(zoneOf));
  return selected
    .flatMap((saved) => {
      if (leftAlone(saved, { usesCsiSnapshots: false }) !== null) return [];
      const asked = zonesAskedFor(saved).map((zone) => ownValue(zones, zone) ?? zone);
      return asked.length === 0 || asked.some((zone) => there.has(zone))
        ? []
        : [`${nameOf(saved)} asks for ${asked.join(', ')}`];
    })
    .slice(0, mostNamed);
}

/** Without data in the backup and kept by its policy, a PersistentVolume would name the volume that the source still writes to. */
function sharedVolumes(saved: readonly SavedObject[], infos: string | null, { backup }: RestoreSurvey): string[] {
  const data = parseVolumeInfos(infos, `volumes of ${backup.name}`);
  const claims = new Set(
    saved.flatMap(({ resource, namespace, name }) =>
      resource === 'persistentvolumeclaims' ? `${namespace}/${name}` : [],
    ),
  );
  return saved.flatMap(({ resource, name, object }) => {
    const { persistentVolumeReclaimPolicy: policy, claimRef } = (object.spec ?? {}) as VolumeSpec;
    if (resource !== 'persistentvolumes' || policy === 'Delete' || (data.get(name) ?? 'none') !== 'none') return [];
    const claim = `${claimRef?.namespace}/${claimRef?.name}`;
    return claims.has(claim) ? [`${claim} (volume ${name})`] : [];
  });
}

interface VolumeSpec {
  readonly persistentVolumeReclaimPolicy?: string;
  readonly claimRef?: { readonly namespace?: string; readonly name?: string };
}
