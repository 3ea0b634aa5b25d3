import { sleep } from '@temporalio/workflow';
import type { Evidence } from '../../../contracts/recovery/evidence.ts';
import { detailOf } from '../../../contracts/recovery/result.ts';
import { locationSteps } from '../../cross-cluster-restore/part.ts';
import { needsVelero } from '../../namespace-restore/part.ts';
import { runChildRecovery } from '../../recovery/child-recovery.ts';
import type { Foreseen } from '../../recovery/foresee.ts';
import type { ScenarioContext, Step } from '../../recovery/scenario.ts';
import { breakDrillCluster, isolateNamespaces, limits } from '../proxies.ts';
import type { Chaos, DrillMemory, DrillWork } from '../work.ts';
import { loseEtcdData, mendEtcd, saveEtcd } from './etcd.ts';
import { groupsInTheWay, letGroupsReplace } from './nodes.ts';
import { recoveryOf } from './recovery-of.ts';
import { chooseVolume } from './volume.ts';

const pauseSeconds = 5;

/** What runs is broken, and the scenario that would recover production recovers it, as a recovery of its own with a report of its own. */
export function chaosSteps(work: DrillWork, memory: DrillMemory, context: ScenarioContext): readonly Step[] {
  const { chaos, cluster } = work;
  if (chaos === null) return [];
  const { host, instanceIds } = chaos;
  const { recoveryId } = context;
  const common = { target: `${chaos.victim} of ${cluster}`, skippable: false, undo: null } as const;
  // namespace-restore takes only backups that the cluster knows, and a direct restore has read the bucket past it.
  const isUnknown = chaos.kind === 'namespace' && !needsVelero(work.restore.restore);
  return [
    ...(isUnknown ? locationSteps(work.restore, context).map((step) => ({ ...step, undo: null })) : []),
    ...(host === null
      ? []
      : [
          {
            ...common,
            id: 'save-etcd',
            title: 'Save etcd as its schedule does',
            effect: 'create',
            expectedSeconds: 30,
            run: () => saveEtcd(cluster, memory, context),
          } as const,
        ]),
    {
      ...common,
      id: `break-${chaos.kind}`,
      title: 'Break the drill cluster on purpose',
      effect: 'delete',
      expectedSeconds: 30,
      ...(host !== null && {
        undo: {
          kind: 'put-back',
          title: 'Give etcd its data back if nothing else did',
          run: () => mendEtcd(cluster, host, recoveryId),
        },
      }),
      ...(instanceIds.length > 0 && {
        undo: {
          kind: 'put-back',
          title: 'Let the Auto Scaling groups replace dead nodes again',
          run: () => letGroupsReplace(work, memory, context),
        },
      }),
      run: () => breakOnPurpose(work, chaos, memory, context),
    },
    {
      ...common,
      id: `recover-${chaos.kind}`,
      title: 'Let the production scenario recover it',
      effect: 'change',
      expectedSeconds: 180,
      run: () => recover(work, chaos, memory, context),
    },
  ];
}

async function breakOnPurpose(
  work: DrillWork,
  chaos: Chaos,
  memory: DrillMemory,
  context: ScenarioContext,
): Promise<string> {
  const { cluster } = work;
  const { kind, instanceIds, namespaces, host } = chaos;
  const { recoveryId, workflowId } = context;
  memory.heldGroups = await groupsInTheWay(work, chaos);
  if (kind === 'volume') memory.lostVolume = await chooseVolume(work, memory, context);
  const volumeIds = memory.lostVolume === null ? [] : [memory.lostVolume.volumeId];
  const { region } = work.restore.restore;
  // Of etcd it breaks nothing itself: it answers whether that may be done.
  const told = await breakDrillCluster({
    ...{ cluster, region, recoveryId, workflowId },
    ...{ instanceIds, namespaces, volumeIds, groups: memory.heldGroups },
  });
  return host === null ? told : loseEtcdData(cluster, host, recoveryId);
}

async function recover(work: DrillWork, chaos: Chaos, memory: DrillMemory, context: ScenarioContext): Promise<string> {
  const { recoveryId, workflowId } = context;
  const { cluster, source, names: namespaces } = work;
  // What was deleted took its policies along.
  if (chaos.kind === 'namespace') await isolateNamespaces({ source, cluster, namespaces, recoveryId, workflowId });
  const { child, foresees } = recoveryOf(work, chaos, memory, context);
  const foreseen = await untilPlanned(foresees, context);
  // A plan that a person would have to agree to is agreed to with the drill; any other may drift while it is waited for.
  const asks = foreseen.kind === 'planned' && foreseen.plan.approvalBecause !== undefined;
  const planHash = asks ? { planHash: foreseen.plan.hash } : {};
  const asked = { approval: 'automatic', reason: `drill ${workflowId}`, requestedBy: workflowId } as const;
  const started = { ...child, input: { ...child.input, ...asked, ...planHash } };
  const result = await runChildRecovery(started, context, (id) => memory.children.push(id));
  const told = `${child.workflowId} ended ${result.status}: ${detailOf(result)}`;
  memory.evidence = [...memory.evidence, evidenceOf(chaos, result.status === 'recovered', told)];
  return told;
}

/** Kubernetes takes a node for dead after its grace period: until then there is nothing to recover. */
async function untilPlanned(foresees: () => Promise<Foreseen>, context: ScenarioContext): Promise<Foreseen> {
  for (let waited = 0; ; waited += pauseSeconds) {
    const foreseen = await foresees();
    if (foreseen.kind !== 'nothing-to-do' || waited >= limits.noticing) return foreseen;
    context.report(`Nothing is seen to be lost yet: ${foreseen.message}`);
    await sleep(pauseSeconds * 1000);
  }
}

function evidenceOf({ victim }: Chaos, recovered: boolean, detail: string): Evidence {
  return {
    claim: 'restored',
    target: `${victim}, which the drill had broken`,
    outcome: recovered ? 'proved' : 'disproved',
    detail,
    source: 'its own recovery',
    next: 'Read the report of that recovery: on the day it would end the same way.',
  };
}
