/** The rules that every volume set is checked against before its plan is approved, whichever scenario plans it. */

import type { Ec2DryRunResult } from '../../../activities/aws/ec2/contract.ts';
import type { ClaimState, VolumeState } from '../../../activities/kubernetes/volumes/contract.ts';
import type { Consumer } from '../../../activities/kubernetes/workloads/contract.ts';
import type { SetHold, VolumeSet } from '../../../activities/volume-sets/contract.ts';
import {
  getFinalizerAdvice,
  listBlockingPvcFinalizers,
  listBlockingPvFinalizers,
} from '../../../contracts/finalizers.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import type { Code } from '../../../errors/codes.ts';
import { entryOf } from '../../../errors/codes.ts';
import { plural } from '../../../lib/text.ts';
import { dryRunCreateVolume } from './proxies.ts';
import { describeExternalManager } from './reverted-holds.ts';

export interface Disruption {
  /** Identifies the risk in the plan hash. */
  readonly key: string;
  readonly message: string;
  readonly needsApproval: boolean;
}

/** A set, with what its planner has read about the workloads. */
export interface SetFacts {
  readonly holds: readonly Pick<SetHold, 'workload' | 'pod'>[];
  readonly consumers: readonly Consumer[];
  /** The old volumes may work, so a Ready pod still serves. */
  readonly isServing: boolean;
}

/** The risks of stopping the set, beyond the downtime of its own pods. Pure. */
export function checkSet({ holds, consumers, isServing }: SetFacts): readonly Disruption[] {
  return holds.flatMap((held) => {
    const consumer = consumers.find(({ uid }) => uid === held.workload.uid);
    if (consumer === undefined) return [];
    return held.pod === undefined ? findScaleDownRisks(consumer, isServing) : findRestartRisks(consumer, held.pod.name);
  });
}

function findRestartRisks({ blockingBudgets = [], member, pods }: Consumer, pod: string): Disruption[] {
  const found = blockingBudgets.map((budget) => ({
    key: `budget/${budget}`,
    message: `PodDisruptionBudget ${budget} does not allow the eviction of pod ${pod}, which is Ready; approving deletes the pod regardless`,
    needsApproval: true,
  }));
  if (!member?.unreadyPredecessor) return found;
  const isServing = pods.some(({ ready, terminating }) => ready && !terminating);
  const message = `pod ${pod} is not recreated until pod ${member.unreadyPredecessor} is Ready (podManagementPolicy: OrderedReady)`;
  // Not hashed for a pod that is down already: its predecessor may be recovered at the same time.
  return [...found, { key: isServing ? `predecessor/${pod}` : '', message, needsApproval: isServing }];
}

function findScaleDownRisks(consumer: Consumer, isServing: boolean): Disruption[] {
  const {
    kind,
    namespace,
    name,
    member,
    blockingBudgets = [],
    managedApplications = [],
    externalManagers = [],
  } = consumer;
  const target = `${kind} ${namespace}/${name}`;
  const found: Disruption[] = managedApplications.map(({ application, owner, selfHeal, isRolling }) => ({
    key: `owner/${application}/${selfHeal}`,
    message: isRolling
      ? `${owner} syncs Argo CD Application ${application} with RollingSync, which cannot be paused and can scale ${target} up again. Add a deny sync window to the AppProject first`
      : `${owner} owns Argo CD Application ${application} and re-enables its automated sync, so ` +
        `${selfHeal ? 'self-heal' : 'a new commit'} can scale ${target} up again during the recovery. The worker cannot pause ${owner}. ` +
        'For an ApplicationSet, apply deploy/rbac/volume-rebind.yaml and re-run; otherwise add a deny sync window to the AppProject',
    needsApproval: selfHeal,
  }));
  for (const manager of externalManagers)
    found.push({ key: `external/${manager}`, message: describeExternalManager(manager, target), needsApproval: false });
  if (member?.refusal !== undefined && member.readyPeers > 0) {
    found.push({
      key: `peers/${target}`,
      message: `${plural(member.readyPeers, 'healthy pod')} of ${target} will be stopped too, regardless of any PodDisruptionBudget, because pod ${member.pod} cannot be restarted alone (${member.refusal})`,
      needsApproval: true,
    });
  }
  // On a volume that is lost or unbound, a pod that still reports Ready does not serve.
  for (const budget of isServing ? blockingBudgets : []) {
    const message = `scaling ${target} to 0 stops Ready pods that PodDisruptionBudget ${budget} protects`;
    found.push({ key: `budget/${budget}`, message, needsApproval: true });
  }
  return found;
}

