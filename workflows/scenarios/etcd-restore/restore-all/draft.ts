import type { CountedNames, HostFacts, Rewind } from '../../../../activities/etcd/agent/host/contract.ts';
import type { SnapshotRecord } from '../../../../activities/etcd/cluster/contract.ts';
import { warnOfUnreadable } from '../../../../contracts/etcd-snapshots.ts';
import type { PlanDraft, Precondition } from '../../../../contracts/recovery/plan.ts';
import { diskSpacePrecondition } from '../../../shared/etcd/alarms.ts';
import { certificatePreconditions } from '../../../shared/etcd/certificates.ts';
import { minorsAhead } from '../../../shared/etcd/host-state.ts';
import { describeUnknownMembers, type UnknownMember } from '../../../shared/etcd/refusals.ts';
import { diskPreconditions } from '../disk-draft.ts';
import type { RestoreFacts, RewindImpact, SnapshotPlanData } from '../model.ts';

const commonWarnings = [
  'Volumes, instances and load balancers that were made since then stay in AWS without their objects; those that were ' +
    'deleted since then come back as objects without anything behind them.',
  'Pods that the snapshot does not know are stopped by their kubelets.',
  'The API is unreachable while etcd is replaced. The old data stays beside the new on every host.',
  'Kubelets, the cloud controller, CSI sidecars and operators of your own cache what they saw: restart them afterwards. ' +
    'The API servers, the controller-manager and the scheduler are restarted here.',
];

/** The plan for a restore from a snapshot. */
export function draftOf(
  { cluster, hosts: planned, fenced, snapshot }: SnapshotPlanData,
  record: SnapshotRecord,
  { hosts }: { readonly hosts: readonly HostFacts[] },
  toAsk: readonly string[],
  { controlPlane, rewind, disks, snapshot: checked, snapshots }: RestoreFacts,
  now: number,
): PlanDraft {
  const age = Math.max(0, Math.round((now - Date.parse(record.takenAt)) / 1000));
  const bucket = snapshot?.bucket;
  const old = describeVersionSkew(record.kubernetesVersion, hosts);
  const names = planned.map(({ host }) => host).join(', ');
  const keepsAgents = checked?.kind === 'good' ? checked.hasAgentDaemonSet : undefined;
  const removal =
    keepsAgents === false ? `; this removes the Rekindle agents (reinstall them with \`helm upgrade --install\`)` : '';
  return {
    summary: `etcd of ${cluster} on ${names} goes back to s3://${bucket}/${record.key} of ${record.takenAt}${removal}`,
    recoveryPoint: {
      seconds: age,
      basis: `the snapshot was taken at ${record.takenAt}`,
      losses: lossesOf(rewind),
    },
    preconditions: [
      // Space for the download, the restored data and etcd's next writes, in addition to the old data.
      ...hosts.map((host) => diskSpacePrecondition(host, record.bytes * 3)),
      tokensStayValid(record, hosts),
      objectsCanBeRead(record, hosts),
      ...certificatePreconditions(hosts),
      ...diskPreconditions(disks),
    ],
    ...(toAsk.length > 0 && { approvalBecause: toAsk.join('; ') }),
    warnings: [
      `Everything written to the API of ${cluster} after ${record.takenAt} (revision ${record.revision}) is gone afterwards.`,
      ...commonWarnings,
      ...(old === null ? [] : [`${old[0]?.toUpperCase()}${old.slice(1)}.`]),
      ...fenceWarnings(fenced, planned.length),
      ...agentWarnings(hosts, keepsAgents),
      ...warnOfUnreadable(snapshots?.unreadable?.filter(({ key }) => key > record.key)),
      ...(controlPlane.bucket === bucket
        ? []
        : [`The snapshot is in ${bucket}, which is not the bucket of ${cluster}.`]),
    ],
  };
}

