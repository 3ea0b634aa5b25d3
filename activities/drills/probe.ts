import { readFileSync } from 'node:fs';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { recoveryAnnotations } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { type LabelSelector, selects } from '../kubernetes/api/label-selector.ts';
import { hasPodFinished, type Pod } from '../kubernetes/api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import { isLoginFailure } from '../kubernetes/client/credentials.ts';
import { isPodReady } from '../kubernetes/health/pods.ts';
import { type ActivityRuntime, getWaitDeadline } from '../runtime/activity-runtime.ts';
import { readSource } from '../runtime/optional-source.ts';
import type { ProbeAnswer, ProbeInput } from './contract.ts';
import { apiAddresses, drillKinds, policyName, probePod } from './isolate.ts';

const script = readFileSync(new URL('./scripts/reach.sh', import.meta.url), 'utf8');

/** The script's timeout of three seconds, plus a margin. */
const secondsPerEndpoint = 4;
const pauseMs = 1_000;
/** A CNI that enforces NetworkPolicies has applied them to a new pod within this time. */
const policyPropagationMs = 15_000;
/** Restored pods to try, because an image without a shell cannot run the probe. */
const maxPods = 5;

/** With the instance's credentials, a pod would have the node's AWS permissions. */
export const defaultMetadataEndpoint = '169.254.169.254:80';

/** Small, multi-architecture, and includes a shell and `nc`. */
export const defaultProbeImage = 'docker.io/library/busybox:1.37';

export interface ProbeSettings {
  /** `host:port` endpoints to probe in addition to the source's API server. */
  readonly endpoints: readonly string[];
  /** `host:port` of the instance metadata service of the drill cluster's nodes. */
  readonly metadataEndpoint: string;
  /** Has a shell and `nc`. */
  readonly image: string;
  /** `drills.skipWorkloads` of the source. */
  readonly skipWorkloads?: readonly string[];
}

/**
 * Tries to reach production from a drill pod. Open endpoints are retried while the CNI applies the policies to a new
 * pod. Inconclusive probes are retried until the limit.
 */
export async function probeProduction(
  source: KubernetesPort,
  drill: KubernetesPort,
  input: ProbeInput,
  settings: ProbeSettings,
  pace: ActivityRuntime,
): Promise<ProbeAnswer> {
  const until = getWaitDeadline(pace, pace.began(), input.limitSeconds);
  const { control, asked } = await listProbeTargets(source, drill, input, settings, pace.signal());
  const questions = [control ?? [], asked].flat();
  let answeredAt: number | null = null;
  for (;;) {
    const restored = input.from === 'probe' ? null : await listRestoredPods(drill, input, pace);
    const own = restored?.isRepresented === false ? [] : await ensureProbePod(drill, input, settings.image);
    const pods = [...(restored?.names ?? []), ...own];
    const answer = await firstAnswer(drill, input.namespace, pods, questions, pace);
    const found = toProbeAnswer(answer, control === undefined, asked);
    const settled = found.control === 'open' && found.endpoints.every(({ outcome }) => outcome === 'closed');
    if (found.control === 'open') answeredAt ??= pace.now();
    const learnt = answeredAt !== null && pace.now() - answeredAt >= policyPropagationMs;
    if (settled || learnt || pace.now() + pauseMs >= until) return found;
    pace.report(`${input.namespace}: waiting for ${found.from ?? 'a pod'} to confirm network isolation`);
    await pace.sleep(pauseMs);
  }
}

/** `control` is the drill cluster's own API server, which must be reachable. The others must not be. */
export async function listProbeTargets(
  source: KubernetesPort,
  drill: KubernetesPort,
  input: Pick<ProbeInput, 'isSourceOptional'>,
  { endpoints, metadataEndpoint }: ProbeSettings,
  signal: AbortSignal,
): Promise<{ readonly control: string | undefined; readonly asked: readonly string[] }> {
  const own = (await apiAddresses(drill, signal)).at(-1);
  // The address of an EKS cluster comes from its region.
  const server = await readSource(input, signal, () => source.getServer());
  return {
    control: own && `${own.address}:${own.port}`,
    asked: [...(server === undefined ? [] : [endpointOf(server)]), ...endpoints, metadataEndpoint],
  };
}

function endpointOf(server: string): string {
  const { hostname, port, protocol } = new URL(server);
  return `${hostname}:${port || (protocol === 'http:' ? 80 : 443)}`;
}

type Answer = { readonly pod: string; readonly lines: ReadonlyMap<string, string> } | null;

