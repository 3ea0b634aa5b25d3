import type { PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import { quiesceFailed } from '../../../contracts/backup-tools.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { refuse } from '../../engine/scenario.ts';
import { standingOf } from './claim-plan.ts';
import type { VolumeRebindInput } from './contract.ts';
import { decideCsi } from './csi/decide.ts';
import { findDisruptions } from './disruption.ts';
import { decideEbs } from './ebs/decide.ts';
import { orBindVolume, otherVolumes } from './ebs/other-volumes.ts';
import { judgeLoss } from './ebs/source-choice.ts';
import { decideWithLineage } from './lineage/decide.ts';
import type { DataSource, RebindFacts, RebindWork } from './model.ts';
import { checkOptions } from './options.ts';
import { chooseAmongSources } from './sources/choose.ts';
import { amended, withMirror } from './sources/offer.ts';
import { storageRoute } from './storage.ts';

/** Plans whether and how the PVC's data is restored. Pure. */
export function decide(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts, now: number): Verdict<RebindWork> {
  const { namespace, pvc, cluster, force = false } = admitted.input;
  const { cluster: observed } = facts;
  if (!observed.namespaceFound)
    return refuse('namespace-unknown', `namespace ${namespace} is not in cluster ${cluster}`);
  const lifecycle = standingOf(observed.claim);
  if (lifecycle === 'gone' && nothingKnown(facts)) {
    return refuse(
      'claim-unknown',
      `claim ${namespace}/${pvc} is not in cluster ${cluster}, and there is no record that it ever existed`,
    );
  }
  if (lifecycle === 'never-bound' && !force && admitted.input.volumeId === undefined) {
    const where = orBindVolume(facts, null);
    return refuse(
      'claim-never-bound',
      `claim ${namespace}/${pvc} is ${observed.claim?.phase} and names no volume${where}`,
    );
  }
  const owner = otherOwner(observed, namespace, pvc);
  if (owner !== null) {
    const message = `claim ${namespace}/${pvc} names PersistentVolume ${observed.volume?.name}, which belongs to claim ${owner}`;
    return refuse('claim-names-foreign-volume', message);
  }
  // A run that replays facts read by release 0.1.0 must decide as that release did.
  if (observed.siblings === undefined) return bySource(admitted, facts, now);
  const chosen = decideWithLineage(admitted, facts, now, (narrowed) => bySource(admitted, narrowed, now));
  const verdict = checkOptions(chosen, admitted.input, facts);
  if (verdict.kind !== 'proceed') return verdict;
  const disruptions = findDisruptions(verdict.work.workloads, observed.consumers, force);
  return amended(verdict, {
    warnings: disruptions.map(({ message }) => message),
    doubts: disruptions.filter(({ needsApproval }) => needsApproval).map(({ message }) => message),
  });
}

function bySource(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts, now: number): Verdict<RebindWork> {
  const direct = bySnapshot(admitted, facts, now);
  return facts.tools === undefined ? direct : withMirror(chooseAmongSources(admitted, facts, direct, now), facts);
}

/** Plans from the existing volume, or from a snapshot that needs no copy or unarchiving. */
function bySnapshot(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts, now: number): Verdict<RebindWork> {
  const { namespace, pvc } = admitted.input;
  const route = storageRoute(facts.cluster, facts.saved);
  switch (route.kind) {
    case 'unsupported':
      return refuse(
        'driver-unsupported',
        `claim ${namespace}/${pvc} lies on ${route.what}, which has no snapshots to come back from`,
      );
    case 'csi':
      if (admitted.input.volumeId !== undefined) {
        return refuse(
          'invalid-input',
          `volumeId names an EBS volume, but claim ${namespace}/${pvc} lies on ${route.driver}`,
        );
      }
      return decideCsi(admitted, facts, route, now);
    case 'ebs':
      return decideEbs(admitted, facts, route, now);
  }
}

/** The other PVC that the PV is reserved for, if any. Such a PV must not be replaced. */
function otherOwner({ claim, volume }: RebindFacts['cluster'], namespace: string, pvc: string): string | null {
  const { claimRef } = (volume?.definition as unknown as PersistentVolume | undefined)?.spec ?? {};
  if (claim === null || claimRef?.name === undefined) return null;
  return claimRef.namespace === namespace && claimRef.name === pvc ? null : `${claimRef.namespace}/${claimRef.name}`;
}

/** True if no PV, saved definition, workload, snapshot or volume refers to the PVC. */
function nothingKnown({ cluster, saved, ec2Snapshots, clusterSnapshots, volumes, tools }: RebindFacts): boolean {
  const candidates = [...(ec2Snapshots?.candidates ?? []), ...(volumes?.candidates ?? [])];
  const named = candidates.some(({ matches }) => matches.some((match) => match !== 'named'));
  return (
    cluster.volume === null &&
    saved.length === 0 &&
    cluster.consumers.length === 0 &&
    clusterSnapshots.snapshots.length === 0 &&
    !tools?.copies.length &&
    !named
  );
}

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

/**
 * Requires approval if the plan uses unsigned saved definitions. Otherwise anyone with write access to the bucket
 * could choose a workload's volume. Pure.
 */
export function approvedIfDoubtful(
  verdict: Verdict<RebindWork>,
  { savedByAnybody }: Pick<RebindFacts, 'savedByAnybody'>,
): Verdict<RebindWork> {
  if (verdict.kind !== 'proceed' || savedByAnybody === undefined) return verdict;
  const reasons = [
    ...(verdict.draft.approvalBecause === undefined ? [] : [verdict.draft.approvalBecause]),
    `nothing proves that a recovery saved the definitions in ${savedByAnybody}`,
  ];
  return { ...verdict, draft: { ...verdict.draft, approvalBecause: reasons.join('; ') } };
}
