import { randomUUID } from 'node:crypto';
import { expect, it } from 'vitest';
import { decideUpdate, progressQuery } from '../../../contracts/recovery/messages.ts';
import { etcdCompacting, etcdOf, names } from '../../unit/workflows/scenarios/etcd-restore/members-world.ts';
import { progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { fail } from '../engine/ladder-run.ts';
import { onCluster } from './on-cluster.ts';

it('an agent that is away for half a minute is waited for, and the wait is told', async () => {
  const end = await onCluster(`away-${randomUUID()}`, {}, async (handle, startAgent) => {
    for (const name of names.slice(0, 2)) await startAgent(name);
    const { timeline } = await progressUntil(handle, 'the wait', ({ timeline: told }) =>
      told.some(({ what }) => what.startsWith('No response from the agent on host-three')),
    );
    expect(timeline.at(-1)?.what).toContain('another 60 s');
    await startAgent('three');
    return handle.result();
  });
  expect(end).toMatchObject({ status: 'nothing-to-do', reason: 'etcd-healthy' });
});

it('an instance that EC2 calls stopped is not waited for', async () => {
  const machine = { zone: 'a', group: null, checks: 'unknown', fencedBy: null } as const;
  const stopped = async () => [{ ...machine, instanceId: 'i-00000003', state: 'stopped' as const }];
  await onCluster(`off-${randomUUID()}`, { readHostMachines: stopped }, async (handle, startAgent) => {
    for (const name of names.slice(0, 2)) await startAgent(name);
    await handle.result();
    const { timeline } = await handle.query(progressQuery);
    expect(timeline.map(({ what }) => what).filter((what) => what.includes('No response'))).toEqual([]);
  });
});

/** During an election: one member still names the leader of before. */
function electing(leaderId: string) {
  const etcd = etcdOf();
  const statuses = etcd.statuses.map((status, index) => (index === 1 ? { ...status, leaderId } : status));
  return { ...etcd, statuses };
}

it.each([
  ['hashes of members of which one compacts a moment later', etcdCompacting('two')],
  ['a member that names the leader of before an election', electing('7')],
  ['a member that has no leader for a moment', electing('0')],
  ['a member whose hash came too late', { ...etcdOf(), hashes: etcdOf().hashes.slice(1) }],
  ['a list of the members that was not answered', { ...etcdOf(), members: [], unanswered: ['members'] as const }],
  ['alarms that were not answered', { ...etcdOf(), unanswered: ['alarms'] as const }],
])('%s: nothing follows from it, the members are asked again', async (_what, first) => {
  let looks = 0;
  const readEtcdCluster = async () => {
    looks += 1;
    return looks === 1 ? first : etcdOf();
  };
  const end = await onCluster(`passing-${randomUUID()}`, {}, async (handle, startAgent) => {
    for (const name of names) await startAgent(name, { readEtcdCluster });
    return handle.result();
  });
  expect(end).toMatchObject({ status: 'nothing-to-do', reason: 'etcd-healthy' });
  expect(looks).toBeGreaterThanOrEqual(2);
});

it('a host from which no other member can be reached says nothing of them: the others are asked too', async () => {
  const end = await onCluster(`cut-${randomUUID()}`, {}, async (handle, startAgent) => {
    const cutOff = etcdOf(['two', 'three']);
    await startAgent('one', { readEtcdCluster: async () => cutOff });
    for (const name of names.slice(1)) await startAgent(name);
    return handle.result();
  });
  expect(end).toMatchObject({ status: 'nothing-to-do', reason: 'etcd-healthy' });
});

it('a member that is sound again when it is to be stopped is not: a person is asked, and nothing was stopped', async () => {
  let looks = 0;
  const stopped: string[] = [];
  const readEtcdCluster = async () => {
    looks += 1;
    return looks === 1 ? etcdOf([], { two: 8 }) : etcdOf();
  };
  const end = await onCluster(`changed-${randomUUID()}`, {}, async (handle, startAgent) => {
    for (const name of names) {
      await startAgent(name, {
        readEtcdCluster,
        saveHostFiles: async () => ({ uri: 's3://saved', files: 1, withPrivateKeys: true }) as never,
        startStaticPods: async () => '' as never,
        stopStaticPods: async () => {
          stopped.push(name);
          return '' as never;
        },
      });
    }
    const { operatorRequest } = await progressUntil(
      handle,
      'the question',
      (progress) => progress.operatorRequest !== null,
    );
    expect(operatorRequest).toMatchObject({ stepId: 'stop-clients-host-two', code: 'etcd-changed' });
    const abort = { actor: 'tester', stepId: 'stop-clients-host-two', decision: 'abort' } as const;
    await handle.executeUpdate(decideUpdate, { args: [abort] });
    return handle.result();
  });
  expect(end).toMatchObject({ status: 'cancelled', left: [] });
  expect(stopped).toEqual([]);
});

it('that no agent could ask etcd passes for no state of etcd: a person is asked', async () => {
  const readEtcdCluster = async () => {
    throw fail('etcd-not-healthy', 'etcdctl gives no answer');
  };
  const end = await onCluster(`mute-${randomUUID()}`, {}, async (handle, startAgent) => {
    for (const name of names) await startAgent(name, { readEtcdCluster });
    const { operatorRequest } = await progressUntil(
      handle,
      'the question',
      (progress) => progress.operatorRequest !== null,
    );
    expect(operatorRequest).toMatchObject({ stepId: 'assess', code: 'etcd-not-healthy' });
    await handle.executeUpdate(decideUpdate, { args: [{ actor: 'tester', stepId: 'assess', decision: 'abort' }] });
    return handle.result();
  });
  expect(end).toMatchObject({ status: 'cancelled' });
});

it('an agent that answers that it cannot read its host is not reported as silent', async () => {
  const readHostFacts = async () => {
    throw fail('host-files-unreadable', 'etcd.yaml cannot be read');
  };
  const end = await onCluster(`unreadable-${randomUUID()}`, {}, async (handle, startAgent) => {
    for (const name of names.slice(0, 2)) await startAgent(name);
    await startAgent('three', { readHostFacts });
    return handle.result();
  });
  expect(end).toMatchObject({
    status: 'refused',
    reason: 'host-not-ready',
    message: expect.stringMatching(/the agent on host-three responds.*etcd\.yaml cannot be read/),
    next: expect.stringContaining('reports on host-three'),
  });
});
