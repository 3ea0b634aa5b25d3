import { isZoneLabel } from '../../../contracts/ebs-driver.ts';
import { ownValue } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import { readyCondition } from '../../kubernetes/api/node-objects.ts';
import type { Node, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { zoneOf } from '../../kubernetes/nodes/scheduling.ts';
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
import type { RestoreSurvey, SnapshotVolume } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { findDependents } from '../plan/held-back.ts';
import { selectObjects } from '../plan/select-objects.ts';
import { planSaved } from '../survey.ts';
import { getSkipReason } from '../transform/skipped-objects.ts';
import { mapVolumeZones, snapshotVolumes } from '../velero/snapshot-volumes.ts';
import type { Relocation, StoredSurvey, SurveyStoredInput } from './contract.ts';
import { mergeRules, namesPlaceholderClass, neutralise, type Patch, type PatchedObject, specOf } from './neutralise.ts';
import {
  chooseStorageClasses,
  chooseZones,
  isRegionLabel,
  listUncopiedClaims,
  listVolumeZones,
  mapClaimTemplates,
  relocateStorageClasses,
  removeRegion,
  replaceSnapshots,
  storageClassResource,
} from './relocate.ts';

const maxNamed = 50;

/** Plans the restore of a backup in a bucket against the target cluster. */
export async function surveyStoredBackup(deps: RestoreDependencies, given: SurveyStoredInput): Promise<StoredSurvey> {
  const { pace, regions } = deps;
  const { offsite } = given;
  const file = `BackupVolumeInfos of ${given.backup}`;
  const backup = await getStoredBackup(regions, given.store, given.backup, pace.signal());
  const original = await openFound(deps, { backup, files: bucketFiles(deps, given.store, given.backup) });
  const opened = offsite ? { ...original, infos: replaceSnapshots(original.infos, file, offsite.snapshots) } : original;
  const { objects: saved, infos } = opened;
  const meant = saved.filter(
    ({ namespace }) => given.namespaces === null || namespace === null || given.namespaces.includes(namespace),
  );
  const cluster = deps.clusters.cluster(given.cluster);
  const snapshots = parseNativeSnapshots(infos, file);
  const defaults = offsite && (await chooseMappings(cluster, given, meant, snapshots, pace.signal()));
  const zones = { ...defaults?.zones, ...given.neutralising.zones };
  const storageClasses = { ...defaults?.storageClasses, ...given.neutralising.storageClasses };
  const input = { ...given, neutralising: { ...given.neutralising, zones, storageClasses } };
  const { outward } = input.neutralising;
  const dependents = outward ? findDependents(meant, deps.allowedCustomResources?.(input.cluster) ?? []) : undefined;
  const { rules, changes } = neutralise(meant, input.neutralising, dependents);
  // Controller-owned objects are recreated from their template, not restored.
  const made = meant.filter((saved) => getSkipReason(saved, { usesCsiSnapshots: false }) === null);
  const topology = { ...zones, ...(offsite && { [offsite.sourceRegion]: input.lists.region }) };
  const moved = zoneChanges(made, topology);
  const classes = offsite ? relocateStorageClasses(made, topology) : [];
  const templates = offsite ? mapClaimTemplates(made, storageClasses) : [];
  const modifiers = [...input.modifiers, ...rules, ...mergeRules([...moved, ...classes, ...templates])];
  const movedCount = mapVolumeZones(snapshotVolumes(meant, snapshots), zones).length;
  const isRemapped = Object.keys(input.namespaceMapping).length > 0;
  const reserveAll = offsite !== undefined || (input.mayReserve === true && movedCount > (isRemapped ? 0 : maxNamed));
  const { survey, claims } = await planSaved(
    deps,
    {
      ...input,
      modifiers,
      holdBack: outward,
      zones: input.neutralising.zones,
      reserveAll,
      defaultedClasses: Object.keys(storageClasses).filter(
        (name) => ownValue(given.neutralising.storageClasses, name) === undefined,
      ),
      isOtherAccount: input.listSnapshots ?? false,
      isOffsite: offsite !== undefined,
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
  const inOthers = mapVolumeZones(claims.completeVolumes(snapshotVolumes(selected, snapshots, storageClasses)), zones);
  const toMove = await filterAbsentVolumes(cluster, inOthers, pace.signal());
  const unusedOptions = [
    ...(survey.unusedOptions ?? []),
    ...describeUnusedZones(selected, snapshots, given.neutralising.zones),
  ];
  const { claimData } = survey;
  return {
    ...survey,
    ...(reserveAll && { reservesAll: true }),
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
    sharedVolumes: findSharedVolumes(selected, infos, survey),
    movedVolumes: toMove.slice(0, maxNamed),
    movedVolumeCount: toMove.length,
    movedWorkloads: moved.slice(0, maxNamed).map(({ saved: one }) => nameOf(one)),
    unplacedWorkloads: await findUnschedulableWorkloads(cluster, selected, input.neutralising.zones, pace.signal()),
  };
}

/** The zones and StorageClasses that the target lacks and the input does not map, each with a replacement. */
async function chooseMappings(
  cluster: KubernetesPort,
  { namespaces, resources, selector, neutralising }: SurveyStoredInput,
  saved: readonly SavedObject[],
  snapshots: ReadonlyMap<string, NativeSnapshot>,
  signal: AbortSignal,
): Promise<Pick<Relocation, 'zones' | 'storageClasses'>> {
  const [nodes, live] = await Promise.all([
    cluster.list<Node>(kinds.node, {}, signal),
    cluster.list(kinds.storageClass, {}, signal),
  ]);
  const usable = nodes.filter((node) => !node.spec.unschedulable && readyCondition(node)?.status === 'True');
  const volumes = snapshotVolumes(saved, snapshots);
  // The zones of all PVs count, so that restores of different namespaces get the same mapping.
  const sourceZones = [
    ...listVolumeZones(saved),
    ...volumes.map(({ zone }) => zone),
    ...saved.flatMap((one) => listRequiredZones(one)),
  ];
  const targetZones = (usable.length > 0 ? usable : nodes).flatMap((node) => zoneOf(node) ?? []);
  const isWhole = namespaces === null && resources === null && selector === null;
  const restored = saved.flatMap(({ resource, name }) => (isWhole && resource === storageClassResource ? name : []));
  const used = volumes.map(({ claim }) => claim.spec.storageClassName ?? '');
  return {
    zones: chooseZones(sourceZones, targetZones, neutralising.zones),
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

function nameOf({ resource, namespace, name, object }: SavedObject): string {
  return `${object.kind ?? resource} ${namespace}/${name}`;
}

/** Omits volumes whose PV or PVC already exists in the target. */
async function filterAbsentVolumes(cluster: KubernetesPort, volumes: readonly SnapshotVolume[], signal: AbortSignal) {
  if (volumes.length === 0) return [];
  const there = new Set((await cluster.list(kinds.volume, {}, signal)).map(({ metadata }) => metadata.name));
  const claims = await Promise.all(volumes.map(({ claim }) => cluster.read(kinds.claim, claim.metadata, signal)));
  return volumes.filter(({ volume }, index) => claims[index] === null && !there.has(volume.metadata.name));
}

/** Workloads whose required zones have no node. */
async function findUnschedulableWorkloads(
  cluster: KubernetesPort,
  selected: readonly SavedObject[],
  zones: ZoneMapping,
  signal: AbortSignal,
): Promise<string[]> {
  const nodes = await cluster.list<Node>(kinds.node, {}, signal);
  const there = new Set(nodes.map(zoneOf));
  return selected
    .flatMap((saved) => {
      if (getSkipReason(saved, { usesCsiSnapshots: false }) !== null) return [];
      const asked = listRequiredZones(saved).map((zone) => ownValue(zones, zone) ?? zone);
      return asked.length === 0 || asked.some((zone) => there.has(zone))
        ? []
        : [`${nameOf(saved)} requires ${asked.join(', ')}`];
    })
    .slice(0, maxNamed);
}

/** A retained PV without data in the backup would point to the volume that the source still writes to. */
function findSharedVolumes(saved: readonly SavedObject[], infos: string | null, { backup }: RestoreSurvey): string[] {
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

/** Source zone to target zone. */
export type ZoneMapping = Readonly<Record<string, string>>;

interface Requirement {
  readonly key: string;
  readonly operator?: string;
  readonly values?: readonly string[];
}
interface Term {
  readonly matchExpressions?: readonly Requirement[];
}
interface Placement {
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly affinity?: {
    readonly nodeAffinity?: {
      readonly requiredDuringSchedulingIgnoredDuringExecution?: { readonly nodeSelectorTerms?: readonly Term[] };
      readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly { readonly preference?: Term }[];
    };
  };
}

/** The path of each kind's pod spec below `spec`. */
const podSpecs: Readonly<Record<string, readonly string[]>> = {
  pods: [],
  'deployments.apps': ['template', 'spec'],
  'statefulsets.apps': ['template', 'spec'],
  'daemonsets.apps': ['template', 'spec'],
  replicationcontrollers: ['template', 'spec'],
  'replicasets.apps': ['template', 'spec'],
  'jobs.batch': ['template', 'spec'],
  'cronjobs.batch': ['jobTemplate', 'spec', 'template', 'spec'],
};

/** Patches that map the zones and regions in node selectors and node affinities. */
export function zoneChanges(saved: readonly SavedObject[], mapping: ZoneMapping): readonly PatchedObject[] {
  return saved.flatMap((object) => {
    const path = podSpecs[object.resource];
    const placement = path === undefined ? undefined : placementOf(object, path);
    const patch = placement === undefined ? null : placementPatch(placement, mapping);
    return path === undefined || patch === null ? [] : [{ saved: object, patch: nestPatch(['spec', ...path], patch) }];
  });
}

/** The zones that the workload requires. Empty if it can run anywhere. */
export function listRequiredZones(object: SavedObject): readonly string[] {
  const path = podSpecs[object.resource];
  const placement = path === undefined ? undefined : placementOf(object, path);
  if (placement === undefined) return [];
  const selected = Object.entries(placement.nodeSelector ?? {}).flatMap(([key, zone]) =>
    isZoneLabel(key) ? zone : [],
  );
  const required = placement.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const named = (required?.nodeSelectorTerms ?? []).flatMap(({ matchExpressions = [] }) =>
    matchExpressions.flatMap(({ key, operator = 'In', values = [] }) =>
      isZoneLabel(key) && operator === 'In' ? values : [],
    ),
  );
  return [...new Set([...selected, ...named])];
}

function placementOf(object: SavedObject, path: readonly string[]): Placement | undefined {
  let found: unknown = specOf(object);
  for (const field of path) found = (found as Patch | undefined)?.[field];
  return found as Placement | undefined;
}

/** Null if no mapped zone appears. Lists are written in full, because a merge patch replaces them. */
function placementPatch({ nodeSelector = {}, affinity }: Placement, mapping: ZoneMapping): Patch | null {
  const selector = Object.fromEntries(
    Object.entries(nodeSelector).flatMap(([key, zone]) => {
      const to = isZoneLabel(key) || isRegionLabel(key) ? ownValue(mapping, zone) : undefined;
      return to === undefined ? [] : [[key, to]];
    }),
  );
  const { requiredDuringSchedulingIgnoredDuringExecution: required, preferredDuringSchedulingIgnoredDuringExecution } =
    affinity?.nodeAffinity ?? {};
  const preferred = preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const terms = required?.nodeSelectorTerms?.map((term) => mapTermZones(term, mapping));
  const wishes = preferred.map((wish) =>
    wish.preference === undefined ? wish : { ...wish, preference: mapTermZones(wish.preference, mapping) },
  );
  const nodeAffinity = {
    ...(differs(terms, required?.nodeSelectorTerms) && {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms },
    }),
    ...(differs(wishes, preferred) && { preferredDuringSchedulingIgnoredDuringExecution: wishes }),
  };
  const patch = {
    ...(Object.keys(selector).length > 0 && { nodeSelector: selector }),
    ...(Object.keys(nodeAffinity).length > 0 && { affinity: { nodeAffinity } }),
  };
  return Object.keys(patch).length === 0 ? null : patch;
}

/** Zones that map to the same target are deduplicated. */
function mapTermZones(term: Term, mapping: ZoneMapping): Term {
  if (term.matchExpressions === undefined) return term;
  return {
    ...term,
    matchExpressions: term.matchExpressions.map((requirement) =>
      (isZoneLabel(requirement.key) || isRegionLabel(requirement.key)) && requirement.values !== undefined
        ? { ...requirement, values: [...new Set(requirement.values.map((zone) => ownValue(mapping, zone) ?? zone))] }
        : requirement,
    ),
  };
}

function differs(after: unknown, before: unknown): boolean {
  return JSON.stringify(after) !== JSON.stringify(before);
}

function nestPatch(path: readonly string[], patch: Patch): Patch {
  return path.reduceRight<Patch>((inner, field) => ({ [field]: inner }), patch);
}
