import { sleep } from '@temporalio/workflow';
import type { RecoveryInput } from '../../../../contracts/recovery/input.ts';
import type { PartResult } from '../../../../contracts/recovery/report.ts';
import type { Evidence } from '../../../../contracts/recovery/result.ts';
import { detailOf } from '../../../../contracts/recovery/result.ts';
import type { ChildRecovery } from '../../../engine/child-recovery.ts';
import { runChildRecovery } from '../../../engine/child-recovery.ts';
import { EndedByStep } from '../../../engine/failure.ts';
import type { PlanPreview } from '../../../engine/preview-plan.ts';
import { previewPlan } from '../../../engine/preview-plan.ts';
import type { Scenario, ScenarioContext, Step } from '../../../engine/scenario.ts';
import { readVolume } from '../../../shared/volumes/proxies.ts';
import { locationSteps } from '../../cross-cluster-restore/steps.ts';
import * as etcdContract from '../../etcd-restore/contract.ts';
import { scenario as etcdRestore } from '../../etcd-restore/workflow.ts';
import * as namespaceContract from '../../namespace-restore/contract.ts';
import { needsVelero } from '../../namespace-restore/steps.ts';
import { scenario as namespaceRestore } from '../../namespace-restore/workflow.ts';
import * as nodeContract from '../../node-replacement/contract.ts';
import { scenario as nodeReplacement } from '../../node-replacement/workflow.ts';
import * as volumeContract from '../../volume-rebind/contract.ts';
import { scenario as volumeRebind } from '../../volume-rebind/workflow.ts';
import * as zoneContract from '../../zone-evacuation/contract.ts';
import { scenario as zoneEvacuation } from '../../zone-evacuation/workflow.ts';
import type { Chaos, DrillPlanData, DrillStepState, LostVolume } from '../model.ts';
import {
  breakDrillCluster,
  findDrillRemains,
  isolateNamespaces,
  limits,
  readGroups,
  resumeReplacement,
} from '../proxies.ts';
import { loseEtcdData, restoreEtcdData, saveEtcd } from './etcd.ts';
import { chooseZone, deleteOldVolumes, waitForZoneFailure } from './evacuation.ts';

const pauseSeconds = 5;

const failureTitles: Readonly<Record<Chaos['kind'], string>> = {
  namespace: 'Inject a failure: delete the restored namespaces and their volumes',
  node: 'Inject a failure: force-stop the EC2 instance of one node',
  zone: 'Inject a failure: force-stop all worker instances in one zone',
  'zone-evacuation': 'Inject a failure: force-stop all worker instances in the zone of a restored PVC',
  volume: 'Inject a failure: force-detach and delete one restored EBS volume',
  etcd: 'Inject a failure: stop etcd on one host and move its data aside',
};

/** Injects a failure into the drill cluster, then runs the production scenario for it as a child recovery. */
export function chaosSteps(work: DrillPlanData, memory: DrillStepState, context: ScenarioContext): readonly Step[] {
  const { chaos, cluster } = work;
  if (chaos === null) return [];
  const { host, instanceIds } = chaos;
  const { recoveryId } = context;
  const isEvacuation = chaos.kind === 'zone-evacuation';
  const common = { target: `${chaos.victim} of ${cluster}`, skippable: false, undo: null } as const;
  // namespace-restore needs the Backup object in the cluster, and a direct restore read the bucket without creating
  // it.
  const isUnknown = chaos.kind === 'namespace' && !needsVelero(work.restore.restore);
  return [
    ...(isUnknown ? locationSteps(work.restore, context).map((step) => ({ ...step, undo: null })) : []),
    ...(host === null
      ? []
      : [
          {
            ...common,
            id: 'save-etcd',
            title: "Back up the drill cluster's etcd",
            effect: 'create',
            expectedSeconds: 30,
            run: () => saveEtcd(cluster, memory, context),
          } as const,
        ]),
    {
      ...common,
      id: `break-${chaos.kind}`,
      title: failureTitles[chaos.kind],
      effect: 'delete',
      expectedSeconds: 30,
      ...(host !== null && {
        undo: {
          kind: 'put-back',
          title: 'Move the etcd data back if etcd is still down',
          run: () => restoreEtcdData(cluster, host, recoveryId),
        },
      }),
      ...((instanceIds.length > 0 || isEvacuation) && {
        undo: {
          kind: 'put-back',
          title: 'Resume ReplaceUnhealthy in the Auto Scaling groups',
          run: () => resumeGroups(work, memory, context),
        },
      }),
      run: () => injectFailure(work, chaos, memory, context),
    },
    {
      ...common,
      id: `recover-${chaos.kind}`,
      title: 'Recover from the failure with the production scenario',
      effect: 'change',
      expectedSeconds: 180,
      startsUnplannedChildren: true,
      ...(isEvacuation && {
        undo: {
          kind: 'put-back',
          title: 'End the evacuation, and delete its snapshots and the old EBS volumes',
          run: () => endEvacuation(work, memory, context),
        },
      }),
      run: () => recover(work, chaos, memory, context),
    },
  ];
}

