/** Finds what a failing workload of a drill refers to outside the drill's network. */

import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import { kind, kinds } from '../../kubernetes/api/kinds.ts';
import { listPvcNames, type Pod } from '../../kubernetes/api/objects.ts';
import { isPodReady } from '../../kubernetes/health/pods.ts';
import { listConfigReferences } from '../core/config-references.ts';
import type { LiveObjects } from './check-expectations.ts';

/** A host under a public or customary private domain. File names and the cluster's own names do not match. */
const outsideHost = /(?<![\w.-])((?:[a-z0-9-]{1,63}\.){1,8}(?:com|net|org|io|aws|cloud|dev|internal|corp))(?![\w.-])/gi;
const maxScannedLength = 65_536;
const serviceKind = kind('v1', 'Service', 'services');

/** Null if there is nothing, or if the pods fail for a reason that the network cannot explain. Never a Secret's value. */
export async function findOutsideNeed(
  pods: readonly Pod[],
  { list }: Pick<LiveObjects, 'list'>,
): Promise<string | null> {
  const failing = pods.filter((one) => !isPodReady(one));
  const [pod] = failing;
  if (pod === undefined || !failing.every(hasRunInVain)) return null;
  const { namespace = '' } = pod.metadata;
  const settings = objectsOf([...(pod.spec.initContainers ?? []), ...(pod.spec.containers ?? [])]).flatMap(
    ({ env, command = [], args = [] }) => [objectsOf(env).map(({ value = '' }) => value), command, args].flat(),
  );
  const references = listConfigReferences(pod);
  const configMaps = (await list(kinds.configMap, namespace)).filter(({ metadata }) =>
    references.has(`ConfigMap ${metadata.name}`),
  );
  const texts = [...settings, ...configMaps.flatMap((one) => Object.values(fieldsOf(fieldsOf(one).data)))].map(String);
  const words = new Set(texts.flatMap((text) => text.slice(0, maxScannedLength).split(/[^\w-]+/)));
  const aliases = (await list(serviceKind, namespace)).flatMap(({ metadata, spec }) =>
    words.has(metadata.name) ? String(fieldsOf(spec).externalName ?? '') : [],
  );
  const host = findHost([...aliases, ...texts]);
  if (host !== undefined) return host;
  const secret = (await list(kinds.secret, namespace)).find((one) => {
    if (!references.has(`Secret ${one.metadata.name}`)) return false;
    return findHost(
      Object.values(fieldsOf(fieldsOf(one).data)).map((value) => Buffer.from(String(value), 'base64').toString()),
    );
  });
  return secret === undefined ? null : `an address in Secret ${secret.metadata.name}`;
}

/** A pod with a volume may only be slow to load its data, unless it has crashed. */
function hasRunInVain(pod: Pod): boolean {
  const statuses = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])];
  const isStateless = listPvcNames(pod).length === 0;
  return statuses.some(
    ({ ready, restartCount = 0, state }) =>
      !ready &&
      (restartCount > 0 ||
        state?.waiting?.reason === 'CrashLoopBackOff' ||
        (isStateless && state?.running !== undefined)),
  );
}

/** An AWS endpoint is the likeliest need. */
function findHost(texts: readonly string[]): string | undefined {
  const hosts = texts.flatMap(
    (text) =>
      text
        .slice(0, maxScannedLength)
        .replaceAll(/^[ \t]*#.*$/gm, '')
        .match(outsideHost) ?? [],
  );
  return hosts.find((host) => host.endsWith('.amazonaws.com')) ?? hosts[0];
}
