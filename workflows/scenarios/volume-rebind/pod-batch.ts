/** With `asOf`, all PVCs of a pod go back together, so the pod never starts on a mix of old and new data. Pure. */

import type { Verdict } from '../../../contracts/recovery/plan.ts';
import { formatList } from '../../../lib/text.ts';
import type { HeldWorkloadPlan } from '../../shared/volumes/quiesce.ts';
import { joinHolds } from '../../shared/volumes/quiesce.ts';
import { decide } from './decide.ts';
import type { EbsPlanData, RebindFacts, RebindPlanData, RebindRequest, RebindStepState } from './model.ts';

/** The PVCs that the request rolls back together, its own first. Empty if it restores only its own. */
export function listBatch({ input, member, returnsWith }: RebindRequest, { cluster }: RebindFacts): readonly string[] {
  const { siblings = [] } = cluster;
  const isTogether = member !== undefined || (input.asOf !== undefined && input.withSiblings !== false);
  return isTogether && returnsWith === undefined && siblings.length > 0 ? [input.pvc, ...siblings] : [];
}

export function toBatchRequest(request: RebindRequest, pvc: string): RebindRequest {
  return { ...request, input: { ...request.input, pvc } };
}

/** The zone of its new volume. Null unless that can be created before the pod stops, and nothing about it is decided later. */
export function findBatchZone(verdict: Verdict<RebindPlanData>): string | null {
  if (verdict.kind !== 'proceed') return null;
  const { source } = verdict.work;
  return source.kind === 'ebs-snapshot' && source.fresh === undefined && source.undelete === undefined
    ? source.volume.zone
    : null;
}

function canJoinBatch(verdict: Verdict<RebindPlanData>): verdict is Verdict<EbsPlanData> & { kind: 'proceed' } {
  return findBatchZone(verdict) !== null;
}

/** The plan of the requested PVC, joined with those of the others in its batch. */
export function decideBatch(request: RebindRequest, facts: RebindFacts, now: number): Verdict<RebindPlanData> {
  const own = decide(request, facts, now);
  const others = (facts.companions ?? []).map((one) => decide(toBatchRequest(request, one.claim), one.facts, now));
  if (others.length === 0 || own.kind !== 'proceed') return own;
  const joined = others.filter(canJoinBatch);
  const drafts = [own, ...joined].map(({ draft }) => draft);
  const companions = joined.map(({ work }) => work);
  const distinct = (lines: readonly string[]): string[] => [...new Set(lines)];
  const losses = drafts
    .map(({ recoveryPoint }) => recoveryPoint)
    .sort((one, other) => (other.seconds ?? Infinity) - (one.seconds ?? Infinity));
  return {
    ...own,
    work: { ...own.work, companions },
    draft: {
      ...own.draft,
      summary: `${own.draft.summary}, together with PVC ${formatList(companions.map(({ claim }) => claim))} of the same pod`,
      recoveryPoint: losses[0] ?? own.draft.recoveryPoint,
      preconditions: [
        ...own.draft.preconditions,
        ...joined.flatMap(({ work, draft }) =>
          draft.preconditions.flatMap((one) => (one.met ? [] : { ...one, name: `PVC ${work.claim}: ${one.name}` })),
        ),
      ],
      warnings: distinct([...joined.map(({ draft }) => draft.summary), ...drafts.flatMap(({ warnings }) => warnings)]),
      approvalBecause: distinct(drafts.flatMap(({ approvalBecause }) => approvalBecause ?? [])).join('; '),
    },
  };
}

/** Every workload that uses a PVC of the batch, once. */
export function listBatchWorkloads(work: RebindPlanData): readonly HeldWorkloadPlan[] {
  return joinHolds([work, ...(work.companions ?? [])].flatMap(({ workloads }) => workloads));
}

/** Each PVC's plan with its own state. */
export function listParts(
  work: RebindPlanData,
  memory: RebindStepState,
): readonly { readonly work: RebindPlanData; readonly memory: RebindStepState }[] {
  const others = (work.companions ?? []).map((one, index) => ({
    work: one,
    memory: memory.companions?.[index] ?? memory,
  }));
  return [{ work, memory }, ...others];
}

export function createStepState({ companions }: RebindPlanData): RebindStepState {
  return { volumeId: null, snapshotName: null, ...(companions && { companions: companions.map(createStepState) }) };
}
