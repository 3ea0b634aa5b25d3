import { idText, parseExactJson } from '../../cluster/snapshot-record.ts';
import type { EtcdClusterFacts, EtcdMember, MemberStatus } from '../host/contract.ts';
import { etcdctl, type Host } from '../host/host.ts';
import { listens } from '../host/listens.ts';
import { addressOfUrl } from '../host/static-pod.ts';
import { completesHandshake } from '../host/tls-probes.ts';

/** Timeout per query. */
const limitSeconds = 8;

interface Header {
  readonly cluster_id?: unknown;
  readonly member_id?: unknown;
  readonly revision?: number;
}

interface StatusAnswer {
  readonly Endpoint: string;
  readonly Status?: {
    readonly header?: Header;
    readonly version?: string;
    readonly dbSize?: number;
    readonly dbSizeInUse?: number;
    readonly leader?: unknown;
    readonly raftIndex?: number;
    readonly raftTerm?: number;
    readonly raftAppliedIndex?: number;
    readonly isLearner?: boolean;
    readonly errors?: readonly string[];
  };
}

async function queryEtcd<T>(
  host: Host,
  endpoints: readonly string[],
  args: readonly string[],
  signal?: AbortSignal,
  limit = limitSeconds,
): Promise<T | null> {
  const { exitCode, stdout } = await etcdctl(host, endpoints, ['--write-out=json', ...args], limit, signal);
  if (exitCode !== 0 || stdout.trim() === '') return null;
  try {
    return parseExactJson(stdout) as T;
  } catch {
    return null;
  }
}

/**
 * Null if the member does not respond. Checks the port and the TLS handshake first, because etcdctl would retry until
 * its timeout.
 */
export async function memberStatus(
  host: Host,
  endpoint: string,
  signal?: AbortSignal,
  limit = limitSeconds,
): Promise<MemberStatus | null> {
  for (const address of addressOfUrl(endpoint)) if (!(await listens(address))) return null;
  if (!(await completesHandshake(endpoint, limit * 1000))) return null;
  const answer = await queryEtcd<StatusAnswer[]>(host, [endpoint], ['endpoint', 'status'], signal, limit);
  const status = answer?.[0]?.Status;
  if (!status?.header) return null;
  return {
    endpoint,
    memberId: idText(status.header.member_id),
    clusterId: idText(status.header.cluster_id),
    leaderId: idText(status.leader ?? 0),
    version: status.version ?? '',
    revision: status.header.revision ?? 0,
    raftTerm: status.raftTerm ?? 0,
    raftIndex: status.raftIndex ?? 0,
    raftAppliedIndex: status.raftAppliedIndex ?? 0,
    dbBytes: status.dbSize ?? 0,
    dbBytesInUse: status.dbSizeInUse ?? 0,
    learner: status.isLearner ?? false,
    errors: status.errors ?? [],
  };
}

interface MembersAnswer {
  readonly members?: readonly {
    readonly ID?: unknown;
    readonly name?: string;
    readonly peerURLs?: readonly string[];
    readonly clientURLs?: readonly string[];
    readonly isLearner?: boolean;
  }[];
}

const alarmNames: Readonly<Record<string, string>> = { '1': 'NOSPACE', '2': 'CORRUPT' };

/** Members, statuses, alarms, and the hashes at one revision that all answering members have. */
export async function etcdClusterFacts(
  host: Host,
  endpoints: readonly string[],
  signal?: AbortSignal,
  limit = limitSeconds,
): Promise<EtcdClusterFacts> {
  const found = await Promise.all(endpoints.map((endpoint) => memberStatus(host, endpoint, signal, limit)));
  const statuses = found.filter((status) => status !== null);
  const silent = endpoints.filter((_endpoint, index) => found[index] === null);
  const alive = statuses.map(({ endpoint }) => endpoint);
  const withLeader = statuses.filter(({ leaderId }) => leaderId !== '0').map(({ endpoint }) => endpoint);
  // A member without a leader may belong to an old cluster. Use its member list only if no member has a leader.
  const telling = withLeader.length > 0 ? withLeader : alive;
  if (alive.length === 0) return { members: [], statuses, silent, alarms: [], hashes: [], hashRevision: null };
  const [members, alarms] = await Promise.all([
    queryEtcd<MembersAnswer>(host, telling, ['member', 'list', '--consistency=s'], signal, limit).then(
      // Before 3.6 etcdctl rejects that flag, and lists the members only through a leader.
      (listed) =>
        listed ??
        (withLeader.length === 0
          ? null
          : queryEtcd<MembersAnswer>(host, withLeader, ['member', 'list'], signal, limit)),
    ),
    // The alarm query needs a leader and would time out without one.
    withLeader.length === 0
      ? null
      : queryEtcd<{ alarms?: { memberID?: unknown; alarm?: unknown }[] }>(
          host,
          withLeader,
          ['alarm', 'list'],
          signal,
          limit,
        ),
  ]);
  const hashRevision = Math.min(...statuses.map(({ revision }) => revision));
  const hashes = await Promise.all(
    alive.map(async (endpoint) => {
      const answer = await queryEtcd<{ HashKV?: { hash?: number; compact_revision?: number } }[]>(
        host,
        [endpoint],
        ['endpoint', 'hashkv', `--rev=${hashRevision}`],
        signal,
      );
      const hash = answer?.[0]?.HashKV;
      return hash?.hash === undefined
        ? []
        : [{ endpoint, hash: hash.hash, compactRevision: hash.compact_revision ?? 0 }];
    }),
  );
  return {
    members: (members?.members ?? []).map(
      ({ ID, name = '', peerURLs = [], clientURLs = [], isLearner = false }): EtcdMember => ({
        id: idText(ID),
        name,
        peerUrl: peerURLs[0] ?? '',
        clientUrls: clientURLs,
        learner: isLearner,
      }),
    ),
    statuses,
    silent,
    alarms: (alarms?.alarms ?? []).map(({ memberID, alarm }) => ({
      memberId: idText(memberID),
      alarm: alarmNames[String(alarm)] ?? String(alarm),
    })),
    hashes: hashes.flat(),
    hashRevision,
    unanswered: [
      ...(members === null ? (['members'] as const) : []),
      ...(alarms === null && withLeader.length > 0 ? (['alarms'] as const) : []),
    ],
  };
}
