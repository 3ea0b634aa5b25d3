import { instanceStates, memberState } from '../../../contracts/aws-states.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { type ClassifiedNode, describeNodes, isKarpenterNode } from './classify.ts';
import type { NodeFacts, UnreplaceableNode } from './model.ts';

/** The problem of a node that is not replaced, and its fix. Equal remarks are listed once, with all their nodes. */
interface Remark {
  readonly what: string;
  readonly next: string;
}

/** For nodes that no Auto Scaling group replaces and that have no NodeClaim to delete. */
export const unreplaceableRemarks: Readonly<Record<UnreplaceableNode['computeType'], Remark>> = {
  fargate: {
    what: 'NotReady Fargate node, which has no EC2 instance to verify or replace',
    next: 'delete its pod with `kubectl delete pod`, and Fargate starts the replacement on a new node',
  },
  hybrid: {
    what: 'NotReady hybrid node, whose host is outside EC2 and may still be running',
    next: 'repair the host, or power it off and then apply the `node.kubernetes.io/out-of-service` taint to move its pods',
  },
  karpenter: {
    what: 'dead Karpenter node whose NodeClaim was not found',
    next: 'apply deploy/rbac/node-replacement.yaml so that the worker can list NodeClaims, or run `kubectl delete node` to have Karpenter remove it with any local PV',
  },
};

/** The nodes in scope that are down and that this scenario cannot replace because of their kind. Pure. */
export function findUnreplaceable(
  classified: readonly ClassifiedNode[],
  scope: 'cluster' | 'groups',
): UnreplaceableNode[] {
  if (scope === 'groups') return [];
  return classified.flatMap((one) => {
    const { name, uid, computeType, ready } = one.node;
    if (name === undefined || uid === undefined || computeType === undefined || one.group !== null) return [];
    const isDown = computeType === 'karpenter' ? one.state === 'dead' && !isKarpenterNode(one) : ready !== 'True';
    return isDown ? [{ node: name, nodeUid: uid, computeType }] : [];
  });
}

/**
 * Describes each unhealthy node in scope that is not replaced. A node without an instance may belong to any group, so
 * it is always in scope. Pure, and stable while the nodes keep their state.
 */
export function describeSkippedNodes(
  classified: readonly ClassifiedNode[],
  replaced: ReadonlySet<string>,
  scope: 'cluster' | 'groups',
): readonly string[] {
  const lines = new Map<string, { readonly remark: Remark; readonly nodes: ClassifiedNode[] }>();
  for (const one of findSkippedNodes(classified, replaced, scope)) {
    const remark = remarkOn(one);
    if (remark === null) continue;
    const key = `${remark.what} ${remark.next}`;
    const line = lines.get(key) ?? { remark, nodes: [] };
    line.nodes.push(one);
    lines.set(key, line);
  }
  return [...lines.values()].map(({ remark, nodes }) => `${remark.what}: ${describeNodes(nodes)}; ${remark.next}`);
}

function isInScope({ group, state, node }: ClassifiedNode, scope: 'cluster' | 'groups'): boolean {
  return scope === 'cluster' || group !== null || (state === 'foreign' && !node.computeType);
}

/** The unhealthy nodes in scope that are not replaced. Pure. */
export function findSkippedNodes(
  classified: readonly ClassifiedNode[],
  replaced: ReadonlySet<string>,
  scope: 'cluster' | 'groups',
): readonly ClassifiedNode[] {
  return classified
    .filter(({ machine }) => !replaced.has(machine?.instanceId ?? ''))
    .filter((one) => isInScope(one, scope))
    .filter((one) => remarkOn(one) !== null);
}

function remarkOn(one: ClassifiedNode): Remark | null {
  const { node, machine, lifecycle, group, state } = one;
  const troubles = node.troubles?.join(', ') || 'no reason given';
  const replace = isKarpenterNode(one) ? '`kubectl delete node`, which destroys any local PV on them' : '`drainNodes`';
  switch (state) {
    case 'changing':
      return null;
    case 'alive':
      if ((node.troubles ?? []).length === 0) return null;
      return { what: `Ready, but reports ${troubles}`, next: `inspect these nodes, or replace them with ${replace}` };
    case 'dead':
      if (node.controlPlane) return { what: 'dead control-plane node', next: 'see etcd-restore' };
      if (group === null && node.computeType !== undefined) return unreplaceableRemarks[node.computeType];
      if (group === null) return remarkOnUnlisted(machine?.group ?? null);
      return {
        what: 'dead, in a group whose Terminate process is suspended',
        next: 'resume the process or stop the instance, then re-run',
      };
    case 'partitioned':
      if (machine?.state === 'missing') {
        return {
          what: 'NotReady, and EC2 does not find the instance',
          next: 'check the account and region of the worker',
        };
      }
      return machine?.checks === 'ok'
        ? { what: 'NotReady, but EC2 reports the instance as healthy', next: instanceStates.running.next }
        : { what: 'NotReady, and EC2 has no status checks for the instance', next: instanceStates.running.next };
    case 'settling':
      return remarkOnSettling(one);
    case 'ill':
      return {
        what: `NotReady with a running kubelet (${troubles})`,
        next: `fix the reported condition, or replace these nodes with ${replace}`,
      };
    case 'aside':
      return { what: `NotReady, and ${lifecycle} in its group`, next: memberState(lifecycle ?? '').next ?? '' };
    case 'foreign':
      if (node.ready === 'True') return null;
      if (node.computeType === 'fargate' || node.computeType === 'hybrid')
        return unreplaceableRemarks[node.computeType];
      return {
        what: 'NotReady, and spec.providerID names no EC2 instance',
        next: 'the cloud controller manager sets it; until then the instance is unknown',
      };
  }
}

