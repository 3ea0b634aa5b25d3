/** A ConfigMap in the target's Velero namespace records what a restore held back, so that a later promotion can name the command that restores it. */

import { z } from 'zod';
import { checkFormat, formats, isUnsupportedFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { plural } from '../../../lib/text.ts';
import { recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { PlannedObject } from '../core/contract.ts';
import { LiveKinds } from '../core/live-kinds.ts';
import { readList } from '../core/stored-list.ts';
import type { ListHeldBackInput, PendingRestore, RecordHeldBackInput } from './contract.ts';

const sourceLabel = 'rekindle.io/held-back-from';
/** Keeps the ConfigMap under its limit of 1 MiB. */
const maxObjects = 1_500;
const maxSamples = 20;

const recordSchema = z.object({
  input: z.record(z.string(), z.unknown()),
  count: z.number(),
  objects: z.array(z.object({ resource: z.string(), namespace: z.string().nullable(), name: z.string() })),
});

export async function recordHeldBack(
  { clusters, regions, pace }: RestoreDependencies,
  { cluster, veleroNamespace, fromCluster, lists, list, restoreInput, ...holder }: RecordHeldBackInput,
): Promise<string> {
  const held = await readList<PlannedObject>(regions, lists.region, list, pace.signal(), (one) => !!one.heldBack);
  const objects = held.slice(0, maxObjects).map(({ resource, namespace, name }) => ({ resource, namespace, name }));
  const name = `rekindle-held-back-${holder.recoveryId}`;
  try {
    await clusters.cluster(cluster).create<KubernetesObject>(kinds.configMap, {
      metadata: {
        ...{ namespace: veleroNamespace, name },
        ...{ labels: { [sourceLabel]: fromCluster }, annotations: recoveryAnnotations(holder) },
      },
      data: {
        record: JSON.stringify({
          version: formats['held-back'].current,
          input: restoreInput,
          count: held.length,
          objects,
        }),
      },
    });
  } catch (error) {
    if (!(error instanceof RekindleError && error.code === 'already-exists')) throw error;
  }
  return `recorded ${plural(held.length, 'object')} in ConfigMap ${veleroNamespace}/${name}`;
}

/** Records with objects that the cluster still lacks. Objects of a namespace that was deleted since do not count. */
export async function listHeldBack(
  cluster: KubernetesPort,
  { veleroNamespace, fromCluster, namespaces }: ListHeldBackInput,
  signal: AbortSignal,
): Promise<PendingRestore[]> {
  const selection = { namespace: veleroNamespace, labelSelector: `${sourceLabel}=${fromCluster}` };
  const records = await cluster.list(kinds.configMap, selection, signal);
  if (records.length === 0) return [];
  const live = await LiveKinds.of(cluster, signal);
  const pending: PendingRestore[] = [];
  for (const configMap of records) {
    const record = `${veleroNamespace}/${configMap.metadata.name}`;
    const { input, count, objects } = parseRecord(configMap, record);
    const missing: string[] = [];
    for (const { resource, namespace, name } of objects) {
      if (namespaces !== null && !namespaces.includes(namespace ?? '')) continue;
      if (namespace !== null && (await live.find('namespaces', null, namespace)) === null) continue;
      if ((await live.find(resource, namespace, name)) === null)
        missing.push(`${resource} ${namespace === null ? name : `${namespace}/${name}`}`);
    }
    const unchecked = count - objects.length;
    if (missing.length + unchecked > 0)
      pending.push({ record, input, count: missing.length + unchecked, samples: missing.slice(0, maxSamples) });
  }
  return pending;
}

function parseRecord({ data }: KubernetesObject, name: string): z.infer<typeof recordSchema> {
  try {
    const record: unknown = JSON.parse((data as { record: string }).record);
    checkFormat('held-back', `ConfigMap ${name}`, record);
    return recordSchema.parse(record);
  } catch (error) {
    if (isUnsupportedFormat(error)) throw error;
    throw new RekindleError(
      'invalid-input',
      `ConfigMap ${name} is not a valid record of held-back objects. Delete it, and find the objects in the plan of the restore`,
    );
  }
}
