import type { EtcdClusterFacts, HostFacts } from '../../../../activities/etcd/agent/host/contract.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { PlanDraft, Verdict } from '../../../../contracts/recovery/plan.ts';
import { refuse } from '../../../engine/scenario.ts';
import {
  adviceOn,
  corruptMembers,
  describeAlarms,
  diskSpacePrecondition,
  listUnresolvedAlarms,
} from '../../../shared/etcd/alarms.ts';
import { certificatePreconditions } from '../../../shared/etcd/certificates.ts';
import type { EtcdVerdict } from '../../../shared/etcd/members.ts';
import { type Refusal, runsWithoutDataDirectory } from '../../../shared/etcd/refusals.ts';
import type { DiskReading } from '../../../shared/etcd/slow-disks.ts';
import { type SlowDisk, slowDisks } from '../../../shared/etcd/slow-disks.ts';
import type { EtcdRestoreInput } from '../contract.ts';
import { diskPreconditions } from '../disk-draft.ts';
import type { ReplacePlanData, RestoreFacts, RestoreHost, RestorePlanData } from '../model.ts';
import type { UnreachableHosts } from '../unreachable-hosts.ts';

/** Decides while etcd has a quorum: reachable broken members are replaced, and unreachable hosts are left alone. */
export function decideWithQuorum(
  admitted: Admitted<EtcdRestoreInput>,
  state: Exclude<EtcdVerdict, { kind: 'lost' | 'two-clusters' }>,
  hosts: readonly HostFacts[],
  { fenced, running }: UnreachableHosts,
  facts: RestoreFacts,
): Verdict<RestorePlanData> {
  const [silent = fenced[0]] = running;
  const slow = slowDisks(facts.disks);
  const agreed = `all etcd members of ${admitted.input.cluster} agree`;
  const alarms = listUnresolvedAlarms(facts.etcd, state.kind === 'healthy' ? [] : state.broken);
  if (alarms.length > 0) {
    const seen = state.kind === 'healthy' ? agreed : state.detail;
    const message = `${seen}; etcd rejects writes because of an active alarm: ${describeAlarms(alarms, facts.etcd)}`;
    return refuse('etcd-alarm', message, adviceOn(alarms));
  }
  if (state.kind === 'minority-broken' && running.length === 0) {
    const broken = state.broken.filter(({ name, late }) => !late || !slow.some(({ host }) => isOn(host, name, hosts)));
    if (broken.length > 0) return replace(admitted, { ...state, broken }, hosts, facts);
  }
  if (silent === undefined) {
    if (slow.length > 0) return refuseSlowDisks(state.kind === 'healthy' ? agreed : state.detail, slow);
    const unanswered = facts.etcd?.unanswered ?? [];
    if (unanswered.length > 0) {
      return refuse('etcd-unclear', `${agreed}, but etcd did not report its ${unanswered.join(' and ')}`);
    }
    return { kind: 'nothing-to-do', code: 'etcd-healthy', message: agreed };
  }
  const { host, off } = silent;
  return refuse(
    'host-unreachable',
    `${off ? `${host} is stopped` : `the agent on ${host} does not respond`}; the other members have a quorum`,
    `No restore is needed. ${off ? `Start ${host}` : `Start the agent on ${host}`}, then start again to replace its member if it is broken. ` +
      `If the host is permanently lost, remove its member (\`etcdctl member remove\`) and remove the host from the inventory.`,
  );
}

function isOn(host: string, member: string, hosts: readonly HostFacts[]): boolean {
  return hosts.some((known) => known.host === host && known.etcd.name === member);
}

export function refuseSlowDisks(detail: string, slow: readonly SlowDisk[]): Refusal {
  return refuse(
    'etcd-disk-slow',
    `${detail}; the disk is slow on ${slow.map(({ host, detail: seen }) => `${host} (${seen})`).join('; ')}`,
  );
}

