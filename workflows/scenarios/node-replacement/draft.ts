import type { VcpuQuota } from '../../../activities/aws/quotas/contract.ts';
import type { PlanDraft, Precondition } from '../../../contracts/recovery/plan.ts';
import { plural } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import { checkPlacement } from '../../shared/volumes/placement.ts';
import { type ClassifiedNode, describeNodes } from './classify.ts';
import { listFenceWarnings, summarizeFencing } from './fence-plan.ts';
import { listKarpenterWarnings, summarizeKarpenter } from './karpenter-plan.ts';
import { listDrainWarnings } from './kept-nodes.ts';
import { estimateDataLoss, listLocalApprovalReasons, listLocalWarnings } from './local-plan.ts';
import type { NodeFacts, Wave } from './model.ts';
import { listDeadInstances, listWaveNodes, type ReplacementPlanData } from './model.ts';
import { listUnjoinedApprovalReasons, listUnjoinedIds, listUnresizedWarnings } from './unresized.ts';

export interface DraftParts {
  readonly work: ReplacementPlanData;
  readonly facts: NodeFacts;
  readonly classified: readonly ClassifiedNode[];
  /** One sentence for each set of unhealthy nodes that is not replaced. */
  readonly leftAlone: readonly string[];
  readonly maxUnhealthyPercent: number;
  readonly approval: 'automatic' | 'required';
  readonly now: number;
}

/** Limits the per-node warnings, so that the plan for a mass failure stays readable. */
const maxListedNodes = 20;

export const failedLaunchWarning =
  'if no new node becomes Ready and other nodes have room for the pods, the dead instances are terminated anyway, and the result is partial';

/** The plan text. Pure. */
export function draftPlan(parts: DraftParts): PlanDraft {
  const { work, classified } = parts;
  const { members, ready } = parts.facts.cluster.controlPlane;
  const dead = listWaveNodes(work, 'dead');
  const drained = listWaveNodes(work, 'drained');
  const replaced = new Set(listDeadInstances(work));
  const { repairers, unaffectedRepairers = [], shiftedZones = [] } = parts.facts.cluster;
  const touched = [...work.groups, ...(work.unresized ?? [])].map(({ name }) => name);
  const paused = work.karpenter?.nodePools.map((name) => `Karpenter NodePool ${name}`) ?? [];
  const ours = classified.filter(({ node }) => replaced.has(node.instanceId ?? ''));
  const reasons = listApprovalReasons(parts, ours);
  return {
    summary: [
      ...summarizeWaves(work, dead.length, drained.length),
      ...(work.karpenter === undefined ? [] : [summarizeKarpenter(work.karpenter)]),
      ...(work.fenced === undefined ? [] : [summarizeFencing(work.fenced)]),
      ...(work.terminated === undefined
        ? []
        : [`Release the pods and volumes of ${plural(work.terminated.length, 'terminated instance')}`]),
    ].join('. '),
    recoveryPoint: estimateDataLoss(work.lostVolumes, parts.facts.local, parts.now),
    preconditions: listPreconditions(parts),
    ...(reasons.length > 0 && { approvalBecause: reasons.join('; ') }),
    warnings: [
      ...listLocalWarnings(work.lostVolumes, parts.facts.local),
      ...listUnresizedWarnings(work, parts.facts),
      ...listDrainWarnings(work, parts.facts),
      ...(work.fenced ?? []).slice(0, maxListedNodes).flatMap(listFenceWarnings),
      ...(work.karpenter === undefined ? [] : listKarpenterWarnings(work.karpenter)),
      ...shiftedZones.map(
        (zone) =>
          `A zonal shift is active for ${zone}. Its cordons and taints are kept, so pods with an EBS volume in that zone stay Pending, and Karpenter may not terminate instances there until it ends`,
      ),
      ...parts.leftAlone.map((line) => `not replaced: ${line}`),
      ...ours
        .filter(({ node: { statefulPods = 0, attachments = 0 } }) => statefulPods + attachments > 0)
        .slice(0, maxListedNodes)
        .map(({ node }) => describeStatefulNode(node)),
      ...(drained.length === 0
        ? []
        : [
            `these live nodes are drained within their PodDisruptionBudgets, and their instances terminated with any pods that they fail to stop: ${drained.map(({ node }) => node).join(', ')}`,
          ]),
      ...(members > 0 && ready * 2 <= members
        ? [`only ${ready} of ${members} control-plane nodes are Ready: see etcd-restore first`]
        : []),
      ...repairers
        .filter((name) => !paused.includes(name) && !unaffectedRepairers.includes(name))
        .map((name) => `${name} also replaces nodes: pause it during this recovery`),
      ...(dead.length === 0 || !flags.planHasCurrentFields.isOn() ? [] : [failedLaunchWarning]),
      ...parts.facts.cloud.groups
        .filter(({ name }) => touched.includes(name))
        .flatMap(({ name, launchHooks, warmPool, lastFailure }) => [
          ...(launchHooks.length === 0
            ? []
            : [`group ${name}: launches wait for lifecycle hook ${launchHooks.join(', ')}`]),
          ...(lastFailure === null ? [] : [`group ${name}: a launch failed recently: ${lastFailure}`]),
          ...(warmPool ? [`group ${name} has a warm pool: launches may come from it`] : []),
        ]),
    ],
  };
}

