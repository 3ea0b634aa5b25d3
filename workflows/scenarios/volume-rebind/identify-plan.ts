import { quiesceFailed } from '../../../contracts/backup-tools.ts';
import { identifySecrets } from '../../shared/secrets/describe.ts';
import { checkSet } from '../../shared/volumes/rules.ts';
import type { VolumeRebindInput } from './contract.ts';
import { listOtherVolumes } from './ebs/other-volumes.ts';
import { classifyLoss } from './ebs/source-choice.ts';
import type { DataSource, OperatorFacts, RebindFacts, RebindPlanData } from './model.ts';

export function identifyPlan(plan: RebindPlanData, facts: OperatorFacts, input: VolumeRebindInput): unknown {
  const ofMember = facts.restores?.find(({ claim }) => claim === plan.claim)?.facts;
  return identifyVolumePlan(plan, ofMember ?? facts, input);
}

/** What the plan hash covers. Pure. */
function identifyVolumePlan(work: RebindPlanData, facts: RebindFacts, input: VolumeRebindInput): unknown {
  const force = input.force === true || input.asOf !== undefined;
  const { cluster, ec2Volume, unread = [] } = facts;
  const disruptions = checkSet({ holds: work.workloads, consumers: cluster.consumers, isServing: force }).flatMap(
    ({ key }) => key || [],
  );
  const binnedVolumes = (facts.recycleBin?.volumes ?? []).map(({ volumeId }) => volumeId).toSorted();
  const binnedSnapshots = (facts.recycleBin?.snapshots ?? []).filter(
    ({ deletedAt }) => Date.parse(deletedAt) > Date.parse(work.dataFrom),
  );
  // These change when the recovery of a sibling PVC finishes first, and with the time of planning.
  const {
    lineage: _lineage,
    lostSiblings: _lostSiblings,
    earlierPointAt: _earlier,
    attributes,
    companions,
    ...stable
  } = work;
  return {
    ...stable,
    ...(work.secrets && { secrets: identifySecrets(work.secrets) }),
    ...(companions && {
      companions: companions.map((one, index) =>
        identifyVolumePlan(one, facts.companions?.[index]?.facts ?? facts, input),
      ),
    }),
    ...(disruptions.length > 0 && { disruptions }),
    source: identifySource(work.source, facts),
    force,
    ...(attributes?.problems.length && { unknownAttributes: attributes.problems.length }),
    oldVolumeState: classifyLoss(ec2Volume, cluster.volume?.zone ?? null).kind,
    // Each of them may hold newer data than the source.
    otherVolumes: listOtherVolumes(facts, ec2Volume?.volumeId ?? null).map(({ volumeId }) => volumeId),
    ...(binnedVolumes.length > 0 && { binnedVolumes }),
    ...(binnedSnapshots.length > 0 && { hasNewerBinnedSnapshots: true }),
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
