/** An etcd of three members for the agent's tools: ports that are open, and an `etcdctl` that answers from files and notes its changes. */
import { type AddressInfo, createServer } from 'node:net';
import type { HostFolder } from './host-folder.ts';

/** Ids as etcd makes them, which no JavaScript number holds; etcdctl wants them in hexadecimal. */
export const ids = ['10276657743932975437', '12110742343931474003', '18249187646912138824'] as const;
export const hexIds = ['8e9e05c52164694d', 'a811ffff10513053', 'fd422379fda50e48'] as const;

export interface ListedMember {
  readonly id: string;
  readonly name: string;
  readonly learner?: boolean;
}

export interface MemberWord {
  readonly leader?: string;
  readonly applied?: number;
  readonly errors?: readonly string[];
}

export interface EtcdAnswers {
  /** Client URL of each member. */
  readonly endpoints: readonly string[];
  /** What `member list` says, and what it says after the next change. */
  list(members: readonly ListedMember[], place?: 'now' | 'after-change'): void;
  /** What a member says of itself, by its place; null: it does not answer. */
  says(index: number, word: MemberWord | null): void;
  alarms(alarms: readonly { readonly memberId: string; readonly alarm: 1 | 2 }[], place?: 'now' | 'after-change'): void;
  /** The changes that were asked for, one a line, without the options that each call has. */
  changes(): readonly string[];
  close(): void;
}

const program = `#!/bin/sh
cd "\${0%/*}/etcd-answers" || exit 1
show() { read -r line < "$1"; printf '%s' "$line"; }
case "$*" in
  *'endpoint status'*) show "status-\${ETCDCTL_ENDPOINTS##*:}" ;;
  *'endpoint hashkv'*) echo '[{"HashKV": {"hash": 7, "compact_revision": 1}}]' ;;
  *'member list'*) show members ;;
  *'alarm list'*) show alarms ;;
  *)
    echo "$*" >> changes
    for name in members alarms; do [ -f "$name-after" ] && mv "$name-after" "$name"; done
    exit 0 ;;
esac
`;

export async function etcdAnswers(here: HostFolder): Promise<EtcdAnswers> {
  const servers = await Promise.all(
    ids.map(async () => {
      const server = createServer((socket) => socket.on('error', () => {}));
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      return server;
    }),
  );
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  // Ids stand in JSON as numbers, digit for digit.
  const file = (name: string, value: unknown) =>
    here.write(`etcd-answers/${name}`, JSON.stringify(value).replaceAll(/"#(\d+)"/g, '$1'));
  const suffix = (place: 'now' | 'after-change') => (place === 'now' ? '' : '-after');
  const answers: EtcdAnswers = {
    endpoints: ports.map((port) => `http://127.0.0.1:${port}`),
    list(members, place = 'now') {
      const listed = members.map(({ id, name, learner = false }) => ({
        ID: `#${id}`,
        name,
        peerURLs: [`https://${name || 'new'}:2380`],
        isLearner: learner,
      }));
      file(`members${suffix(place)}`, { members: listed });
    },
    says(index, word) {
      const { leader = ids[0], applied = 1_000, errors = [] } = word ?? {};
      const header = { cluster_id: '#14841639068965178418', member_id: `#${ids[index]}`, revision: 100 };
      const status = { header, leader: `#${leader}`, raftAppliedIndex: applied, errors };
      file(`status-${ports[index]}`, word === null ? [] : [{ Status: status }]);
    },
    alarms(alarms, place = 'now') {
      const told = alarms.map(({ memberId, alarm }) => ({ memberID: `#${memberId}`, alarm }));
      file(`alarms${suffix(place)}`, { alarms: told });
    },
    changes: () =>
      here.has('etcd-answers/changes')
        ? here
            .read('etcd-answers/changes')
            .trim()
            .split('\n')
            .map((line) => line.replace(/^(--\S+ )+/, ''))
        : [],
    close() {
      for (const server of servers) server.close();
    },
  };
  here.write('etcdctl', program, 0o755);
  answers.list(ids.map((id, index) => ({ id, name: `prod-${index + 1}` })));
  answers.alarms([]);
  for (const index of ids.keys()) answers.says(index, {});
  return answers;
}
