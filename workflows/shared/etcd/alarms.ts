/** What the alarms of etcd mean to a recovery. Pure. */
import type { EtcdAlarm, EtcdClusterFacts, HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';

/**
 * Every alarm that etcd can raise (`AlarmType` of its API), and what a person does about one that no recovery takes away. A test holds the
 * list against the enumeration of the etcd that runs.
 */
export const knownAlarms = {
  NONE: 'It is no alarm.',
  NOSPACE:
    'NOSPACE: compact, defragment each member (`etcdctl defrag`), raise `--quota-backend-bytes` if that frees too little, then `etcdctl alarm ' +
    'disarm`.',
  CORRUPT:
    'CORRUPT: no member was found whose data differs. Compare `etcdctl endpoint hashkv --cluster` once more; where all agree, clear the alarm ' +
    '(`etcdctl alarm disarm`).',
} as const;

/** Of a member that etcd could not name. */
const nobody = '0';

/** Members that the alarm CORRUPT names. A list of the alarms is a proposal like a write: where none comes through, the members' own words are all there is. */
export function corruptMembers(facts: EtcdClusterFacts | null): ReadonlySet<string> {
  const all = [...(facts?.alarms ?? []), ...toldAlarms(facts)];
  return new Set(all.filter(({ alarm }) => alarm === 'CORRUPT').map(({ memberId }) => memberId));
}

/** The alarms by the members' own words, each once. One that names nobody is listed without an id. */
function toldAlarms(facts: EtcdClusterFacts | null): readonly EtcdAlarm[] {
  const errors = (facts?.statuses ?? []).flatMap((status) => status.errors);
  const told = errors.flatMap((error) => [...error.matchAll(/(?:memberID:(\d+) )?alarm:(\w+)/g)]);
  const found = new Map(told.map(([text, memberId = nobody, alarm = '']) => [text, { memberId, alarm }]));
  return [...found.values()];
}

/**
 * Alarms whose cause no replacement of the broken members takes away. CORRUPT is theirs where it names one of them, or where the hashes
 * show who differs, whomever it names.
 */
export function otherAlarms(
  facts: EtcdClusterFacts | null,
  broken: readonly { readonly memberId: string | null; readonly differs: boolean }[],
): readonly EtcdAlarm[] {
  const gone = new Set(broken.map(({ memberId }) => memberId));
  const isFound = broken.some(({ differs }) => differs);
  const raised = facts?.unanswered?.includes('alarms') ? toldAlarms(facts) : (facts?.alarms ?? []);
  return raised.filter(({ memberId, alarm }) => alarm !== 'CORRUPT' || !(isFound || gone.has(memberId)));
}

/** As a person reads them. */
export function namesOf(alarms: readonly EtcdAlarm[], facts: EtcdClusterFacts | null): string {
  return alarms
    .map(({ memberId, alarm }) => {
      if (memberId === nobody) return `${alarm} of a member that etcd does not name`;
      const name = facts?.members.find(({ id }) => id === memberId)?.name;
      return `${alarm} of ${name ?? `${memberId}, which is no member`}`;
    })
    .join(' and ');
}

/** What to do about alarms that no recovery takes away. */
export function adviceOn(alarms: readonly EtcdAlarm[]): string {
  const kinds = [...new Set(alarms.map(({ alarm }) => alarm))];
  const each = kinds.map((kind) =>
    isKnown(kind)
      ? knownAlarms[kind]
      : `${kind}: an alarm that Rekindle does not know; see the documentation of this etcd.`,
  );
  return `Nothing was changed: a restore does not take the cause away. ${each.join(' ')} \`force\` restores all the same.`;
}

function isKnown(alarm: string): alarm is keyof typeof knownAlarms {
  return Object.hasOwn(knownAlarms, alarm);
}

/** Nothing begins that would fill the file system of etcd. */
export function room({ host, etcd }: HostFacts, bytes: number): Precondition {
  const [free, needed] = [Math.floor(etcd.freeBytes / 2 ** 20), Math.ceil(bytes / 2 ** 20)];
  const met = etcd.freeBytes >= bytes;
  const figures = `${free} MiB are free beside the data of etcd, ${needed} MiB are needed`;
  return {
    name: `room on ${host}`,
    blocking: true,
    fix: `Free up or add disk space for the etcd data directory on ${host}, then start again.`,
    met,
    detail: met ? figures : `${figures}: free some, or give the file system more`,
  };
}
