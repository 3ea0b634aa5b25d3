/**
 * Copies the EBS snapshots of one backup to one destination. All state is in tags, so any attempt can continue:
 * 1. CopySnapshot has no client token. A copy is started only if none is listed, and a duplicate is deleted.
 * 2. A snapshot is shared with the destination's account only while its copy runs, until `releaseSource`.
 * 3. A copy in state `error` fails this run. The next run deletes it and starts again.
 */

import { createHash } from 'node:crypto';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { groupBy } from '../../lib/objects.ts';
import type { Ec2Snapshot } from '../aws/ec2/port.ts';
import { shareSnapshots, unshareSnapshots } from '../aws/snapshot-sharing/activities.ts';
import { findSnapshots } from '../aws/snapshot-sharing/plan.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { readEbsVolumes } from '../kubernetes/lost-volumes/lost-claims.ts';
import { getEbsVolumeId } from '../kubernetes/volumes/volume-state.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import type { CopyProgress } from './contract.ts';
import { callsAtOnce, type Destination } from './destination.ts';
import type { Site } from './port.ts';
import type { OmittedVolume, SourceVolume } from './source-backup.ts';
import { describeCopy, listCopiedSnapshots, offsiteTags } from './stored-copies.ts';

/** EC2's limit for one destination region of an account. */
const maxConcurrentCopies = 20;
/** One call of the activity. The workflow calls it again. */
const roundMs = 45_000;
/** DescribeSnapshots is eventually consistent: it may not list a copy that a dead attempt has just started. */
const visibilityMs = 3_000;
const maxFailures = 20;

/** The accounts and regions between which snapshots are copied. */
export interface Route {
  readonly from: Site;
  readonly to: Destination;
  /** The destination's account in the source's region, where it sees shared snapshots. Null within one account. */
  readonly receiver: Site | null;
  readonly pace: ActivityRuntime;
}

export interface CopyJob extends Route {
  readonly backup: string;
  readonly recoveryId: string;
}

export interface SourceSnapshot {
  readonly volume: SourceVolume;
  readonly snapshot: Ec2Snapshot;
  /** It must be re-encrypted in the source account before it can be shared. */
  readonly needsStaging: boolean;
}

/** Separates the snapshots that can be copied, now or when they are completed, from those that never can. */
export async function inspectSnapshots({ from, to, receiver, pace }: Route, volumes: readonly SourceVolume[]) {
  const found = await findSnapshots(
    from.ec2,
    volumes.map((one) => one.sourceSnapshotId),
    pace.signal(),
  );
  const managedKeys = await filterManagedKeys(from, receiver === null ? [] : [...found.values()]);
  const sources: SourceSnapshot[] = [];
  const omitted: OmittedVolume[] = [];
  for (const volume of volumes) {
    const { namespace, claim, sourceSnapshotId: id } = volume;
    const snapshot = found.get(id);
    const needsStaging = managedKeys.has(snapshot?.kmsKeyId ?? null);
    const omit = (reason: string) => omitted.push({ namespace, claim, reason: `${id} ${reason}` });
    if (snapshot === undefined) omit(`was not found in ${from.region}`);
    else if (snapshot.storageTier === 'archive') omit('is archived');
    else if (snapshot.state !== 'completed' && snapshot.state !== 'pending') omit(`is in state ${snapshot.state}`);
    else if (needsStaging && to.settings.shareKmsKeyId === null)
      omit('is encrypted with aws/ebs and cannot be shared; set `shareKmsKeyId` to a customer managed key');
    else sources.push({ volume, snapshot, needsStaging });
  }
  return { sources, omitted };
}

/** The PVCs of these PVs whose snapshots AWS cannot share, because the volume has an AWS managed key. */
export async function listUnshareablePvcs(
  { from, pace }: Route,
  volumes: readonly PersistentVolume[],
): Promise<string[]> {
  const found = await readEbsVolumes({ volumes }, from.ec2, pace.signal());
  const managedKeys = await filterManagedKeys(
    from,
    [...found.values()].map(({ shape }) => shape),
  );
  return volumes.flatMap((one) => {
    const { namespace, name } = one.spec.claimRef ?? {};
    return managedKeys.has(found.get(getEbsVolumeId(one) ?? '')?.shape.kmsKeyId ?? null) ? `${namespace}/${name}` : [];
  });
}

async function filterManagedKeys(
  site: Site,
  encrypted: readonly { readonly kmsKeyId: string | null }[],
): Promise<ReadonlySet<string | null>> {
  const managed = new Set<string>();
  for (const key of new Set(encrypted.flatMap(({ kmsKeyId }) => kmsKeyId ?? [])))
    if (await isAwsManaged(site, key)) managed.add(key);
  return managed;
}

