import type { PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import { quiesceFailed } from '../../../contracts/backup-tools.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { listAbandonedAt, recordRestore } from '../../../contracts/restore-points/lineage.ts';
import { refuse } from '../../engine/scenario.ts';
import { decideAsOf } from './as-of.ts';
import { getClaimLifecycle } from './claim-plan.ts';
import type { VolumeRebindInput } from './contract.ts';
import { decideCsi } from './csi/decide.ts';
import { findDisruptions } from './disruption.ts';
import { decideEbs } from './ebs/decide.ts';
import { describeFreshSnapshot, freshSnapshotId, movesIntactVolume } from './ebs/move-zone.ts';
import { listOtherVolumes, suggestOtherVolumes } from './ebs/other-volumes.ts';
import { classifyLoss } from './ebs/source-choice.ts';
import { findLineage } from './lineage/abandoned.ts';
import { decideWithLineage } from './lineage/decide.ts';
import type { DataSource, RebindFacts, RebindPlanData } from './model.ts';
import { checkOptions } from './options.ts';
import { withBinnedSnapshots } from './recycle-bin/snapshots.ts';
import { warnOfUnusedBinnedVolumes } from './recycle-bin/volume.ts';
import { chooseAmongSources } from './sources/choose.ts';
import { amendPlan, withMirror } from './sources/offer.ts';
import { storageRoute } from './storage.ts';

/** Plans whether and how the PVC's data is restored. Pure. */
export function decide(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  now: number,
): Verdict<RebindPlanData> {
  const { asOf } = admitted.input;
  if (asOf === undefined) return decideRestore(admitted, facts, now);
  return decideAsOf(admitted, facts, { asOf, now }, (forced) => decideRestore(forced, facts, now));
}

function decideRestore(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  now: number,
): Verdict<RebindPlanData> {
  const { namespace, pvc, cluster, force = false } = admitted.input;
  const { cluster: observed } = facts;
  if (!observed.namespaceFound)
    return refuse('namespace-unknown', `namespace ${namespace} does not exist in cluster ${cluster}`);
  const lifecycle = getClaimLifecycle(observed.claim);
  if (lifecycle === 'gone' && hasNoRecord(facts)) {
    return refuse(
      'claim-unknown',
      `PVC ${namespace}/${pvc} does not exist in cluster ${cluster}, and there is no record that it ever existed`,
    );
  }
  if (lifecycle === 'never-bound' && !force && admitted.input.volumeId === undefined) {
    const where = suggestOtherVolumes(facts, null);
    return refuse(
      'claim-never-bound',
      `PVC ${namespace}/${pvc} is ${observed.claim?.phase} and was never bound to a volume${where}`,
    );
  }
  const owner = findOtherOwner(observed, namespace, pvc);
  if (owner !== null) {
    const message = `PVC ${namespace}/${pvc} names PV ${observed.volume?.name}, which belongs to PVC ${owner}`;
    return refuse('claim-names-foreign-volume', message);
  }
  const abandoned = listAbandonedAt(findLineage(admitted, facts).abandoned, admitted.input.asOf);
  const chosen =
    planZoneMove(admitted, facts, now) ??
    decideWithLineage(admitted, facts, now, (narrowed) => {
      const best = withBinnedSnapshots(admitted, narrowed, decideBySource(admitted, narrowed, now), { abandoned, now });
      return warnOfUnusedBinnedVolumes(best, admitted.input, narrowed);
    });
  const verdict = checkOptions(chosen, admitted.input, facts);
  if (verdict.kind !== 'proceed') return verdict;
  const disruptions = findDisruptions(verdict.work.workloads, observed.consumers, force);
  return amendPlan(verdict, {
    warnings: disruptions.map(({ message }) => message),
    doubts: disruptions.filter(({ needsApproval }) => needsApproval).map(({ message }) => message),
  });
}

/** Null unless an intact volume changes its zone. */
function planZoneMove(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  now: number,
): Verdict<RebindPlanData> | null {
  const { input } = admitted;
  const snapshot = input.force && movesIntactVolume(input, facts) ? describeFreshSnapshot(admitted, facts, now) : null;
  if (snapshot === null) return null;
  const { search, fresh } = snapshot;
  const verdict = decideBySnapshot(admitted, { ...facts, ec2Snapshots: search, copies: [] }, now);
  if (verdict.kind !== 'proceed' || verdict.work.volumeObject === null || verdict.work.source.kind !== 'ebs-snapshot')
    return verdict;
  const { work, draft } = verdict;
  const point = { id: freshSnapshotId, volume: fresh.volumeId, time: work.dataFrom, backup: null };
  const lineage = recordRestore(findLineage(admitted, facts).abandoned, point, [fresh.volumeId], point.time);
  const { siblings = [] } = facts.cluster;
  return {
    ...verdict,
    reason: `${fresh.volumeId} is intact, and is to move to ${input.zone}`,
    work: { ...verdict.work, source: { ...verdict.work.source, fresh }, dataFrom: 'now', lineage },
    draft: {
      ...draft,
      summary: draft.summary.replace(freshSnapshotId, `a fresh snapshot of ${fresh.volumeId}`),
      recoveryPoint: { seconds: 0, basis: 'the snapshot is taken after the pods have stopped' },
      warnings: [
        ...draft.warnings.filter((line) => !line.startsWith('force is set')),
        `the pods stay stopped until the snapshot completes, which can take hours for a large volume; ${fresh.volumeId} is kept`,
        ...siblings.map((name) => `PVC ${name} of the same pod must move too before the pod can start`),
      ],
    },
  };
}

function decideBySource(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  now: number,
): Verdict<RebindPlanData> {
  const direct = decideBySnapshot(admitted, facts, now);
  return facts.tools === undefined ? direct : withMirror(chooseAmongSources(admitted, facts, direct, now), facts);
}

/** Plans from the existing volume, or from a snapshot that needs no copy or unarchiving. */
function decideBySnapshot(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  now: number,
): Verdict<RebindPlanData> {
  const { namespace, pvc } = admitted.input;
  const route = storageRoute(facts.cluster, facts.saved);
  switch (route.kind) {
    case 'unsupported':
      return refuse(
        'driver-unsupported',
        `PVC ${namespace}/${pvc} uses ${route.what}, which does not support snapshots`,
      );
    case 'csi':
      if (admitted.input.volumeId !== undefined) {
        return refuse(
          'invalid-input',
          `volumeId names an EBS volume, but PVC ${namespace}/${pvc} uses ${route.driver}`,
        );
      }
      return decideCsi(admitted, facts, route, now);
    case 'ebs':
      return decideEbs(admitted, facts, route, now);
  }
}

/** The other PVC that the PV is reserved for, if any. Such a PV must not be replaced. */
function findOtherOwner({ claim, volume }: RebindFacts['cluster'], namespace: string, pvc: string): string | null {
  const { claimRef } = (volume?.definition as unknown as PersistentVolume | undefined)?.spec ?? {};
  if (claim === null || claimRef?.name === undefined) return null;
  return claimRef.namespace === namespace && claimRef.name === pvc ? null : `${claimRef.namespace}/${claimRef.name}`;
}

/** True if no PV, saved definition, workload, snapshot or volume refers to the PVC. */
function hasNoRecord({
  cluster,
  saved,
  ec2Snapshots,
  clusterSnapshots,
  volumes,
  tools,
  recycleBin,
}: RebindFacts): boolean {
  const candidates = [...(ec2Snapshots?.candidates ?? []), ...(volumes?.candidates ?? [])];
  const named = candidates.some(({ matches }) => matches.some((match) => match !== 'named'));
  return (
    cluster.volume === null &&
    saved.length === 0 &&
    cluster.consumers.length === 0 &&
    clusterSnapshots.snapshots.length === 0 &&
    !tools?.copies.length &&
    !recycleBin?.volumes.length &&
    !named
  );
}

/** What the plan hash covers. Pure. */
export function identifyPlan(work: RebindPlanData, facts: RebindFacts, input: VolumeRebindInput): unknown {
  const force = input.force === true || input.asOf !== undefined;
  const { cluster, ec2Volume, unread = [] } = facts;
  const disruptions = findDisruptions(work.workloads, cluster.consumers, force).flatMap(({ key }) => key || []);
  const binnedVolumes = (facts.recycleBin?.volumes ?? []).map(({ volumeId }) => volumeId).toSorted();
  const binnedSnapshots = (facts.recycleBin?.snapshots ?? []).filter(
    ({ deletedAt }) => Date.parse(deletedAt) > Date.parse(work.dataFrom),
  );
  // These change when the recovery of a sibling PVC finishes first, and with the time of planning.
  const { lineage: _lineage, lostSiblings: _lostSiblings, attributes, ...stable } = work;
  return {
    ...stable,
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

/**
 * Requires approval if the plan uses unsigned saved definitions. Otherwise anyone with write access to the bucket
 * could choose a workload's volume. Pure.
 */
export function requireApprovalIfUnsigned(
  verdict: Verdict<RebindPlanData>,
  { savedByAnybody }: Pick<RebindFacts, 'savedByAnybody'>,
): Verdict<RebindPlanData> {
  if (verdict.kind !== 'proceed' || savedByAnybody === undefined) return verdict;
  const reasons = [
    ...(verdict.draft.approvalBecause === undefined ? [] : [verdict.draft.approvalBecause]),
    `the saved definitions in ${savedByAnybody} are unsigned, so they may not have been written by a recovery`,
  ];
  return { ...verdict, draft: { ...verdict.draft, approvalBecause: reasons.join('; ') } };
}
