import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { getRecoveryId } from '../api/annotations.ts';
import { type Kind, kinds, type ObjectRef } from '../api/kinds.ts';
import type { KubernetesClusters, KubernetesObject, KubernetesPort } from '../api/port.ts';
import type { SnapshotActivities, SnapshotWaitResult, WaitSnapshotInput } from './contract.ts';
import {
  importedName,
  importedPair,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
} from './objects.ts';
import { claimSnapshots, classFor, objectOf } from './translate.ts';

export type { SnapshotActivities } from './contract.ts';

import { newestOfEach } from '../../../lib/newest-of-each.ts';
import type { CsiSnapshotSummaries, CsiSnapshotSummary, SnapshotContent, SnapshotObject } from './contract.ts';
import { boundTogether, readSnapshots } from './translate.ts';

export interface SnapshotDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly pace?: ActivityRuntime;
  /**
   * How long a snapshot controller error must persist to count as final, since the controller retries. Default: 20 s.
   */
  readonly errorPatienceMs?: number;
}

const pauses = { firstMs: 250, longestMs: 3_000, perLook: 1 } as const;

export function createSnapshotActivities({
  clusters,
  pace = activityRuntime,
  errorPatienceMs = 20_000,
}: SnapshotDependencies): SnapshotActivities {
  return {
    /** Safe to retry: reads only. */
    async listClusterSnapshots(input) {
      const cluster = clusters.cluster(input.cluster);
      if (!(await cluster.serves(kinds.volumeSnapshotContent, pace.signal())))
        return { supported: false, snapshots: [] };
      const [contents, snapshots] = await Promise.all([
        cluster.list<VolumeSnapshotContent>(kinds.volumeSnapshotContent, {}, pace.signal()),
        cluster.list<VolumeSnapshot>(kinds.volumeSnapshot, { namespace: input.claim.namespace }, pace.signal()),
      ]);
      return { supported: true, ...claimSnapshots(contents, snapshots, input) };
    },

    /** Safe to retry: reads only. */
    async surveyClusterSnapshots(input) {
      const cluster = clusters.cluster(input.cluster);
      if (!(await cluster.serves(kinds.volumeSnapshotContent, pace.signal()))) {
        return { snapshots: [], omitted: 0, skipped: [] };
      }
      const [contents, snapshots] = await Promise.all([
        cluster.list<VolumeSnapshotContent>(kinds.volumeSnapshotContent, {}, pace.signal()),
        cluster.list<VolumeSnapshot>(kinds.volumeSnapshot, {}, pace.signal()),
      ]);
      return summarizeClusterSnapshots(contents, snapshots, input.keep);
    },

    /**
     * Safe to retry: the names are deterministic, and this recovery's existing objects are reused.
     * @throws RekindleError `already-exists` if another object has the name
     */
    async importClusterSnapshot(input) {
      const cluster = clusters.cluster(input.cluster);
      const classes = input.snapshotClass
        ? []
        : await cluster.list<VolumeSnapshotClass>(kinds.volumeSnapshotClass, {}, pace.signal());
      const pair = importedPair(input, input.snapshotClass ?? classFor(input.driver, classes));
      const content = await ensure(cluster, kinds.volumeSnapshotContent, pair.content, input.recoveryId);
      if (content.object.spec.source.snapshotHandle !== input.snapshotHandle) {
        const { snapshotHandle } = content.object.spec.source;
        throw new RekindleError(
          'already-exists',
          `VolumeSnapshotContent ${content.object.metadata.name} already references snapshot ${snapshotHandle}`,
        );
      }
      const snapshot = await ensure(cluster, kinds.volumeSnapshot, pair.snapshot, input.recoveryId);
      return {
        contentName: content.object.metadata.name,
        snapshotName: snapshot.object.metadata.name,
        namespace: input.namespace,
        alreadyThere: !content.made && !snapshot.made,
      };
    },

    /** Safe to retry: reads only. @throws RekindleError `not-yet` on timeout */
    waitClusterSnapshotReady: (input) => waitForSnapshot(clusters.cluster(input.cluster), input, pace, errorPatienceMs),

    /**
     * Safe to retry: deletes only objects with this recovery's annotation, by uid. Resets the content to `Retain`
     * first, so that the storage snapshot always survives.
     */
    async removeImportedSnapshot(input) {
      const cluster = clusters.cluster(input.cluster);
      const name = importedName(input.recoveryId, { namespace: input.namespace, name: input.claim });
      const refs: readonly (readonly [Kind, ObjectRef])[] = [
        [kinds.volumeSnapshotContent, { name }],
        [kinds.volumeSnapshot, { name, namespace: input.namespace }],
      ];
      const found = await Promise.all(refs.map(([kind, ref]) => findOwnObject(cluster, kind, ref, input.recoveryId)));
      const content = found[0] as VolumeSnapshotContent | null | undefined;
      if (content && content.spec.deletionPolicy !== 'Retain') {
        const body = { spec: { deletionPolicy: 'Retain' } };
        await cluster.patch(kinds.volumeSnapshotContent, { name }, body, uidOf(content));
      }
      const removed: string[] = [];
      const alreadyGone: string[] = [];
      // Delete the VolumeSnapshot first: its content waits for it.
      for (const index of [1, 0]) {
        const [kind, ref] = refs[index] ?? [];
        const object = found[index];
        if (kind === undefined || ref === undefined) continue;
        const label = `${kind.kind} ${ref.namespace === undefined ? name : `${ref.namespace}/${name}`}`;
        const accepted = object ? await cluster.remove(kind, ref, uidOf(object)) : false;
        (accepted ? removed : alreadyGone).push(label);
      }
      return { removed, alreadyGone };
    },
  };
}

