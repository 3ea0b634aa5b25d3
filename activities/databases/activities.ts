import type { KeyRing } from '../../config/keys/key-ring.ts';
import type { ConsistencyCheck } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Ec2Regions } from '../aws/ec2/port.ts';
import type { S3Regions } from '../aws/s3/port.ts';
import type { KubernetesClusters, KubernetesPort } from '../kubernetes/api/port.ts';
import { type ActivityRuntime, activityRuntime, getWaitDeadline } from '../runtime/activity-runtime.ts';
import { findBaseline, findFailedTests, saveBaseline, saveTestedPoint } from './baselines.ts';
import type { CheckAnswer, DatabaseActivities, RunCheckInput } from './contract.ts';
import { waitForInitialization } from './initialization.ts';
import { locate } from './locate.ts';
import { addPasswordFindings, checkOnlyPasswords } from './passwords.ts';
import { probe } from './probe.ts';
import { flushReplica, promoteStandby, readReplica } from './replicas.ts';
import { type PodCheckRequest, runInPod } from './run-in-pod.ts';
import { finding } from './script-output.ts';

export type { DatabaseActivities } from './contract.ts';

export interface DatabaseDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  /** The cluster's checks in the inventory. */
  readonly checksOf: (cluster: string) => readonly ConsistencyCheck[];
  readonly regions: S3Regions;
  readonly ec2: Ec2Regions;
  /** Codec keys that authenticate baselines. Null if none are configured. */
  readonly keys: () => KeyRing | null;
  readonly pace?: ActivityRuntime;
}

const pauseMs = 2_000;

export function createDatabaseActivities(dependencies: DatabaseDependencies): DatabaseActivities {
  const { clusters, checksOf, pace = activityRuntime } = dependencies;
  return {
    /** Read-only. @throws RekindleError `invalid-input` for a check that is not in the inventory */
    async locateChecks(input) {
      const declared = checksOf(input.cluster);
      const unknown = input.checks?.find((name) => !declared.some((check) => check.name === name));
      if (unknown !== undefined) {
        const known = declared.map(({ name }) => name).join(', ') || 'none';
        throw new RekindleError(
          'invalid-input',
          `checks: ${input.cluster} has no check ${unknown}; available checks: ${known}`,
        );
      }
      const elsewhere = declared.find(
        ({ name, namespace }) => input.checks?.includes(name) && input.namespaces?.includes(namespace) === false,
      );
      if (elsewhere !== undefined) {
        const message = `checks: ${elsewhere.name} belongs to namespace ${elsewhere.namespace}; add it to \`namespaces\`, or omit \`namespaces\``;
        throw new RekindleError('invalid-input', message);
      }
      return locate(clusters.cluster(input.cluster), declared, input, pace.signal());
    },

    /**
     * Read-only. Polls until the server responds, and returns the last result at the limit. A retry attaches to a
     * check that is still running.
     */
    async runCheck(input) {
      const { check, limitSeconds } = input;
      const options = check.declared ? (checksOf(input.cluster).find(({ name }) => name === check.name) ?? null) : null;
      if (check.declared && options === null) {
        throw new RekindleError('invalid-input', `check: ${check.name} is no longer in the inventory`);
      }
      const seconds = Math.min(limitSeconds, options?.timeoutSeconds ?? limitSeconds);
      // A full scan outlives its limit, so a later attempt needs time of its own to attach to it.
      const until = getWaitDeadline(pace, input.depth === 'full' ? pace.now() : pace.began(), seconds);
      const cluster = clusters.cluster(input.cluster);
      if (input.onlyPasswords) return checkOnlyPasswords(cluster, check, options, pace);
      for (let round = 0; ; round += 1) {
        const run = (currentValues?: string): Promise<CheckAnswer> =>
          runCheckOnce(cluster, input, { options, round, currentValues }, pace, until);
        const answer = await run();
        const waits = answer.findings.some(({ outcome, passing }) => passing === true && outcome !== 'proved');
        if (!waits && input.isCopy) return answer;
        if (!waits) return addPasswordFindings(cluster, { check, options, answer }, run, pace);
        if (pace.now() + pauseMs >= until) return answer;
        pace.report(`${check.name}: ${answer.findings.find(({ passing }) => passing)?.detail ?? 'waiting'}`);
        await pace.sleep(pauseMs);
      }
    },

    waitForInitialization: (input) =>
      waitForInitialization(clusters.cluster(input.cluster), dependencies.ec2.region(input.region), input, pace),

    readReplica: (input) => readReplica(clusters.cluster(input.cluster), input, pace),
    flushReplica: (input) => flushReplica(clusters.cluster(input.cluster), input, pace),
    promoteStandby: (input) => promoteStandby(clusters.cluster(input.cluster), input, pace),

    /** Safe to retry: the same recovery writes the same object. */
    saveBaseline: (input) => saveBaseline(dependencies, input, new Date(pace.began()).toISOString()),

    /** Safe to retry: the same test writes the same object. */
    saveTestedPoint: (input) => saveTestedPoint(dependencies, input),

    /** Read-only. */
    findFailedTests: (input) => findFailedTests(dependencies, input, pace.signal()),

    /** Read-only. */
    findBaseline: (input) => findBaseline(dependencies, input, pace.signal()),
  };
}

async function runCheckOnce(
  cluster: KubernetesPort,
  { check, recoveryId, depth, retry, isCopy }: RunCheckInput,
  attempt: Pick<PodCheckRequest, 'options' | 'round' | 'currentValues'>,
  pace: ActivityRuntime,
  until: number,
): Promise<CheckAnswer> {
  const { options } = attempt;
  const { pod, port } = check;
  if (pod === null) {
    const detail = check.because ?? 'no pod was found to run the check in';
    return { server: check.kind, findings: [finding('place', 'unknown', detail, { decides: true })], figures: {} };
  }
  if (options?.kind !== 'http' && options?.kind !== 'tcp')
    return runInPod(cluster, { ...attempt, check: { ...check, pod }, recoveryId, depth, retry, isCopy }, pace, until);
  if (port === null) throw new RekindleError('invalid-input', `check: ${check.name} has no port`);
  return probe(cluster, { check: { ...check, pod, port }, options }, pace);
}
