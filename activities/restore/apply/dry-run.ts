/**
 * Implements `validate: server`. Dry-runs each creation, so that policy and schema rejections appear before the first
 * change.
 */
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { isLoginFailure } from '../../kubernetes/client/credentials.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { DryRunFindings, PlannedObject } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import { indexSavedObjects, nameOf, type SavedObject } from '../core/saved-objects.ts';
import { type PrepareContext, prepareObject } from '../transform/prepare-object.ts';
import { classifyCreateError, isServerUnreachable, withoutNodePorts } from './create-errors.ts';
import { AdaptiveWritePool } from './write-pool.ts';

const maxNamed = 10;

export interface DryRunSources {
  readonly cluster: Pick<KubernetesPort, 'dryRun'>;
  readonly live: LiveKinds;
  readonly pace: ActivityRuntime;
  readonly saved: readonly SavedObject[];
  readonly context: PrepareContext;
}

type DryRunResult = 'accepted' | { readonly refused: string } | { readonly untried: string };

/**
 * An object counts as accepted only if the API server accepted it. Updates were dry-run during planning.
 * @throws RekindleError if the API server is unreachable
 */
export async function dryRunCreations(
  planned: readonly PlannedObject[],
  sources: DryRunSources,
): Promise<DryRunFindings> {
  const wanted = planned.filter(({ action }) => action === 'create' || action === 'recreate');
  const absent = new Set(wanted.flatMap(({ resource, name }) => (resource === 'namespaces' ? name : [])));
  const savedOf = indexSavedObjects(sources.saved, sources.context.mapping);
  const lanes = new AdaptiveWritePool(sources.pace);
  const refusals: string[] = [];
  const untried = new Map<string, number>();
  let accepted = 0;
  await lanes.all(wanted, async (one) => {
    const saved = savedOf(one);
    const why = explainUntried(one, absent);
    const trial = why === null ? await tryCreation(saved, lanes, sources) : { untried: why };
    if (trial === 'accepted') accepted += 1;
    else if ('refused' in trial) refusals.push(`${nameOf(one)}: ${trial.refused}`);
    else untried.set(trial.untried, (untried.get(trial.untried) ?? 0) + 1);
  });
  // Responses arrive in any order, and the plan hash must be stable.
  return {
    accepted,
    refused: refusals.length,
    refusals: refusals.sort().slice(0, maxNamed),
    untried: [...untried].map(([why, count]) => `${count} ${why}`).sort(),
  };
}

function explainUntried({ engine, namespace }: PlannedObject, absent: ReadonlySet<string>): string | null {
  if (engine !== 'direct') return 'restored by Velero';
  return namespace !== null && absent.has(namespace) ? 'in a namespace that does not exist yet' : null;
}

async function tryCreation(
  saved: SavedObject | undefined,
  lanes: AdaptiveWritePool,
  { cluster, live, context }: DryRunSources,
): Promise<DryRunResult> {
  if (saved === undefined) return { refused: 'it is not in the backup' };
  const served = live.kind(saved.resource);
  if (served === null) return { untried: 'whose CRD does not exist yet' };
  if (saved.resource === 'persistentvolumes')
    return { untried: 'of kind PersistentVolume, whose volume may not exist yet' };
  const prepared = prepareObject(saved, context);
  if (prepared.kind === 'refuse') return { refused: prepared.why };
  if (prepared.kind === 'skip') return { untried: 'skipped by the restore' };
  // A Service gets new node ports if its own are taken.
  const object = saved.resource === 'services' ? withoutNodePorts(prepared.object) : prepared.object;
  const kind = { ...served, apiVersion: object.apiVersion ?? served.apiVersion };
  try {
    await lanes.call(() => cluster.dryRun({ verb: 'create', kind, object }));
    return 'accepted';
  } catch (error) {
    if (!(error instanceof RekindleError) || isServerUnreachable(error) || isLoginFailure(error)) throw error;
    return classifyDryRunError(error, saved.resource);
  }
}

function classifyDryRunError(error: RekindleError, resource: string): DryRunResult {
  const { next } = classifyCreateError(error, 0);
  // The API server checks for a name conflict last, after admission and validation.
  if (next === 'look') return 'accepted';
  if (next === 'repeat' || /no PriorityClass with name|RuntimeClass \S+ not found/.test(error.message))
    return { untried: 'depending on a missing webhook, ServiceAccount or class' };
  // The error message may quote the Secret.
  return { refused: resource === 'secrets' ? error.code : error.message };
}
