/** Waits for the nodes that Auto Scaling launches, and finds out why they do not come. */

import { launchFixes } from '../../../contracts/waits.ts';
import type { Code } from '../../../errors/codes.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { type AutoScalingRegion, type Group, type GroupMember, isCounted } from '../../aws/autoscaling/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { type PollResult, poll } from '../../runtime/polling.ts';
import type { KubernetesPort } from '../api/port.ts';
import { getJoinPatienceSeconds, type WaitReplacementsInput } from './contract.ts';
import { readyInstances } from './surge.ts';

interface Shortfall {
  readonly code: keyof typeof launchFixes;
  readonly message: string;
  readonly isStuck?: boolean;
}

/**
 * Waits until each group has the required number of Ready nodes, excluding dead ones. It is stuck if launches fail for longer than
 * `patienceSeconds`, or if an instance does not join.
 */
export async function waitReplacements(
  port: KubernetesPort,
  region: AutoScalingRegion,
  input: WaitReplacementsInput,
  pace: ActivityRuntime,
): Promise<string> {
  const launches = new Launches(region, input, pace);
  let lacks: readonly Shortfall[] = [];
  const check = async (): Promise<PollResult<string>> => {
    const names = input.groups.map(({ name }) => name);
    const [groups, ready] = await Promise.all([
      region.groups(names, pace.signal()),
      readyInstances(port, pace.signal()),
    ]);
    lacks = [];
    const counts: string[] = [];
    for (const { name, ready: planned } of input.groups) {
      const group = groups.find((one) => one.name === name);
      if (group === undefined) throw new RekindleError('group-unknown', `Auto Scaling group ${name} was deleted`);
      const { joined, lack } = await launches.inspect(group, planned, ready);
      counts.push(`${name} ${joined}`);
      if (lack?.isStuck) return { stuck: { code: lack.code, cause: lack.message, next: adviseOnLaunch(lack, group) } };
      if (lack !== null) lacks = [...lacks, lack];
    }
    if (lacks.length === 0) return { done: `Ready: ${counts.join(', ')}` };
    return { missing: lacks.map(({ message }) => message).join('; ') };
  };
  try {
    return await poll(pace, input.limitSeconds, 'launch', check, pace.began());
  } catch (error) {
    const [worst] = lacks;
    const isTimeout = error instanceof RekindleError && error.code === 'nodes-do-not-join' && !error.isStuck;
    throw isTimeout && worst !== undefined ? new RekindleError(worst.code, error.message) : error;
  }
}

function adviseOnLaunch({ code }: Shortfall, { zones }: Group): string {
  if (code !== 'capacity-missing') return launchFixes[code];
  const zone = zones.length === 1 ? zones[0] : 'ZONE';
  return `${launchFixes[code]} If the zone is impaired, decide \`abort\`, and move its workloads and volumes with \`rekindle recover zone ${zone}\`.`;
}

class Launches {
  readonly #region: AutoScalingRegion;
  readonly #input: WaitReplacementsInput;
  readonly #pace: ActivityRuntime;
  readonly #dead: ReadonlySet<string>;
  /** When each instance was first seen in service without a Ready node. */
  readonly #idleSince = new Map<string, number>();

  constructor(region: AutoScalingRegion, input: WaitReplacementsInput, pace: ActivityRuntime) {
    this.#region = region;
    this.#input = input;
    this.#pace = pace;
    this.#dead = new Set(input.deadIds);
  }

  async inspect(
    group: Group,
    planned: number,
    ready: ReadonlySet<string>,
  ): Promise<{ readonly joined: number; readonly lack: Shortfall | null }> {
    const counted = group.members.filter(isCounted);
    const living = counted.filter(({ instanceId }) => !this.#dead.has(instanceId));
    const joined = living.filter((one) => one.lifecycle === 'InService' && ready.has(one.instanceId)).length;
    const isIgnored = ({ instanceId }: GroupMember): boolean =>
      this.#input.notReadyIds?.includes(instanceId) === true && !ready.has(instanceId);
    // After a scale-down by another controller, the group never reaches the planned number.
    const possible = group.desired - (counted.length - living.length);
    const wanted = Math.min(planned, possible - living.filter(isIgnored).length);
    if (joined >= wanted) return { joined, lack: null };
    const need = `group ${group.name} needs ${plural(wanted - joined, 'more Ready node')}`;
    const unready = living.filter(
      (one) => !isIgnored(one) && !(one.lifecycle === 'InService' && ready.has(one.instanceId)),
    );
    const failure = living.length >= possible ? null : await this.#findLaunchFailure(group);
    const { message, ...lack } = failure ?? this.#explainUnready(unready);
    return { joined, lack: { ...lack, message: `${need}: ${message}` } };
  }

  async #findLaunchFailure({ name, suspended }: Group): Promise<Shortfall | null> {
    if (suspended.includes('Launch'))
      return { code: 'launch-failed', message: 'its Launch process is suspended', isStuck: true };
    const began = this.#pace.began();
    const failures = await this.#region.failures(name, this.#pace.signal());
    const failure = failures.find(({ at }) => at >= Math.min(began, this.#input.launchedSince ?? began));
    if (failure === undefined) return null;
    return {
      code: failureCode(failure.message),
      message: `not launched yet; Auto Scaling reports: ${failure.message}`,
      isStuck: this.#pace.now() - began > this.#input.patienceSeconds * 1000,
    };
  }

  #explainUnready(unready: readonly GroupMember[]): Shortfall {
    const now = this.#pace.now();
    const hooked = unready.filter(({ lifecycle }) => lifecycle === 'Pending:Wait' || lifecycle === 'Pending:Proceed');
    if (hooked.length > 0)
      return { code: 'lifecycle-hook-waiting', message: `waiting for a lifecycle hook on ${formatIds(hooked)}` };
    const idle = unready.filter(({ lifecycle }) => lifecycle === 'InService');
    if (idle.length === 0) return { code: 'launch-failed', message: 'not launched yet' };
    for (const { instanceId } of idle) if (!this.#idleSince.has(instanceId)) this.#idleSince.set(instanceId, now);
    const patienceMs = getJoinPatienceSeconds(this.#input.limitSeconds) * 1000;
    return {
      code: 'nodes-do-not-join',
      message: `no Ready node has joined from ${formatIds(idle)}`,
      isStuck: idle.some(({ instanceId }) => now - (this.#idleSince.get(instanceId) ?? now) >= patienceMs),
    };
  }
}

/** Classifies by message, because a group with a plain launch template reports no error code. */
export function failureCode(message: string): Code & Shortfall['code'] {
  if (/limit of \d+ allows|VcpuLimitExceeded|InstanceLimitExceeded|MaxSpotInstanceCountExceeded/i.test(message)) {
    return 'quota-exceeded';
  }
  return /capacity/i.test(message) ? 'capacity-missing' : 'launch-failed';
}

function formatIds(members: readonly GroupMember[]): string {
  return formatList(members.map(({ instanceId }) => instanceId));
}
