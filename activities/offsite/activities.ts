import { getAwsAccess } from '../../config/aws-access.ts';
import { type CopyDestination, listCopyDestinations } from '../../config/copy-destinations.ts';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import type { Inventory } from '../../config/schema.ts';
import { isCompleteCopy } from '../../contracts/offsite-copies.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { newestOfEach } from '../../lib/newest-of-each.ts';
import { groupBy } from '../../lib/objects.ts';
import { formatList } from '../../lib/text.ts';
import { findCluster } from '../admission/admission.ts';
import type { S3Regions } from '../aws/s3/port.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import type { KubernetesClusters } from '../kubernetes/api/port.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import type { OffsiteActivities, OffsiteCopy, OffsiteCopySummary, OffsiteTarget, OffsiteVolume } from './contract.ts';
import { copySnapshots, listUnshareablePvcs, type Route, releaseSource, requireOffsite } from './copy-snapshots.ts';
import { type Destination, openDestination } from './destination.ts';
import { discardCopies, expireCopies } from './expire-copies.ts';
import { finishCopy } from './finish-copy.ts';
import type { LineageMark } from './lineage-marks.ts';
import { listMarks, readCopiedHistories, writeMarks } from './lineage-marks.ts';
import { Manifests } from './manifests.ts';
import { reinstateFiles } from './pinned-files.ts';
import type { SiteOpener } from './port.ts';
import { getFinishedBackup, listFinishedBackups, readContent, type SourceCluster } from './source-backup.ts';
import { listCopiedSnapshots, newestFirst, readCopies } from './stored-copies.ts';

export interface OffsiteDependencies {
  readonly inventory: Inventory;
  readonly openSite: SiteOpener;
  readonly clusters: KubernetesClusters;
  readonly stores: S3Regions;
  readonly keys: () => KeyRing | null;
  readonly pace?: ActivityRuntime;
}

/** Keep a result below Temporal's payload limit. */
const maxCopies = 1_000;
const maxMessages = 20;
const maxSurveyed = 20;
const maxPerClaim = 3;
/** A backlog must not delay the next backup for long. Later runs copy the rest. */
const maxBackupsPerRun = 5;

