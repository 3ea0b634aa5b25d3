import type { EtcdClusterFacts, HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import { warnOfUnreadable } from '../../../contracts/etcd-snapshots.ts';
import { adviseRecovery } from '../../../contracts/recovery/advice.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { formatTime } from '../../../lib/text.ts';
import { refuse, warnOfIneffectiveOptions } from '../../engine/scenario.ts';
import { describeAlarms, listUnresolvedAlarms } from '../../shared/etcd/alarms.ts';
import { badCertificates, expiringCertificates, misnamedCertificates } from '../../shared/etcd/certificates.ts';
import { evaluateEtcd } from '../../shared/etcd/members.ts';
import type { EtcdBackupInput } from './contract.ts';
import type { BackupFacts, BackupPlanData } from './model.ts';
import { restorePreconditions } from './restorable.ts';

/** Chooses the member to back up, or refuses. Pure. */
export function decide({ input }: Admitted<EtcdBackupInput>, facts: BackupFacts, now: number): Verdict<BackupPlanData> {
  const { cluster, force = false, lockDays = 7, keepCount = 30, keepDays = 30 } = input;
  const { controlPlane, etcd } = facts;
  const { region, bucket } = controlPlane;
  if (controlPlane.kind === 'eks')
    return {
      ...refuse('etcd-out-of-reach', `${cluster} is an EKS cluster, whose etcd is managed by AWS`),
      ...adviseRecovery(
        'cluster-backup',
        { cluster },
        (command) => `Back up its objects and volumes instead: ${command}`,
      ),
    };
  if (bucket === null)
    return refuse(
      'precondition-unmet',
      `the inventory has no etcd bucket for ${cluster}`,
      "Set the cluster's `buckets.etcd` in the inventory to a bucket with Object Lock, then start again.",
    );
  const hosts = facts.hosts.flatMap((seen) => (seen.facts === null ? [] : [seen.facts]));
  const chosen = chooseHost(hosts, etcd);
  const bad = badCertificates(hosts);
  if (chosen === null && bad.length > 0) return refuse('certificates-invalid', bad.join('; '));
  if (chosen === null)
    return refuse(
      'no-healthy-member',
      `${cluster}: ${describeEtcdState(hosts, etcd)}`,
      adviseWithoutHealthyMember(hosts),
    );
  const { status } = chosen.etcd;
  const newest = facts.snapshots?.records.find(({ clusterId }) => clusterId === status?.clusterId);
  const isBehind = newest !== undefined && status !== null && status.revision < newest.revision;
  if (!force && isBehind) {
    return refuse(
      'snapshot-would-be-worse',
      `${cluster} is at revision ${status.revision}, below revision ${newest.revision} of its snapshot from ${formatTime(newest.takenAt)}`,
    );
  }
  const absent = facts.hosts.filter((seen) => seen.facts === null).map(({ host }) => host);
  const last = facts.snapshots?.records[0];
  const alarms = listUnresolvedAlarms(etcd, []);
  const verdict: Verdict<BackupPlanData> = {
    kind: 'proceed',
    reason:
      status?.leaderId === status?.memberId
        ? 'the only healthy member is the leader'
        : `member ${chosen.etcd.name} is a healthy follower`,
    work: {
      cluster,
      region,
      bucket,
      host: chosen.host,
      member: chosen.etcd.name,
      lockDays,
      keepCount,
      keepDays,
      formerKeys: newest?.totalKeys ?? null,
    },
    draft: {
      summary: `Back up etcd of ${cluster} from member ${chosen.etcd.name} to s3://${bucket}`,
      recoveryPoint: {
        ifLostNow: true,
        seconds: last === undefined ? null : Math.max(0, Math.round((now - Date.parse(last.takenAt)) / 1000)),
        basis:
          last === undefined
            ? 'there is no snapshot yet'
            : `the newest snapshot was taken at ${formatTime(last.takenAt)}`,
      },
      preconditions: restorePreconditions(facts.hosts, chosen),
      warnings: [
        ...(absent.length > 0 ? [`No response from the agent on ${absent.join(', ')}.`] : []),
        ...bad.map((told) => `The certificate ${told}.`),
        ...warnOfUnreadable(facts.snapshots?.unreadable),
        ...expiringCertificates(hosts),
        ...misnamedCertificates(hosts).map((clause) => `The certificate ${clause}.`),
        ...(alarms.length > 0
          ? [`etcd rejects writes because of an active alarm: ${describeAlarms(alarms, etcd)}.`]
          : []),
      ],
    },
  };
  return warnOfIneffectiveOptions(verdict, input, {
    force: !isBehind && 'the cluster is not behind its newest snapshot',
  });
}

function adviseWithoutHealthyMember(hosts: readonly HostFacts[]): string {
  return hosts.length === 0
    ? 'Start the agent on at least one control-plane host (check `systemctl status rekindle-agent`), then start again.'
    : 'Run `rekindle recover etcd` to diagnose and repair etcd, then start the backup again.';
}

/** Prefers a healthy follower, to keep the load off the leader. */
function chooseHost(hosts: readonly HostFacts[], etcd: EtcdClusterFacts | null): HostFacts | null {
  const verdict = evaluateEtcd(
    etcd,
    hosts.map((host) => host.etcd),
  );
  if (verdict.kind === 'lost' || verdict.kind === 'two-clusters') return null;
  const broken = verdict.kind === 'minority-broken' ? verdict.broken.map(({ name }) => name) : [];
  const good = hosts.filter((host) => host.etcd.status !== null && !broken.includes(host.etcd.name));
  const follower = good.find(({ etcd: { status } }) => status?.leaderId !== status?.memberId && !status?.learner);
  return follower ?? good[0] ?? null;
}

function describeEtcdState(hosts: readonly HostFacts[], etcd: EtcdClusterFacts | null): string {
  if (hosts.length === 0) return 'no agent responds';
  const verdict = evaluateEtcd(
    etcd,
    hosts.map((host) => host.etcd),
  );
  return verdict.kind === 'healthy' ? 'no member responds' : verdict.detail;
}
