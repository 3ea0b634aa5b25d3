import type { PlanDraft, Precondition } from '../../contracts/recovery/plan.ts';
import type { NodeFacts } from './facts.ts';
import { listFenceWarnings, summarizeFencing } from './fence-plan.ts';
import type { JudgedNode } from './judge.ts';
import { listKarpenterWarnings, summarizeKarpenter } from './karpenter-plan.ts';
import { vcpuPrecondition } from './vcpu-quota.ts';
import { listDeadInstances, nodesOf, type ReplacementWork } from './work.ts';

export interface DraftParts {
  readonly work: ReplacementWork;
  readonly facts: NodeFacts;
  readonly judged: readonly JudgedNode[];
  /** What is not well and not touched, one sentence each. */
  readonly leftAlone: readonly string[];
  readonly maxUnhealthyPercent: number;
  readonly approval: 'automatic' | 'required';
}

/** Nodes that a plan names one by one; the plan of a mass failure must stay readable. */
const mostToldNodes = 20;

/** What an operator reads before approving. Pure. */
export function draftOf(parts: DraftParts): PlanDraft {
  const { work, judged } = parts;
  const { members, ready } = parts.facts.cluster.controlPlane;
  const dead = nodesOf(work, 'dead');
  const drained = nodesOf(work, 'drained');
  const replaced = new Set(listDeadInstances(work));
  const { repairers, shiftedZones = [] } = parts.facts.cluster;
  const paused = work.karpenter?.nodePools.map((name) => `Karpenter NodePool ${name}`) ?? [];
  const ours = judged.filter(({ node }) => replaced.has(node.instanceId ?? ''));
  return {
    summary: [
      ...summaryOf(work, dead.length, drained.length),
      ...(work.karpenter === undefined ? [] : [summarizeKarpenter(work.karpenter)]),
      ...(work.fenced === undefined ? [] : [summarizeFencing(work.fenced)]),
    ].join('. '),
    recoveryPoint: {
      seconds: 0,
      basis: 'volumes stay; what pods of dead nodes held in memory or on local disks is lost',
    },
    preconditions: preconditionsOf(parts),
    warnings: [
      ...(work.fenced ?? []).slice(0, mostToldNodes).flatMap(listFenceWarnings),
      ...(work.karpenter === undefined ? [] : listKarpenterWarnings(work.karpenter)),
      ...shiftedZones.map(
        (zone) =>
          `A zonal shift is active for ${zone}. Its cordons and taints are kept, so pods with an EBS volume in that zone stay Pending, and Karpenter may not terminate instances there until it ends`,
      ),
      ...parts.leftAlone.map((line) => `left alone: ${line}`),
      ...ours
        .filter(({ node: { statefulPods = 0, attachments = 0 } }) => statefulPods + attachments > 0)
        .slice(0, mostToldNodes)
        .map(
          ({ node }) =>
            `${node.name}: ${node.statefulPods} StatefulSet pods, ${node.attachments} attached volumes; moved only after EC2 proved the instance dead`,
        ),
      ...(drained.length === 0
        ? []
        : [`living nodes are drained within their budgets and ended: ${drained.map(({ node }) => node).join(', ')}`]),
      ...(members > 0 && ready * 2 <= members
        ? [`${ready} of ${members} control-plane nodes are Ready: see etcd-restore before anything else`]
        : []),
      ...repairers
        .filter((name) => !paused.includes(name))
        .map((name) => `${name} replaces nodes too: pause it while this runs`),
      ...parts.facts.cloud.groups.flatMap(({ name, launchHooks, warmPool, lastFailure }) => [
        ...(launchHooks.length === 0
          ? []
          : [`group ${name}: launches wait for lifecycle hook ${launchHooks.join(', ')}`]),
        ...(lastFailure === null ? [] : [`group ${name}: a launch failed lately: ${lastFailure}`]),
        ...(warmPool ? [`group ${name} has a warm pool: launches may come from it`] : []),
      ]),
    ],
  };
}

function summaryOf({ waves, groups }: ReplacementWork, dead: number, drained: number): readonly string[] {
  const grown = groups.filter(({ grownTo, desired }) => grownTo !== null && grownTo > desired);
  const growth = grown.map(({ name, desired, grownTo }) => `${name} from ${desired} to ${grownTo}`).join(', ');
  const which = [...(dead > 0 ? [`${dead} dead`] : []), ...(drained > 0 ? [`${drained} living`] : [])].join(' and ');
  const replace = `Replace ${which} nodes in ${waves.length} ${waves.length === 1 ? 'wave' : 'waves'}`;
  if (dead + drained === 0) return growth === '' ? [] : [`Add nodes: ${growth}`];
  return [growth === '' ? replace : `${replace}, then add nodes: ${growth}`];
}

function preconditionsOf({ work, facts, judged, maxUnhealthyPercent, approval }: DraftParts): Precondition[] {
  const dead = listDeadInstances(work);
  const groups = facts.cloud.groups.filter(({ name }) => work.groups.some((one) => one.name === name));
  const refreshed = groups.filter(({ refresh }) => refresh !== null);
  const updated = groups.flatMap(({ busyNodeGroup }) => busyNodeGroup ?? []);
  const ours = judged.filter(({ state }) => state !== 'foreign').length;
  const share = ours === 0 ? 0 : Math.round((100 * dead.length) / ours);
  const beyond = share > maxUnhealthyPercent;
  return [
    {
      name: 'approval where many nodes are dead',
      blocking: true,
      fix: 'Start again with `--approval required`, or raise `maxUnhealthyPercent`.',
      met: !beyond || approval === 'required',
      detail: `${share} % of the nodes are dead, up to ${maxUnhealthyPercent} % need no approval${beyond ? '; start with approval: required' : ''}`,
    },
    {
      name: 'no instance refresh is under way',
      blocking: true,
      fix: 'Wait for the instance refresh, or cancel it with `aws autoscaling cancel-instance-refresh`, then start again.',
      met: refreshed.length === 0,
      detail: refreshed.length === 0 ? 'none' : refreshed.map(({ name, refresh }) => `${name}: ${refresh}`).join(', '),
    },
    ...updated.map(({ name, status }) => ({
      name: `EKS is not changing managed node group ${name}`,
      blocking: true,
      fix: `Wait until \`aws eks describe-nodegroup\` shows ACTIVE or DEGRADED for ${name}, then start again.`,
      met: false,
      detail: `its status is ${status}`,
    })),
    // Karpenter chooses the instance types, so its launches cannot be estimated.
    ...(work.karpenter !== undefined && work.groups.length === 0 ? [] : [vcpuPrecondition(work, facts)]),
  ];
}