/** If the key cannot be read, EC2 decides when the snapshot is shared. */
function isAwsManaged({ permissions }: Site, key: string): Promise<boolean> {
  return permissions.isAwsManagedKey(key).catch((error: unknown) => {
    if (error instanceof RekindleError && !error.retryable) return false;
    throw error;
  });
}

/** The copies of each source snapshot: completed before pending before failed, then oldest first. */
export async function listCopiesBySource(site: Site, to: Destination, backup: string) {
  const rank = ({ state, startedAt, snapshotId }: Ec2Snapshot) =>
    `${state === 'completed' ? 0 : state === 'pending' ? 1 : 2} ${startedAt} ${snapshotId}`;
  const copies = (await listCopiedSnapshots(site, to, backup))
    .filter(({ tags }) => site === to.site || tags[offsiteTags.destination] === to.settings.id)
    .sort((left, right) => rank(left).localeCompare(rank(right)));
  return groupBy(copies, ({ tags }) => tags[offsiteTags.source] ?? '');
}

/** Starts and watches copies until all have ended, or until the round is over. */
export async function copySnapshots(job: CopyJob, volumes: readonly SourceVolume[]): Promise<CopyProgress> {
  const { pace, from, to } = job;
  const deadline = pace.now() + roundMs;
  if ((pace.attempt?.() ?? 1) > 1) await pace.sleep(visibilityMs);
  const [staging, final] = [new CopyQueue(job, from), new CopyQueue(job, to.site)];
  let { sources } = await inspectSnapshots(job, volumes);
  for (let pauseMs = 500; ; pauseMs = Math.min(5_000, pauseMs * 1.5)) {
    const mayStart = pace.now() < deadline;
    const copied = await final.refresh(sources);
    const waiting = sources.filter(({ snapshot }) => snapshot.state === 'completed' && final.lacks(snapshot));
    const toStage = waiting.filter(({ needsStaging }) => needsStaging);
    const staged = await staging.refresh(toStage);
    if (mayStart) {
      const unstaged = toStage.filter(({ snapshot }) => staging.lacks(snapshot));
      await staging.start(unstaged.map((source) => ({ source, fromId: source.snapshot.snapshotId })));
      await final.start(
        waiting.flatMap((source) => {
          const { snapshotId } = source.snapshot;
          const fromId = source.needsStaging ? staged.completed.get(snapshotId) : snapshotId;
          return fromId === undefined ? [] : { source, fromId };
        }),
      );
    }
    const failures = [...staged.failures, ...copied.failures];
    const pending = sources.length - copied.completed.size - failures.length;
    const progress = {
      total: sources.length,
      pending,
      failed: failures.length,
      failures: failures.slice(0, maxFailures),
    };
    if (pending === 0 || !mayStart) return progress;
    pace.report(`${copied.completed.size} of ${sources.length} snapshots copied to ${to.site.region}`);
    await pace.sleep(pauseMs);
    if (sources.some(({ snapshot }) => snapshot.state === 'pending'))
      ({ sources } = await inspectSnapshots(job, volumes));
  }
}

/** The copies of one backup in one account and region: the destination, or the source for re-encryption. */
class CopyQueue {
  readonly #job: CopyJob;
  readonly #site: Site;
  readonly #isFinal: boolean;
  /** Source snapshots that have a copy, although EC2 may not list it yet. */
  readonly #started = new Set<string>();
  readonly #shared = new Set<string>();

  constructor(job: CopyJob, site: Site) {
    this.#job = job;
    this.#site = site;
    this.#isFinal = site === job.to.site;
  }

  lacks({ snapshotId }: Ec2Snapshot): boolean {
    return !this.#started.has(snapshotId);
  }

