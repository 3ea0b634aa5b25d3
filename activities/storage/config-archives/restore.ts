import { createHash } from 'node:crypto';
import pLimit from 'p-limit';

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { differences } from '../../kubernetes/api/compare-objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { type ConfigObject, configObject } from './clean-yaml.ts';
import { type ConfigurationKind, configurationKinds, isConfiguration } from './collect.ts';
import type { ConfigRestoreInput, ConfigRestorePlan } from './contract.ts';
import type { ConfigDependencies } from './port.ts';
import { openArchive } from './stored-archives.ts';

interface Line {
  readonly outcome: 'create' | 'change' | 'same' | 'refused';
  readonly text: string;
}

const concurrency = 8;
const maxSamples = 50;
const maxRefused = 20;
/** Errors that affect only one object. Any other error fails the restore. */
const refusals: readonly string[] = ['rejected-by-api', 'not-found', 'forbidden', 'admission-refused'];

/**
 * Applies the archive by server-side apply, with a dry run of each object first. With `rehearse`, only the dry runs.
 */
export async function restoreConfig(
  deps: ConfigDependencies,
  input: ConfigRestoreInput,
  { rehearse }: { readonly rehearse: boolean },
): Promise<ConfigRestorePlan> {
  const { objects, ...archive } = await openArchive(deps, input, input.archive, input.approved);
  const cluster = deps.clusters.cluster(input.cluster);
  const meant = objects.filter(({ object }) => input.kinds === null || input.kinds.includes(object.kind ?? ''));
  const limited = pLimit(concurrency);
  const lines = await Promise.all(
    meant.map((one) => limited(() => applyOne(cluster, one, rehearse, deps.pace.signal()))),
  );
  const counts = { create: 0, change: 0, same: 0, refused: 0 };
  for (const { outcome } of lines) counts[outcome] += 1;
  const changed = lines.filter(({ outcome }) => outcome === 'create' || outcome === 'change');
  const absentKinds = (input.kinds ?? []).filter((kind) => !meant.some(({ object }) => object.kind === kind));
  return {
    counts,
    ...(absentKinds.length > 0 && { absentKinds }),
    samples: changed.slice(0, maxSamples).map(({ text }) => text),
    refused: lines
      .filter(({ outcome }) => outcome === 'refused')
      .slice(0, maxRefused)
      .map(({ text }) => text),
    sha256: createHash('sha256')
      .update(changed.map(({ text }) => text).join('\n'))
      .digest('hex'),
    content: archive.sha256,
    authenticity: archive.authenticity,
  };
}

async function applyOne(
  cluster: KubernetesPort,
  { id, object }: ConfigObject,
  rehearse: boolean,
  signal: AbortSignal,
): Promise<Line> {
  const entry = entryOf(object.apiVersion, object.kind);
  if (entry === null || (entry.namespace === null && !(await cluster.serves(entry.kind, signal))))
    return { outcome: 'refused', text: `${id}: the cluster does not serve its kind` };
  const { kind } = entry;
  // A genuine archive has these kinds in one namespace only, so any others were planted.
  if (entry.namespace !== null && object.metadata.namespace !== entry.namespace)
    return { outcome: 'refused', text: `${id}: ${kind.kind}s are restored only in ${entry.namespace}` };
  if (!isConfiguration(object))
    return { outcome: 'refused', text: `${id}: tokens and leader-election locks are never restored` };
  const there = await cluster.read(kind, object.metadata, signal);
  try {
    const wanted = await cluster.apply(kind, object, { rehearse: true });
    const differs = there === null ? [] : differences(configObject(there).object, configObject(wanted).object, 5);
    if (there !== null && differs.length === 0) return { outcome: 'same', text: id };
    if (!rehearse) await cluster.apply(kind, object);
    return there === null
      ? { outcome: 'create', text: id }
      : { outcome: 'change', text: `${id} (${differs.join(', ')})` };
  } catch (error) {
    if (!(error instanceof RekindleError) || !refusals.includes(error.code)) throw error;
    const why =
      {
        'not-found': 'its namespace does not exist',
        forbidden: 'the worker has no permission to write it',
        'admission-refused': 'an admission policy, webhook or quota rejected it',
      }[error.code as string] ?? 'the API server rejected it; a field may be immutable';
    return { outcome: 'refused', text: `${id}: ${why}` };
  }
}

function entryOf(apiVersion: string | undefined, name: string | undefined): ConfigurationKind | null {
  return configurationKinds.find(({ kind }) => kind.apiVersion === apiVersion && kind.kind === name) ?? null;
}
