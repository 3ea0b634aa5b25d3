import { describe, expect, it } from 'vitest';
import type { EtcdClusterFacts } from '../../../../../activities/etcd/agent/host/contract.ts';
import { adviceOn, knownAlarms, listUnresolvedAlarms } from '../../../../../workflows/shared/etcd/alarms.ts';
import { etcdOf } from '../../scenarios/etcd-restore/members-world.ts';
import { factsOf, verdict } from '../../scenarios/etcd-restore/restore-world.ts';

const idOf = (name: string) => etcdOf().members.find((member) => member.name === name)?.id ?? '';
const alarmed = (etcd: EtcdClusterFacts, memberId: string, alarm = 'CORRUPT') => ({
  ...etcd,
  alarms: [{ memberId, alarm }],
});

describe('the alarm CORRUPT', () => {
  // etcd 3.4 and 3.5: whoever differs from the leader is named, or nobody (etcd#14849).
  it.each([
    ['nobody', '0', ['0']],
    ['the one that differs', idOf('three'), []],
    ['another one than differs, by the word of a damaged leader', idOf('one'), [idOf('one')]],
  ])('that names %s leaves it to the hashes who rejoins, and is cleared afterwards', (_whom, memberId, also) => {
    const found = verdict(factsOf({ etcd: alarmed(etcdOf([], { three: 8 }), memberId) }));
    expect(found).toMatchObject({
      kind: 'proceed',
      work: { remedy: 'replace-members', broken: [{ member: 'three' }], alarmed: also },
    });
  });

  it('is believed where a hash shows nobody', () => {
    const found = verdict(factsOf({ etcd: alarmed(etcdOf(), idOf('one')) }));
    expect(found).toMatchObject({ work: { broken: [{ member: 'one' }], alarmed: [] } });
  });

  it('is not laid to a member whose hash only a minority contradicts', () => {
    const two = { ...etcdOf(['three']), members: etcdOf().members };
    const hashes = two.hashes.map((told, index) => ({ ...told, hash: index }));
    expect(verdict(factsOf({ etcd: alarmed({ ...two, hashes }, '0') }))).toMatchObject({
      work: { remedy: 'restore-all' },
    });
  });
});

describe('an alarm that no replacement takes away', () => {
  it('stays although its member rejoins', () => {
    const etcd = alarmed(etcdOf([], { one: 8 }), idOf('one'), 'NOSPACE');
    expect(listUnresolvedAlarms(etcd, [{ memberId: idOf('one'), differs: true }])).toEqual(etcd.alarms);
    expect(verdict(factsOf({ etcd }))).toMatchObject({
      code: 'etcd-alarm',
      message: expect.stringContaining('of one'),
    });
  });

  it('is a refusal also when Rekindle does not know it', () => {
    const found = verdict(factsOf({ etcd: alarmed(etcdOf(), '0', '3') }));
    expect(found).toMatchObject({
      code: 'etcd-alarm',
      next: expect.stringContaining('3: Rekindle does not recognise'),
    });
    for (const [alarm, advice] of Object.entries(knownAlarms)) {
      expect(adviceOn([{ memberId: '0', alarm }])).toContain(advice);
    }
  });
});