export function describeStatefulNode({ name, statefulPods = 0, attachments = 0 }: ClassifiedNode['node']): string {
  return `${name} has ${plural(statefulPods, 'StatefulSet pod')} and ${plural(attachments, 'attached volume')}; pods are force-deleted and volumes detached only after EC2 confirms that the instance is down`;
}

function summarizeWaves(work: ReplacementPlanData, dead: number, drained: number): readonly string[] {
  const { waves, groups } = work;
  const unjoined = listUnjoinedIds(work).length;
  if (unjoined > 0) return [`Terminate and replace ${plural(unjoined, 'instance')} without a Node`];
  const grown = groups.filter(({ grownTo, desired }) => grownTo !== null && grownTo > desired);
  const growth = grown.map(({ name, desired, grownTo }) => `${name} from ${desired} to ${grownTo}`).join(', ');
  const which = [...(dead > 0 ? [`${dead} dead`] : []), ...(drained > 0 ? [`${drained} live`] : [])].join(' and ');
  const replace = `Terminate and replace ${which} ${dead + drained === 1 ? 'node' : 'nodes'} in ${plural(waves.length, 'wave')}`;
  if (dead + drained === 0) return growth === '' ? [] : [`Add nodes: ${growth}`];
  return [growth === '' ? replace : `${replace}, then add nodes: ${growth}`];
}

/** `replaced`: the dead nodes of the plan. */
function listApprovalReasons(parts: DraftParts, replaced: readonly ClassifiedNode[]): string[] {
  const hung = replaced.filter(({ isHung }) => isHung);
  const open = countUnreplaced(parts);
  const isMassFailure = parts.approval !== 'required' && getShare(open, parts) > parts.maxUnhealthyPercent;
  return [
    ...listLocalApprovalReasons(parts.work.lostVolumes),
    ...listUnjoinedApprovalReasons(parts.work),
    ...(hung.length === 0
      ? []
      : [
          `the ${hung.every(({ node }) => node.hasHungRuntime) ? 'container runtime' : 'kubelet'} of ${describeNodes(hung)} does not respond, and terminating the instance ends any pods that still run there`,
        ]),
    ...(isMassFailure ? [`mass failure: ${describeShare(open, parts)}`] : []),
  ];
}

/** Without the dead nodes that Auto Scaling has already replaced: only their pods and Nodes are cleaned up. */
function countUnreplaced({ work, facts, classified }: DraftParts): number {
  const members = new Set(facts.cloud.groups.flatMap(({ memberIds }) => memberIds));
  const dead = new Set(listDeadInstances(work));
  const isReplaced = ({ machine, group }: ClassifiedNode): boolean =>
    group !== null && machine !== null && machine.state !== 'running' && !members.has(machine.instanceId);
  return classified.filter((one) => dead.has(one.node.instanceId ?? '') && !isReplaced(one)).length;
}

function getShare(count: number, { classified }: DraftParts): number {
  return Math.round((100 * count) / Math.max(1, classified.filter(({ state }) => state !== 'foreign').length));
}

function describeShare(count: number, parts: DraftParts): string {
  return `${getShare(count, parts)}% of the nodes are dead; approval is required above ${parts.maxUnhealthyPercent}%`;
}

function listPreconditions(parts: DraftParts): Precondition[] {
  const { work, facts } = parts;
  const groups = facts.cloud.groups.filter(({ name }) => work.groups.some((one) => one.name === name));
  const refreshed = groups.filter(({ refresh }) => refresh !== null);
  const updated = groups.flatMap(({ busyNodeGroup }) => busyNodeGroup ?? []);
  return [
    {
      name: 'a mass failure needs approval',
      problem: 'too many nodes are dead',
      blocking: true,
      met: true,
      detail: describeShare(countUnreplaced(parts), parts),
    },
    {
      name: 'no instance refresh is in progress',
      problem: 'a group that must be resized has an instance refresh',
      blocking: true,
      fix: 'Wait for the instance refresh, or cancel it with `aws autoscaling cancel-instance-refresh`, then re-run.',
      met: refreshed.length === 0,
      detail: refreshed.length === 0 ? 'none' : refreshed.map(({ name, refresh }) => `${name}: ${refresh}`).join(', '),
    },
    ...updated.map(({ name, status }) => ({
      name: `EKS is not changing managed node group ${name}`,
      problem: `EKS is changing managed node group ${name}, which must be resized`,
      blocking: true,
      fix: `Wait until \`aws eks describe-nodegroup\` shows ACTIVE or DEGRADED for ${name}, then re-run.`,
      met: false,
      detail: `its status is ${status}`,
    })),
    ...checkPlacement(facts.drain?.placement),
    ...(facts.drain?.budgets ?? []).map(({ description, fix }) => ({
      name: 'PodDisruptionBudgets allow the drain',
      problem: 'the drain will wait for a budget',
      ...{ blocking: false, met: false, detail: description, fix },
    })),
    // Karpenter chooses the instance types, so its launches cannot be estimated.
    ...(work.karpenter !== undefined && work.groups.length === 0 ? [] : [vcpuPrecondition(work, facts)]),
  ];
}

