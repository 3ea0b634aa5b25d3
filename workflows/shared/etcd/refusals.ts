import type { EtcdClusterFacts, HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { RefusalCode } from '../../../errors/codes.ts';
import { refuse } from '../../engine/scenario.ts';
import { etcdVersionOf, minorOf } from './host-state.ts';

export interface Refusal {
  readonly kind: 'refuse';
  readonly code: RefusalCode;
  readonly message: string;
  /** Advice for this specific state. Default: the advice of the code. */
  readonly next?: string;
}

/** A problem that prevents work on a host's etcd, and its fix. */
export interface HostProblem {
  readonly host: string;
  readonly found: string;
  readonly next: string;
}

export function findHostProblems(hosts: readonly HostFacts[]): readonly HostProblem[] {
  return hosts.flatMap((facts) => {
    const reason = reasonOf(facts);
    return reason === null ? [] : [{ host: facts.host, ...reason }];
  });
}

function reasonOf(facts: HostFacts): Omit<HostProblem, 'host'> | null {
  const { host, problems, pods, etcd } = facts;
  const [problem] = problems;
  if (problem !== undefined) return { found: problem, next: `Fix this on ${host}, then start again.` };
  const gone = pods.find(({ manifest }) => manifest === 'missing');
  if (gone !== undefined) {
    return {
      found: `no manifest of ${gone.name}`,
      next: `Restore the ${gone.name} manifest on ${host} (etcd-restore saves manifests in the artefact bucket before it changes a host), then start again.`,
    };
  }
  if (etcd.status !== null && !etcd.dataFound && !etcd.dataDirectoryMissing) {
    return {
      found: "its member is running, but the manifest's data directory contains no data",
      next: `Find the data directory of the member on ${host}, correct --data-dir and the volumes in its manifest, then start again.`,
    };
  }
  const version = etcdVersionOf(facts);
  if (version === null) {
    return {
      found: 'the etcd image has no version tag, and the member does not respond',
      next: `Add the version tag to the etcd image in the manifest on ${host} (image: .../etcd:3.6.16-0@sha256:...), then start again.`,
    };
  }
  if (minorOf(version) !== minorOf(etcd.toolVersion)) {
    return {
      found: `etcdutl is ${etcd.toolVersion || 'missing'}, but the member runs ${version}`,
      next: `Install etcdutl ${minorOf(version)} for the agent on ${host}, then start again.`,
    };
  }
  return null;
}

/** Why etcdutl on the host cannot restore a snapshot; null when it can. Replacing a member does not use it. */
export function checkRestoreTool({ host, etcd }: HostFacts): HostProblem | null {
  const { toolVersion, missingRestoreFlags = [] } = etcd;
  if (missingRestoreFlags.length === 0) return null;
  return {
    host,
    found: `etcdutl ${toolVersion} lacks ${missingRestoreFlags.join(' and ')}, which a snapshot restore needs`,
    next: `Install the latest etcdutl ${minorOf(toolVersion)} patch release on ${host} (3.5.10 is the first with these flags), then start again.`,
  };
}

export function refuseHostProblems(unfit: readonly HostProblem[]): Refusal {
  const found = unfit.map((one) => `${one.host}: ${one.found}`).join('; ');
  return refuse('host-not-ready', found, unfit.map(({ next }) => next).join(' '));
}

/** The member answers, but its data directory was deleted or moved: it will not survive its next restart. */
export function runsWithoutDataDirectory({ etcd }: HostFacts): boolean {
  return etcd.status !== null && etcd.dataDirectoryMissing === true;
}

/** A member that is on none of the reachable hosts. */
export interface UnknownMember {
  readonly name: string;
  readonly peerUrl: string;
  /** Null if only a manifest lists it. */
  readonly memberId: string | null;
}

/** Uses etcd's member list, or, if that is unavailable, the manifests, which may be outdated. */
export function membersWithoutHost(
  hosts: readonly HostFacts[],
  etcd: EtcdClusterFacts | null,
): readonly UnknownMember[] {
  const known = new Set(hosts.map(({ etcd: { peerUrl } }) => peerUrl));
  const listed = (etcd?.members ?? []).map(({ id, name, peerUrl }) => ({ name, peerUrl, memberId: id }));
  const named = hosts.flatMap((host) => host.etcd.initialCluster.map((one) => ({ ...one, memberId: null })));
  const strangers = (listed.length > 0 ? listed : named).filter(({ peerUrl }) => !known.has(peerUrl));
  return [...new Map(strangers.map((one) => [one.peerUrl, { ...one, name: one.name || one.peerUrl }])).values()];
}

/**
 * Refuses members without an inventory host: the host was omitted, or was deleted without removing the member. With a
 * leader, the member may be part of the quorum, and the operator must remove it. Without a leader it cannot be
 * removed, so `force` is enough.
 */
export function refuseUnknownMembers(
  strangers: readonly UnknownMember[],
  etcd: EtcdClusterFacts | null,
  force: boolean,
): Refusal | null {
  if (strangers.length === 0) return null;
  const names = strangers.map(({ name }) => name).join(', ');
  const message = `etcd has members that are not on any inventory host: ${names}`;
  const hosts = `Add the hosts of ${names} to the inventory and install their agents, then start again.`;
  if ((etcd?.statuses ?? []).some(({ leaderId }) => leaderId !== '0')) {
    const ids = strangers.flatMap(({ memberId }) => (memberId === null ? [] : [BigInt(memberId).toString(16)]));
    const removal = ids.map((id) => `\`etcdctl member remove ${id}\``).join(', ');
    return refuse(
      'hosts-missing',
      message,
      `${hosts} If they are permanently lost, remove the members first: ${removal}.`,
    );
  }
  if (force) return null;
  const gone =
    'If they are permanently lost, start again with `force`. Members cannot be removed without a leader, and the restored cluster will have ' +
    "only the inventory's hosts.";
  return refuse('hosts-missing', message, `${hosts} ${gone}`);
}

/** Requires approval, because these members cannot be verified as stopped. */
export function describeUnknownMembers(strangers: readonly UnknownMember[]): readonly string[] {
  if (strangers.length === 0) return [];
  const names = strangers.map(({ name, peerUrl }) => (name === peerUrl ? name : `${name} (${peerUrl})`)).join(', ');
  return [
    `confirm that these members are permanently lost, because they are not on any inventory host and cannot be verified as stopped: ${names}`,
  ];
}
