/** Who creates the volume of a PVC that is restored from a snapshot, with which settings, and in which zone. */

import { classWarnings } from '../../../contracts/class-parameters.ts';
import { parameterOf } from '../../../contracts/ebs-driver.ts';
import { ownValue } from '../../../lib/objects.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import { getCsiDriver } from '../../kubernetes/scheduler/occupancy.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SurveyInput } from '../core/contract.ts';
import { readModifiers } from '../transform/modifiers.ts';
import { reserveSnapshot, type WantedClaim } from './choose-data.ts';
import type { RecordedChoice } from './compare-snapshots.ts';
import { placeVolumes } from './place-volumes.ts';
import { findReservationObstacle } from './reserve-volumes.ts';
import type { LiveStorage } from './retained.ts';
import {
  findOtherDriver,
  findRestoredAttributes,
  findTaggedName,
  listEncryptionShortfalls,
  listForeignTags,
  listMissingTags,
  listPluginShortfalls,
  readVolumeClasses,
  type VolumeSettings,
} from './volume-settings.ts';
import type { ClaimSources } from './wanted-claims.ts';

export interface PlannedClaim extends WantedClaim, RecordedChoice {
  readonly savedVolumeName: string;
  /** Of its new volume, if that is not the zone of the backup. */
  readonly zone?: string;
  /** What a volume from its snapshot needs. */
  readonly settings?: VolumeSettings;
}

export type PlannedEntry = readonly [savedPath: string, PlannedClaim];

type Snapshot = NonNullable<ReturnType<ClaimSources['snapshots']['get']>>;
type Described =
  Awaited<ReturnType<LiveStorage['ebs']['listSnapshots']>> extends ReadonlyMap<string, infer One> ? One : never;
type ZoneChange = NonNullable<ReturnType<Awaited<ReturnType<typeof placeVolumes>>['get']>>;

interface NewVolume {
  readonly claim: PlannedClaim;
  readonly snapshot: Snapshot;
  /** The snapshot according to EC2. */
  readonly described: Described | undefined;
  readonly className: string;
  readonly settings: VolumeSettings;
}

interface AssessedVolume extends NewVolume {
  /** The CSI driver of its StorageClass, if the saved PV has another one. */
  readonly driver: string | false | null;
  /** What would be wrong with the volume unless it gets a reserved PV. */
  readonly defects: readonly string[];
}

/**
 * Adds the requested type and performance to each PVC that gets a volume from a snapshot. If Velero would create one of these volumes wrongly, all of
 * them get a reserved PV, because Velero can skip only all PVs. Where that is not possible the plan warns, and the verification compares the volumes.
 */
export async function planVolumeSettings(
  deps: RestoreDependencies,
  input: SurveyInput,
  sources: ClaimSources,
  planned: readonly PlannedEntry[],
  storage: LiveStorage,
): Promise<readonly PlannedEntry[]> {
  const claims = planned.map(([, one]) => one);
  const volumes = await readNewVolumes(deps, input, sources, claims, storage);
  if (volumes.length === 0) return planned;
  const hasRate = Boolean(input.hasInitializationRate || deps.hasInitializationRate?.(input.cluster));
  const assessed = volumes.map((one) => assessDefects(one, input, { hasRate, isOwnBackup: sources.isOwnBackup }));
  const changes = await placeVolumes(claims, sources.saved, storage, {
    ...input,
    modifiers: readModifiers(input.modifiers),
    revertsWorkloads: input.existing !== 'keep',
    drivers: new Map(volumes.map(({ claim, settings }) => [claim.claim, findNewDriver(claim.saved.volume, settings)])),
    readOccupants: sources.readOccupants,
  });
  const reservesAll = changes.size > 0 || Boolean(sources.rebuiltVolumes?.length) || assessed.some(needsReservedPv);
  const port = deps.clusters.cluster(input.cluster);
  const savedClaims = volumes.map(({ claim }) => claim.saved);
  const obstacle = reservesAll ? await findReservationObstacle(port, input, savedClaims) : undefined;
  const reserves = Boolean(input.reserveAll) || (reservesAll && obstacle === undefined);
  const completed = new Map<PlannedClaim, PlannedClaim>();
  for (const one of assessed) {
    const decision = { reserves, obstacle, change: changes.get(one.claim.claim), zones: input.zones };
    completed.set(one.claim, await completeClaim(one, decision, storage));
  }
  return planned.map(([path, one]) => [path, completed.get(one) ?? one]);
}