/** The Service Quotas code for running On-Demand vCPUs of the standard instance families. */
const code = 'L-1216C47A';
const about = {
  name: `the vCPU quota ${code} covers the launches`,
  problem: `the vCPU quota ${code} may not cover the launches`,
} as const;

type KnownQuota = Exclude<VcpuQuota, { readonly unread: string }>;

/**
 * Checks that the launches fit within the vCPU quota. Blocks only if the run begins with a launch that nothing can do without:
 * the pods of dead nodes may fit elsewhere, and a later wave waits until the quota is raised. Pure.
 */
function vcpuPrecondition(work: ReplacementPlanData, { quota, cloud }: NodeFacts): Precondition {
  if (quota === null) return { ...about, blocking: false, met: true, detail: 'nothing is launched' };
  if ('unread' in quota)
    return {
      ...about,
      blocking: false,
      fix: 'Grant `servicequotas:GetServiceQuota` to the worker’s IAM role.',
      met: false,
      detail: `the quota could not be read: ${quota.unread}`,
    };
  const unknown = work.groups.map((group) => group.name).filter((group) => getVcpusPerInstance(quota, group) === null);
  const unknownNote =
    unknown.length === 0 ? '' : `; no estimate for ${unknown.join(', ')}, which has no instance to take the size from`;
  const running = new Set(
    cloud.machines.filter(({ state }) => state === 'running').map(({ instanceId }) => instanceId),
  );
  let used = quota.used;
  for (const [index, wave] of work.waves.entries()) {
    const needed = used + countLaunchedVcpus(wave, work, quota);
    if (needed > quota.limit)
      return quotaExceeded(
        quota,
        needed,
        `wave ${index + 1} of ${work.waves.length}`,
        { isFirst: index === 0, isNeeded: wave.kind === 'drained' },
        unknownNote,
      );
    used = needed - countFreedVcpus(wave, quota, running);
  }
  const needed =
    used +
    work.groups.reduce((sum, group) => sum + countAddedNodes(group) * (getVcpusPerInstance(quota, group.name) ?? 0), 0);
  if (needed > quota.limit)
    return quotaExceeded(
      quota,
      needed,
      'the added nodes',
      { isFirst: work.waves.length === 0, isNeeded: true },
      unknownNote,
    );
  return { ...about, blocking: false, met: true, detail: `${quota.used} of ${quota.limit} vCPUs in use${unknownNote}` };
}

function quotaExceeded(
  { used, limit }: KnownQuota,
  needed: number,
  what: string,
  { isFirst, isNeeded }: { readonly isFirst: boolean; readonly isNeeded: boolean },
  unknownNote: string,
): Precondition {
  const lower = isFirst ? ', or lower maxParallel or desiredCapacity' : '';
  const detail = `${used} of ${limit} vCPUs in use, and ${what} would need ${needed}${unknownNote}`;
  return {
    ...about,
    blocking: isFirst && isNeeded,
    fix: `Request an increase of EC2 quota ${code} to ${needed} in Service Quotas${lower}.`,
    met: false,
    detail,
  };
}

function countLaunchedVcpus(wave: Wave, work: ReplacementPlanData, quota: KnownQuota): number {
  return wave.groups.reduce((sum, { name: group, desired }) => {
    const before = work.groups.find((one) => one.name === group)?.desired ?? desired;
    return sum + (desired - before) * (getVcpusPerInstance(quota, group) ?? 0);
  }, 0);
}

/** Only instances that still run (drained or impaired) free quota when they are terminated. */
function countFreedVcpus({ kind, nodes }: Wave, quota: KnownQuota, running: ReadonlySet<string>): number {
  return nodes
    .filter(({ instanceId }) => kind === 'drained' || running.has(instanceId))
    .reduce((sum, { group }) => sum + (getVcpusPerInstance(quota, group) ?? 0), 0);
}

function countAddedNodes({ grownTo, desired }: ReplacementPlanData['groups'][number]): number {
  return grownTo === null ? 0 : grownTo - desired;
}

function getVcpusPerInstance({ each }: KnownQuota, group: string): number | null {
  return each.find((one) => one.group === group)?.vcpus ?? null;
}
