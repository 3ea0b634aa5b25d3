import type { PlanOutline } from '../../engine/scenario.ts';
import type { RestoreFacts, RestorePlanData } from './model.ts';
import { describeReplacement } from './replace-members/decide.ts';
import { commonWarnings, describeRewind, lossesOf } from './restore-all/draft.ts';

/** A rebuild from a survivor, the Velero fallback and a restore that removes the agents keep their full descriptions. Pure. */
export function outlinePlan(work: RestorePlanData, { snapshot, rewind }: RestoreFacts): PlanOutline {
  if (work.remedy === 'replace-members') {
    const hosts = work.broken.map(({ host }) => host);
    return { outline: { kind: 'etcd-members', hosts }, routine: describeReplacement(hosts.join(', ')) };
  }
  if (work.remedy === 'velero' || snapshot?.kind !== 'good' || snapshot.hasAgentDaemonSet === false)
    return { routine: [] };
  const objects = rewind && {
    deleted: rewind.objects.lost.count,
    recreated: rewind.objects.returning.count,
    reverted: rewind.objects.changed.count,
  };
  return {
    outline: {
      kind: 'etcd-snapshot',
      hosts: work.hosts.map(({ host }) => host),
      dataAt: snapshot.record.takenAt,
      ...(objects && { objects }),
    },
    // The effects in AWS stay visible.
    routine: [
      ...commonWarnings,
      describeRewind(work.cluster, snapshot.record),
      ...(rewind ? lossesOf({ ...rewind, cloud: [] }) : []),
    ],
  };
}