/** `inSnapshot` is undefined when it is not known whether the snapshot contains the DaemonSet. */
function agentWarnings(hosts: readonly HostFacts[], inSnapshot: boolean | undefined): string[] {
  const daemonSet = hosts.find(({ agentDaemonSet }) => agentDaemonSet !== undefined)?.agentDaemonSet;
  if (daemonSet === undefined) return [];
  const [namespace] = daemonSet.split('/');
  const helm = `\`helm upgrade --install RELEASE CHART --namespace ${namespace} --create-namespace -f VALUES\``;
  if (inSnapshot === true) {
    return [
      `DaemonSet ${daemonSet} of the Rekindle agents reverts to its state in the snapshot. Agent pods that are newer finish this restore ` +
        `and are then replaced. If the chart was upgraded after the snapshot, run ${helm} again.`,
    ];
  }
  const condition =
    inSnapshot === false
      ? `The snapshot does not contain DaemonSet ${daemonSet}, so`
      : `If the snapshot is older than DaemonSet ${daemonSet},`;
  return [
    `${condition} the Rekindle agents will be removed. They finish this restore first. etcd-backup and etcd-restore will not work until ` +
      `you recreate the credentials Secret and reinstall the agents with ${helm}.`,
    'A worker of the same Helm release is removed too, and does not wait for the restore. Run a worker outside this cluster before you approve.',
  ];
}

function fenceWarnings(fenced: SnapshotPlanData['fenced'], left: number): string[] {
  if (fenced.length === 0) return [];
  const names = fenced.map(({ host, instanceId }) => `${host} (${instanceId})`).join(', ');
  return [
    `${names} are stopped in EC2 and are no members afterwards: etcd has ${left} of ${left + fenced.length}. Data on instance ` +
      'stores of theirs is lost.',
    'Start a fenced host only to let it rejoin: one at a time, each followed by etcd-restore, which moves its old data aside. The token ' +
      'of the restored cluster keeps it out until then, but two fenced hosts together may hold the quorum of the old cluster.',
  ];
}

/** The plan for a rebuild from a surviving member, if no snapshot is usable. */
export function survivorDraft(
  { cluster, hosts: planned, fenced, survivor }: SnapshotPlanData,
  { hosts, strangers }: { readonly hosts: readonly HostFacts[]; readonly strangers: readonly UnknownMember[] },
  { survivors, etcd, disks, snapshot, snapshots }: RestoreFacts,
): PlanDraft {
  const bytes = Math.max(1_000_000, ...(etcd?.statuses ?? []).map(({ dbBytes }) => dbBytes));
  const each = survivors.map(({ host, term, commitIndex }) => `${host}: term ${term}, committed ${commitIndex}`);
  return {
    summary: `etcd of ${cluster} on ${planned.map(({ host }) => host).join(', ')} is rebuilt from the data of ${survivor?.host}`,
    recoveryPoint: {
      seconds: null,
      basis: `no snapshot serves; the data that goes furthest is kept (${each.join('; ')}). Writes that only other hosts had are gone`,
    },
    preconditions: [
      ...hosts.map((host) => diskSpacePrecondition(host, bytes * 4)),
      ...certificatePreconditions(hosts),
      ...diskPreconditions(disks),
    ],
    approvalBecause: [
      'acknowledged writes may be gone that only lost hosts had',
      ...describeUnknownMembers(strangers),
    ].join('; '),
    warnings: [
      ...commonWarnings,
      ...fenceWarnings(fenced, planned.length),
      ...warnOfUnreadable(snapshots?.unreadable),
      ...(snapshot?.kind === 'bad' ? [`The only snapshot, ${snapshot.key}, is of no use: ${snapshot.message}.`] : []),
    ],
  };
}

function tokensStayValid({ serviceAccountKey: wanted }: SnapshotRecord, hosts: readonly HostFacts[]): Precondition {
  const about = {
    name: 'tokens of service accounts stay valid',
    blocking: false,
    fix: "Put the snapshot's `sa.key` and `sa.pub` on every host, or recreate all pods after the restore.",
  } as const;
  if (wanted === null) return { ...about, met: false, detail: 'the record of the snapshot has no service-account key' };
  const unread = hosts.filter(({ serviceAccountKey }) => serviceAccountKey === null).map(({ host }) => host);
  const others = hosts.filter(({ serviceAccountKey: key }) => key !== null && key !== wanted).map(({ host }) => host);
  if (unread.length + others.length === 0) {
    return { ...about, met: true, detail: 'the service-account key of every host is that of the snapshot' };
  }
  const clauses = [
    ...(others.length > 0
      ? [
          `${others.join(', ')} has another service-account key than the snapshot: pods must be recreated to get valid tokens`,
        ]
      : []),
    ...(unread.length > 0 ? [`the service-account key of ${unread.join(', ')} cannot be read`] : []),
  ];
  return { ...about, met: false, detail: clauses.join('; ') };
}

