/**
 * Checks that kubelets act on changes. A kubelet whose watch is stuck keeps its node Ready, so each Ready node gets a probe pod. The pod is
 * bound by `nodeName` and has a `nodeSelector` that matches no node: the kubelet rejects it at admission and writes its status, without
 * pulling an image or starting a container.
 */

import { createHash } from 'node:crypto';
import { marks } from '../../../contracts/marks.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { plural } from '../../../lib/text.ts';
import { type AutoScalingRegion, type AutoScalingRegions, isConfirmedDead } from '../../aws/autoscaling/port.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import { instanceIdOf, isReady, type Node } from '../../kubernetes/api/node-objects.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { type PollResult, poll } from '../../runtime/polling.ts';
import type { NodeNames, ProbedKubelets, ProbeKubeletsInput } from './contract.ts';

/** Exists in every snapshot, and is usually exempt from admission webhooks, whose backends may still be down. */
const namespace = 'kube-system';
export const probeLabel = 'rekindle.io/kubelet-probe';
const probes = { namespace, labelSelector: probeLabel };
/** The API server has just started and every client is listing again. */
const concurrency = 16;
/** Keeps the result small in a cluster of thousands of nodes. */
const maxNames = 30;

interface Pod extends KubernetesObject {
  readonly status?: { readonly startTime?: string };
}

/**
 * Waits until the kubelet of every Ready node has written the status of its probe, or until the limit. Nodes are listed on every poll: the
 * snapshot may show a dead node as Ready until the node controller notices, and the reverse.
 */
export async function probeKubelets(
  port: KubernetesPort,
  regions: AutoScalingRegions,
  input: ProbeKubeletsInput,
  pace: ActivityRuntime,
): Promise<ProbedKubelets> {
  let last: ProbedKubelets | null = null;
  const look = async (): Promise<PollResult<ProbedKubelets>> => {
    // An API server that stops answering says nothing about the kubelets.
    last = null;
    const nodes = await port.list<Node>(kinds.node, {}, pace.signal());
    const pods = new Map(
      (await port.list<Pod>(kinds.pod, probes, pace.signal())).map((pod) => [pod.metadata.name, pod]),
    );
    const probeOf = ({ metadata }: Node) => pods.get(probeName(input.recoveryId, metadata.name));
    // Only a kubelet sets startTime, also on a pod that it rejects.
    const responded = (node: Node) => typeof probeOf(node)?.status?.startTime === 'string';
    const awaited = nodes.filter((node) => isReady(node) && !responded(node));
    const unprobed = awaited.filter((node) => probeOf(node) === undefined);
    await forEachLimited(unprobed, concurrency, async ({ metadata }) => {
      pace.signal().throwIfAborted();
      await createProbe(port, input, metadata.name);
    });
    // Until a kubelet has responded, the check has no result, and new nodes may still join.
    const skip = nodes.some(responded) ? input.skipDownInstances : undefined;
    const down = skip ? await findDownNodes(awaited, regions.region(skip.region), pace.signal()) : [];
    const silent = awaited.filter((node) => !down.includes(node));
    last = {
      ...(down.length > 0 && { down: namesOf(down) }),
      responded: nodes.filter(responded).length,
      silent: namesOf(silent),
      notReady: namesOf(nodes.filter((node) => !isReady(node) && !responded(node))),
    };
    return silent.length === 0
      ? { done: last }
      : { missing: `waiting for the kubelet on ${plural(silent.length, 'node')}` };
  };
  try {
    return await poll(pace, input.limitSeconds, 'kubelet-probe', look);
  } catch (error) {
    if (last !== null && error instanceof RekindleError && error.code === 'unavailable') return last;
    throw error;
  }
}

/** Deletes the probes of every recovery: a snapshot can contain those of an earlier one. */
export async function deleteKubeletProbes(port: KubernetesPort, signal?: AbortSignal): Promise<number> {
  const pods = await port.list<Pod>(kinds.pod, probes, signal);
  // No grace period: a probe never has a container, and a stuck kubelet would never confirm the deletion.
  await forEachLimited(pods, concurrency, async ({ metadata: { name } }) => {
    await port.remove(kinds.pod, { namespace, name }, {}, 0);
  });
  return pods.length;
}

/** None if EC2 does not answer: the probe then waits until Kubernetes marks the nodes NotReady. */
async function findDownNodes(
  nodes: readonly Node[],
  region: AutoScalingRegion,
  signal: AbortSignal,
): Promise<readonly Node[]> {
  const ids = nodes.flatMap((node) => instanceIdOf(node) ?? []);
  if (ids.length === 0) return [];
  try {
    const machines = await region.machines(ids, signal);
    const down = new Set(machines.filter(isConfirmedDead).map(({ instanceId }) => instanceId));
    return nodes.filter((node) => down.has(instanceIdOf(node) ?? ''));
  } catch (error) {
    if (error instanceof RekindleError) return [];
    throw error;
  }
}

function namesOf(nodes: readonly Node[]): NodeNames {
  const names = nodes.map(({ metadata }) => metadata.name).sort();
  return { count: names.length, names: names.slice(0, maxNames) };
}

function probeName(recoveryId: string, node: string): string {
  return `rekindle-kubelet-probe-${createHash('sha256').update(`${recoveryId}/${node}`).digest('hex').slice(0, 20)}`;
}

/** Meets the `restricted` Pod Security Standard, and sets resources in case the namespace has a quota. */
async function createProbe(
  port: KubernetesPort,
  { recoveryId, workflowId }: ProbeKubeletsInput,
  nodeName: string,
): Promise<void> {
  const resources = { cpu: '1m', memory: '8Mi' };
  const pod: KubernetesObject = {
    metadata: {
      namespace,
      name: probeName(recoveryId, nodeName),
      labels: { [probeLabel]: 'true' },
      annotations: { [marks.recovery]: recoveryId, [marks.workflow]: workflowId },
    },
    spec: {
      nodeName,
      nodeSelector: { [probeLabel]: 'matches-no-node' },
      tolerations: [{ operator: 'Exists' }],
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: { runAsNonRoot: true, runAsUser: 65535, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [
        {
          name: 'probe',
          image: 'registry.k8s.io/pause:3.10',
          imagePullPolicy: 'Never',
          resources: { requests: resources, limits: resources },
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
        },
      ],
    },
  };
  try {
    await port.create(kinds.pod, pod);
  } catch (error) {
    if (!(error instanceof RekindleError && error.code === 'already-exists')) throw error;
  }
}
