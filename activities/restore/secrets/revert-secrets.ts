import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { changedAnnotation } from '../../kubernetes/api/annotations.ts';
import { releasePatchedFields } from '../../kubernetes/api/field-managers.ts';
import { findObject } from '../../kubernetes/api/find-object.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { isPodHealthy } from '../../kubernetes/health/pods.ts';
import { listPodsOfController } from '../../kubernetes/nodes/node-workloads.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openSaved } from '../archive/open-saved.ts';
import type { ConfigReader } from '../core/contract.ts';
import { indexSavedObjects } from '../core/saved-objects.ts';
import { findConfigReaders } from '../plan/config-readers.ts';
import type { SavedSecretsInput, StaleReader } from './contract.ts';
import { toPlannedUpdate } from './plan-secrets.ts';

interface ComparedSecret {
  readonly path: string;
  readonly live: KubernetesObject | null;
  /** The saved values of the planned keys. */
  readonly data: Readonly<Record<string, unknown>>;
  readonly isReverted: boolean;
}

export async function revertSecrets(
  deps: RestoreDependencies,
  input: SavedSecretsInput,
): Promise<readonly StaleReader[]> {
  const port = deps.clusters.cluster(input.cluster);
  for (const { path, live, data, isReverted } of await compareSecrets(deps, input)) {
    if (live === null) throw new RekindleError('drifted', `Secret ${path} was deleted after planning`);
    const { resourceVersion = '' } = live.metadata;
    const patch = { data, metadata: { annotations: { [changedAnnotation]: input.recoveryId } } };
    const reverted = isReverted ? live : await port.patch(kinds.secret, live.metadata, patch, { resourceVersion });
    await releasePatchedFields(port, kinds.secret, reverted);
  }
  const readers = await findConfigReaders(port, input.secrets.map(toPlannedUpdate), deps.pace.signal());
  const stale = await Promise.all(readers.map((reader) => listRunningPods(port, reader, deps.pace)));
  return stale.filter(({ uids }) => uids.length > 0);
}

export async function findUnrevertedSecrets(
  deps: RestoreDependencies,
  input: SavedSecretsInput,
): Promise<readonly string[]> {
  return (await compareSecrets(deps, input)).flatMap(({ path, isReverted }) => (isReverted ? [] : path));
}

async function compareSecrets(deps: RestoreDependencies, input: SavedSecretsInput): Promise<ComparedSecret[]> {
  const port = deps.clusters.cluster(input.cluster);
  const savedOf = indexSavedObjects((await openSaved(deps, input)).objects, {});
  const compared: ComparedSecret[] = [];
  for (const { namespace, from, name, keys } of input.secrets) {
    const saved = fieldsOf(savedOf({ resource: 'secrets', from, name })?.object.data);
    if (!keys.every((key) => Object.hasOwn(saved, key)))
      throw new RekindleError('backup-unreadable', `backup ${input.backup} lacks a key of Secret ${from}/${name}`);
    const live = await findObject(port, kinds.secret, { namespace, name }, deps.pace.signal());
    compared.push({
      path: `${namespace}/${name}`,
      live,
      data: Object.fromEntries(keys.map((key) => [key, saved[key]])),
      isReverted: keys.every((key) => fieldsOf(live?.data)[key] === saved[key]),
    });
  }
  return compared;
}

async function listRunningPods(
  port: KubernetesPort,
  reader: ConfigReader,
  pace: ActivityRuntime,
): Promise<StaleReader> {
  const all = await listPodsOfController(port, reader, pace.signal());
  const pods = all.filter(({ metadata }) => !metadata.deletionTimestamp);
  // The pods that this recovery has stopped must be back before another one goes.
  const minHealthy = all.length - pods.filter((pod) => !isPodHealthy(pod, pace.now())).length;
  return { reader, uids: pods.flatMap(({ metadata }) => metadata.uid ?? []), minHealthy };
}
