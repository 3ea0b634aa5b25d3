/** The risks of stopping the workloads, beyond the downtime of the pods that use the PVC. Pure. */

import type { Consumer } from '../../../activities/kubernetes/workloads/contract.ts';
import { plural } from '../../../lib/text.ts';
import { describeExternalManager } from '../../shared/volumes/workload-holds.ts';
import type { HeldWorkloadPlan } from './model.ts';

export interface Disruption {
  /** Identifies the risk in the plan hash. */
  readonly key: string;
  readonly message: string;
  readonly needsApproval: boolean;
}

export function findDisruptions(
  workloads: readonly HeldWorkloadPlan[],
  consumers: readonly Consumer[],
  force: boolean,
): readonly Disruption[] {
  return workloads.flatMap((held) => {
    const consumer = consumers.find(({ uid }) => uid === held.workload.uid);
    if (consumer === undefined) return [];
    return held.pod === undefined ? findScaleDownRisks(consumer, force) : findRestartRisks(consumer, held.pod.name);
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

function findScaleDownRisks(consumer: Consumer, force: boolean): Disruption[] {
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
  // Without `force` the volume is lost or unbound, so a pod that still reports Ready does not serve.
  for (const budget of force ? blockingBudgets : []) {
    const message = `scaling ${target} to 0 stops Ready pods that PodDisruptionBudget ${budget} protects`;
    found.push({ key: `budget/${budget}`, message, needsApproval: true });
  }
  return found;
}
