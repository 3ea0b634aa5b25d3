/** The objects without which a pod cannot start. */

import { type Advice, adviseRecovery } from '../../../contracts/recovery/advice.ts';
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import { type ConfigSource, listConfigSources } from '../api/config-sources.ts';
import { findObject } from '../api/find-object.ts';
import { type Kind, kinds } from '../api/kinds.ts';
import { type KubernetesObject, listPvcNames, type Pod } from '../api/objects.ts';
import { ignoreForbidden, type KubernetesPort } from '../api/port.ts';

export interface UnmetNeed extends Pick<Advice, 'next'> {
  /** Completes "pod web-0 ...". */
  readonly cause: string;
}

/** `kubectl wait job/NAME`, `kubectl get jobs.batch NAME`, and the `job NAME`, `job-we NAME` and `job-wr NAME` of k8s-wait-for. */
const jobReference = /(?:^|[\s"'=])jobs?(?:\.batch|-w[er])?(?:\/|\s+)["']?([a-z0-9][a-z0-9.-]*)(?![\w$({.-])/g;

/** The names of the Jobs that its init containers wait for. The spec may be from a backup. Pure. */
export function listAwaitedJobs(spec: unknown): string[] {
  const scripts = objectsOf(fieldsOf(spec).initContainers).map(({ command, args, env }) => {
    const values = new Map(objectsOf(env).map(({ name, value }) => [name, value]));
    const expand = (reference: string, name: string): string => String(values.get(name) ?? reference);
    return [command ?? [], args ?? []]
      .flat()
      .join(' ')
      .replaceAll(/\$[({]?(\w+)[)}]?/g, expand);
  });
  return [
    ...new Set(scripts.flatMap((script) => [...script.matchAll(jobReference)].flatMap(([, name]) => name ?? []))),
  ];
}

/** The first object or key that the pod lacks. A kind that the worker may not list proves nothing. */
export async function findUnmetNeed(port: KubernetesPort, pod: Pod, signal: AbortSignal): Promise<UnmetNeed | null> {
  const { namespace = '' } = pod.metadata;
  const find = async (kind: Kind, name: string): Promise<KubernetesObject | null | undefined> => {
    const read = findObject(port, kind, { namespace, name }, signal).then((object) => [object]);
    return (await read.catch(ignoreForbidden))[0];
  };
  for (const pvc of listPvcNames(pod)) {
    if ((await find(kinds.claim, pvc)) !== null) continue;
    const input = { cluster: port.cluster, namespace, pvc };
    const { next } = adviseRecovery('volume-rebind', input, (command) => `Recover the PVC with \`${command}\`.`);
    return { cause: `needs PVC ${pvc}, which does not exist`, next };
  }
  for (const source of listConfigSources(pod).filter(({ isOptional }) => !isOptional)) {
    const kind = source.kind === 'Secret' ? kinds.secret : kinds.configMap;
    const cause = explainMissingConfig(source, await find(kind, source.name));
    if (cause !== null) return { cause, next: adviseRestoring(port.cluster, namespace, kind) };
  }
  const isInitialized = pod.status?.conditions?.some(({ type, status }) => type === 'Initialized' && status === 'True');
  for (const name of isInitialized ? [] : listAwaitedJobs(pod.spec)) {
    const need = explainAwaitedJob(namespace, name, await find(kinds.job, name));
    if (need !== null) return need;
  }
  return null;
}

function explainMissingConfig(
  { kind, name, keys }: ConfigSource,
  object: KubernetesObject | null | undefined,
): string | null {
  if (object === undefined) return null;
  if (object === null) return `needs ${kind} ${name}, which does not exist`;
  const present = { ...fieldsOf(object.data), ...fieldsOf(object.binaryData) };
  const key = keys?.find((one) => !Object.hasOwn(present, one));
  return key === undefined ? null : `needs key ${key} of ${kind} ${name}, which lacks it`;
}

function adviseRestoring(cluster: string, namespace: string, { plural, kind }: Kind): string {
  const input = { cluster, namespaces: [namespace], resources: [plural] };
  const describe = (command: string): string =>
    `Create the ${kind}, or check the controller that writes it. To restore it from a backup, run \`${command}\`.`;
  return adviseRecovery('namespace-restore', input, describe).next;
}

function explainAwaitedJob(
  namespace: string,
  name: string,
  job: KubernetesObject | null | undefined,
): UnmetNeed | null {
  if (job === null) {
    return {
      cause: `has an init container that waits for Job ${name}, which does not exist`,
      next: `Deploy the release again, which runs Job ${name}.`,
    };
  }
  const conditions = objectsOf(fieldsOf(job?.status).conditions);
  if (!conditions.some(({ type, status }) => type === 'Failed' && status === 'True')) return null;
  return {
    cause: `has an init container that waits for Job ${name}, which has failed`,
    next: `Run \`kubectl -n ${namespace} logs job/${name}\`, fix the cause, and run the Job again.`,
  };
}
