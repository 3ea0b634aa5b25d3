import type { WaitReadyInput, WorkloadReadiness } from '../../../activities/kubernetes/volumes/contract.ts';
import { typicalSeconds } from '../../../contracts/ebs-timing.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { waitWhileStarting } from '../../engine/slow-starts.ts';
import { describeHeld } from '../../shared/volumes/describe.ts';
import type { VolumeMachine } from '../../shared/volumes/machine.ts';
import { heldLimitSeconds, limits, waitWorkloadReady } from '../../shared/volumes/proxies.ts';
import type { RebindPlanData, RebindStepState } from './model.ts';

type ReadyState = Pick<RebindStepState, 'wereReplicasReady'>;

export function listReadySteps(
  work: RebindPlanData,
  state: ReadyState,
  machine: VolumeMachine,
  context: ScenarioContext,
): Step[] {
  if (work.workloads.length === 0) return [];
  return [
    {
      id: 'wait-ready',
      label: 'Wait for the pods',
      title: 'Wait until the pods that use the PVC are Ready',
      target: work.workloads.map(describeHeld).join(', '),
      effect: 'read',
      expectedSeconds: typicalSeconds.startPod,
      timedAs: 'start-pods',
      skippable: true,
      undo: null,
      run: () => waitUntilReady(work, state, machine, context.recoveryId),
    },
  ];
}

async function waitUntilReady(
  work: RebindPlanData,
  state: ReadyState,
  machine: VolumeMachine,
  recoveryId: string,
): Promise<string> {
  const until = Date.now() + limits.ready * 1000;
  for (;;) {
    const limitSeconds = Math.max(heldLimitSeconds, (until - Date.now()) / 1000);
    const last = limitSeconds <= heldLimitSeconds;
    const wait = { limitSeconds, heldLimitSeconds: last ? null : heldLimitSeconds };
    const { detail, heldBy = [], unreadyReplicas } = await waitForPods(work, recoveryId, wait);
    state.wereReplicasReady = unreadyReplicas === undefined;
    if (heldBy.length === 0) return detail;
    for (const set of machine.listSets()) await machine.releaseEnded(set, heldBy);
  }
}

export function waitForPods(
  work: RebindPlanData,
  recoveryId: string,
  wait: Pick<WaitReadyInput, 'limitSeconds' | 'heldLimitSeconds'>,
): Promise<WorkloadReadiness> {
  const siblings = work.lostSiblings && {
    lostSiblings: work.lostSiblings.map(({ claim, volume }) => ({ claim, volume })),
  };
  return waitWhileStarting(() => waitWorkloadReady({ ...readyInput(work, recoveryId), ...wait, ...siblings }));
}

export function readyInput(work: RebindPlanData, recoveryId: string) {
  const { cluster, namespace, claim, workloads } = work;
  return {
    cluster,
    namespace,
    claim,
    recoveryId,
    workloads: workloads.map(({ workload, minimumReady }) => ({ ...workload, minimumReady })),
  };
}