async function ensure<T extends KubernetesObject>(
  cluster: KubernetesPort,
  kind: Kind,
  wanted: T,
  recoveryId: string,
): Promise<{ readonly object: T; readonly made: boolean }> {
  const ref = refOf(wanted);
  const before = await findOwnObject<T>(cluster, kind, ref, recoveryId);
  if (before !== null) return { object: before, made: false };
  try {
    return { object: await cluster.create<T>(kind, wanted), made: true };
  } catch (error) {
    // An earlier attempt created it, and its reply was lost.
    const raced = error instanceof RekindleError && error.code === 'already-exists';
    const after = raced ? await findOwnObject<T>(cluster, kind, ref, recoveryId) : null;
    if (after === null) throw error;
    return { object: after, made: false };
  }
}

async function findOwnObject<T extends KubernetesObject>(
  cluster: KubernetesPort,
  kind: Kind,
  ref: ObjectRef,
  recoveryId: string,
): Promise<T | null> {
  const object = await cluster.read<T>(kind, ref);
  if (object === null) return null;
  const owner = getRecoveryId(object);
  if (owner === recoveryId) return object;
  throw new RekindleError('already-exists', `${kind.kind} ${ref.name} exists and was not created by this recovery`, {
    details: { name: ref.name, madeBy: owner },
  });
}

async function waitForSnapshot(
  cluster: KubernetesPort,
  input: WaitSnapshotInput,
  pace: ActivityRuntime,
  errorPatienceMs: number,
): Promise<SnapshotWaitResult> {
  const ref = { namespace: input.namespace, name: input.snapshotName };
  const label = `VolumeSnapshot ${input.namespace}/${input.snapshotName}`;
  let error: ControllerError | null = null;
  return poll<SnapshotWaitResult>(
    pace,
    input.limitSeconds,
    'csi-snapshot',
    async () => {
      const snapshot = await cluster.read<VolumeSnapshot>(kinds.volumeSnapshot, ref, pace.signal());
      if (snapshot === null) return { done: { outcome: 'failed', message: `${label} was deleted` } };
      const object = objectOf(snapshot);
      if (object.readyToUse) return { done: { outcome: 'ready', object } };
      const now = pace.now();
      error = trackControllerError(error, object.error, now);
      if (error !== null && now - error.since >= errorPatienceMs) {
        return { done: { outcome: 'failed', message: error.message } };
      }
      return { missing: `${label} is not ready to use${error === null ? '' : `: ${error.message}`}` };
    },
    pace.now(),
    pauses,
  );
}

interface ControllerError {
  readonly message: string;
  readonly since: number;
}

/** The controller's current error, and when it first appeared. */
function trackControllerError(
  before: ControllerError | null,
  message: string | null,
  now: number,
): ControllerError | null {
  if (message === null) return null;
  return before?.message === message ? before : { message, since: now };
}

function refOf(object: KubernetesObject): ObjectRef {
  const { name, namespace } = object.metadata;
  return { name, namespace };
}

function uidOf(object: KubernetesObject): { readonly uid?: string } {
  return object.metadata.uid === undefined ? {} : { uid: object.metadata.uid };
}

const maxPerPvc = 5;

/**
 * All snapshots in the cluster: each content with its VolumeSnapshot, and VolumeSnapshots without content. Omits those
 * that a recovery imported, which duplicate known snapshots.
 */
function summarizeClusterSnapshots(
  contents: readonly VolumeSnapshotContent[],
  snapshots: readonly VolumeSnapshot[],
  keep: number = maxPerPvc,
): CsiSnapshotSummaries {
  const read = readSnapshots(contents, snapshots);
  const own = read.contents.filter(({ madeByRecovery }) => madeByRecovery === null);
  const behind = new Map(own.map((content) => [content.name, content]));
  const bound = new Set<SnapshotContent>();
  const held = read.objects
    .filter(({ madeByRecovery }) => madeByRecovery === null)
    .map((object) => {
      const content = behind.get(object.contentName ?? '');
      if (content === undefined || !boundTogether(content, object)) return toSnapshotSummary(null, object);
      bound.add(content);
      return toSnapshotSummary(content, object);
    });
  const alone = own.filter((content) => !bound.has(content)).map((content) => toSnapshotSummary(content, null));
  const { kept, omitted } = newestOfEach([...held, ...alone], {
    groupOf: ({ claim, volumeHandle, name }) =>
      claim === null ? (volumeHandle ?? name) : `${claim.namespace}/${claim.name}`,
    takenAt: ({ createdAt }) => createdAt,
    isGood: ({ readyToUse }) => readyToUse,
    most: keep,
  });
  return { snapshots: kept, omitted, skipped: read.skipped };
}

function toSnapshotSummary(content: SnapshotContent | null, object: SnapshotObject | null): CsiSnapshotSummary {
  const claim = object?.claim ?? null;
  return {
    name: object === null ? (content?.name ?? '') : `${object.namespace}/${object.name}`,
    claim: object === null || claim === null ? null : { namespace: object.namespace, name: claim },
    driver: content?.driver ?? null,
    handle: content?.snapshotHandle ?? null,
    volumeHandle: content?.volumeHandle ?? null,
    readyToUse: content?.readyToUse ?? false,
    createdAt: content?.createdAt ?? object?.createdAt ?? null,
    restoreSizeBytes: content?.restoreSizeBytes ?? object?.restoreSizeBytes ?? null,
    error: content?.error ?? object?.error ?? null,
  };
}
