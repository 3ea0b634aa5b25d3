import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { EtcdClusterFacts } from '../../../../../activities/etcd/agent/host/contract.ts';
import { clientUrl, etcdOf, names } from './members-world.ts';
import { factsOf, survivors, verdict } from './restore-world.ts';

const leader = etcdOf().statuses[0]?.leaderId ?? '';

/** How a member is, as far as others and it itself tell. */
const member = fc.record({
  answers: fc.boolean(),
  leaderId: fc.constantFrom(leader, leader, leader, '0', '7'),
  hash: fc.constantFrom(7, 7, 8, null),
  compacted: fc.constantFrom(1, 1, 50),
  listed: fc.constantFrom(true, true, true, false),
  alarmed: fc.constantFrom(false, false, true),
  complains: fc.constantFrom(false, false, true),
});
type Member = typeof member extends fc.Arbitrary<infer T> ? T : never;

function told(members: readonly Member[], alarmOfNobody: boolean): EtcdClusterFacts {
  const base = etcdOf();
  const of = <T>(list: readonly T[], keep: (one: Member) => boolean) =>
    list.filter((_one, index) => keep(members[index] as Member));
  const ids = base.members.map(({ id }) => id);
  return {
    members: of(base.members, ({ listed }) => listed),
    statuses: base.statuses.flatMap((status, index) => {
      const { answers, leaderId, complains } = members[index] as Member;
      return answers ? [{ ...status, leaderId, errors: complains ? ['etcdserver: unsynced'] : [] }] : [];
    }),
    silent: of(names.map(clientUrl), ({ answers }) => !answers),
    alarms: [...of(ids, ({ alarmed }) => alarmed), ...(alarmOfNobody ? ['0'] : [])].map((memberId) => ({
      memberId,
      alarm: 'CORRUPT',
    })),
    hashes: names.flatMap((name, index) => {
      const { answers, hash, compacted } = members[index] as Member;
      return answers && hash !== null ? [{ endpoint: clientUrl(name), hash, compactRevision: compacted }] : [];
    }),
    hashRevision: 100,
  };
}

const isSound = ({ answers, leaderId, hash, compacted, listed, alarmed, complains }: Member) =>
  answers && leaderId === leader && hash === 7 && compacted === 1 && listed && !alarmed && !complains;
const state = fc.tuple(fc.array(member, { minLength: 3, maxLength: 3 }), fc.boolean());

it('whatever the members tell: a quorum that agrees is never rewound, and never loses its votes', () => {
  fc.assert(
    fc.property(state, ([members, alarmOfNobody]) => {
      const found = verdict(factsOf({ etcd: told(members, alarmOfNobody), survivors: survivors('one') }));
      const sound = members.filter(isSound).length;
      if (found.kind !== 'proceed') return;
      if (sound >= 2) expect(found.work.remedy).toBe('replace-members');
      if (found.work.remedy !== 'replace-members') return;
      const replaced = found.work.broken.map((one) => one.member);
      const left = names.filter((name) => !replaced.includes(name));
      const voters = members.filter(({ listed }) => listed).length || names.length;
      expect(left.length).toBeGreaterThan(voters / 2);
      // Who is sound by every sign is not the one that goes.
      if (sound >= 2)
        for (const [index, one] of members.entries()) if (isSound(one)) expect(replaced).not.toContain(names[index]);
    }),
    { numRuns: 2_000 },
  );
});
