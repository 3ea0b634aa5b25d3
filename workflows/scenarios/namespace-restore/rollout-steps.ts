/** Replaces the pods that their controllers leave on a reverted template. Verification reports any that remain. */

import { proxyActivities } from '@temporalio/workflow';
import type { Rollout } from '../../../activities/restore/core/contract.ts';
import type { FinishActivities } from '../../../activities/restore/finish/contract.ts';
import { describeObject, formatList, plural } from '../../../lib/text.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { undoing, waiting } from '../../engine/retries.ts';
import type { Step } from '../../engine/scenario.ts';
import { longestFinishSeconds, workloadsAtOnce } from '../../shared/velero/restart-pods.ts';
import type { RestorePlanData } from './model.ts';

const { replaceOutdatedPods } = proxyActivities<FinishActivities>(waiting(longestFinishSeconds));
const { restorePartition } = proxyActivities<FinishActivities>(undoing);

export function listRolloutSteps({ cluster, rollouts }: RestorePlanData): Step[] {
  if (rollouts === undefined) return [];
  const partitioned = rollouts.filter(({ partition }) => partition !== undefined);
  const restorePartitions = async (): Promise<string> => {
    for (const rollout of partitioned) await restorePartition({ cluster, rollout });
    return `restored for ${formatList(partitioned.map(describeObject))}`;
  };
  return [
    {
      id: 'replace-outdated-pods',
      label: 'Delete the outdated pods',
      title: 'Delete the pods of the reverted release that their controllers do not replace',
      target: formatList(rollouts.map(describeObject)),
      effect: 'change',
      expectedSeconds: 5,
      skippable: true,
      undo:
        partitioned.length === 0 ? null : { kind: 'put-back', title: 'Restore the partitions', run: restorePartitions },
      run: async () => {
        const details: string[] = [];
        await runLimited(rollouts, workloadsAtOnce, async (rollout) => {
          details.push(await replacePods(cluster, rollout));
        });
        return formatList(details);
      },
    },
  ];
}

async function replacePods(cluster: string, rollout: Rollout): Promise<string> {
  let deleted: readonly string[] = [];
  for (;;) {
    const progress = await replaceOutdatedPods({ cluster, rollout, deleted });
    deleted = [...deleted, ...progress.deleted];
    if (progress.isFinished)
      return `${describeObject(rollout)}: ${progress.problem ?? `deleted ${plural(deleted.length, 'pod')}`}`;
  }
}

/** Pure. */
export function listRolloutApprovals({ rollouts = [] }: RestorePlanData): string[] {
  return rollouts.flatMap((one) => {
    const name = describeObject(one);
    return [
      ...(one.overridesBudget ? [`replacing the pods of ${name} overrides a PodDisruptionBudget`] : []),
      ...(one.partition
        ? [`the partition of ${name} is temporarily set to 0 if it keeps pods on the reverted release`]
        : []),
    ];
  });
}

/** The plan already names the workloads that it stops. Pure. */
export function listRolloutWarnings({ rollouts = [], claimData }: RestorePlanData): string[] {
  const stopped = new Set(claimData?.workloads.map(({ workload }) => describeObject(workload)));
  const running = rollouts.map(describeObject).filter((name) => !stopped.has(name));
  return running.length === 0 ? [] : [`Pods that stay on the reverted release are deleted: ${formatList(running)}`];
}