export function toProbeAnswer(answer: Answer, uncontrolled: boolean, asked: readonly string[]): ProbeAnswer {
  const outcomeOf = (code: string | undefined) => (code === '0' ? 'open' : code === '1' ? 'closed' : 'unknown');
  const lines = [...(answer?.lines ?? [])];
  return {
    from: answer === null ? null : `pod ${answer.pod}`,
    control: uncontrolled ? 'unknown' : outcomeOf(lines[0]?.[1]),
    endpoints: asked.map((endpoint) => ({ endpoint, outcome: outcomeOf(answer?.lines.get(endpoint)) })),
  };
}

async function firstAnswer(
  drill: KubernetesPort,
  namespace: string,
  pods: readonly string[],
  questions: readonly string[],
  pace: ActivityRuntime,
): Promise<Answer> {
  for (const pod of pods) {
    const command = ['sh', '-c', script, 'rekindle-reach', ...questions];
    const limitSeconds = 10 + questions.length * secondsPerEndpoint;
    try {
      const outcome = await drill.exec({
        namespace,
        pod,
        container: null,
        command,
        limitSeconds,
        signal: pace.signal(),
      });
      if (outcome.status !== 'success') continue;
      const lines = outcome.stdout
        .trim()
        .split('\n')
        .map((line) => line.split(' '));
      // A shell without `nc` or bash cannot open a connection.
      if (pod !== pods.at(-1) && lines.every(([, code]) => code === '9')) continue;
      return {
        pod: `${namespace}/${pod}`,
        lines: new Map(lines.map(([endpoint = '', code = '']) => [endpoint, code])),
      };
    } catch (error) {
      pace.signal().throwIfAborted();
      if (!(error instanceof RekindleError) || isLoginFailure(error)) throw error;
    }
  }
  return null;
}

interface NetworkPolicy extends KubernetesObject {
  readonly spec: { readonly podSelector?: LabelSelector; readonly egress?: readonly unknown[] };
}

/**
 * The pods to probe from. If some may escape the drill's policy, only those. Otherwise the probe pod has the same network as all others,
 * and `isRepresented` says that it can stand for images without a shell.
 */
async function listRestoredPods(
  drill: KubernetesPort,
  { namespace }: ProbeInput,
  pace: ActivityRuntime,
): Promise<{ readonly names: readonly string[]; readonly isRepresented: boolean }> {
  const [all, policies] = await Promise.all([
    drill.list<Pod>(kinds.pod, { namespace }, pace.signal()),
    drill.list<NetworkPolicy>(drillKinds.networkPolicy, { namespace }, pace.signal()),
  ]);
  const pods = all.filter((pod) => pod.metadata.name !== probePod && !hasPodFinished(pod));
  const opening = policies.filter(({ metadata, spec }) => metadata.name !== policyName && spec.egress?.length);
  const exempt = pods.filter(
    ({ metadata: { labels = {}, ownerReferences = [] }, spec }) =>
      spec.hostNetwork ||
      ownerReferences.length === 0 ||
      opening.some((one) => selects(one.spec.podSelector ?? {}, labels)),
  );
  const names = (exempt.length > 0 ? exempt : pods.filter(isPodReady)).map(({ metadata }) => metadata.name);
  return { names: names.sort().slice(0, maxPods), isRepresented: exempt.length === 0 };
}

/** Creates the probe pod, which is deleted with its namespace. */
async function ensureProbePod(
  drill: KubernetesPort,
  { namespace, recoveryId, workflowId }: ProbeInput,
  image: string,
): Promise<readonly string[]> {
  const ref = { namespace, name: probePod };
  if ((await drill.read(kinds.pod, ref)) === null) {
    // The Amazon VPC CNI applies NetworkPolicies only to pods that have ownerReferences.
    const uid = (await drill.read(kinds.namespace, { name: namespace }))?.metadata.uid;
    if (uid === undefined) throw new RekindleError('not-found', `the drill namespace ${namespace} was deleted`);
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Namespace', name: namespace, uid }];
    try {
      await drill.create<KubernetesObject>(kinds.pod, {
        metadata: { ...ref, ownerReferences, annotations: recoveryAnnotations({ recoveryId, workflowId }) },
        spec: podSpec(image),
      });
    } catch (error) {
      if (!(error instanceof RekindleError && error.code === 'already-exists')) throw error;
    }
  }
  return [probePod];
}

/** Meets the `restricted` Pod Security Standard. */
function podSpec(image: string): Readonly<Record<string, unknown>> {
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsNonRoot: true, runAsUser: 65_534, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [
      {
        name: 'probe',
        image,
        command: ['sleep', '3600'],
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
        resources: { requests: { cpu: '10m', memory: '16Mi' }, limits: { memory: '32Mi' } },
      },
    ],
  };
}
