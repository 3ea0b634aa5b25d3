/** Restores Jobs that had succeeded as completed, so that pods which wait for them start and nothing runs twice. Velero skips such Jobs. */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf, ownValue } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { getRecoveryId, recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import { findObject } from '../../kubernetes/api/find-object.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import { controllerOf } from '../../kubernetes/api/objects.ts';
import { findMissingPermissions } from '../../kubernetes/api/permissions.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { listAwaitedJobs } from '../../kubernetes/health/pod-needs.ts';
import { workloadKinds } from '../../kubernetes/health/workloads.ts';
import { getPodTemplate, type PodSource } from '../../kubernetes/workloads/pod-sources.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openSaved } from '../archive/open-saved.ts';
import type { CompletedJob, PlannedObject, RestoreSurvey } from '../core/contract.ts';
import { indexSavedObjects, nameOf, type SavedObject } from '../core/saved-objects.ts';
import { resetSavedObject } from '../transform/prepare-object.ts';
import type { RestoreCompletedJobsInput } from './contract.ts';

const resource = 'jobs.batch';
const maxJobs = 100;

export interface JobSources {
  readonly cluster: KubernetesPort;
  readonly planned: readonly PlannedObject[];
  readonly savedOf: (planned: Pick<PlannedObject, 'resource' | 'from' | 'name'>) => SavedObject | undefined;
  /** `includeFinished` names Jobs. */
  readonly includesJobs: boolean;
  readonly signal: AbortSignal;
}

/** The succeeded Jobs that the cluster lacks, and that a pod waits for or the operator has asked for. */
export async function planCompletedJobs(
  sources: JobSources,
): Promise<Pick<RestoreSurvey, 'completedJobs' | 'awaitedJobs'>> {
  const { cluster, planned, savedOf, includesJobs, signal } = sources;
  const wanted = new Map<string, CompletedJob>();
  const awaitedJobs: string[] = [];
  for (const one of planned) {
    const { namespace, from, name } = one;
    if (namespace === null || from === null || !Object.hasOwn(workloadKinds, one.resource)) continue;
    const key = `${namespace}/${name}`;
    if (one.resource === resource && includesJobs && !wanted.has(key)) wanted.set(key, { from, namespace, name });
    const object = one.action === 'leave' ? undefined : savedOf(one)?.object;
    for (const job of object?.spec ? listAwaitedJobs(getPodTemplate(object as PodSource).spec) : [])
      wanted.set(`${namespace}/${job}`, { from, namespace, name: job, awaitedBy: nameOf(one) });
  }
  const restored = new Set(
    planned.flatMap((one) =>
      one.resource === resource && one.action !== 'leave' ? `${one.namespace}/${one.name}` : [],
    ),
  );
  const jobs: CompletedJob[] = [];
  for (const [key, job] of wanted) {
    const saved = savedOf({ resource, from: job.from, name: job.name })?.object;
    const isRestorable = saved !== undefined && isComplete(saved) && controllerOf(saved) === undefined;
    if (jobs.length === maxJobs || restored.has(key) || (!isRestorable && job.awaitedBy === undefined)) continue;
    if ((await findObject(cluster, kinds.job, job, signal)) !== null) continue;
    if (isRestorable) jobs.push(job);
    else
      awaitedJobs.push(
        describeAwaited(
          job,
          saved
            ? 'it had not succeeded. Add "includeFinished": ["jobs"] to run it again'
            : 'the backup lacks it. Deploy the release again to run it',
        ),
      );
  }
  const missing = jobs.length === 0 ? [] : await findMissingPermissions(cluster, listPermissions(jobs));
  if (missing.length > 0) {
    const why = `the worker may not ${missing[0]}. Apply deploy/rbac/namespace-restore-existing.yaml to restore it as completed`;
    awaitedJobs.push(...jobs.splice(0).map((job) => describeAwaited(job, why)));
  }
  return {
    ...(jobs.length > 0 && { completedJobs: jobs }),
    ...(awaitedJobs.length > 0 && { awaitedJobs: awaitedJobs.slice(0, maxJobs) }),
  };
}

function describeAwaited({ namespace, name, awaitedBy }: CompletedJob, why: string): string {
  const need = awaitedBy === undefined ? '' : `, and an init container of ${awaitedBy} waits for it`;
  return `Job ${namespace}/${name} is not restored${need}: ${why}`;
}

function listPermissions(jobs: readonly CompletedJob[]): Parameters<typeof findMissingPermissions>[1] {
  return [...new Set(jobs.map(({ namespace }) => namespace))].flatMap((namespace) => {
    const about = { group: 'batch', resource: 'jobs', namespace };
    return [
      { ...about, verb: 'create' },
      { ...about, verb: 'patch' },
      { ...about, verb: 'patch', subresource: 'status' },
    ];
  });
}

function isComplete({ status }: KubernetesObject): boolean {
  return objectsOf(fieldsOf(status).conditions).some(
    ({ type, status: value }) => type === 'Complete' && value === 'True',
  );
}

/** Each Job is suspended until its status says that it is complete. The Job controller then never looks at it again. */
export async function restoreCompletedJobs(
  deps: RestoreDependencies,
  input: RestoreCompletedJobsInput,
): Promise<string> {
  const port = deps.clusters.cluster(input.cluster);
  const savedOf = indexSavedObjects((await openSaved(deps, input)).objects, {});
  let count = 0;
  for (const { from, name } of input.jobs) {
    const saved = savedOf({ resource, from, name });
    if (saved === undefined)
      throw new RekindleError('backup-unreadable', `backup ${input.backup} has no Job ${from}/${name}`);
    const ref = { namespace: ownValue(input.namespaceMapping, from) ?? from, name };
    const job =
      (await findObject(port, kinds.job, ref, deps.pace.signal())) ??
      (await port.create<KubernetesObject>(kinds.job, toSuspendedJob(saved, ref.namespace, input)));
    // A pipeline has deployed it in the meantime.
    if (getRecoveryId(job) !== input.recoveryId) continue;
    const { uid = '' } = job.metadata;
    const status = toCompletedStatus(saved.object, deps.pace.now());
    if (!isComplete(job)) await port.patch(kinds.job, ref, { status }, { uid }, 'status');
    await port.patch(kinds.job, ref, { spec: { suspend: false } }, { uid });
    count += 1;
  }
  return `${plural(count, 'Job')} restored as completed`;
}

function toSuspendedJob(saved: SavedObject, namespace: string, input: RestoreCompletedJobsInput): KubernetesObject {
  const job = resetSavedObject(saved);
  const { managedFields: _managers, annotations, ...metadata } = job.metadata;
  return {
    ...job,
    metadata: { ...metadata, namespace, annotations: { ...annotations, ...recoveryAnnotations(input) } },
    spec: { ...fieldsOf(job.spec), suspend: true },
  };
}

/** With the saved times, `ttlSecondsAfterFinished` could delete the Job before a pod has seen it. */
function toCompletedStatus({ status }: KubernetesObject, now: number): object {
  const { succeeded = 1, completedIndexes } = fieldsOf(status);
  const time = new Date(now).toISOString().replace(/\.\d+Z$/, 'Z');
  const conditions = ['SuccessCriteriaMet', 'Complete'].map((type) => ({
    ...{ type, status: 'True', reason: 'CompletionsReached', message: 'Restored from a backup as completed' },
    ...{ lastProbeTime: time, lastTransitionTime: time },
  }));
  return { startTime: time, completionTime: time, succeeded, completedIndexes, conditions };
}
