import type { Ec2DryRunResult } from '../../../activities/aws/ec2/contract.ts';
import type { ClaimState, DryRunOutcome, VolumeState } from '../../../activities/kubernetes/volumes/contract.ts';
import type { Consumer } from '../../../activities/kubernetes/workloads/contract.ts';
import {
  getFinalizerAdvice,
  listBlockingPvcFinalizers,
  listBlockingPvFinalizers,
} from '../../../contracts/finalizers.ts';
import type { PlanDraft, Precondition, RecoveryPoint } from '../../../contracts/recovery/plan.ts';
import { type Code, entryOf } from '../../../errors/codes.ts';
import type { HeldWorkloadPlan, RebindFacts } from './model.ts';

/** The time of the failure is unknown, so the data loss is at most the age of the snapshot. */
export function computeRecoveryPoint(snapshot: string, startedAt: string | null, now: number): RecoveryPoint {
  if (startedAt === null) return { seconds: null, basis: `it is not known when ${snapshot} was taken` };
  const seconds = Math.max(0, Math.round((now - Date.parse(startedAt)) / 1000));
  return { seconds, basis: `${snapshot} was begun at ${startedAt}; what was written after that is lost` };
}

export interface DraftParts {
  readonly summary: string;
  readonly recoveryPoint: RecoveryPoint;
  readonly targetSeconds: number | null;
  readonly workloads: readonly HeldWorkloadPlan[];
  readonly consumers: readonly Consumer[];
  /** Preconditions on the choice of source. */
  readonly conditions?: readonly Precondition[];
  /** Null if no CSI driver is required. */
  readonly driver: { readonly name: string; readonly installed: boolean } | null;
  /** The EC2 dry run; absent if no EBS volume is created. */
  readonly rehearsal?: Ec2DryRunResult | undefined;
  /** Whether the dry run was of the snapshot fetch, which must precede the creation. */
  readonly fetches?: boolean;
  readonly dryRun: DryRunOutcome | undefined;
  /** The existing objects that the plan deletes; null for one that is kept or already deleted. */
  readonly deleted: { readonly volume: VolumeState | null; readonly claim: ClaimState | null };
  readonly formerPolicy: string | null;
  readonly warnings: readonly (string | null)[];
  /** Reasons that require approval regardless of the policy. */
  readonly doubts: readonly string[];
}

/** The plan text. Preconditions may contain values that change over time; warnings may not. Pure. */
export function draftPlan(parts: DraftParts): PlanDraft {
  const { summary, recoveryPoint, workloads, consumers, formerPolicy, doubts } = parts;
  return {
    summary,
    recoveryPoint,
    preconditions: listPreconditions(parts),
    warnings: [
      ...workloads.map(stopWarning),
      ...consumers.filter(hasIdleAutoscaler).map(({ kind, name, idleAutoscalers }) => {
        return `autoscaler ${idleAutoscalers.join(', ')} of ${kind} ${name} rests while replicas are 0, and goes on afterwards`;
      }),
      formerPolicy === null || formerPolicy === 'Retain'
        ? null
        : `the new PersistentVolume is Retain; the old one was ${formerPolicy}: put that back once the data is judged good`,
      warnOfUncheckedData(workloads, consumers),
      ...parts.warnings,
    ].filter((warning) => warning !== null),
    ...(doubts.length > 0 && { approvalBecause: doubts.join('; ') }),
  };
}

/** Warns about checks that verification cannot make. */
function warnOfUncheckedData(workloads: readonly HeldWorkloadPlan[], consumers: readonly Consumer[]): string | null {
  if (workloads.every(({ minimumReady }) => minimumReady === 0)) {
    return 'no pod will run on the claim: neither its mount nor the data on it is checked, so the recovery ends as partial';
  }
  const databases = consumers.flatMap(({ kind, name, database }) => (database === null ? [] : [`${kind} ${name}`]));
  if (databases.length === 0) return 'no database was recognised in the pods: the data on the volume is not checked';
  return databases.length === 1
    ? null
    : `only the database of ${databases[0]} is checked, not of ${databases.slice(1).join(', ')}`;
}

function hasIdleAutoscaler({ idleAutoscalers, means, member }: Consumer): boolean {
  return idleAutoscalers.length > 0 && means.kind === 'scale' && (member === undefined || member.refusal !== undefined);
}

function stopWarning({ workload, reconcilers, replicas, pod }: HeldWorkloadPlan): string {
  const target = `${workload.kind} ${workload.namespace}/${workload.name}`;
  if (pod !== undefined) return `only pod ${pod.name} of ${target} is restarted; the other pods keep running`;
  const paused = reconcilers.map(({ kind, name }) => `${kind} ${name}`).join(', ');
  const also = paused === '' ? '' : `; ${paused} paused meanwhile`;
  return replicas === null
    ? `${target} is suspended${also}`
    : `${target} is scaled to 0 and back to ${replicas}${also}`;
}

