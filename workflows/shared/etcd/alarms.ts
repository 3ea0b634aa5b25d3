/** Interprets etcd's alarms, and checks disk space. */
import type { EtcdAlarm, EtcdClusterFacts, HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';

/** Advice for every `AlarmType` of etcd. A test compares the list with a running etcd. */
export const knownAlarms = {
  NONE: 'NONE is not an alarm.',
  NOSPACE:
    'NOSPACE: compact, defragment each member (`etcdctl defrag`), raise `--quota-backend-bytes` if that frees too little, then `etcdctl alarm ' +
    'disarm`.',
  CORRUPT:
    'CORRUPT: no member with diverged data was found. Run `etcdctl endpoint hashkv --cluster`, and if all hashes match, clear the alarm ' +
    '(`etcdctl alarm disarm`).',
} as const;

/** The member id in an alarm that names no member. */
const noMemberId = '0';

/** Members named in a CORRUPT alarm. Also uses member statuses, because listing alarms needs a quorum. */
export function corruptMembers(facts: EtcdClusterFacts | null): ReadonlySet<string> {
  const all = [...(facts?.alarms ?? []), ...parseStatusAlarms(facts)];
  return new Set(all.filter(({ alarm }) => alarm === 'CORRUPT').map(({ memberId }) => memberId));
}

/** The distinct alarms in the members' status errors. */
function parseStatusAlarms(facts: EtcdClusterFacts | null): readonly EtcdAlarm[] {
  const errors = (facts?.statuses ?? []).flatMap((status) => status.errors);
  const told = errors.flatMap((error) => [...error.matchAll(/(?:memberID:(\d+) )?alarm:(\w+)/g)]);
  const found = new Map(told.map(([text, memberId = noMemberId, alarm = '']) => [text, { memberId, alarm }]));
  return [...found.values()];
}

/**
 * Alarms that replacing the broken members would not resolve. A CORRUPT alarm is resolved if it names one of them, or
 * if the hashes show which member has diverged.
 */
export function listUnresolvedAlarms(
  facts: EtcdClusterFacts | null,
  broken: readonly { readonly memberId: string | null; readonly differs: boolean }[],
): readonly EtcdAlarm[] {
  const gone = new Set(broken.map(({ memberId }) => memberId));
  const isFound = broken.some(({ differs }) => differs);
  const raised = facts?.unanswered?.includes('alarms') ? parseStatusAlarms(facts) : (facts?.alarms ?? []);
  return raised.filter(({ memberId, alarm }) => alarm !== 'CORRUPT' || !(isFound || gone.has(memberId)));
}

export function describeAlarms(alarms: readonly EtcdAlarm[], facts: EtcdClusterFacts | null): string {
  return alarms
    .map(({ memberId, alarm }) => {
      if (memberId === noMemberId) return `${alarm} of an unidentified member`;
      const name = facts?.members.find(({ id }) => id === memberId)?.name;
      return `${alarm} of ${name ?? `${memberId}, which is not a member`}`;
    })
    .join(' and ');
}

/** Advice for alarms that no recovery resolves. */
export function adviceOn(alarms: readonly EtcdAlarm[]): string {
  const kinds = [...new Set(alarms.map(({ alarm }) => alarm))];
  const each = kinds.map((kind) =>
    isKnown(kind)
      ? knownAlarms[kind]
      : `${kind}: Rekindle does not recognise this alarm. See the documentation of your etcd version.`,
  );
  return `Nothing was changed, because a restore would not fix the cause. ${each.join(' ')} To restore anyway, use \`force\`.`;
}

function isKnown(alarm: string): alarm is keyof typeof knownAlarms {
  return Object.hasOwn(knownAlarms, alarm);
}

/** Blocks a recovery that would fill etcd's file system. */
export function diskSpacePrecondition({ host, etcd }: HostFacts, bytes: number): Precondition {
  const [free, needed] = [Math.floor(etcd.freeBytes / 2 ** 20), Math.ceil(bytes / 2 ** 20)];
  const figures = `${free} MiB free on the etcd file system, ${needed} MiB needed`;
  return {
    name: `disk space on ${host}`,
    problem: `${host} lacks disk space`,
    blocking: true,
    fix: `Free up or add disk space for the etcd data directory on ${host}, then start again.`,
    met: etcd.freeBytes >= bytes,
    detail: figures,
  };
}