/** Kubernetes reads objects stored by the previous minor version. Older objects may need a migration. */
function objectsCanBeRead({ kubernetesVersion: stored }: SnapshotRecord, hosts: readonly HostFacts[]): Precondition {
  const about = {
    name: 'the API servers know what the snapshot holds',
    blocking: false,
    fix: "Run API servers of the snapshot's Kubernetes version for the restore, and upgrade afterwards.",
  } as const;
  const unknown = hosts.filter(({ kubernetesVersion }) => minorsAhead(kubernetesVersion, stored) === null);
  const old = describeVersionSkew(stored, hosts);
  if (old !== null) return { ...about, met: false, detail: old };
  if (unknown.length > 0) {
    const names = unknown
      .map(({ host, kubernetesVersion }) => `${host}: ${kubernetesVersion ?? 'not known'}`)
      .join(', ');
    return {
      ...about,
      met: false,
      detail: `versions of Kubernetes cannot be compared: snapshot: ${stored ?? 'not known'}, ${names}`,
    };
  }
  const served = [...new Set(hosts.map(({ kubernetesVersion }) => kubernetesVersion))].join(' and ');
  return { ...about, met: true, detail: `the snapshot is of Kubernetes ${stored}, the API servers are ${served}` };
}

/** Describes a skew of more than one minor version. Null if there is none. */
export function describeVersionSkew(stored: string | null, hosts: readonly HostFacts[]): string | null {
  const far = hosts.find(({ kubernetesVersion }) => (minorsAhead(kubernetesVersion, stored) ?? 0) > 1);
  if (far === undefined) return null;
  return (
    `the snapshot is of Kubernetes ${stored}, the API servers are ${far.kubernetesVersion}: versions of objects that are not served any more may ` +
    'be in it. Consider API servers of the version of the snapshot, and then an upgrade'
  );
}

const unreadable = 'What there is now cannot be read: no member answers and no data of a member is whole.';

/** The lines of the plan that list what the restore reverts. */
export function lossesOf(rewind: RewindImpact | null): readonly string[] {
  if (rewind === null) return [unreadable];
  const { objects, cloud } = rewind;
  return [
    ...describeObjects('gone afterwards, made since the snapshot', objects.lost, objects),
    ...describeObjects('back afterwards, deleted since the snapshot', objects.returning, objects),
    ...describeObjects('as they were then, changed since the snapshot', objects.changed, objects),
    ...(cloud ?? ['EC2 and Auto Scaling could not be asked.']),
  ];
}

/**
 * Whether a plan with these losses could name objects at all: it then has a line for each kind of change, otherwise a single line. The plan
 * may come from a checkpoint of another release, so its wording is not compared. Pure.
 */
export function listsObjects(losses: readonly string[]): boolean {
  return losses.length > 1;
}

/**
 * The reverted objects that the plan did not list, because they were written after planning. Both lists are truncated,
 * so the result is approximate.
 */
export function findUnplannedLosses(
  losses: readonly string[],
  { lost, returning, changed }: Rewind,
): readonly string[] {
  const named = new Set(losses.flatMap((line) => line.replace(moreNames, '').split(between)));
  const unnamed = (what: string, { names }: CountedNames) =>
    names.filter((name) => !named.has(name)).map((name) => `${what} ${name}`);
  return [...unnamed('gone', lost), ...unnamed('back', returning), ...unnamed('as it was then', changed)];
}

const between = '; ';
const moreNames = /, and \d+ more$/;

function describeObjects(what: string, { count, kinds, names }: CountedNames, { basis }: Rewind): string[] {
  if (count === 0) return [`0 objects ${what} (by ${basis})`];
  const each = Object.entries(kinds).sort(([, left], [, right]) => right - left);
  const counts = each.map(([kind, number]) => `${number} ${kind}`).join(', ');
  const more = count > names.length ? `, and ${count - names.length} more` : '';
  return [`${count} objects ${what} (by ${basis}): ${counts}`, `${names.join(between)}${more}`];
}