export function createOffsiteActivities({
  inventory,
  openSite,
  clusters,
  stores,
  keys,
  pace = activityRuntime,
}: OffsiteDependencies): OffsiteActivities {
  function listDestinations(cluster: string): CopyDestination[] {
    findCluster(inventory, cluster);
    return listCopyDestinations(inventory, cluster);
  }

  function open({ cluster, destination, policy }: { cluster: string; destination: string; policy?: string }) {
    const found = listDestinations(cluster).find(
      (one) => one.id === destination && one.policy === (policy ?? one.policy),
    );
    if (found !== undefined) return openDestination(openSite, found, keys());
    throw new RekindleError('invalid-input', `The inventory has no off-site destination ${destination} for ${cluster}`);
  }

  /** An unreachable destination must not hide the others. */
  async function readAll(cluster: string, only?: readonly string[]) {
    const destinations = [...new Map(listDestinations(cluster).map((one) => [one.id, one])).values()].filter(
      ({ id }) => only?.includes(id) ?? true,
    );
    const copies: OffsiteCopy[] = [];
    const unread: string[] = [];
    const tampering: Record<string, string[]> = {};
    await Promise.all(
      destinations.map(async (settings) => {
        try {
          const found = await readCopies(await openDestination(openSite, settings, keys()));
          copies.push(...found.copies);
          unread.push(...found.unread.slice(0, maxMessages).map(({ message }) => message));
          const signs = [
            ...found.unread.flatMap(({ isForged, message }) => (isForged ? message : [])),
            ...found.copies.flatMap((copy) => copy.tampering ?? []),
          ];
          if (signs.length > 0) tampering[settings.id] = signs.slice(0, maxMessages);
        } catch (error) {
          if (!(error instanceof RekindleError)) throw error;
          unread.push(`off-site destination ${settings.id}: ${error.message}`);
        }
      }),
    );
    return {
      destinations: destinations.length,
      copies: copies.sort(newestFirst),
      unread,
      ...(Object.keys(tampering).length > 0 && { tampering }),
    };
  }

  async function openRoute(to: Destination): Promise<Route> {
    const from = await openSite(getAwsAccess(findCluster(inventory, to.settings.cluster)));
    requireOffsite(from, to);
    const isShared = from.accountId !== to.site.accountId;
    return {
      from,
      to,
      pace,
      receiver: isShared ? await openSite({ region: from.region, role: to.settings.role }) : null,
    };
  }

  function openSource(cluster: string): SourceCluster {
    const { region, velero } = findCluster(inventory, cluster);
    return {
      kubernetes: clusters.cluster(cluster),
      veleroNamespace: velero.namespace,
      region,
      stores,
      signal: pace.signal(),
    };
  }

  /** A backup that is past the copies' retention is copied only if it is the newest. */
  async function listUncopied(to: Destination): Promise<string[]> {
    const { cluster, policy, ttlHours } = to.settings;
    const copied = new Set(await new Manifests(to).listBackups());
    return (await listFinishedBackups(openSource(cluster), policy))
      .sort(newestFirst)
      .filter(({ takenAt }, index) => index === 0 || pace.now() - Date.parse(takenAt) < ttlHours * 3_600_000)
      .flatMap(({ backup }) => (copied.has(backup) ? [] : backup))
      .slice(0, maxBackupsPerRun);
  }

  async function requireShareable(route: Route, namespaces: readonly string[]): Promise<void> {
    const all = await clusters
      .cluster(route.to.settings.cluster)
      .list<PersistentVolume>(kinds.volume, {}, pace.signal());
    const bound = all.filter(
      ({ spec, status }) => status?.phase === 'Bound' && namespaces.includes(spec.claimRef?.namespace ?? ''),
    );
    const pvcs = await listUnshareablePvcs(route, bound);
    if (pvcs.length === 0) return;
    const message = `the snapshots of PVC ${formatList(pvcs)} are encrypted with aws/ebs and cannot be shared; set \`shareKmsKeyId\` to a customer managed key`;
    throw new RekindleError('invalid-input', message);
  }

  async function readMarks(cluster: string, recoveryId?: string): Promise<LineageMark[]> {
    const pvs = await clusters.cluster(cluster).list<PersistentVolume>(kinds.volume, {}, pace.signal());
    return listMarks(pvs, pace.now(), recoveryId);
  }

  async function readTarget(settings: CopyDestination, namespaces?: readonly string[]): Promise<OffsiteTarget> {
    const { id: destination, region, accountId, ttlHours, lockDays, completionMinutes } = settings;
    const target = {
      destination,
      region,
      accountId,
      ttlHours,
      lockDays,
      ...(completionMinutes && { completionMinutes }),
    };
    try {
      const route = await openRoute(await openDestination(openSite, settings, keys()));
      const { to, receiver } = route;
      if (namespaces !== undefined && receiver !== null && settings.shareKmsKeyId === null)
        await requireShareable(route, namespaces);
      if (settings.bucket !== null) await requireObjectLock(to);
      const isFirst = !(await listCopiedSnapshots(to.site, to)).some(({ state }) => state === 'completed');
      const fullCopies = receiver !== null && settings.shareKmsKeyId !== null ? 'aws-managed-key' : isFirst && 'first';
      return { ...target, uncopied: await listUncopied(to), problem: null, ...(fullCopies && { fullCopies }) };
    } catch (error) {
      if (!(error instanceof RekindleError)) throw error;
      return { ...target, uncopied: [], problem: error.message };
    }
  }

  return {
    /** Safe to retry: reads only. */
    readOffsiteTargets: async ({ cluster, policy, namespaces }) =>
      Promise.all(
        listDestinations(cluster)
          .filter((one) => one.policy === policy)
          .map((one) => readTarget(one, namespaces)),
      ),

    /** Safe to retry: creates the bucket only if it is missing. */
    async prepareOffsiteBucket(input) {
      const { to } = await openRoute(await open(input));
      await requireObjectLock(to).catch((error: unknown) => {
        if (to.settings.bucket !== null || !(error instanceof RekindleError) || error.code !== 'bucket-missing')
          throw error;
        return to.bucket.create();
      });
      // For a recovery that could not mark the copies itself.
      await writeMarks(to, await readMarks(input.cluster));
      return { uncopied: await listUncopied(to) };
    },

    /** Safe to retry: skips the records that are stored. */
    async markOffsiteCopies({ cluster, recoveryId }) {
      const all = listDestinations(cluster);
      const wanted = await readMarks(cluster, recoveryId);
      const mark = async (settings: CopyDestination): Promise<string[]> => {
        const error = await catchFailure(
          openDestination(openSite, settings, keys()).then((to) => writeMarks(to, wanted)),
        );
        // The default bucket is created with the first copy.
        return error instanceof RekindleError && error.code !== 'bucket-missing'
          ? [`${settings.id}: ${error.message}`]
          : [];
      };
      const failures = await Promise.all([...new Map(all.map((one) => [one.id, one])).values()].map(mark));
      return { policies: [...new Set(all.map(({ policy }) => policy))], failures: failures.flat() };
    },

    /** Safe to retry: finds earlier copies by their tags. */
    async copyOffsiteSnapshots({ backup, recoveryId, ...place }) {
      const source = openSource(place.cluster);
      const route = await openRoute(await open(place));
      if ((await new Manifests(route.to).read(backup)) !== null)
        return { total: 0, pending: 0, failed: 0, failures: [] };
      const { volumes } = await readContent(source, await getFinishedBackup(source, place.policy, backup));
      return copySnapshots({ ...route, backup, recoveryId }, volumes);
    },

    /** Safe to retry: skips stored files and locked snapshots, and never replaces a manifest. */
    async finishOffsiteCopy({ backup, ...place }) {
      const source = openSource(place.cluster);
      const route = await openRoute(await open(place));
      if ((await new Manifests(route.to).read(backup)) !== null) return;
      await finishCopy(route, source, await getFinishedBackup(source, place.policy, backup));
    },

    /** Safe to retry: finds the snapshots by their tags, and deletes those last. */
    releaseOffsiteSource: async ({ keepsPending, ...place }) => ({
      released: await releaseSource(await openRoute(await open(place)), keepsPending),
    }),

    /** Safe to retry: skips the files whose current version is right. */
    reinstateOffsiteFiles: async (input) => reinstateFiles(await open(input), input.backup, pace),

    /** Safe to retry: deletes what is left. */
    discardOffsiteCopies: async (input) => discardCopies(await open(input), input.recoveryId),

    /** Safe to retry: chooses again among the copies that are left. */
    expireOffsiteCopies: async (input) => expireCopies(await open(input), pace.now()),

    /** Safe to retry: reads only. */
    async surveyOffsiteCopies({ cluster }) {
      const { copies, ...rest } = await readAll(cluster);
      const { kept, omitted } = newestOfEach(copies.flatMap(listVolumes), {
        groupOf: ({ namespace, claim }) => `${namespace}/${claim}`,
        takenAt: ({ takenAt }) => takenAt,
        isGood: ({ damage }) => damage === null,
        most: maxPerClaim,
      });
      return {
        ...rest,
        copies: limitCopies(copies.map(summarize), maxSurveyed),
        volumes: kept,
        omitted,
      };
    },

    /** Safe to retry: reads only. */
    async listOffsiteCopies({ cluster, namespaces = [], destinations, reaching }) {
      const { copies, ...rest } = await readAll(cluster, destinations);
      const matching = copies.filter((copy) => namespaces.every((name) => copy.namespaces.includes(name)));
      const all = matching.map(summarize);
      const listed = new Set([...limitCopies(all, maxCopies), ...listReached(all, reaching)]);
      return { ...rest, copies: all.filter((one) => listed.has(one)) };
    },

    /** Safe to retry: reads only. */
    async readOffsiteCopy(input) {
      const to = await open(input);
      const [copy] = (await readCopies(to, input.backup)).copies;
      if (copy !== undefined)
        return input.withHistories ? { ...copy, histories: await readCopiedHistories(to, copy) } : copy;
      throw new RekindleError('not-found', `${input.destination} has no finished copy of backup ${input.backup}`);
    },
  };
}

