import { ApplicationFailure } from '@temporalio/workflow';
import { plural } from '../../../../lib/text.ts';
import { undoing } from '../../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { onHost } from '../../../shared/etcd/on-host.ts';
import { hostWaitOptions, limits } from '../../../shared/etcd/proxies.ts';
import { createHostSteps, requireStillBroken } from '../host-steps.ts';
import type { BrokenHost, ReplacePlanData, RestoreStepState } from '../model.ts';

export interface Replacement {
  readonly work: ReplacePlanData;
  readonly member: BrokenHost;
  readonly memory: RestoreStepState;
  readonly recoveryId: string;
  /** Keeps the step ids of several members apart. */
  readonly suffix: string;
  readonly target: string;
  readonly onBroken: ReturnType<typeof createHostSteps>;
  /** Of the healthy members. */
  readonly endpoints: string[];
  /** The agent of a healthy host. */
  helper(options?: Parameters<typeof onHost>[2]): ReturnType<typeof onHost>;
}

export function listReplacements(
  work: ReplacePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): Replacement[] {
  const healthy = listHealthyHosts(work);
  return work.broken.map((member) => {
    const suffix = `-${member.host}`;
    return {
      work,
      member,
      memory,
      recoveryId: context.recoveryId,
      suffix,
      target: `etcd member ${member.member} of ${work.cluster}`,
      onBroken: createHostSteps(work, [member], context, suffix),
      endpoints: healthy.map(({ clientUrl }) => clientUrl),
      helper: (options = hostWaitOptions(limits.membership)) => onHost(work.cluster, healthy[0]?.host ?? '', options),
    };
  });
}

/** Stops the clients of the member, if it is still broken, and then its etcd. */
export function stopMember({ work, member, onBroken }: Replacement): Step[] {
  const run = async (): Promise<string> => {
    await requireStillBroken(work, member);
    return onBroken.stopClients.run();
  };
  return [{ ...onBroken.stopClients, run }, onBroken.stopEtcd('revert')];
}

export function setDataAside({ member, memory, recoveryId, suffix, onBroken: { agent } }: Replacement): Step {
  return {
    id: `set-data-aside${suffix}`,
    title: 'Move the old etcd data aside',
    target: member.host,
    effect: 'change',
    expectedSeconds: 2,
    skippable: false,
    undo: {
      kind: 'revert',
      title: 'Restore the old etcd data',
      run: () => agent(member, undoing).putBackEtcdData({ recoveryId }),
    },
    run: async () => {
      const aside = await agent(member).setAsideEtcdData({ recoveryId });
      memory.before[member.host] = aside?.path ?? null;
      return aside === null ? `${member.host}: had no data` : `${member.host}: old data at ${aside.path}`;
    },
  };
}

export function removeMember({ member, suffix, target, endpoints, helper }: Replacement): Step {
  return {
    id: `remove-member${suffix}`,
    title: 'Remove the failed etcd member',
    target,
    effect: 'delete',
    expectedSeconds: 2,
    downtime: { none: 'None while the other members keep the quorum' },
    skippable: false,
    undo: null,
    pointOfNoReturn: 'a removed member cannot return under its old ID; it can only rejoin as a new member',
    run: async () => {
      if (member.memberId === null) return 'the member was not in the member list';
      return helper().removeEtcdMember({ endpoints, memberId: member.memberId, onlyLearner: false });
    },
  };
}

export function addLearner(replacement: Replacement): Step {
  const { work, member, memory, recoveryId, suffix, target, endpoints, helper } = replacement;
  const { agent, start } = replacement.onBroken;
  return {
    id: `add-learner${suffix}`,
    title: 'Add the member as a non-voting learner and copy the data to it',
    target,
    effect: 'create',
    expectedSeconds: 15,
    skippable: false,
    undo: {
      kind: 'put-back',
      title: 'Remove the learner if it was not promoted',
      run: () => removeUnpromoted(replacement),
    },
    run: async () => {
      const { member: name, peerUrl } = member;
      const added = await helper().addEtcdLearner({ endpoints, name, peerUrl });
      memory.joined[member.host] = added.memberId;
      if (!added.learner) return `member ${added.memberId} is already a voter`;
      const { initialCluster } = added;
      const running = await agent(member).readHostFacts();
      const inPlace = running.pods.find((pod) => pod.name === 'etcd')?.manifest === 'in-place';
      if (!inPlace) await agent(member).joinEtcdCluster({ recoveryId, initialCluster });
      await start(member, ['etcd']);
      return `learner ${added.memberId} is running in cluster ${work.clusterId}, which has ${plural(initialCluster.length, 'member')}`;
    },
  };
}

async function removeUnpromoted({ member, endpoints, helper, onBroken: { agent } }: Replacement): Promise<string> {
  const { members, unanswered = [] } = await helper(undoing).readEtcdCluster({ endpoints });
  if (members.length === 0 || unanswered.includes('members')) {
    throw ApplicationFailure.nonRetryable('etcd did not return its member list', 'etcd-not-healthy');
  }
  const learner = members.find((found) => found.peerUrl === member.peerUrl && found.learner);
  if (learner === undefined) return 'there is no learner to remove';
  await agent(member, undoing).stopStaticPods({ pods: ['etcd'], limitSeconds: limits.stop });
  const removal = { endpoints, memberId: learner.id, onlyLearner: true };
  const removed = await helper(undoing).removeEtcdMember(removal);
  return `${removed}; etcd on ${member.host} is stopped, and its old data remains moved aside`;
}

export function promoteLearner({ member, memory, suffix, target, endpoints, helper }: Replacement): Step {
  return {
    id: `promote-member${suffix}`,
    title: 'Promote the learner once it has caught up',
    target,
    effect: 'change',
    expectedSeconds: 10,
    skippable: false,
    undo: null,
    run: () =>
      helper(hostWaitOptions(limits.etcd)).promoteEtcdLearner({
        endpoints: [...endpoints, member.clientUrl],
        memberId: memory.joined[member.host] ?? '',
        limitSeconds: limits.etcd,
      }),
  };
}

export function clearAlarms({ work, suffix, target, endpoints, helper }: Replacement): Step {
  return {
    id: `clear-alarm${suffix}`,
    title: 'Clear obsolete CORRUPT alarms',
    target,
    effect: 'change',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    run: async () => {
      const replaced = work.broken.flatMap(({ memberId }) => (memberId === null ? [] : [memberId]));
      const memberIds = [...replaced, ...(work.alarmed ?? [])];
      if (memberIds.length === 0) return 'no alarm to clear: the replaced members were not in the member list';
      return helper().disarmCorruptAlarm({ endpoints, memberIds });
    },
  };
}

/** The hosts with a healthy member. They form a quorum by themselves. */
function listHealthyHosts({ hosts, broken }: ReplacePlanData) {
  return hosts.filter(({ host }) => !broken.some((one) => one.host === host));
}

/** Waits, on a healthy host, until all members agree. */
export function waitForReplacedMembers(work: ReplacePlanData, limitSeconds: number) {
  const { cluster, hosts } = work;
  return onHost(cluster, listHealthyHosts(work)[0]?.host ?? '', hostWaitOptions(limitSeconds)).waitEtcdHealthy({
    endpoints: hosts.map(({ clientUrl }) => clientUrl),
    members: hosts.map(({ member }) => member),
    minimumRevision: 0,
    limitSeconds,
  });
}
