import { RekindleError } from '../../errors/rekindle-error.ts';
import { kinds } from '../kubernetes/kinds.ts';
import type { Pod } from '../kubernetes/objects.ts';
import type { KubernetesPort } from '../kubernetes/port.ts';
import type { Pace } from '../pace.ts';
import { poll } from '../polling.ts';
import type { WaitPodsStartedInput } from './contract.ts';
import { isReady, type Node } from './node-objects.ts';
import { imageReasons } from './pending-pods.ts';

/**
 * Waits until at most so many pods are still starting, so that the next wave does not add its own to those of the last. A pod whose
 * image cannot be had starts no sooner for being waited for; nor does the wait ever stop a recovery: at its limit it says how many
 * are still starting.
 */
export async function waitPodsStarted(port: KubernetesPort, input: WaitPodsStartedInput, pace: Pace): Promise<string> {
  const look = async () => {
    const [nodes, pods] = await Promise.all([
      port.list<Node>(kinds.node, {}, pace.signal()),
      port.list<Pod>(kinds.pod, {}, pace.signal()),
    ]);
    const living = new Set(nodes.filter(isReady).map(({ metadata }) => metadata.name));
    const starting = pods.filter((pod) => living.has(pod.spec.nodeName ?? '') && isStarting(pod)).length;
    if (starting <= input.atMost) return { done: `${starting} pods are still starting` };
    return { missing: `${starting} pods are starting, the next wave waits for ${input.atMost}` };
  };
  try {
    return await poll(pace, input.limitSeconds, 'not-yet', look, pace.began());
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'not-yet') return error.message;
    throw error;
  }
}

function isStarting({ status, metadata }: Pod): boolean {
  if (status?.phase !== 'Pending' || metadata.deletionTimestamp !== undefined) return false;
  return !status.containerStatuses?.some(({ state }) => imageReasons.has(state?.waiting?.reason ?? ''));
}