/** The newest `most`, and in each destination every policy's newest copy and newest complete one. Newest first. */
function limitCopies(copies: readonly OffsiteCopySummary[], most: number): OffsiteCopySummary[] {
  const series = groupBy(copies, ({ policy, location }) => `${policy} ${location.destination}`);
  const needed = new Set([...series.values()].flatMap((own) => [own[0], own.find(isCompleteCopy)]));
  return copies.filter((one, index) => index < most || needed.has(one));
}

/** `reaching` is the name of a backup, or a time. */
function listReached(copies: readonly OffsiteCopySummary[], reaching?: string): OffsiteCopySummary[] {
  if (reaching === undefined) return [];
  const named = copies.filter(({ backup }) => backup === reaching);
  const earlier = copies.filter(({ takenAt }) => Date.parse(takenAt) <= Date.parse(reaching));
  return named.length > 0 ? named : limitCopies(earlier, maxSurveyed);
}

/** Also throws `bucket-missing`. */
async function requireObjectLock({ bucket, location, settings }: Destination): Promise<void> {
  const { objectLock } = await bucket.objects.protection(location.bucket);
  if (objectLock || settings.lockDays === null) return;
  throw new RekindleError(
    'precondition-unmet',
    `lockDays needs S3 Object Lock, which s3://${location.bucket} does not have`,
    {
      advice: 'Enable Object Lock on the bucket, or remove `lockDays`.',
    },
  );
}

function listVolumes({
  volumes,
  location: { accountId, region },
  backup,
  lockedUntil,
  damage,
}: OffsiteCopy): OffsiteVolume[] {
  return volumes.map(({ namespace, claim, snapshotId, sourceSnapshotId, takenAt, sizeGiB }) => ({
    ...{ namespace, claim, snapshotId, sourceSnapshotId, takenAt, sizeGiB, accountId, region, backup, lockedUntil },
    damage: damage[0] ?? null,
  }));
}

function summarize(copy: OffsiteCopy): OffsiteCopySummary {
  const { location, policy, backup, phase, takenAt, copiedAt, lockedUntil, volumes, omitted, damage } = copy;
  const newest = volumes.reduce((time, volume) => Math.max(time, Date.parse(volume.takenAt)), Date.parse(takenAt));
  return {
    ...{ location, policy, backup, phase, takenAt, copiedAt, lockedUntil },
    volumeCount: volumes.length,
    omittedCount: omitted.filter((one) => !one.notBackedUp).length,
    newestDataAt: new Date(newest).toISOString(),
    isIntact: damage.length === 0,
    ...(copy.tampering && { isTampered: true }),
  };
}
