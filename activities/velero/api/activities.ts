import { randomUUID } from 'node:crypto';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { getRecoveryId, recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import type { Kind } from '../../kubernetes/api/kinds.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { Workload } from '../../kubernetes/api/objects.ts';
import type { KubernetesClusters, KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { eagerIntervals, poll } from '../../runtime/polling.ts';
import { confirmApproved } from './approved-content.ts';
import type { CreateRunInput, VeleroActivities, VeleroHealth } from './contract.ts';
import type { SignedFiles } from './download.ts';
import { explainMissingVelero } from './download.ts';
import type { BackupObject, ServerStatusObject, StorageLocationObject } from './objects.ts';
import { veleroKinds } from './objects.ts';
import { backupSummary, locationSummary } from './translate.ts';

export type { VeleroActivities } from './contract.ts';

export interface VeleroDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly files: SignedFiles;
  /** Creates no ServerStatusRequest. */
  readonly isReadOnly?: boolean;
  readonly pace?: ActivityRuntime;
}

export function createVeleroActivities({
  clusters,
  files,
  isReadOnly = false,
  pace = activityRuntime,
}: VeleroDependencies): VeleroActivities {
  async function find<T extends KubernetesObject>(kind: Kind, input: { cluster: string } & Named): Promise<T> {
    const ref = { namespace: input.veleroNamespace, name: input.name };
    const found = await clusters.cluster(input.cluster).read<T>(kind, ref, pace.signal());
    if (found !== null) return found;
    throw new RekindleError('not-found', `${kind.kind} ${input.name} was not found in cluster ${input.cluster}`);
  }

  async function create(kind: Kind, input: CreateRunInput, confirm: () => Promise<void> = async () => {}) {
    const cluster = clusters.cluster(input.cluster);
    const ref = { namespace: input.veleroNamespace, name: input.name };
    const before = await cluster.read(kind, ref, pace.signal());
    if (before === null) {
      await confirm();
      const metadata = {
        ...ref,
        ...(input.labels && { labels: input.labels }),
        annotations: recoveryAnnotations(input),
      };
      const made = await cluster.create<KubernetesObject>(kind, { metadata, spec: input.spec });
      return { uid: made.metadata.uid ?? '', alreadyThere: false };
    }
    if (getRecoveryId(before) === input.recoveryId) return { uid: before.metadata.uid ?? '', alreadyThere: true };
    throw new RekindleError(
      'already-exists',
      `${kind.kind} ${input.name} already exists and was not created by this recovery`,
    );
  }

  return {
    /**
     * Checks that the server processes a ServerStatusRequest, and lists the storage locations.
     * Safe to retry: the request is deleted afterwards, or by Velero if the worker dies.
     */
    async readVeleroHealth(input) {
      const cluster = clusters.cluster(input.cluster);
      const { veleroNamespace: namespace } = input;
      if (isReadOnly) return inferHealth(cluster, namespace, pace);
      const ref = { namespace, name: `rekindle-${randomUUID()}` };
      const metadata = { ...ref, annotations: recoveryAnnotations(input) };
      try {
        await cluster.create<KubernetesObject>(veleroKinds.serverStatusRequest, { metadata, spec: {} });
      } catch (error) {
        const none = { server: null, locations: [] };
        const absent = await explainMissingVelero(cluster, namespace, error, pace.signal());
        if (absent !== null) return { absent, ...none };
        if (!(error instanceof RekindleError && error.code === 'not-found')) throw error;
        return { absent: describeMissingInstallation(error, namespace), ...none };
      }
      let server = null;
      try {
        server = await poll(
          pace,
          input.limitSeconds,
          'velero-request',
          async () => {
            const seen = await cluster.read<ServerStatusObject>(veleroKinds.serverStatusRequest, ref, pace.signal());
            if (seen?.status?.phase !== 'Processed')
              return { missing: `Velero in namespace ${namespace} has not processed the ServerStatusRequest yet` };
            const plugins = (seen.status.plugins ?? []).map(({ kind, name }) => `${kind} ${name}`);
            return { done: { version: seen.status.serverVersion ?? '', plugins: [...new Set(plugins)].sort() } };
          },
          pace.now(),
          eagerIntervals,
        );
      } catch (error) {
        if (!(error instanceof RekindleError && error.code === 'velero-silent')) throw error;
      } finally {
        await cluster.remove(veleroKinds.serverStatusRequest, ref).catch(() => false);
      }
      const found = await cluster.list<StorageLocationObject>(
        veleroKinds.storageLocation,
        { namespace },
        pace.signal(),
      );
      return { server, locations: found.map((location) => locationSummary(location, pace.now())) };
    },

    /**
     * Safe to retry: reuses this recovery's Backup.
     * @throws RekindleError `already-exists` if another client created one of that name
     */
    createBackup: (input) => create(veleroKinds.backup, input),

    /**
     * Safe to retry: reads only.
     * @throws RekindleError `not-yet` on timeout, `not-found` if the Backup was deleted
     */
    waitBackup: (input) =>
      poll(pace, input.limitSeconds, 'velero-backup', async () => {
        const backup = await find<BackupObject>(veleroKinds.backup, input);
        const seen = backupSummary(backup);
        if (seen.standing === 'ended') return { done: seen };
        const { itemsBackedUp = 0, totalItems } = backup.status?.progress ?? {};
        const progress = `${itemsBackedUp} of ${totalItems ?? '?'} items`;
        return { missing: `Backup ${input.name}: ${seen.phase || 'not started'}, ${progress}` };
      }),

    /**
     * Safe to retry: reuses this recovery's Restore.
     * @throws RekindleError `already-exists` if another client created one of that name, `artefact-changed` if the
     * content is not the approved one
     */
    createRestore: (input) => {
      const sources = { cluster: clusters.cluster(input.cluster), files, pace };
      return create(veleroKinds.restore, input, () => confirmApproved(sources, input));
    },
  };
}

/** A 404 for a kind that is not served has no reason. A 404 for a missing namespace has one. */
function describeMissingInstallation({ details }: RekindleError, namespace: string): string {
  const { kind, apiVersion } = veleroKinds.serverStatusRequest;
  return details.reason === 'NotFound'
    ? `namespace ${namespace} does not exist`
    : `the CRD for ${kind} (${apiVersion}) is not installed`;
}

interface Named {
  readonly veleroNamespace: string;
  readonly name: string;
}

/** A recent validation of a storage location shows that the server runs and has that location's plugin. */
async function inferHealth(cluster: KubernetesPort, namespace: string, pace: ActivityRuntime): Promise<VeleroHealth> {
  const found = await cluster.list<StorageLocationObject>(veleroKinds.storageLocation, { namespace }, pace.signal());
  const locations = found.map((location) => locationSummary(location, pace.now()));
  if (found.length === 0)
    return { absent: `namespace ${namespace} has no BackupStorageLocation`, server: null, locations };
  const deployment = await cluster.read<Workload>(kinds.deployment, { namespace, name: 'velero' }, pace.signal());
  const version = /:(v[\d.]+)/.exec(JSON.stringify(deployment?.spec.template?.spec?.containers ?? []))?.[1] ?? '';
  const plugins = locations.map(
    ({ provider }) => `ObjectStore ${provider.includes('/') ? '' : 'velero.io/'}${provider}`,
  );
  return { server: { version, plugins }, locations };
}
