import type { S3Regions } from '../aws/s3/port.ts';
import { toolKinds } from '../kubernetes/api/backup-tool-kinds.ts';
import type { KubernetesClusters, KubernetesObject } from '../kubernetes/api/port.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import type { KastenActivities, KastenRestoreActivities } from './contract.ts';
import { actionKinds, kastenKinds, profileKind } from './kinds.ts';

import { cancelAction, findRestored, startRestore, watchAction } from './restore-action.ts';
import { surveyRestore } from './survey.ts';
import { summarizeKastenPoints } from './translate.ts';

export type { KastenActivities } from './contract.ts';

import { createHash } from 'node:crypto';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { limitConcurrency } from '../../lib/concurrency.ts';
import { fieldsOf, objectsOf, ownValue } from '../../lib/objects.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import { recoveryAnnotations } from '../kubernetes/api/annotations.ts';
import { explainGroupFailure } from '../kubernetes/api/discovery.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { isLoginFailure } from '../kubernetes/client/credentials.ts';
import { claims, readRestorePointContents } from './artifacts.ts';
import type { KastenPoint, KastenPolicyFacts, KastenRunInput } from './contract.ts';

export interface KastenDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly pace?: ActivityRuntime;
}

export function createKastenActivities({ clusters, pace = activityRuntime }: KastenDependencies): KastenActivities {
  return {
    /** Safe to retry: reads only. */
    async listKastenPoints(input) {
      const cluster = clusters.cluster(input.cluster);
      const [points, contents, profiles, policies] = await Promise.all([
        cluster.list<KubernetesObject>(kastenKinds.restorePoint, {}, pace.signal()),
        cluster.list<KubernetesObject>(kastenKinds.restorePointContent, {}, pace.signal()),
        cluster.list(profileKind, {}, pace.signal()),
        cluster.list(toolKinds.kastenPolicy, {}, pace.signal()),
      ]);
      const found = summarizeKastenPoints(points, contents, profiles, input.keep);
      return {
        ...found,
        ...(input.withClaims && { points: await addClaimNames(cluster, found.points, pace.signal()) }),
        policies: policies.map((one) => summarizePolicy(one, found.points, pace.now())),
      };
    },
    /** Safe to retry: an existing action of that name is reused. */
    startKastenRun: (input) => startRun(clusters.cluster(input.cluster), input, pace),
    /** Safe to retry: reads only. */
    watchKastenRun: (input) => watchAction({ clusters, pace }, input, actionKinds.run),
  };
}

export function createKastenRestoreActivities({
  clusters,
  regions,
  pace = activityRuntime,
}: KastenDependencies & { readonly regions: S3Regions }): KastenRestoreActivities {
  const deps = { clusters, regions, pace };
  return {
    /** Safe to retry: reads, and stores a list that is named after its content. */
    surveyKastenRestore: (input) => surveyRestore(deps, input),
    /** Safe to retry: an existing namespace, RestorePoint or action is reused. */
    startKastenRestore: (input) => startRestore(deps, input),
    /** Safe to retry: reads only. */
    watchKastenRestore: (input) => watchAction(deps, input),
    /** Safe to retry: a second request to cancel changes nothing. */
    cancelKastenRestore: (input) => cancelAction(deps, input),
    /** Safe to retry: reads only. */
    findKastenRestored: (input) => findRestored(deps, input),
  };
}

/** Each read returns every object of a namespace. */
const maxDetailReads = 200;
/** PVC names are stored in the workflow history. */
const maxClaims = 2_000;
const limitPerCluster = limitConcurrency(4);

/**
 * Adds PVC names to the newest usable snapshot and export of each namespace. `points` is sorted newest first. A point
 * whose details cannot be read gets no `claims`.
 */
