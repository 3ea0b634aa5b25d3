/**
 * Kubernetes keeps the pods of a terminated instance for a minute or more, and its VolumeAttachments for six minutes. Nothing can write
 * through them any more, so they are deleted as soon as EC2 reports `terminated`. An instance in any other state is left alone.
 */
import { isKubeletGone, missedHeartbeatSeconds } from '../../../contracts/aws-states.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Machine } from '../../aws/autoscaling/contract.ts';
import { type AutoScalingRegion, isConfirmedDead } from '../../aws/autoscaling/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { kinds } from '../api/kinds.ts';
import { instanceIdOf, isReady, type Lease, leaseNamespace, type Node, nodeKinds } from '../api/node-objects.ts';
import type { Pod, VolumeAttachment } from '../api/objects.ts';
import { hasPodFinished } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';

/** Seconds since each kubelet renewed its Lease, by node name. `only` limits the read to one node. */
export async function readLeaseAges(
  port: KubernetesPort,
  now: number,
  signal: AbortSignal,
  only?: string,
): Promise<ReadonlyMap<string, number>> {
  const selection = {
    namespace: leaseNamespace,
    ...(only !== undefined && { fieldSelector: `metadata.name=${only}` }),
  };
  const leases = await port.list<Lease>(nodeKinds.lease, selection, signal);
  const ages = leases.map(
    ({ metadata, spec }) => [metadata.name, (now - Date.parse(spec?.renewTime ?? '')) / 1000] as const,
  );
  return new Map(ages.filter(([, age]) => !Number.isNaN(age)));
}

/** The Ready nodes, except those that are Ready only because Kubernetes has not yet noticed the death of their instance. */
export async function listLiveNodes(
  port: KubernetesPort,
  nodes: Iterable<Node>,
  machines: readonly Machine[],
  pace: ActivityRuntime,
): Promise<readonly Node[]> {
  const dead = new Map(machines.filter(isConfirmedDead).map(({ instanceId, state }) => [instanceId, state]));
  const getState = (node: Node): string => dead.get(instanceIdOf(node) ?? '') ?? 'running';
  const ready = [...nodes].filter(isReady);
  if (ready.every((node) => getState(node) === 'running')) return ready;
  const ages = await readLeaseAges(port, pace.now(), pace.signal());
  return ready.filter((node) => !isKubeletGone(getState(node), ages.get(node.metadata.name) ?? null));
}

/** The instance behind the VolumeAttachments of one node name. The CSI attacher records it there, so it outlives the Node. Null unless there is exactly one. */
export function findAttachedInstance(attachments: readonly VolumeAttachment[]): string | null {
  const ids = attachments.map(({ metadata }) => metadata.annotations?.['csi.alpha.kubernetes.io/node-id'] ?? '');
  const [id = null, ...others] = new Set(ids.filter((one) => /^i-[0-9a-f]+$/.test(one)));
  return others.length === 0 ? id : null;
}

/** The CSI attacher still detaches the volume, and only then removes its finalizer. False if it was already deleted. */
export async function deleteAttachment(port: KubernetesPort, { metadata }: VolumeAttachment): Promise<boolean> {
  const { name, uid = '', deletionTimestamp } = metadata;
  return deletionTimestamp === undefined && (await port.remove(kinds.attachment, { name }, { uid }));
}

/**
 * A finalizer keeps a force-deleted pod, and Kubernetes attaches a pod's volumes to its node until the pod has finished. Like the pod
 * garbage collector, this sets the phase to Failed first. Otherwise the recovered volume would be attached to the dead node.
 * False if it was already force-deleted, and only waits for its finalizers.
 */
export async function forceDeletePod(port: KubernetesPort, pod: Pod): Promise<boolean> {
  const { name, namespace, uid = '', finalizers = [], deletionGracePeriodSeconds } = pod.metadata;
  if (finalizers.length > 0 && !hasPodFinished(pod)) {
    await port
      .patch(kinds.pod, { name, namespace }, { status: { phase: 'Failed' } }, { uid }, 'status')
      .catch((error: unknown) => {
        // The roles of release 0.2.0 allow this only for volume-rebind.
        if (!(error instanceof RekindleError) || !['not-found', 'conflict', 'forbidden'].includes(error.code))
          throw error;
      });
  }
  return deletionGracePeriodSeconds !== 0 && (await port.remove(kinds.pod, { name, namespace }, { uid }, 0));
}