function replace(
  { input: { cluster }, settings }: Admitted<EtcdRestoreInput>,
  state: Extract<EtcdVerdict, { kind: 'minority-broken' }>,
  hosts: readonly HostFacts[],
  { controlPlane, etcd, disks, survivors }: RestoreFacts,
): Verdict<RestorePlanData> {
  const broken = state.broken.flatMap(({ name, memberId }) =>
    hosts.filter((host) => host.etcd.name === name).map((host) => ({ ...hostOf(host), memberId })),
  );
  const late = broken.filter(({ member }) => state.broken.some((one) => one.name === member && one.late));
  const work: ReplacePlanData = {
    remedy: 'replace-members',
    cluster,
    region: controlPlane.region,
    artefactBucket: settings.artefactBucket,
    hosts: hosts.map(hostOf),
    clusterId: state.clusterId,
    broken,
    alarmed: [...corruptMembers(etcd)].filter((id) => !broken.some(({ memberId }) => memberId === id)).sort(),
  };
  const reason = `${state.detail}; the other members have a quorum`;
  const whole = broken.filter(
    ({ member, memberId }) => memberId !== null && survivors.some((one) => one.member === member),
  );
  return { kind: 'proceed', reason, work, draft: replaceDraft(work, hosts, etcd, disks, { whole, late }) };
}

export function hostOf(facts: HostFacts): RestoreHost {
  const { host, etcd, agentDaemonSet } = facts;
  return {
    host,
    member: etcd.name,
    peerUrl: etcd.peerUrl,
    clientUrl: etcd.clientUrl,
    hadData: etcd.dataFound,
    ...(runsWithoutDataDirectory(facts) && { lostDataDirectory: true }),
    ...(agentDaemonSet !== undefined && { agentInCluster: true }),
  };
}

/** Broken members whose data may be intact. Removing one requires approval. */
export interface DoubtfulMembers {
  /** Unresponsive, but their data can be opened, as after a reboot. */
  readonly whole: readonly RestoreHost[];
  /** Responsive, but in every check they had no leader or reported their hash too late. */
  readonly late: readonly RestoreHost[];
}

function replaceDraft(
  { cluster, broken }: ReplacePlanData,
  hosts: readonly HostFacts[],
  etcd: EtcdClusterFacts | null,
  disks: readonly DiskReading[],
  { whole, late }: DoubtfulMembers,
): PlanDraft {
  const names = broken.map(({ host }) => host).join(', ');
  const bytes = Math.max(0, ...(etcd?.statuses ?? []).map(({ dbBytes }) => dbBytes));
  return {
    summary: `Replace the etcd ${broken.length === 1 ? 'member' : 'members'} of ${cluster} on ${names}, and copy the data from the healthy members`,
    recoveryPoint: { seconds: 0, basis: 'the healthy members have a quorum and all committed writes' },
    preconditions: [
      ...hosts
        .filter(({ host }) => broken.some((one) => one.host === host))
        .map((host) => diskSpacePrecondition(host, bytes * 2)),
      ...certificatePreconditions(hosts),
      ...diskPreconditions(disks),
    ],
    ...((whole.length > 0 || late.length > 0) && { approvalBecause: describeApprovalReasons({ whole, late }) }),
    warnings: describeReplacement(names),
  };
}

export function describeReplacement(names: string): string[] {
  return [
    `The API server, controller-manager and scheduler on ${names} are stopped during the replacement, because their caches may hold corrupt data. ` +
      'The API stays available on the other hosts.',
    'Another member failure between the removal and the promotion can lose the quorum. The quorum is checked before a member is removed.',
    'The old data is moved aside on the host, not deleted.',
  ];
}

function describeApprovalReasons({ whole, late }: DoubtfulMembers): string {
  const named = (hosts: readonly RestoreHost[]) => hosts.map(({ host }) => host).join(', ');
  return [
    ...(whole.length === 0
      ? []
      : [
          `the data on ${named(whole)} is readable, so the member may only need a restart: first check the kubelet, manifest, flags, ports and disk space on that host`,
        ]),
    ...(late.length === 0
      ? []
      : [
          `the member on ${named(late)} responds and its data may be intact: first check the peer ports, load and disk on that host`,
        ]),
  ].join('; ');
}
