/**
 * Fences unreachable control-plane hosts by stopping their EC2 instances and tagging them with the recovery id. A
 * successful recovery never restarts them, because their etcd would return with old data.
 */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { plural } from '../../../lib/text.ts';
import { type AutoScalingRegion, fenceTag, isConfirmedDead } from '../../aws/autoscaling/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { FenceInput } from './contract.ts';

/** Force-stop after this time: a hung system never finishes a graceful shutdown. */
const forceStopAfterSeconds = 60;

export async function fenceHosts(
  region: AutoScalingRegion,
  { machines, offBefore = [], recoveryId, limitSeconds }: FenceInput,
  pace: ActivityRuntime,
): Promise<string> {
  const ids = machines.map(({ instanceId }) => instanceId);
  const seen = await region.machines(ids, pace.signal());
  const missing = seen.find(({ state }) => state === 'missing');
  if (missing !== undefined)
    throw new RekindleError('not-fenced', `instance ${missing.instanceId} was not found in EC2`);
  const unknown = seen.find(({ state }) => state === 'unknown');
  if (unknown !== undefined) {
    throw new RekindleError('instance-state-unknown', `EC2 does not report the state of ${unknown.instanceId}`);
  }
  const running = seen.filter(({ state }) => state === 'running' || state === 'pending');
  const back = running.find(({ instanceId }) => offBefore.includes(instanceId));
  if (back !== undefined) {
    throw new RekindleError(
      'fenced-host-runs',
      `${back.instanceId} was stopped at planning time, but is now ${back.state}`,
    );
  }
  if (running.length > 0) {
    // Tag only the instances that this recovery stops. Its rollback must not lift an earlier recovery's fence.
    await region.tagMachines(idsOf(running), { [fenceTag]: recoveryId });
    await region.stopMachines(idsOf(running), false);
  }
  const hardAt = pace.now() + forceStopAfterSeconds * 1000;
  let hard = false;
  return poll(pace, limitSeconds, 'host-stop', async () => {
    const alive = (await region.machines(ids, pace.signal())).filter((machine) => !isConfirmedDead(machine));
    if (alive.length === 0) return { done: describeStopped(machines) };
    if (!hard && pace.now() >= hardAt) {
      hard = true;
      await region.stopMachines(idsOf(alive), true);
    }
    return { missing: alive.map(({ instanceId, state }) => `${instanceId} is ${state}`).join(', ') };
  });
}

/** Throws `not-fenced` unless EC2 currently reports every instance as not running. */
export async function proveFenced(
  region: AutoScalingRegion,
  { machines }: Pick<FenceInput, 'machines'>,
  pace: ActivityRuntime,
): Promise<string> {
  const seen = await region.machines(
    machines.map(({ instanceId }) => instanceId),
    pace.signal(),
  );
  const alive = seen.find((machine) => !isConfirmedDead(machine));
  if (alive !== undefined)
    throw new RekindleError('not-fenced', `EC2 reports that ${alive.instanceId} is ${alive.state}`);
  return describeStopped(machines);
}

/** Restarts the instances that this recovery fenced. Only for a rollback. */
export async function unfenceHosts(
  region: AutoScalingRegion,
  { machines, recoveryId, limitSeconds }: FenceInput,
  pace: ActivityRuntime,
): Promise<string> {
  const ids = machines.map(({ instanceId }) => instanceId);
  await poll(pace, limitSeconds, 'host-stop', async () => {
    const seen = await region.machines(ids, pace.signal());
    const stopping = seen.filter(({ state }) => state === 'stopping');
    return stopping.length === 0
      ? { done: true }
      : { missing: `waiting for ${plural(stopping.length, 'instance')} to stop` };
  });
  const marked = (await region.machines(ids, pace.signal())).filter(({ fencedBy }) => fencedBy === recoveryId);
  const stopped = marked.filter(({ state }) => state === 'stopped');
  if (stopped.length > 0) await region.startMachines(idsOf(stopped));
  if (marked.length > 0) await region.tagMachines(idsOf(marked), { [fenceTag]: '' });
  return stopped.length === 0 ? 'this recovery stopped no instance' : `started again: ${idsOf(stopped).join(', ')}`;
}

function idsOf(machines: readonly { readonly instanceId: string }[]): string[] {
  return machines.map(({ instanceId }) => instanceId);
}

function describeStopped(machines: FenceInput['machines']): string {
  return machines.map(({ host, instanceId }) => `${host} (${instanceId}) is stopped`).join(', ');
}
