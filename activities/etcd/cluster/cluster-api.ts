import { apiFindingIds } from '../../../contracts/api-finding-ids.ts';
import { marks } from '../../../contracts/marks.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { plural } from '../../../lib/text.ts';
import { type Kind, kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { CredentialError } from '../../kubernetes/client/credentials.ts';
import type { ApiFinding, CheckApiInput } from './contract.ts';

const secret: Kind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };

const tokenReview: Kind = {
  apiVersion: 'authentication.k8s.io/v1',
  kind: 'TokenReview',
  plural: 'tokenreviews',
  namespaced: false,
};
/** Wait for the watch event. A busy API server takes a second or two. */
const watchSeconds = 8;

/**
 * Checks the Kubernetes API after a restore: writes, watches and reads work, every kind can be listed, every Secret
 * can be decrypted, old service account tokens are accepted, and stale watches expire. No Secret value leaves this
 * function.
 */
export async function checkClusterApi(
  port: KubernetesPort,
  input: CheckApiInput,
  signal?: AbortSignal,
): Promise<readonly ApiFinding[]> {
  return Promise.all([
    finding(apiFindingIds.canary, 'POST, GET, DELETE configmaps', () => canary(port, input, signal)),
    finding(apiFindingIds.kinds, 'LIST every kind', () => listEveryKind(port, signal)),
    finding(apiFindingIds.secrets, 'GET secrets', () => decryptEverySecret(port, signal)),
    finding(apiFindingIds.tokens, 'POST tokenreviews', () => reviewOldTokens(port, signal)),
    finding(apiFindingIds.watchers, 'WATCH configmaps', () => checkStaleWatch(port, input, signal)),
  ]);
}

/** The evidence, or `nothing` if there was nothing to check, which is inconclusive. */
type Observation = string | { readonly nothing: string };

async function finding(target: string, source: string, look: () => Promise<Observation>): Promise<ApiFinding> {
  try {
    const seen = await look();
    return typeof seen === 'string'
      ? { target, source, outcome: 'proved', detail: seen }
      : { target, source, outcome: 'unknown', detail: seen.nothing };
  } catch (error) {
    if (!(error instanceof RekindleError) || error.retryable || error instanceof CredentialError) throw error;
    return { target, source, outcome: 'disproved', detail: `${error.code}: ${error.message}` };
  }
}

async function canary(port: KubernetesPort, input: CheckApiInput, signal?: AbortSignal): Promise<string> {
  const ref = { namespace: 'kube-system', name: `rekindle-canary-${input.recoveryId}` };
  const annotations = { [marks.recovery]: input.recoveryId, [marks.workflow]: input.workflowId };
  const wanted = { metadata: { ...ref, annotations }, data: { recovery: input.recoveryId } } as KubernetesObject;
  // Delete the canary of an interrupted attempt.
  await port.remove(kinds.configMap, ref);
  const made = await port.create(kinds.configMap, wanted);
  const resourceVersion = made.metadata.resourceVersion ?? '';
  const until = `MODIFIED ${ref.namespace}/${ref.name}`;
  const watching = port.watch(kinds.configMap, { ...ref, resourceVersion, seconds: watchSeconds, until }, signal);
  // The rejection is handled where it is awaited below. Until then, an unhandled rejection would crash the worker.
  watching.catch(() => {});
  await port.patch(kinds.configMap, ref, { metadata: { labels: { 'rekindle.io/canary': 'changed' } } });
  const read = await port.read<KubernetesObject>(kinds.configMap, ref, signal);
  if ((read?.data as { recovery?: string } | undefined)?.recovery !== input.recoveryId) {
    throw new RekindleError('not-found', 'the canary ConfigMap was created but could not be read back');
  }
  const { events } = await watching;
  await port.remove(kinds.configMap, ref);
  if (!events.includes(until)) {
    throw new RekindleError('not-found', `a watch did not receive the change within ${watchSeconds} s`);
  }
  return `created at resourceVersion ${made.metadata.resourceVersion}, watched, read back and deleted`;
}

/** Reviews the non-expiring tokens in Secrets, which were signed before the failure. */
async function reviewOldTokens(port: KubernetesPort, signal?: AbortSignal): Promise<Observation> {
  const selection = { fieldSelector: 'type=kubernetes.io/service-account-token' };
  const secrets = await port.list<KubernetesObject>(secret, selection, signal);
  let accepted = 0;
  for (const { metadata, data } of secrets) {
    const encoded = (data as { token?: string } | undefined)?.token;
    if (encoded === undefined) continue;
    const token = Buffer.from(encoded, 'base64').toString();
    const asked = { metadata: { name: 'rekindle' }, spec: { token } } as KubernetesObject;
    const { status } = await port.create(tokenReview, asked);
    if (!(status as { authenticated?: boolean } | undefined)?.authenticated) {
      throw new RekindleError(
        'unauthenticated',
        `the token in Secret ${metadata.namespace}/${metadata.name} was rejected`,
      );
    }
    accepted += 1;
  }
  return accepted === 0 ? { nothing: 'no Secret holds a token' } : `${plural(accepted, 'token')} from Secrets accepted`;
}

async function checkStaleWatch(
  port: KubernetesPort,
  { staleRevision }: CheckApiInput,
  signal?: AbortSignal,
): Promise<Observation> {
  if (staleRevision === null) return { nothing: 'etcd was not rolled back' };
  const selection = { namespace: 'kube-system', resourceVersion: String(staleRevision), seconds: watchSeconds };
  const { expired } = await port.watch(kinds.configMap, selection, signal);
  if (expired) return `a watch from revision ${staleRevision} has expired, so clients list again`;
  throw new RekindleError(
    'drifted',
    `a watch from revision ${staleRevision} has not expired, so clients can miss the rollback`,
  );
}

async function listEveryKind(port: KubernetesPort, signal?: AbortSignal): Promise<Observation> {
  const { kinds, silent } = await port.discover(signal);
  if (kinds.length === 0) return { nothing: 'API discovery returned no kinds' };
  let objects = 0;
  for (const kind of kinds) objects += (await port.list(kind, {}, signal)).length;
  const without = silent.length === 0 ? '' : `; no response from ${silent.map(({ group }) => group).join(', ')}`;
  return `listed ${plural(kinds.length, 'kind')} with ${plural(objects, 'object')}${without}`;
}

async function decryptEverySecret(port: KubernetesPort, signal?: AbortSignal): Promise<Observation> {
  const secrets = await port.list<KubernetesObject>(secret, {}, signal);
  if (secrets.length === 0) return { nothing: 'the cluster has no Secrets to decrypt' };
  const namespaces = new Set(secrets.map(({ metadata }) => metadata.namespace));
  return `decrypted ${plural(secrets.length, 'Secret')} in ${plural(namespaces.size, 'namespace')}`;
}
