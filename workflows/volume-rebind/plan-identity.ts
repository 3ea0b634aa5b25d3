import { quiesceFailed } from '../../contracts/snapshot-maker.ts';
import type { VolumeRebindInput } from './contract.ts';
import { findDisruptions } from './disruption.ts';
import { judgeLoss } from './ebs/loss.ts';
import { otherVolumes } from './ebs/other-volumes.ts';
import type { RebindFacts } from './facts.ts';
import type { DataSource, RebindWork } from './work.ts';

/** What the plan hash covers. Pure. */
export function identifyPlan(work: RebindWork, facts: RebindFacts, { force = false }: VolumeRebindInput): unknown {
  const { cluster, ec2Volume, unread = [] } = facts;
  const disruptions = findDisruptions(work.workloads, cluster.consumers, force).flatMap(({ key }) => key || []);
  // These change when the recovery of a sibling PVC finishes first, and with the time of planning.
  const { lineage: _lineage, lostSiblings: _lostSiblings, attributes, ...stable } = work;
  return {
    ...stable,
    ...(disruptions.length > 0 && { disruptions }),
    source: identifySource(work.source, facts),
    force,
    ...(attributes?.problems.length && { unknownAttributes: attributes.problems.length }),
    oldVolumeState: judgeLoss(ec2Volume, cluster.volume?.zone ?? null).kind,
    // Each of them may hold newer data than the source.
    otherVolumes: otherVolumes(facts, ec2Volume?.volumeId ?? null).map(({ volumeId }) => volumeId),
    consumers: cluster.consumers
      .filter(({ idleAutoscalers, database }) => idleAutoscalers.length > 0 || database !== null)
      .map(({ kind, name, idleAutoscalers, database }) => ({ kind, name, idleAutoscalers, database: database?.kind })),
    unreadSources: unread.length,
  };
}

function identifySource(source: DataSource, { ec2Snapshots, copies = [] }: RebindFacts): unknown {
  if (source.kind === 'tool-copy') return { kind: source.kind, staging: source.staging };
  if (source.kind !== 'ebs-snapshot') return source;
  const snapshot = [ec2Snapshots, ...copies]
    .flatMap((search) => search?.candidates ?? [])
    .find(({ snapshotId }) => snapshotId === source.volume.snapshotId);
  return { ...source, hasQuiesceFailed: quiesceFailed(snapshot?.tags ?? {}) };
}