async function injectFailure(
  work: DrillPlanData,
  chaos: Chaos,
  memory: DrillStepState,
  context: ScenarioContext,
): Promise<string> {
  const { cluster } = work;
  const { kind, namespaces, host } = chaos;
  const { recoveryId, workflowId } = context;
  if (kind === 'zone-evacuation') memory.evacuated ??= await chooseZone(work, memory);
  const { instanceIds } = memory.evacuated ?? chaos;
  memory.heldGroups = await findGroupsToSuspend(work, instanceIds);
  if (kind === 'volume') memory.lostVolume = await chooseVolume(work, memory, context);
  const volumeIds = memory.lostVolume === null ? [] : [memory.lostVolume.volumeId];
  const { region } = work.restore.restore;
  // For etcd this call only checks that failure injection is allowed.
  const description = await breakDrillCluster({
    ...{ cluster, region, recoveryId, workflowId },
    ...{ instanceIds, namespaces, volumeIds, groups: memory.heldGroups },
  });
  return host === null ? description : loseEtcdData(cluster, host, recoveryId);
}

async function recover(
  work: DrillPlanData,
  chaos: Chaos,
  memory: DrillStepState,
  context: ScenarioContext,
): Promise<string> {
  const { recoveryId, workflowId } = context;
  const { cluster, source, names: namespaces } = work;
  // The NetworkPolicies were deleted with the namespaces.
  if (chaos.kind === 'namespace') await isolateNamespaces({ source, cluster, namespaces, recoveryId, workflowId });
  const { evacuated } = memory;
  if (evacuated !== undefined) await waitForZoneFailure(cluster, evacuated, context);
  const { child, foresees } = recoveryOf(work, chaos, memory, context);
  const result = await runApproved(child, await waitForFailure(foresees, context), context, (id) => {
    // The clean-up deletes whatever a child has changed, but an evacuation may also move a PVC that was created just now.
    if (evacuated === undefined) memory.children.push(id);
    else evacuated.recoveryId = id;
  });
  const description = `${child.workflowId} ended ${result.status}: ${detailOf(result)}`;
  memory.evidence = [...memory.evidence, evidenceOf(chaos, result.status === 'recovered', description)];
  memory.notes = [...(memory.notes ?? []), ...(result.notes ?? [])];
  return description;
}

/** If the plan requires approval, the drill's approval covers its hash. Other plans may change before they start. */
function runApproved(
  child: ChildRecovery,
  preview: PlanPreview,
  context: ScenarioContext,
  begun?: (recoveryId: string) => void,
): Promise<PartResult> {
  const { workflowId } = context;
  const asks = preview.kind === 'planned' && preview.plan.approvalBecause !== undefined;
  const planHash = asks ? { planHash: preview.plan.hash } : {};
  const asked = { approval: 'automatic', reason: `drill ${workflowId}`, requestedBy: workflowId } as const;
  return runChildRecovery({ ...child, input: { ...child.input, ...asked, ...planHash } }, context, begun);
}

async function endEvacuation(
  work: DrillPlanData,
  memory: DrillStepState,
  context: ScenarioContext,
): Promise<string | { readonly left: string }> {
  const { evacuated } = memory;
  if (evacuated === undefined || evacuated.recoveryId === null) return 'no evacuation was started';
  const input = { cluster: work.cluster, zone: evacuated.zone, end: true };
  const child = { workflowType: zoneContract.workflowType, workflowId: zoneContract.workflowId(input), input };
  const result = await runApproved(child, await previewPlan(zoneEvacuation, input, context), context);
  const description = `${child.workflowId} ended ${result.status}: ${detailOf(result)}`;
  const hasEnded = result.status === 'recovered' || result.status === 'nothing-to-do';
  const evidence: Evidence = {
    claim: 'cleaned-up',
    target: `the evacuation of ${evacuated.zone}`,
    outcome: hasEnded ? 'proved' : 'disproved',
    detail: description,
    source: 'child recovery',
    next: `Run zone-evacuation with \`end: true\` for ${evacuated.zone} of ${work.cluster}.`,
  };
  memory.evidence = [...memory.evidence.filter(({ target }) => target !== evidence.target), evidence];
  const deleted = await deleteOldVolumes(work, evacuated.recoveryId, context);
  return hasEnded ? `${description}; ${deleted}` : { left: `${evacuated.zone} is still evacuated: ${description}` };
}

/** Polls until there is something to recover. Kubernetes marks a node NotReady only after its grace period. */
async function waitForFailure(foresees: () => Promise<PlanPreview>, context: ScenarioContext): Promise<PlanPreview> {
  for (let waited = 0; ; waited += pauseSeconds) {
    const foreseen = await foresees();
    if (foreseen.kind !== 'nothing-to-do' || waited >= limits.noticing) return foreseen;
    context.report(`Waiting for the failure to be detected: ${foreseen.message}`);
    await sleep(pauseSeconds * 1000);
  }
}

function evidenceOf({ victim }: Chaos, recovered: boolean, detail: string): Evidence {
  return {
    claim: 'restored',
    target: `${victim}, which the drill had broken`,
    outcome: recovered ? 'proved' : 'disproved',
    detail,
    source: 'child recovery',
    next: 'Read the report of the child recovery. A real recovery would end the same way.',
  };
}