export async function addClaimNames(
  cluster: KubernetesPort,
  points: readonly KastenPoint[],
  signal: AbortSignal,
): Promise<KastenPoint[]> {
  const asked = new Set<string>();
  const held = await Promise.all(
    points.map(({ namespace, exported, imported, obstacle, content }) => {
      const group = `${namespace} ${exported}`;
      if (content === null || imported || obstacle !== undefined || asked.has(group) || asked.size >= maxDetailReads)
        return null;
      asked.add(group);
      return limitPerCluster(cluster.cluster, () => readClaimNames(cluster, content, signal));
    }),
  );
  let room = maxClaims;
  return points.map((point, index) => {
    const names = held[index];
    if (!names || names.length > room) return point;
    room -= names.length;
    return { ...point, claims: names };
  });
}

async function readClaimNames(cluster: KubernetesPort, content: string, signal: AbortSignal): Promise<string[] | null> {
  try {
    const { artifacts } = await readRestorePointContents(cluster, content, signal);
    return artifacts.filter(({ resource }) => resource === claims).map(({ name }) => name);
  } catch (error) {
    const broken = explainGroupFailure(kastenKinds.restorePointContent.apiVersion, error) !== null;
    if (broken || (error instanceof RekindleError && !error.retryable && !isLoginFailure(error))) return null;
    throw error;
  }
}

const hourMs = 3_600_000;
/** The longest interval between two runs at each frequency. */
const hoursOf = { '@hourly': 1, '@daily': 24, '@weekly': 7 * 24, '@monthly': 31 * 24, '@yearly': 366 * 24 } as const;
/** Allows for the duration of a run. */
const graceHours = 1;

/** `points` is sorted newest first. `now` is in milliseconds since the epoch. */
export function summarizePolicy(
  policy: KubernetesObject,
  points: readonly KastenPoint[],
  now: number,
): KastenPolicyFacts {
  const { metadata, spec, status } = policy;
  const { frequency, paused, actions: listed } = fieldsOf(spec);
  const name = `${metadata.namespace}/${metadata.name}`;
  const actions = objectsOf(listed).map((one) => vendorMessage(String(fieldsOf(one).action), 40));
  const hours = paused === true ? undefined : ownValue<number>(hoursOf, String(frequency));
  const last = points.find((point) => point.policy === name && !point.imported)?.takenAt ?? metadata.creationTimestamp;
  const due = Date.parse(last ?? '') + (hours ?? Infinity) * hourMs;
  return {
    ...{ name, digest: digestOf(policy), actions, valid: fieldsOf(status).validation === 'Success' },
    intervalSeconds: hours === undefined ? null : hours * 3_600,
    overdueSince: actions.includes('backup') && now > due + graceHours * hourMs ? new Date(due).toISOString() : null,
  };
}

function digestOf({ metadata, spec }: KubernetesObject): string {
  return createHash('sha256')
    .update(JSON.stringify([metadata.uid, spec]))
    .digest('hex');
}

async function startRun(cluster: KubernetesPort, input: KastenRunInput, pace: ActivityRuntime): Promise<string> {
  const { namespace, name, policy } = input;
  const run =
    (await cluster.read(actionKinds.run, { namespace, name }, pace.signal())) ??
    (await createRun(cluster, input, pace));
  if (fieldsOf(fieldsOf(run.spec).subject).name !== policy)
    throw new RekindleError(
      'drifted',
      `RunAction ${namespace}/${name} already exists and does not run policy ${policy}`,
    );
  return run.metadata.creationTimestamp ?? new Date(pace.now()).toISOString();
}

async function createRun(
  cluster: KubernetesPort,
  input: KastenRunInput,
  pace: ActivityRuntime,
): Promise<KubernetesObject> {
  const { namespace, name, policy, digest, ttlHours } = input;
  const { apiVersion, kind } = toolKinds.kastenPolicy;
  const subject = { apiVersion, kind, namespace, name: policy };
  const found = await cluster.read(toolKinds.kastenPolicy, subject, pace.signal());
  if (found === null || digestOf(found) !== digest)
    throw new RekindleError('drifted', `K10 policy ${namespace}/${policy} changed after planning`);
  return cluster.create<KubernetesObject>(actionKinds.run, {
    metadata: { namespace, name, annotations: recoveryAnnotations(input) },
    // The policy's retention does not apply to an on-demand run.
    spec: { subject, expiresAt: new Date(pace.now() + ttlHours * hourMs).toISOString() },
  });
}
