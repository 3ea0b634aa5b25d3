/** Policies of K10: whether they keep their frequency, and a run on demand. K10 makes ExportActions and ImportActions for the run of a policy. */
import { createHash } from 'node:crypto';
import { ownValue } from '../../contracts/own-value.ts';
import { fieldsOf, objectsOf } from '../../contracts/plain-objects.ts';
import { vendorWords } from '../../contracts/vendor-words.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { toolKinds } from '../backup-tools/kinds.ts';
import { recoveryMarks } from '../kubernetes/marks.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/port.ts';
import type { Pace } from '../pace.ts';
import type { KastenPoint, KastenPolicyFacts, KastenRunInput } from './contract.ts';
import { actionKinds } from './kinds.ts';

const hourMs = 3_600_000;
/** The longest that each frequency allows between two runs. */
const hoursOf = { '@hourly': 1, '@daily': 24, '@weekly': 7 * 24, '@monthly': 31 * 24, '@yearly': 366 * 24 } as const;
/** A run takes its time. */
const graceHours = 1;

/** Pure; `points` newest first, `now` in milliseconds since the epoch. */
export function policyFacts(policy: KubernetesObject, points: readonly KastenPoint[], now: number): KastenPolicyFacts {
  const { metadata, spec, status } = policy;
  const { frequency, paused, actions: listed } = fieldsOf(spec);
  const name = `${metadata.namespace}/${metadata.name}`;
  const actions = objectsOf(listed).map((one) => vendorWords(String(fieldsOf(one).action), 40));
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

export async function startRun(cluster: KubernetesPort, input: KastenRunInput, pace: Pace): Promise<string> {
  const { namespace, name, policy } = input;
  const run =
    (await cluster.read(actionKinds.run, { namespace, name }, pace.signal())) ??
    (await createRun(cluster, input, pace));
  if (fieldsOf(fieldsOf(run.spec).subject).name !== policy)
    throw new RekindleError('drifted', `RunAction ${namespace}/${name} exists, and does not run policy ${policy}`);
  return run.metadata.creationTimestamp ?? new Date(pace.now()).toISOString();
}

async function createRun(cluster: KubernetesPort, input: KastenRunInput, pace: Pace): Promise<KubernetesObject> {
  const { namespace, name, policy, digest, ttlHours } = input;
  const { apiVersion, kind } = toolKinds.kastenPolicy;
  const subject = { apiVersion, kind, namespace, name: policy };
  const found = await cluster.read(toolKinds.kastenPolicy, subject, pace.signal());
  if (found === null || digestOf(found) !== digest)
    throw new RekindleError('drifted', `K10 policy ${namespace}/${policy} has changed since the plan was made`);
  return cluster.create<KubernetesObject>(actionKinds.run, {
    metadata: { namespace, name, annotations: recoveryMarks(input) },
    // The retention of the policy does not cover a run on demand.
    spec: { subject, expiresAt: new Date(pace.now() + ttlHours * hourMs).toISOString() },
  });
}
