/** Decides where a restored CloudNativePG Cluster gets its data, and which WAL archive it may use. Pure. */
import { isCloudNativePg } from '../../../contracts/operators/match.ts';
import {
  describeWindow,
  findMemberName,
  nameArchive,
  type WalArchive,
} from '../../../contracts/operators/wal-archive.ts';
import { formatStartCommand } from '../../../contracts/recovery/advice.ts';
import { formatList, formatTime } from '../../../lib/text.ts';
import type { PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { describeWalArchive } from '../../operators/cloudnative-pg/archive.ts';
import {
  bootstrapFromArchive,
  findArchiveSettings,
  moveArchive,
  type PostgresCluster,
  removeArchive,
} from '../../operators/cloudnative-pg/cluster.ts';
import type { Requirement, SurveyInput } from '../core/contract.ts';
import { backupLabel, labelValue, type SavedObject } from '../core/saved-objects.ts';
import type { Patch } from '../transform/patches.ts';

/** What has happened to a deleted Cluster in its own namespace. */
export interface SinceBackup {
  /** The PVs that its members have left, except those of removed members, with the time of their release or an empty string. */
  readonly retained?: ReadonlyMap<string, string>;
  /** The path that a recovery gave it. */
  readonly laterArchive?: { readonly serverName: string; readonly since: string };
  readonly isBucketUnread?: true;
}

export interface SavedDatabase extends SinceBackup {
  readonly saved: SavedObject;
  /** The saved objects of its namespace. */
  readonly neighbours: readonly SavedObject[];
  /** The target namespace. */
  readonly namespace: string;
  readonly live: PostgresCluster | null;
  /** `copy`: the original may still run. `moved`: another cluster or namespace takes its place. */
  readonly place: 'same' | 'moved' | 'copy';
  /** By PV name. */
  hasData(volume: string): boolean;
}

export interface DatabaseRestore {
  /** The PVCs, PVs and pods of these instances are not restored. */
  readonly leftOut: readonly string[];
  readonly why: string;
  /** A merge patch of its spec. */
  readonly spec?: Patch;
  /** Its first instance gets its data from the archive. */
  readonly isReplayed?: true;
  readonly hasNewArchive?: true;
  readonly requirements?: readonly Requirement[];
}

interface Instance {
  readonly name: string;
  readonly isPrimary: boolean;
  readonly volumes: readonly string[];
}

export function planDatabaseRestore(database: SavedDatabase, input: SurveyInput): DatabaseRestore {
  const { saved, live, place, neighbours } = database;
  const cluster = { spec: {}, ...saved.object } as PostgresCluster;
  const target = `Cluster ${database.namespace}/${saved.name}`;
  const instances = listInstances(database);
  const all = instances.map(({ name }) => name);
  const copy = place === 'copy' ? { spec: removeArchive(cluster) } : {};
  if (live !== null) {
    const { plugins = null, backup = null, bootstrap = null, externalClusters = null } = live.spec;
    const isMoved = findArchiveSettings(live)?.serverName !== findArchiveSettings(cluster)?.serverName;
    const kept = isMoved && {
      spec: { plugins, backup, externalClusters, bootstrap: { initdb: null, recovery: null, ...bootstrap } },
    };
    return {
      leftOut: all,
      why: `${target} manages its own PVCs`,
      ...kept,
      ...copy,
      requirements: [checkExisting(database, live, input) ?? []].flat(),
    };
  }
  const primary = instances.find(({ isPrimary }) => isPrimary) ?? instances[0];
  const wantsCurrent = input.asOf === undefined && input.volumeSource !== 'backup';
  const isIntact = ({ volumes }: Instance): boolean => volumes.every((volume) => isOfLastMember(volume, database));
  if (wantsCurrent && primary !== undefined && isIntact(primary)) {
    const leftOut = instances.flatMap((one) => (isIntact(one) ? [] : one.name));
    const used = instances.filter(isIntact).flatMap(({ volumes }) => volumes);
    const { laterArchive, retained } = database;
    const isComplete =
      leftOut.length === 0 && retained?.size === used.length && laterArchive === undefined && !database.isBucketUnread;
    return {
      ...{ leftOut, why: `${target} clones it from its primary` },
      ...(laterArchive && { spec: moveArchive(cluster, laterArchive.serverName) }),
      requirements: isComplete
        ? []
        : [describeRetained(target, primary, database), ...listUnusedPvs(target, database, used)],
    };
  }
  const newer = wantsCurrent
    ? [...listUnusedPvs(target, database, []), ...listLaterArchive(target, database, input)]
    : [];

  const settings = findArchiveSettings(cluster);
  const store = neighbours.find(
    ({ resource, name }) =>
      resource === 'objectstores.barmancloud.cnpg.io' &&
      settings &&
      'objectStore' in settings &&
      name === settings.objectStore,
  );
  const { archive = null } = describeWalArchive(cluster, store?.object) ?? {};
  const usable = instances.filter(({ volumes }) => volumes.every(database.hasData));
  const wantsNewest = input.isLatest === true && wantsCurrent;
  // A standby that is ahead of the primary's snapshot would never follow it, so only one instance is restored.
  const only = (one: Instance | undefined): Pick<DatabaseRestore, 'leftOut' | 'why'> => ({
    leftOut: all.filter((name) => name !== one?.name),
    why: `${target} ${one === undefined ? 'replays its WAL archive' : `clones it from ${one.name}`}`,
  });
  const first = usable.find(({ isPrimary }) => isPrimary) ?? usable[0] ?? primary;
  if (archive === null || settings === null) return { ...only(first), ...copy, requirements: newer };
  if (place === 'copy') {
    const next = 'If it replaces the original, add its archive again with a new serverName.';
    return {
      ...only(first),
      ...copy,
      requirements: [{ detail: `${target} is restored without its WAL archive and backups`, next, isUnmet: false }],
    };
  }
  const serverName = nameArchive(saved.name, input.recoveryId);
  const next = `Set serverName ${serverName} in its manifest before a GitOps controller reverts it, and take a base backup and a Velero backup.`;
  const isNewer = place === 'same' && wantsNewest && archive.problem === null;
  if (archive.recoverableFrom !== null && (isNewer || usable.length === 0)) {
    const spec = bootstrapFromArchive(cluster, settings, serverName, input.asOf ?? null);
    const other =
      usable.length === 0
        ? ''
        : `. It lacks writes that were not archived; for the snapshot instead, name backup ${input.backup}`;
    const detail = `${target} is recovered from WAL archive ${archive.path}, and gets a new archive path${other}`;
    return {
      ...only(undefined),
      spec,
      isReplayed: true,
      hasNewArchive: true,
      requirements: [...newer, { detail, next, isUnmet: false, needsApproval: true }],
    };
  }
  const detail = `${target} gets a new archive path, and does not replay ${describeUnused(archive)}`;
  return {
    ...only(first),
    spec: moveArchive(cluster, serverName),
    hasNewArchive: true,
    requirements: [...newer, { detail, next, isUnmet: false, needsApproval: true }],
  };
}

/** The members of a deleted Cluster stop within its default `stopDelay`. */
const shutdownMs = 30 * 60_000;

/** A PV that was released long before another member's, or before a later recovery, lacks the writes since. */
function isOfLastMember(volume: string, { retained = new Map(), laterArchive }: SinceBackup): boolean {
  const releasedAt = Date.parse(retained.get(volume) ?? '');
  const later = [
    ...[...retained.values()].map((time) => Date.parse(time) - shutdownMs),
    Date.parse(laterArchive?.since ?? ''),
  ];
  return retained.has(volume) && !later.some((time) => time > releasedAt);
}

/** The other members' volumes left no trace, so only an operator knows that the Cluster did not run on without this one. */
function describeRetained(
  target: string,
  { name, volumes: [pv = ''] }: Instance,
  { retained }: SinceBackup,
): Requirement {
  const time = retained?.get(pv);
  return {
    detail: `${target} gets the data of ${name}, the primary in the backup, from retained PV ${pv}${time ? `, which was released at ${formatTime(time)}` : ''}`,
    next: 'If the Cluster ran on without that member, delete the Cluster and that PV, and re-run. The EBS volume is kept.',
    ...{ isUnmet: false, needsApproval: true },
  };
}

function listUnusedPvs(target: string, since: SinceBackup, used: readonly string[]): Requirement[] {
  const names = [...(since.retained?.keys() ?? [])].filter(
    (name) => !used.includes(name) && isOfLastMember(name, since),
  );
  if (names.length === 0) return [];
  const detail = `retained PV ${formatList(names)} of ${target} may have newer data, and is not used`;
  const next = 'To use it, run volume-rebind for a member afterwards, with its `volumeId` and `force`.';
  return [{ detail, next, isUnmet: false, needsApproval: true }];
}

/** Nothing shows whether that path has a base backup, without which the operator cannot replay it. */
function listLaterArchive(
  target: string,
  { laterArchive, isBucketUnread }: SinceBackup,
  input: SurveyInput,
): Requirement[] {
  if (laterArchive === undefined) {
    const detail = `the artefact bucket could not be checked for a later archive path of ${target}`;
    const next = 'If a recovery has changed its serverName since the backup, recover that path instead.';
    return isBucketUnread ? [{ detail, next, isUnmet: false, needsApproval: true }] : [];
  }
  const { serverName, since } = laterArchive;
  const detail = `${target} lacks the writes since ${formatTime(since)}, when a recovery gave it the serverName ${serverName}: backup ${input.backup} has only the previous path`;
  const next = `If ${serverName} has a base backup, create a Cluster whose \`bootstrap.recovery\` reads that serverName.`;
  return [{ detail, next, isUnmet: input.isLatest === true, needsApproval: true }];
}

/**
 * Whether the operator derives the object from the Cluster. Its passwords and its CA are restored, except into a copy in another namespace: the
 * URIs in those Secrets name the original's Service.
 */
export function isRegenerated(
  { resource, name, object }: SavedObject,
  { saved, namespace, place }: SavedDatabase,
): boolean {
  const isOwned = object.metadata.ownerReferences?.some(
    (one) => one.controller && isCloudNativePg(one) && one.name === saved.name,
  );
  if (!isOwned || resource === 'persistentvolumeclaims' || resource === 'pods') return false;
  return (
    resource !== 'secrets' || name === `${saved.name}-server` || (place === 'copy' && namespace !== saved.namespace)
  );
}

function describeUnused(archive: WalArchive): string {
  return `WAL archive ${archive.path}, which may have newer data (${describeWindow(archive)})`;
}

function listInstances({ saved, neighbours }: SavedDatabase): Instance[] {
  const pvcs = neighbours.filter(({ resource }) => resource === 'persistentvolumeclaims');
  const names = new Set(pvcs.flatMap(({ name }) => findMemberName(saved.name, name) ?? []));
  const { currentPrimary } = (saved.object as PostgresCluster).status ?? {};
  return [...names].sort().flatMap((name) => {
    const own = pvcs
      .filter((one) => findMemberName(saved.name, one.name) === name)
      .map(({ object }) => object as PersistentVolumeClaim);
    const isPrimary = currentPrimary === name;
    // One that was still being cloned has no usable data.
    const isCloning = own.some(({ metadata }) => metadata.annotations?.['cnpg.io/pvcStatus'] === 'initializing');
    return { name, isPrimary, volumes: own.map(({ spec }) => (isCloning ? '' : (spec.volumeName ?? ''))) };
  });
}

/** A restore never replaces the data of a Cluster that exists. Undefined if it has the data that the restore promises. */
function checkExisting(
  { saved, namespace, place }: SavedDatabase,
  live: PostgresCluster,
  input: SurveyInput,
): Requirement | undefined {
  const target = `Cluster ${namespace}/${saved.name}`;
  const { systemID } = (saved.object as PostgresCluster).status ?? {};
  const isOther =
    systemID !== undefined && live.status?.systemID !== systemID && live.metadata.labels?.[backupLabel] === undefined;
  const isOlder = place !== 'same' && live.metadata.labels?.[backupLabel] !== labelValue(input.backup);
  if (isOther || isOlder) {
    const next = `If its data is not needed, suspend its GitOps controller, run \`kubectl -n ${namespace} delete clusters.postgresql.cnpg.io ${saved.name}\`, and re-run.`;
    return {
      detail: `${target} exists with ${isOther ? 'another database' : 'other data'} than backup ${input.backup} has`,
      next,
      isUnmet: true,
    };
  }
  const isReplaced = input.replaceVolumes?.some((pvc) => findMemberName(`${namespace}/${saved.name}`, pvc) !== null);
  if (input.asOf === undefined && !isReplaced) return undefined;
  const source = input.asOf === undefined ? { backup: input.backup, force: true } : { asOf: input.asOf };
  const pvc = live.status?.currentPrimary ?? `${saved.name}-1`;
  const command = formatStartCommand({
    scenario: 'volume-rebind',
    input: { cluster: input.cluster, namespace, pvc, ...source },
  });
  return {
    detail: `${target} keeps its current data`,
    next: `To roll it back too, run: ${command}`,
    isUnmet: true,
    needsApproval: true,
  };
}