function listPreconditions(parts: DraftParts): Precondition[] {
  const { recoveryPoint, targetSeconds, conditions = [], driver, rehearsal, dryRun, consumers, deleted } = parts;
  const held = consumers.flatMap(({ kind, name, heldBy, member }) => {
    const holders = [...heldBy, ...(member?.heldBy ?? [])];
    return holders.length > 0 ? [`${kind} ${name}: ${holders.join(', ')}`] : [];
  });
  return [
    {
      name: 'recovery point within the target',
      blocking: false,
      fix: 'Choose a newer snapshot with `snapshotId` if there is one, and take snapshots more often.',
      // Where the age of the data is unknown, nothing says that it is young enough.
      met: targetSeconds === null || (recoveryPoint.seconds !== null && recoveryPoint.seconds <= targetSeconds),
      detail:
        targetSeconds === null
          ? 'the inventory names no target'
          : `${recoveryPoint.seconds ?? '?'} s of ${targetSeconds} s`,
    },
    ...conditions,
    ...(driver === null
      ? []
      : [
          {
            name: `CSI driver ${driver.name} is registered`,
            blocking: false,
            fix: `Install the CSI driver ${driver.name} in the cluster.`,
            met: driver.installed,
            detail: driver.installed ? 'its CSIDriver object is there' : 'without it pods cannot mount the new volume',
          },
        ]),
    ...(rehearsal === undefined
      ? []
      : [
          {
            name: parts.fetches ? 'EC2 would fetch the snapshot' : 'EC2 would make the volume',
            blocking: true,
            fix: 'Correct the IAM permission, quota or parameter that EC2 reports, then start again.',
            met: rehearsal.outcome === 'accepted',
            detail:
              rehearsal.outcome === 'accepted'
                ? 'it accepts a dry run'
                : `${rehearsal.code}: ${rehearsal.message}. ${getAdvice(rehearsal.code)}`,
          },
        ]),
    checkFinalizers(deleted),
    ...dryRunConditions(dryRun),
    {
      name: 'no other recovery holds the workload',
      blocking: false,
      fix: 'Wait for the other recovery, or cancel it.',
      met: held.length === 0,
      detail: held.length === 0 ? 'not held' : `held by ${held.join('; ')}: it starts when the last one lets go`,
    },
  ];
}

/** A finalizer that blocks a deletion would leave the workload stopped for nothing. */
function checkFinalizers({ volume, claim }: DraftParts['deleted']): Precondition {
  const guards = [
    ...listBlockingPvFinalizers(volume?.finalizers ?? []).map((finalizer) => ({
      target: 'the old PersistentVolume',
      finalizer,
    })),
    ...listBlockingPvcFinalizers(claim?.finalizers ?? []).map((finalizer) => ({ target: 'the old claim', finalizer })),
  ];
  const lines = guards.map(
    ({ target, finalizer }) => `${target} carries ${finalizer} (${getFinalizerAdvice(finalizer)})`,
  );
  return {
    name: 'no unknown finalizer on what is deleted',
    blocking: true,
    fix: 'Have the controller that owns the finalizer remove it, or remove it with `kubectl patch`, then start again.',
    met: guards.length === 0,
    detail: guards.length === 0 ? 'known finalizers only' : lines.join('; '),
  };
}

/** Warns about sources that could not be read. */
export function unreadWarnings({ unread = [] }: Pick<RebindFacts, 'unread'>): readonly string[] {
  return unread.map((member) => `left out, because it cannot be read: ${member}`);
}

/** Maximum number of distinct rejections listed. */
const maxListedReasons = 3;

/** Turns the server-side dry run into preconditions. Pure. */
export function dryRunConditions(dryRun: DryRunOutcome | undefined): readonly Precondition[] {
  if (dryRun === undefined) return [];
  const { asked, refused, unanswered } = dryRun;
  // A change and its rollback are often rejected for the same reason.
  const reasons = [...new Set(refused.map(({ code, message }) => `${message}. ${getAdvice(code)}`))];
  const lines = reasons.slice(0, maxListedReasons).map((reason) => {
    const changes = refused.filter(({ code, message }) => reason === `${message}. ${getAdvice(code)}`);
    return `${changes.map(({ change }) => change).join('; ')}: ${reason}`;
  });
  if (reasons.length > maxListedReasons) lines.push(`and ${reasons.length - maxListedReasons} more reasons`);
  const accepted = `it accepts ${asked} changes as a dry run, those of the undo included; that the workload starts again is not tried`;
  return [
    {
      name: 'the cluster accepts every change',
      blocking: true,
      fix: 'Adjust the admission policy, ResourceQuota or RBAC rule that rejects the change, then start again.',
      met: refused.length === 0,
      detail: refused.length === 0 ? accepted : lines.join('; '),
    },
    ...(unanswered.length === 0
      ? []
      : [
          {
            name: 'every change could be tried',
            blocking: false,
            fix: 'Check the API server and its admission webhooks, then repeat the dry run.',
            met: false,
            detail: `${unanswered.join('; ')}. Whether it is accepted shows only when it is made`,
          },
        ]),
  ];
}

/** The registry's advice assumes a blocked step, so the part about `decide` is removed. */
function getAdvice(code: Code): string {
  return entryOf(code).next.replace(/, then decide [^.]{1,60}\.$/, '.');
}
