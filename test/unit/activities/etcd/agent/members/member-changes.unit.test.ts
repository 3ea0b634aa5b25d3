/** Changes of etcd's membership and alarms: what is asked of etcd, when nothing is, and what a repeat finds. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { disarmCorrupt, waitEtcdHealthy } from '../../../../../../activities/etcd/agent/members/etcd-health.ts';
import {
  addLearner,
  promoteLearner,
  removeMember,
} from '../../../../../../activities/etcd/agent/members/membership.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { type EtcdAnswers, etcdAnswers, hexIds, ids } from '../../../../../worlds/etcd/etcdctl-answers.ts';
import { type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
let etcd: EtcdAnswers;
const [one, two, three] = ids;
const voters = [
  { id: one, name: 'prod-1' },
  { id: two, name: 'prod-2' },
];
const third = (learner: boolean, name = 'prod-3') => [...voters, { id: three, name, learner }];

beforeEach(async () => {
  here = hostFolder();
  etcd = await etcdAnswers(here);
});
afterEach(() => {
  etcd.close();
  here.remove();
});

describe('a member is removed', () => {
  const remove = (memberId: string, onlyLearner = false) =>
    removeMember(here.host, { endpoints: etcd.endpoints, memberId, onlyLearner }, new TestPace());

  it('by its number as etcdctl takes it, while the others keep their quorum', async () => {
    expect(await remove(three)).toContain('2 voters left');
    expect(etcd.changes()).toEqual([`member remove -- ${hexIds[2]}`]);
  });

  it.each([
    ['does not answer', null],
    ['has no leader', { leader: '0' }],
    ['complains', { errors: ['etcdserver: unsynced'] }],
  ])('not while another one %s, unless it is a learner, without which no quorum is smaller', async (_how, word) => {
    etcd.says(1, word);
    await expect(remove(three)).rejects.toMatchObject({ code: 'quorum-at-risk' });
    expect(etcd.changes()).toEqual([]);
    etcd.list(third(true));
    expect(await remove(three)).toContain('2 voters left');
    expect(etcd.changes()).toHaveLength(1);
  });

  it('not where only a learner was meant, and not twice', async () => {
    expect(await remove(three, true)).toContain('was not removed');
    etcd.list(voters);
    expect(await remove(three)).toContain('is not in the member list');
    expect(etcd.changes()).toEqual([]);
  });

  it('not by a list that nobody with a leader tells', async () => {
    for (const index of ids.keys()) etcd.says(index, { leader: '0' });
    await expect(remove(three)).rejects.toMatchObject({ code: 'etcd-not-healthy' });
    etcd.says(0, {});
    here.write('etcd-answers/members', 'no JSON');
    await expect(remove(three)).rejects.toThrow('did not report its members');
    expect(etcd.changes()).toEqual([]);
  });
});

describe('a member is added', () => {
  const add = () =>
    addLearner(here.host, { endpoints: etcd.endpoints, name: 'prod-3', peerUrl: 'https://new:2380' }, new TestPace());

  it('as a learner, once, and told whom it joins, itself by its name', async () => {
    etcd.list(voters);
    etcd.list(third(true, ''), 'after-change');
    const added = await add();
    expect(added).toEqual({
      memberId: three,
      learner: true,
      initialCluster: [
        { name: 'prod-1', peerUrl: 'https://prod-1:2380' },
        { name: 'prod-2', peerUrl: 'https://prod-2:2380' },
        { name: 'prod-3', peerUrl: 'https://new:2380' },
      ],
    });
    expect(await add()).toEqual(added);
    expect(etcd.changes()).toEqual(['member add --learner --peer-urls=https://new:2380 -- prod-3']);
  });

  it('only when the list has it', async () => {
    etcd.list(voters);
    await expect(add()).rejects.toThrow('https://new:2380 is not in the member list');
  });
});

describe('a learner becomes a voter', () => {
  const promote = () =>
    promoteLearner(here.host, { endpoints: etcd.endpoints, memberId: three, limitSeconds: 0.1 }, new TestPace());

  it('once it has what the leader has, and once only', async () => {
    etcd.list(third(true));
    etcd.list(third(false), 'after-change');
    expect(await promote()).toContain('is a voter, one of 3');
    expect(await promote()).toContain('is a voter, one of 3');
    expect(etcd.changes()).toEqual([`member promote -- ${hexIds[2]}`]);
  });

  it('not while it lags behind, or is not listed', async () => {
    etcd.list(third(true));
    etcd.says(2, { applied: 10 });
    await expect(promote()).rejects.toMatchObject({
      code: 'learner-not-in-sync',
      message: expect.stringContaining('990 entries behind'),
    });
    etcd.list(voters);
    await expect(promote()).rejects.toThrow('is not in the member list');
    expect(etcd.changes()).toEqual([]);
  });
});

describe('alarms are cleared', () => {
  const disarm = (...memberIds: string[]) =>
    disarmCorrupt(here.host, { endpoints: etcd.endpoints, memberIds }, new TestPace());

  it('where each is CORRUPT of a member that is gone', async () => {
    expect(await disarm('77')).toBe('no alarm');
    expect(etcd.changes()).toEqual([]);
    etcd.alarms([{ memberId: '77', alarm: 2 }]);
    etcd.alarms([], 'after-change');
    expect(await disarm('77')).toContain('cleared 1 CORRUPT alarm');
    expect(etcd.changes()).toEqual(['alarm disarm']);
  });

  it('and not where one is of another member or another kind: etcdctl clears all or none', async () => {
    for (const other of [{ memberId: one, alarm: 2 } as const, { memberId: '77', alarm: 1 } as const]) {
      etcd.alarms([{ memberId: '77', alarm: 2 }, other]);
      await expect(disarm('77')).rejects.toMatchObject({ code: 'other-etcd-alarm' });
    }
    expect(etcd.changes()).toEqual([]);
  });

  it('and looked for again: one that stays is no success', async () => {
    etcd.alarms([{ memberId: '77', alarm: 2 }]);
    await expect(disarm('77')).rejects.toThrow('still active');
  });
});

describe('etcd is healthy', () => {
  const wait = (clearLeftAlarms: boolean, minimumRevision = 100) => {
    const members = ['prod-1', 'prod-2', 'prod-3'];
    const input = { endpoints: etcd.endpoints, members, minimumRevision, limitSeconds: 0.1, clearLeftAlarms };
    return waitEtcdHealthy(here.host, input, new TestPace());
  };

  it('when its members agree; not before they are as far as they must be', async () => {
    expect(await wait(false)).toMatchObject({ clearedAlarms: [], hashRevision: 100, silent: [] });
    await expect(wait(false, 101)).rejects.toMatchObject({ code: 'etcd-not-healthy' });
  });

  it('without the alarms that came with the data, where those may be cleared', async () => {
    const left = [{ memberId: '77', alarm: 1 }] as const;
    etcd.alarms(left);
    etcd.alarms([], 'after-change');
    await expect(wait(false)).rejects.toThrow('alarm NOSPACE of member 77');
    expect(etcd.changes()).toEqual([]);
    expect(await wait(true)).toMatchObject({ clearedAlarms: [{ memberId: '77', alarm: 'NOSPACE' }] });
    expect(etcd.changes()).toEqual(['alarm disarm']);
  });
});