/** The existing objects that a plan deletes; null for one that is kept or already deleted. */
export interface DeletedObjects {
  readonly volume: VolumeState | null;
  readonly claim: ClaimState | null;
}

/** A finalizer that blocks a deletion would leave the workload stopped for nothing. */
export function checkFinalizers({ volume, claim }: DeletedObjects): Precondition {
  const guards = [
    ...listBlockingPvFinalizers(volume?.finalizers ?? []).map((finalizer) => ({
      target: 'the old PV',
      finalizer,
    })),
    ...listBlockingPvcFinalizers(claim?.finalizers ?? []).map((finalizer) => ({ target: 'the old PVC', finalizer })),
  ];
  const lines = guards.map(
    ({ target, finalizer }) => `${target} has finalizer ${finalizer} (${getFinalizerAdvice(finalizer)})`,
  );
  return {
    name: 'no unknown finalizer blocks a deletion',
    problem: 'an unknown finalizer blocks a deletion',
    blocking: true,
    fix: 'Have the controller that owns the finalizer remove it, or remove it with `kubectl patch`, then re-run.',
    met: guards.length === 0,
    detail: guards.length === 0 ? 'known finalizers only' : lines.join('; '),
  };
}

/** Dry runs count toward EC2's rate limit, so one stands for each type, key and zone. Returns the first refusal, if there is one. */
export async function dryRunSets(
  sets: readonly VolumeSet[],
  region: string,
  { recoveryId, workflowId }: RecoveryIdentity,
): Promise<Ec2DryRunResult> {
  const requests = sets.flatMap(({ pvcs }) =>
    pvcs.flatMap(({ source }) => (source.kind === 'ebs-snapshot' ? source.request : [])),
  );
  let result: Ec2DryRunResult = { outcome: 'skipped' };
  for (const request of new Map(requests.map((one) => [`${one.type} ${one.kmsKeyId} ${one.zone}`, one])).values()) {
    result = await dryRunCreateVolume({ ...request, region, recoveryId, workflowId, attempt: 1 });
    if (result.outcome === 'refused') return { ...result, message: `PV ${request.pvName}: ${result.message}` };
  }
  return result;
}

/** `isFetch`: the dry run was of the snapshot fetch, which must precede the creation. Pure. */
export function checkDryRun(result: Ec2DryRunResult | undefined, isFetch = false): Precondition[] {
  if (result === undefined || result.outcome === 'skipped') return [];
  return [
    {
      name: isFetch ? 'EC2 allows copying or unarchiving the snapshot' : 'EC2 allows creating the volume',
      problem: isFetch ? 'EC2 may deny copying or unarchiving the snapshot' : 'EC2 may deny creating the volume',
      blocking: true,
      fix: 'Correct the IAM permission, quota or parameter that EC2 reports, then re-run.',
      met: result.outcome === 'accepted',
      detail:
        result.outcome === 'accepted'
          ? 'the dry run succeeded'
          : `${result.code}: ${result.message}. ${getAdvice(result.code)}`,
    },
  ];
}

/** The advice for a plan, which has no blocked step to decide. */
export function getAdvice(code: Code): string {
  const { fix, next } = entryOf(code);
  return fix ?? next;
}
