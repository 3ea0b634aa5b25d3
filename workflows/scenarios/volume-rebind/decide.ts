import type { PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { listEntries } from '../../../contracts/restore-points/lineage.ts';
import type { Candidate } from '../../../contracts/restore-points/select.ts';
import { entryOf } from '../../../errors/codes.ts';
import { refuse } from '../../engine/scenario.ts';
import { checkSet } from '../../shared/volumes/rules.ts';
import { getClaimLifecycle } from './claim-plan.ts';
import { planCsi } from './csi/plan.ts';
import { amendPlan } from './draft.ts';
import { chooseExistingVolume } from './ebs/choose-source.ts';
import { findEarlierData, listClusterTagNames, suggestOtherVolumes } from './ebs/other-volumes.ts';
import { describeFastRestore, planEbs } from './ebs/plan.ts';
import { toSnapshotSource } from './ebs/snapshot-source.ts';
import type { SourceChoice } from './ebs/source-choice.ts';
import { classifyLoss } from './ebs/source-choice.ts';
import type { RebindFacts, RebindPlanData, RebindPoint, RebindRequest, Refusal } from './model.ts';
import { refuseConflict, refuseIgnored, warnOfUnusedOptions } from './options.ts';
import { chooseReplica, explainPeers } from './peers/decide.ts';
import { findBinnedPoint, withBinnedSnapshots } from './recycle-bin/snapshots.ts';
import { warnOfUnusedBinnedVolumes } from './recycle-bin/volume.ts';
import type { PointChoice } from './restore-points/choose.ts';
import { choosePoint, pairFormerVolume } from './restore-points/choose.ts';
import { refuseUnclearOwner } from './restore-points/ebs-snapshots.ts';
import { compareSources, explainPassedOver } from './restore-points/explain.ts';
import { explainAsOf } from './restore-points/explain-as-of.ts';
import { explainLineage } from './restore-points/explain-lineage.ts';
import { toFormerPoint } from './restore-points/former-volumes.ts';
import { excludeAbandoned, findEarlierPoint } from './restore-points/list.ts';
import { refuseWithoutPoint } from './restore-points/refuse.ts';
import { withMirror } from './sources/mirror.ts';
import { planToolCopy } from './sources/plan.ts';
import { storageRoute } from './storage.ts';

/** Plans whether and how the PVC's data is restored: from a volume that has it, or else from the best restore point. Pure. */
export function decide(given: RebindRequest, facts: RebindFacts, now: number): Verdict<RebindPlanData> {
  // `asOf` gives up the current data, as `force` does. The mandatory approval takes the place of that option.
  const { asOf, prefer = 'newest' } = given.input;
  const request = asOf === undefined ? given : { ...given, input: { ...given.input, force: true, prefer } };
  const { input } = request;
  const refusal = refuseConflict(input) ?? refusePvc(request, facts);
  if (refusal !== null) return refusal;

  const choice = choosePoint(request, facts);
  const current = excludeAbandoned(facts, input, choice.abandoned);
  const { verdict: planned, chosen = null, former } = planBestSource(request, current, choice, now);
  const verdict = withMirror(planned, facts);
  if (verdict.kind !== 'proceed')
    return verdict.kind === 'refuse'
      ? withProcedure(verdict, facts)
      : (refuseIgnored(verdict, input, facts) ?? verdict);

  const { work } = verdict;
  const disruptions = checkSet({
    holds: work.workloads,
    consumers: facts.cluster.consumers,
    isServing: input.force === true,
  });
  const { savedByAnybody: unsigned } = facts;
  return amendPlan(
    verdict,
    warnOfUnusedBinnedVolumes(work, input, current),
    chosen === null ? {} : explainPassedOver(request, choice, chosen),
    explainLineage(request, facts, former ? pairFormerVolume(request, facts, choice, former) : choice, {
      work,
      chosen,
      former,
      now,
    }),
    warnOfUnusedOptions(input, work),
    {
      warnings: disruptions.map(({ message }) => message),
      doubts: disruptions.filter(({ needsApproval }) => needsApproval).map(({ message }) => message),
    },
    explainAsOf(input, facts, choice, work, now),
    ...explainPeers(request, facts, { work, chosen, now }),
    { work: findEarlierPoint(request, facts, chosen) },
    { warnings: facts.cluster.manualSteps ?? [] },
    // Otherwise anyone with write access to the bucket could choose a workload's volume.
    {
      doubts: unsigned
        ? [`the saved definitions in ${unsigned} are unsigned, so they may not have been written by a recovery`]
        : [],
    },
  );
}

/** An operator's own procedure may need neither a restore point nor a stop. */
function withProcedure(refusal: Refusal, { cluster: { operator } }: RebindFacts): Refusal {
  if (operator?.procedure === undefined) return refusal;
  return { ...refusal, next: `${operator.procedure} Otherwise: ${refusal.next ?? entryOf(refusal.code).next}` };
}

/** `chosen` is a snapshot or copy, and `former` a volume that was out of service. Both are absent if no data is lost. */
function planBestSource(
  request: RebindRequest,
  facts: RebindFacts,
  choice: PointChoice,
  now: number,
): {
  readonly verdict: Verdict<RebindPlanData>;
  readonly chosen?: RebindPoint;
  readonly former?: Candidate | undefined;
} {
  const { input } = request;
  const { volume } = facts.cluster;
  const target = `PVC ${input.namespace}/${input.pvc}`;
  const route = storageRoute(facts.cluster, facts.saved);
  const surviving: SourceChoice =
    route.kind === 'ebs' ? chooseExistingVolume(request, facts) : { kind: 'none', own: null };
  const existing =
    (surviving.kind === 'none' && route.kind === 'ebs' && chooseReplica(request, facts, choice.best)) || surviving;
  if (existing.kind === 'stop')
    return { verdict: { ...existing.verdict, message: `${target}: ${existing.verdict.message}` } };
  const driver = route.kind === 'unsupported' ? '' : route.driver;
  if (existing.kind === 'volume') {
    const former = toFormerPoint(request, facts, choice, existing.own) ?? undefined;
    return { verdict: planEbs(request, facts, driver, { ...existing, former }, now), former };
  }
  if (existing.kind === 'snapshot') return { verdict: planEbs(request, facts, driver, existing, now) };
  if (route.kind === 'csi' && volume !== null && !input.force)
    return {
      verdict: refuse(
        'volume-state-unknown',
        `${target}: Rekindle cannot check whether a volume of driver ${driver} is lost`,
      ),
    };

  const { best, eligible } = choice;
  const unclear = best?.kind === 'ebs-snapshot' ? refuseUnclearOwner(best, eligible) : null;
  const chosen =
    (unclear === null && best) || (unclear?.code !== 'snapshot-ambiguous' && findBinnedPoint(input, facts));
  if (!chosen || chosen.kind === 'unusable-copy') return { verdict: refuseWithoutPoint(request, facts, choice, now) };
  const { own } = existing;
  const loss = classifyLoss(own, volume?.zone ?? null);
  if (route.kind === 'ebs' && loss.kind === 'unknown' && !input.force && (volume ?? own) !== null)
    return { verdict: refuse('volume-state-unknown', `${target}: ${loss.basis}`) };

  const verdict =
    chosen.kind === 'ebs-snapshot'
      ? planEbs(request, facts, driver, toSnapshotSource(request, facts, own, chosen, eligible), now)
      : chosen.kind === 'csi-snapshot'
        ? planCsi(request, facts, chosen, now)
        : planToolCopy(request, facts, chosen, now);
  if (verdict.kind !== 'proceed') return { verdict };
  const conditions = [compareSources(facts, choice, chosen, now)];
  const draft = { ...verdict.draft, ...describeFastRestore(verdict.work.source, facts.fastZones) };
  const compared = amendPlan({ ...verdict, draft }, chosen === best ? { conditions } : {});
  return { verdict: withBinnedSnapshots(request, facts, compared, chosen, listEntries(choice)), chosen };
}

/** Null if the PVC can be recovered at all. */
function refusePvc(admitted: RebindRequest, facts: RebindFacts): Refusal | null {
  const { namespace, pvc, cluster, force = false, volumeId } = admitted.input;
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
  if (lifecycle === 'never-bound' && !force && volumeId === undefined) {
    const earlier = findEarlierData(facts, listClusterTagNames(admitted, facts));
    const where = suggestOtherVolumes(facts, null) || earlier.detail;
    const message = `PVC ${namespace}/${pvc} is ${observed.claim?.phase} and was never bound to a volume${where}`;
    return {
      ...refuse('claim-never-bound', message),
      ...(earlier.source && { alternatives: [{ force: true, ...earlier.source }] }),
    };
  }
  const owner = findOtherOwner(observed, namespace, pvc);
  if (owner !== null) {
    const message = `PVC ${namespace}/${pvc} names PV ${observed.volume?.name}, which belongs to PVC ${owner}`;
    return refuse('claim-names-foreign-volume', message);
  }
  const route = storageRoute(observed, facts.saved);
  if (route.kind !== 'ebs' && admitted.input.fromReplica !== undefined)
    return refuse('invalid-input', `fromReplica: PVC ${namespace}/${pvc} is not on EBS`);
  if (route.kind !== 'csi' || volumeId === undefined) return null;
  return refuse('invalid-input', `volumeId names an EBS volume, but PVC ${namespace}/${pvc} uses ${route.driver}`);
}

/** The other PVC that the PV is reserved for, if any. Such a PV must not be replaced. */
function findOtherOwner({ claim, volume }: RebindFacts['cluster'], namespace: string, pvc: string): string | null {
  const { claimRef } = (volume?.definition as unknown as PersistentVolume | undefined)?.spec ?? {};
  if (claim === null || claimRef?.name === undefined) return null;
  return claimRef.namespace === namespace && claimRef.name === pvc ? null : `${claimRef.namespace}/${claimRef.name}`;
}

/** True if no PV, saved definition, workload, snapshot or volume refers to the PVC. */
function hasNoRecord({
  replacedPv,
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
    (replacedPv ?? cluster.volume) === null &&
    saved.length === 0 &&
    cluster.consumers.length === 0 &&
    clusterSnapshots.snapshots.length === 0 &&
    !tools?.copies.length &&
    !recycleBin?.volumes.length &&
    !named
  );
}