  /** Reads the state of the copies. Deletes duplicates, and the failed copies of earlier runs. */
  async refresh(sources: readonly SourceSnapshot[]) {
    const { to, backup, recoveryId } = this.#job;
    const completed = new Map<string, string>();
    const failures: string[] = [];
    if (sources.length === 0) return { completed, failures };
    const bySource = await listCopiesBySource(this.#site, to, backup);
    for (const { volume, snapshot } of sources) {
      const copies = bySource.get(snapshot.snapshotId) ?? [];
      const best = copies.find(({ state, tags }) => state !== 'error' || tags[offsiteTags.run] === recoveryId);
      for (const other of copies) if (other !== best) await this.#site.ec2.deleteSnapshot(other.snapshotId);
      if (best === undefined) continue;
      this.#started.add(snapshot.snapshotId);
      if (best.state === 'completed') completed.set(snapshot.snapshotId, best.snapshotId);
      else if (best.state !== 'pending') {
        const reason = await this.#site.getStateMessage(best.snapshotId);
        failures.push(`the copy of ${volume.namespace}/${volume.claim} is in state ${best.state}: ${reason}`);
      }
    }
    return { completed, failures };
  }

  /** Starts as many copies as the limit allows. */
  async start(wanted: readonly { readonly source: SourceSnapshot; readonly fromId: string }[]): Promise<void> {
    if (wanted.length === 0) return;
    const { from, to, receiver, pace } = this.#job;
    const filters = { status: ['pending'], 'tag-key': [offsiteTags.source] };
    const running = await this.#site.ec2.snapshots({ owner: 'self', filters }, pace.signal());
    const batch = wanted.slice(0, Math.max(0, maxConcurrentCopies - running.length));
    const snapshotIds = batch.map(({ fromId }) => fromId).filter((id) => !this.#shared.has(id));
    if (this.#isFinal && receiver !== null && snapshotIds.length > 0) {
      const { cluster } = to.settings;
      const input = { cluster, fromCluster: cluster, recoveryId: getShareHolder(to), snapshotIds };
      await shareSnapshots({ ...from, cluster }, { ...receiver, cluster }, input, pace);
      for (const id of snapshotIds) this.#shared.add(id);
    }
    for (const { source, fromId } of batch) {
      const copyId = await this.#site.copySnapshot({
        sourceRegion: from.region,
        sourceSnapshotId: fromId,
        kmsKeyId: this.#isFinal ? to.settings.kmsKeyId : to.settings.shareKmsKeyId,
        completionMinutes: to.settings.completionMinutes,
        description: describeCopy(source.snapshot.snapshotId),
        tags: buildTags(this.#job, source),
      });
      // Other copies in the account use the remaining slots.
      if (copyId === null) return;
      this.#started.add(source.snapshot.snapshotId);
    }
  }
}

function buildTags({ to, backup, recoveryId }: CopyJob, { volume, snapshot }: SourceSnapshot): Record<string, string> {
  const { cluster, policy, id } = to.settings;
  return {
    [offsiteTags.cluster]: cluster,
    [offsiteTags.policy]: policy,
    [offsiteTags.destination]: id,
    [offsiteTags.backup]: backup,
    [offsiteTags.run]: recoveryId,
    [offsiteTags.source]: snapshot.snapshotId,
    [offsiteTags.claim]: `${volume.namespace}/${volume.claim}`.slice(0, 256),
    [offsiteTags.takenAt]: snapshot.startedAt ?? '',
  };
}

/** The same for every run of a policy, so that a run revokes what a terminated one left. */
function getShareHolder({ settings: { cluster, policy, id } }: Destination): string {
  return `offsite-${createHash('sha256').update(`${cluster}/${policy}/${id}`).digest('hex').slice(0, 32)}`;
}

/**
 * Revokes the destination's access to the source's snapshots, and deletes the re-encrypted ones. With `keepsPending` it
 * does nothing while a copy is running, which would otherwise fail and start again from zero.
 */
export async function releaseSource({ from, to, receiver, pace }: Route, keepsPending = false): Promise<number> {
  if (receiver === null) return 0;
  const { cluster, policy, id, shareKmsKeyId } = to.settings;
  const isOwn = ({ tags }: Ec2Snapshot): boolean =>
    tags[offsiteTags.destination] === id && tags[offsiteTags.policy] === policy;
  const own = (shareKmsKeyId === null ? [] : await listCopiedSnapshots(from, to)).filter(isOwn);
  const watched = keepsPending ? [...own, ...(await listCopiedSnapshots(to.site, to)).filter(isOwn)] : [];
  if (watched.some(({ state }) => state === 'pending')) return 0;
  const { released } = await unshareSnapshots({ ...from, cluster }, null, getShareHolder(to), pace);
  await forEachLimited(own, callsAtOnce, ({ snapshotId }) => from.ec2.deleteSnapshot(snapshotId));
  return released;
}

/** A copy in the cluster's own account and region would be lost with the original. */
export function requireOffsite(from: Site, { site }: Destination): void {
  if (from.region !== site.region || from.accountId !== site.accountId) return;
  throw new RekindleError('invalid-input', `The destination is the cluster's own account and region (${from.region})`, {
    advice: 'Set another `region`, or a `roleArn` of another account, in the policy’s `copies`.',
  });
}