/** The settings that each volume from a snapshot needs. */
async function readNewVolumes(
  deps: RestoreDependencies,
  { cluster, defaultedClasses }: SurveyInput,
  sources: ClaimSources,
  claims: readonly PlannedClaim[],
  { ebs }: LiveStorage,
): Promise<NewVolume[]> {
  const restored = claims.flatMap((claim) => {
    const snapshot = claim.data.source === 'snapshot' ? sources.snapshots.get(claim.savedVolumeName) : undefined;
    return snapshot === undefined ? [] : { claim, snapshot };
  });
  if (restored.length === 0) return [];
  const reader = { port: deps.clusters.cluster(cluster), live: sources.live, signal: deps.pace.signal() };
  const classes = await readVolumeClasses(
    reader,
    sources.saved,
    restored.map(({ claim }) => claim.saved),
  );
  const snapshots = await ebs.listSnapshots(restored.map(({ snapshot }) => snapshot.snapshotId));
  const eksName = deps.awsClusterName?.(cluster);
  return restored.map(({ claim, snapshot }) => {
    const savedClass = claim.saved.claim.spec.storageClassName ?? '';
    const className = ownValue(sources.storageClasses, savedClass) ?? savedClass;
    const storageClass = classes.live.find(({ name }) => name === className);
    const isChosen = className !== savedClass && !defaultedClasses?.includes(savedClass);
    const attributes = findRestoredAttributes(claim.saved, snapshot, classes, sources.storageClasses, isChosen);
    const described = snapshots.get(snapshot.snapshotId);
    const awsClusterName = eksName ?? (sources.isOwnBackup ? findTaggedName(described?.tags ?? {}) : undefined);
    const settings: VolumeSettings = {
      ...(attributes && { attributes }),
      ...(awsClusterName && { awsClusterName }),
      ...(storageClass && { storageClass }),
      ...(storageClass && (className !== savedClass || sources.isOtherCluster) && { isOtherClass: true }),
    };
    return { claim, snapshot, described, className, settings };
  });
}

interface Circumstances {
  /** The request or the inventory sets an initialization rate. */
  readonly hasRate: boolean;
  readonly isOwnBackup: boolean;
}

type DefectOptions = Pick<SurveyInput, 'cluster' | 'zones' | 'ownVolumes' | 'reserveAll' | 'isOtherAccount'>;

/** Pure. */
export function assessDefects(volume: NewVolume, input: DefectOptions, circumstances: Circumstances): AssessedVolume {
  const { claim, snapshot, className, settings } = volume;
  const isMoved = (ownValue(input.zones, snapshot.zone ?? '') ?? snapshot.zone) !== snapshot.zone;
  const keepsSavedPv = claim.data.volumeName === undefined && !isMoved;
  // The built-in engine also restores a PV with its saved driver.
  const driver = keepsSavedPv && findOtherDriver(claim.saved.volume, settings);
  const isByVelero = keepsSavedPv && (!input.ownVolumes || claim.isCopy);
  const defects = [
    ...(isByVelero ? listVeleroDefects(volume, input, circumstances) : []),
    ...(driver ? [`another CSI driver than ${driver} of StorageClass ${className}`] : []),
  ];
  return { ...volume, driver, defects: input.reserveAll ? [] : defects };
}

function listVeleroDefects(
  { claim: { saved }, snapshot, described, settings }: NewVolume,
  { cluster, isOtherAccount }: DefectOptions,
  { hasRate, isOwnBackup }: Circumstances,
): string[] {
  const { attributes, storageClass, awsClusterName } = settings;
  const inherited = described?.tags ?? {};
  return [
    ...(hasRate || parameterOf(storageClass ?? null, 'volumeInitializationRate') ? ['no initialization rate'] : []),
    ...listMissingTags(saved, settings, inherited),
    ...listPluginShortfalls(saved, snapshot, attributes),
    ...listEncryptionShortfalls(storageClass, described, isOwnBackup),
    ...(isOtherAccount && Object.keys(inherited).length === 0
      ? ["none of the tags that the EBS driver's IAM policy requires"]
      : []),
    ...listForeignTags(inherited, awsClusterName ?? (isOwnBackup ? undefined : cluster)),
  ];
}

