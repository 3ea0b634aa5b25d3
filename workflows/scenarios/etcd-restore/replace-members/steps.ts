import { ApplicationFailure } from '@temporalio/workflow';
import { plural } from '../../../../lib/text.ts';
import { undoing } from '../../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { onHost } from '../../../shared/etcd/on-host.ts';
import { hostWaitOptions, limits } from '../../../shared/etcd/proxies.ts';
import { createHostSteps, requireStillBroken } from '../host-steps.ts';
import type { BrokenHost, ReplacePlanData, RestoreStepState } from '../model.ts';

/**
 * Replaces each broken member in turn, while the others keep the quorum. Invariants:
 * 1. The quorum is checked before a voter is removed. The new member does not count until it is promoted.
 * 2. The old data is moved aside after etcd has stopped and before the member is removed. Up to there, all steps can
 * be rolled back.
 * 3. A removed member id cannot return. Cancelling after that removes a learner that was not promoted.
 * 4. The broken member's clients stop with it, and restart with empty caches.
 * 5. A CORRUPT alarm blocks all reads and writes. It is cleared only after every diverged member is replaced.
 */
export function replaceSteps(
  work: ReplacePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): readonly Step[] {
  const each = work.broken.map((member) => stepsOf(work, member, memory, context));
  return [
    ...each.flatMap(({ join }) => join),
    ...each.slice(-1).map(({ clear }) => clear),
    ...each.flatMap(({ start }) => start),
  ];
}

interface MemberSteps {
  readonly join: readonly Step[];
  readonly clear: Step;
  readonly start: readonly Step[];
}

function stepsOf(
  work: ReplacePlanData,
  member: BrokenHost,
  memory: RestoreStepState,
  context: ScenarioContext,
): MemberSteps {
  const { cluster, clusterId } = work;
  const { recoveryId } = context;
  const suffix = `-${member.host}`;
  const onBroken = createHostSteps(work, [member], context, suffix);
  const { agent, start } = onBroken;
  const sound = listHealthyHosts(work);
  const helper = (options = hostWaitOptions(limits.membership)) => onHost(cluster, sound[0]?.host ?? '', options);
  const endpoints = sound.map(({ clientUrl }) => clientUrl);
  const target = `etcd member ${member.member} of ${cluster}`;

  const join: readonly Step[] = [
    onBroken.saveFiles,
    {
      ...onBroken.stopClients,
      run: async () => {
        await requireStillBroken(work, member);
        return onBroken.stopClients.run();
      },
    },
    onBroken.stopEtcd('revert'),
    {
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
    },
    {
      id: `remove-member${suffix}`,
      title: 'Remove the failed etcd member',
      target,
      effect: 'delete',
      expectedSeconds: 2,
      skippable: false,
      undo: null,
      pointOfNoReturn: 'a removed member cannot return under its old ID; it can only rejoin as a new member',
      run: async () => {
        if (member.memberId === null) return 'the member was not in the member list';
        return helper().removeEtcdMember({ endpoints, memberId: member.memberId, onlyLearner: false });
      },
    },
    {
      id: `add-learner${suffix}`,
      title: 'Add the member as a non-voting learner and copy the data to it',
      target,
      effect: 'create',
      expectedSeconds: 15,
      skippable: false,
      undo: {
        kind: 'put-back',
        title: 'Remove the learner if it was not promoted',
        run: () => removeUnpromoted(),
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
        return `learner ${added.memberId} is running in cluster ${clusterId}, which has ${plural(initialCluster.length, 'member')}`;
      },
    },
    {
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
    },
  ];
  const clear: Step = {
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
  return { join, clear, start: [onBroken.startApiServers, onBroken.startControllers] };

  async function removeUnpromoted(): Promise<string> {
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