/** A node that is not terminated is checked again after this long. */
const recheckMs = 5_000;

/** Shortens one wait for pods or VolumeAttachments. Without the permissions for that, the wait takes as long as Kubernetes does. */
export class TerminatedInstanceCleaner {
  readonly #port: KubernetesPort;
  readonly #region: AutoScalingRegion;
  readonly #pace: ActivityRuntime;
  readonly #checks = new Map<string, { readonly at: number; readonly isTerminated: boolean }>();
  readonly #stoppedPods = new Set<string | undefined>();
  readonly #notes = new Set<string>();

  constructor(port: KubernetesPort, region: AutoScalingRegion, pace: ActivityRuntime) {
    this.#port = port;
    this.#region = region;
    this.#pace = pace;
  }

  /** What was deleted or prevented, to append to a status line. */
  get notes(): string {
    return [...this.#notes].map((note) => `; ${note}`).join('');
  }

  /** Force-deletes a Terminating pod if its instance is terminated. True if the pod certainly no longer runs. */
  async releasePod(pod: Pod): Promise<boolean> {
    const { name, uid, deletionTimestamp } = pod.metadata;
    const { nodeName } = pod.spec;
    if (deletionTimestamp === undefined || nodeName === undefined) return false;
    // A finalizer can keep the pod after its VolumeAttachment, which named the instance, is deleted.
    if (this.#stoppedPods.has(uid)) return true;
    const isStopped = await this.#release(nodeName, `pod ${name}`, () => forceDeletePod(this.#port, pod));
    if (isStopped) this.#stoppedPods.add(uid);
    return isStopped;
  }

  /** Call only when no pod uses the volume. */
  async releaseAttachment(attachment: VolumeAttachment): Promise<void> {
    if (attachment.metadata.deletionTimestamp !== undefined) return;
    await this.#release(attachment.spec.nodeName, 'the VolumeAttachment', () =>
      deleteAttachment(this.#port, attachment),
    );
  }

  async #release(node: string, what: string, remove: () => Promise<boolean>): Promise<boolean> {
    const at = this.#pace.now();
    try {
      if (at - (this.#checks.get(node)?.at ?? Number.NEGATIVE_INFINITY) >= recheckMs)
        this.#checks.set(node, { at, isTerminated: await this.#isTerminated(node) });
      if (!this.#checks.get(node)?.isTerminated) return false;
      if (await remove()) this.#notes.add(`deleted ${what} on ${node}, whose instance is terminated`);
      return true;
    } catch (error) {
      if (!(error instanceof RekindleError) || error.code !== 'forbidden') throw error;
      this.#checks.set(node, { at, isTerminated: false });
      this.#notes.add('a permission to release terminated instances is missing: update deploy/rbac and deploy/iam');
      return false;
    }
  }

  async #isTerminated(name: string): Promise<boolean> {
    const [port, signal] = [this.#port, this.#pace.signal()];
    const nodes = await port.list<Node>(kinds.node, { fieldSelector: `metadata.name=${name}` }, signal);
    const node = nodes.find(({ metadata }) => metadata.name === name);
    if (node !== undefined) {
      const age = (await readLeaseAges(port, this.#pace.now(), signal, name)).get(name);
      if (age === undefined ? isReady(node) : age <= missedHeartbeatSeconds) return false;
    }
    const attachments = node === undefined ? await port.list<VolumeAttachment>(kinds.attachment, {}, signal) : [];
    const instanceId = node
      ? instanceIdOf(node)
      : findAttachedInstance(attachments.filter(({ spec }) => spec.nodeName === name));
    return instanceId !== null && (await this.#region.machines([instanceId], signal))[0]?.state === 'terminated';
  }
}