function needsReservedPv({ claim, defects }: AssessedVolume): boolean {
  return defects.length > 0 || Boolean(claim.needsRecord);
}

interface Decision {
  readonly zones: SurveyInput['zones'];
  readonly reserves: boolean;
  /** Why no PV can be reserved. */
  readonly obstacle: string | undefined;
  readonly change: ZoneChange | undefined;
}

async function completeClaim(volume: AssessedVolume, decision: Decision, storage: LiveStorage): Promise<PlannedClaim> {
  const { claim, snapshot, settings } = volume;
  const { attributes } = settings;
  const { change } = decision;
  const isReserved = decision.reserves && claim.data.volumeName === undefined;
  const { data, description } = isReserved ? await reserveSnapshot(claim, snapshot.snapshotId, storage) : claim;
  const replaces = await findReplacedShape({ ...claim, data }, storage);
  const isPlaced = data.volumeName !== undefined && data.handle === undefined;
  const mappedZone = isPlaced && change === undefined && ownValue(decision.zones, snapshot.zone ?? '');
  const { warnings, doubts } = warnOfSettings(volume, decision, { isReserved, isPlaced, pvName: data.volumeName });
  return {
    ...claim,
    ...(change && isPlaced && { zone: change.zone }),
    ...(doubts.length > 0 && { doubts: [...(claim.doubts ?? []), ...doubts] }),
    description: `${claim.history?.isOther ? claim.description : description}${mappedZone ? ` in ${mappedZone}` : ''}`,
    settings: { ...settings, ...(replaces && { replaces }) },
    data: { ...data, ...(attributes !== undefined && { attributes }) },
    warnings: [...(claim.warnings ?? []), ...warnings],
  };
}

/** A volume that is rolled back may have been resized or tuned since the backup. */
async function findReplacedShape(
  claim: PlannedClaim,
  { volumes, ebs }: LiveStorage,
): Promise<VolumeSettings['replaces']> {
  const isRollback =
    claim.isInPlace && claim.data.replacesUid !== undefined && (claim.isPointInTime || claim.wantsBackup);
  const pv = isRollback ? volumes.get(claim.current?.spec.volumeName ?? '') : undefined;
  const old = pv && (await ebs.get(pv));
  return (typeof old === 'object' && old?.shape) || undefined;
}

/** Pure. */
export function warnOfSettings(
  { settings, driver, defects }: Pick<AssessedVolume, 'settings' | 'driver' | 'defects'>,
  { change, obstacle }: Pick<Decision, 'change' | 'obstacle'>,
  { isReserved, isPlaced, pvName }: { isReserved: boolean; isPlaced: boolean; pvName: string | undefined },
): { readonly warnings: string[]; readonly doubts: string[] } {
  const placement = isPlaced
    ? `its volume is created in ${change?.zone}, not in the zone of the backup: ${change?.reason}`
    : `its pod may stay Pending, because its volume cannot be created in ${change?.zone} (${change?.reason}): ${obstacle ?? `PV ${pvName} exists already`}`;
  const remedy = obstacle === undefined ? 'so Rekindle creates it' : `and Rekindle cannot create it: ${obstacle}`;
  return {
    warnings: [
      ...(change ? [placement] : []),
      ...(settings.isOtherClass ? classWarnings(settings.storageClass ?? null) : []),
      ...(defects.length === 0 ? [] : [`Velero would create its volume with ${defects.join(', ')}, ${remedy}`]),
      ...(settings.attributes?.problems ?? []).map(
        (problem) => `${problem}, so its volume may be slower than it requests`,
      ),
    ],
    doubts: [
      ...(change?.warning && isPlaced ? [change.warning] : []),
      ...(driver && !isReserved
        ? [`its PV cannot be given the CSI driver ${driver}, so it may not attach: ${obstacle}`]
        : []),
    ],
  };
}

export function findNewDriver(saved: PersistentVolume | undefined, settings: VolumeSettings = {}): string | undefined {
  return saved && (findOtherDriver(saved, settings) || getCsiDriver(saved));
}
