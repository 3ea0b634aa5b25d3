/** Applies the rule for changed Secrets to the PVCs of a restore. */

import { createYielder } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import { listSecretSources, type PodSource } from '../../kubernetes/workloads/pod-sources.ts';
import { backupSummary } from '../../velero/api/translate.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SavedBackup } from '../archive/open-saved.ts';
import type { ChangedSecret } from '../core/changed-secret.ts';
import type { PlannedObject, SecretPlan, SurveyInput } from '../core/contract.ts';
import { type LiveKinds, resourceOf } from '../core/live-kinds.ts';
import { podSpecPaths, type SavedObject } from '../core/saved-objects.ts';
import { changingActions } from '../plan/namespaces.ts';
import { updatePlannedObject } from '../plan/plan-objects.ts';
import type { ClaimPlan } from '../volumes/plan-claims.ts';
import { findSecretChanges, type NamespaceSecrets, type RestoredPvc } from './find-changes.ts';
import { planSecrets } from './plan-secrets.ts';
import { withoutHelmRecords } from './secret-values.ts';

interface RestoreSources extends Pick<SavedBackup, 'backup' | 'content'> {
  /** The whole backup, because a selection may have a PVC without its Secret. */
  readonly saved: readonly SavedObject[];
  readonly planned: readonly PlannedObject[];
  readonly live: LiveKinds;
  readonly claims: ClaimPlan;
}

export async function planRestoredSecrets(
  deps: RestoreDependencies,
  input: SurveyInput,
  sources: RestoreSources,
): Promise<SecretPlan | null> {
  const savedByNamespace = groupBy(sources.saved, ({ namespace }) => namespace);
  const changed: ChangedSecret[] = [];
  for (const [from, planned] of groupBy(sources.planned, (one) => one.from)) {
    const contents =
      from && (await readNamespace(from, { ...sources, planned, saved: savedByNamespace.get(from) ?? [] }));
    if (contents) changed.push(...findSecretChanges(contents));
  }
  return planSecrets(deps, input, changed, sources);
}

/** The engines leave a reverted Secret alone, and the plan must not call it kept. Pure. */
export function markRevertedSecrets(
  planned: readonly PlannedObject[],
  plan: SecretPlan | null,
): readonly PlannedObject[] {
  if (plan?.revert === undefined) return planned;
  const reverted = new Set(
    plan.changed.flatMap(({ namespace, name, obstacle }) => (obstacle ? [] : `${namespace}/${name}`)),
  );
  return planned.map((one) =>
    one.resource === 'secrets' && reverted.has(`${one.namespace}/${one.name}`)
      ? updatePlannedObject(one, { action: 'leave', why: 'a separate step reverts it with the data' })
      : one,
  );
}

/** `sources` has only that namespace. Null if the rule cannot apply to it. */
async function readNamespace(from: string, sources: RestoreSources): Promise<NamespaceSecrets | null> {
  const { planned, saved, live } = sources;
  const namespace = planned[0]?.namespace ?? from;
  const restored = planned.flatMap((one) => describeData(one, sources) ?? []);
  if (restored.length === 0 || (await live.find('namespaces', null, namespace)) === null) return null;
  // `existing` has decided these, or they are unchanged.
  const settled = new Set(
    planned.flatMap(({ resource, action, name }) => (resource === 'secrets' && action !== 'keep' ? name : [])),
  );
  const existing = await live.list(kinds.secret, { namespace, labelSelector: withoutHelmRecords });
  const open = existing.filter(({ metadata }) => !settled.has(metadata.name));
  if (open.length === 0) return null;
  const savedSecrets = new Map(saved.filter(({ resource }) => resource === 'secrets').map((one) => [one.name, one]));
  return {
    namespace,
    from,
    restored,
    pvcs: (await live.list(kinds.claim, { namespace })).map(({ metadata }) => metadata.name),
    workloads: (await listWorkloads(namespace, sources)).filter((one) => listSecretSources(one).length > 0),
    secrets: open.map((one) => ({ live: one, saved: savedSecrets.get(one.metadata.name)?.object })),
  };
}

function describeData({ from, name, data }: PlannedObject, { claims, backup }: RestoreSources): RestoredPvc | null {
  if (data === undefined || ['existing', 'other', 'empty'].includes(data.source)) return null;
  const otherTime = claims.findOtherDataTime(`${from}/${name}`);
  const dataAt = Date.parse(otherTime ?? backupSummary(backup).startedAt ?? '');
  if (data.source === 'retained' || data.source === 'saved-volume') return { name, source: 'survivor', dataAt };
  return { name, source: otherTime === null ? 'backup' : 'other', dataAt };
}

/** As they are after the restore. */
async function listWorkloads(namespace: string, { planned, saved, live }: RestoreSources): Promise<PodSource[]> {
  const workloads = new Map<string, PodSource>();
  const pause = createYielder();
  for (const { resource, name, object } of saved.filter((one) => Object.hasOwn(podSpecPaths, one.resource))) {
    await pause();
    workloads.set(`${resource} ${name}`, object as PodSource);
  }
  const written = new Set(
    planned.flatMap(({ action, resource, name }) => (changingActions.has(action) ? `${resource} ${name}` : [])),
  );
  for (const kind of [kinds.statefulSet, kinds.deployment]) {
    for (const object of await live.list(kind, { namespace })) {
      const key = `${resourceOf(kind)} ${object.metadata.name}`;
      if (!written.has(key)) workloads.set(key, { ...object, kind: kind.kind } as PodSource);
    }
  }
  return [...workloads.values()];
}