const replacing = 'ReplaceUnhealthy';

/**
 * The groups that would replace the nodes before the recovery starts. A real incident starts when they fail to. A
 * group that already has the process suspended is skipped, so that the drill does not resume it.
 */
async function findGroupsToSuspend(
  { cluster, restore: { restore } }: DrillPlanData,
  instanceIds: readonly string[],
): Promise<readonly string[]> {
  if (instanceIds.length === 0) return [];
  const { groups } = await readGroups({
    cluster,
    region: restore.region,
    groups: null,
    allowNoGroups: true,
    instanceIds,
  });
  return groups
    .filter(
      ({ memberIds, suspended }) => !suspended.includes(replacing) && memberIds.some((id) => instanceIds.includes(id)),
    )
    .map(({ name }) => name);
}

function resumeGroups(
  { cluster, restore: { restore } }: DrillPlanData,
  { heldGroups: groups }: DrillStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Promise<string> {
  return resumeReplacement({ cluster, region: restore.region, groups, recoveryId, workflowId });
}

/**
 * The first restored PVC on EBS, and the snapshot that its volume was created from, which stands in for the newest
 * one.
 */
async function chooseVolume(
  { cluster, store, names, restore: { restore } }: DrillPlanData,
  { volumeIds }: DrillStepState,
  { recoveryId }: ScenarioContext,
): Promise<LostVolume> {
  const { region, veleroNamespace } = restore;
  const { volumes } = await findDrillRemains({ cluster, region, veleroNamespace, recoveryId, volumeIds, store });
  const [first] = volumes
    .flatMap(({ claim, volumeId }) => (claim === null || volumeId === null ? [] : [{ ...claim, volumeId }]))
    .sort((left, right) => (`${left.namespace}/${left.name}` < `${right.namespace}/${right.name}` ? -1 : 1));
  if (first === undefined) {
    throw new EndedByStep({
      code: 'drill-kind-impossible',
      target: `PVCs in ${Object.values(names).join(', ')} of ${cluster}`,
      message: 'none of the restored PVCs has an EBS volume to delete',
    });
  }
  const { namespace, name: pvc, volumeId } = first;
  const { sourceSnapshotId: snapshotId } = await readVolume({ region, volumeId });
  // The PV no longer exists at clean-up, which must still verify that the EBS volume is deleted.
  if (!volumeIds.includes(volumeId)) volumeIds.push(volumeId);
  return { namespace, pvc, volumeId, snapshotId };
}

export interface ProductionRecovery {
  readonly child: ChildRecovery;
  /** Previews its plan. */
  readonly foresees: () => Promise<PlanPreview>;
}

interface Contract<Input> {
  readonly workflowType: string;
  workflowId(input: Input): string;
}

/** The recovery that an on-call engineer would start for this failure. */
export function recoveryOf(
  { cluster, names, restore: { restore } }: DrillPlanData,
  { kind }: Chaos,
  { lostVolume, evacuated }: DrillStepState,
  context: ScenarioContext,
): ProductionRecovery {
  const by = <Input extends RecoveryInput, Facts, Work, Memory>(
    scenario: Scenario<Input, Facts, Work, Memory>,
    { workflowType, workflowId }: Contract<NoInfer<Input>>,
    input: NoInfer<Input>,
  ): ProductionRecovery => ({
    child: { workflowType, workflowId: workflowId(input), input },
    foresees: () => previewPlan(scenario, input, context),
  });
  switch (kind) {
    case 'node':
    case 'zone':
      // In a small cluster one node is a large percentage.
      return by(nodeReplacement, nodeContract, { cluster, maxUnhealthyPercent: 100 });
    case 'zone-evacuation':
      // Added nodes would outlive the drill.
      return by(zoneEvacuation, zoneContract, {
        cluster,
        zone: evacuated?.zone ?? '',
        selfReplicating: 'move',
        addCapacity: false,
      });
    case 'etcd':
      return by(etcdRestore, etcdContract, { cluster });
    case 'volume': {
      const { namespace = '', pvc = '', snapshotId = null } = lostVolume ?? {};
      return by(volumeRebind, volumeContract, { cluster, namespace, pvc, ...(snapshotId !== null && { snapshotId }) });
    }
    case 'namespace': {
      const renamed = Object.fromEntries(Object.entries(names).filter(([from, to]) => from !== to));
      return by(namespaceRestore, namespaceContract, {
        ...{ cluster, backup: restore.backup, namespaces: Object.keys(names) },
        ...(Object.keys(renamed).length > 0 && { namespaceMapping: renamed }),
        // The drill recreated the namespaces, and Kubernetes added their default ServiceAccounts. `update` applies the
        // same modifiers as the first restore.
        existing: 'update',
        ...(restore.heldBack !== undefined && { holdBackCustomResources: true }),
        modifiers: restore.modifiers as NonNullable<namespaceContract.NamespaceRestoreInput['modifiers']>,
      });
    }
  }
}