function remarkOnUnlisted(group: string | null): Remark {
  if (group === null) {
    return {
      what: 'dead, but in no Auto Scaling group',
      next: 'EC2 reports no Auto Scaling group for the instance: start or replace it yourself',
    };
  }
  return {
    what: `dead, but its Auto Scaling group ${group} is not in the inventory`,
    next: `add the group to the inventory, or re-run with \`autoScalingGroups: ["${group}"]\``,
  };
}

function remarkOnSettling({ machine }: ClassifiedNode): Remark {
  const state = machine?.state ?? 'unknown';
  if (state === 'running') return { what: 'NotReady while its instance starts', next: 'wait until it has joined' };
  if (state === 'unknown') {
    return {
      what: 'NotReady, and EC2 does not report the state of the instance, so its pods may still be running',
      next: 'check AWS Health for a zone outage, and re-run when `aws ec2 describe-instances --instance-ids` returns the instance',
    };
  }
  if (state === 'missing' || instanceStates[state].provesDeath) {
    return {
      what: 'Kubernetes still shows a live kubelet, but EC2 reports the instance as down',
      next: 're-run in a minute; if this persists, check that spec.providerID names the correct instance',
    };
  }
  return { what: `NotReady while its instance is ${state}`, next: instanceStates[state].next };
}

/**
 * Members without a Node, and groups below their desired capacity: launches in progress, or instances that never join.
 * Pure.
 */
export function describeMissingNodes({ cloud }: NodeFacts, classified: readonly ClassifiedNode[]): readonly string[] {
  const joined = new Set(classified.flatMap(({ machine }) => machine?.instanceId ?? []));
  const machines = new Map(cloud.machines.map((machine) => [machine.instanceId, machine.state]));
  return cloud.groups.flatMap(({ name, memberIds, desired, lastFailure, busyNodeGroup }) => {
    // EKS is launching and terminating its members.
    if (busyNodeGroup !== undefined) return [];
    const alone = memberIds.filter((id) => !joined.has(id)).map((id) => `${id} (${machines.get(id) ?? 'running'})`);
    const most = formatList(alone);
    return [
      ...(alone.length === 0
        ? []
        : [`group ${name}: no node has joined from ${most}; check their console output, or terminate them`]),
      ...(memberIds.length >= desired
        ? []
        : [
            `group ${name} has ${memberIds.length} of ${desired} members${lastFailure === null ? '' : `: ${lastFailure}`}`,
          ]),
    ];
  });
}

/** Maximum number of distinct kubelet messages. */
const maxKubeletMessages = 3;

/** Distinct kubelet messages. They are not part of the plan, because they change between polls. Pure. */
export function listKubeletMessages(
  classified: readonly ClassifiedNode[],
  scope: 'cluster' | 'groups',
): readonly string[] {
  const messages = new Map<string, string>();
  for (const { node, state } of classified.filter((one) => isInScope(one, scope))) {
    if (!node.message || (state !== 'ill' && state !== 'alive') || messages.has(node.message)) continue;
    messages.set(node.message, `${node.name} reports: ${node.message}`);
  }
  return [...messages.values()].slice(0, maxKubeletMessages);
}

const stateLabels: Readonly<Record<ClassifiedNode['state'], string>> = {
  alive: 'Ready',
  dead: 'dead',
  partitioned: 'unreachable with a healthy instance',
  settling: 'in an unclear state',
  ill: 'NotReady with a running kubelet',
  aside: 'out of service in Auto Scaling',
  changing: 'being launched or terminated by Karpenter',
  foreign: 'without an EC2 instance',
};

/** The number of nodes in each state. Pure. */
export function summarizeStates(classified: readonly ClassifiedNode[]): string {
  const states = Object.keys(stateLabels) as ClassifiedNode['state'][];
  const counts = states.flatMap((state) => {
    const count = classified.filter((one) => one.state === state).length;
    return count === 0 ? [] : [`${count} ${stateLabels[state]}`];
  });
  return `${plural(classified.length, 'node')} checked${counts.length === 0 ? '' : `: ${counts.join(', ')}`}`;
}
