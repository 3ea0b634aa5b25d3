/** Explains why NodeClaims still exist. Pure. */
import { grouped } from '../../contracts/grouped.ts';
import type { NodeClaimRef, RemainingNodeClaims } from './contract.ts';

const explanations = {
  'not-deleted': {
    cause: 'not deleted',
    next: 'Start node-replacement again.',
  },
  'no-controller': {
    cause: 'deleted, but Karpenter has not reacted',
    next: 'Check that the Karpenter controller runs: `kubectl get pods --all-namespaces -l app.kubernetes.io/name=karpenter`. If it is Pending, add a node to its node group; it cannot launch one for itself. On EKS Auto Mode, check AWS Health.',
  },
  'zonal-shift': {
    cause: 'deleted, but in a zone with an active zonal shift, where Karpenter does not terminate instances',
    next: 'Karpenter terminates the instances when the zonal shift ends (`aws arc-zonal-shift list-zonal-shifts`). Until then they count toward the NodePool limits. To free pods from an impaired instance sooner, terminate it yourself and start node-replacement again.',
  },
  draining: {
    cause: 'deleted, and Karpenter is waiting for pods or volumes to leave the node',
    next: 'If this lasts, run `kubectl describe nodeclaim` to see what blocks the drain.',
  },
  terminating: {
    cause: 'deleted, and the instance is not terminated yet',
    next: "If this lasts, check Karpenter's logs for a denied TerminateInstances call or a zonal shift.",
  },
} as const;

export type WaitReason = keyof typeof explanations;

const maxNames = 5;

export function describeRemaining(
  remaining: readonly { readonly ref: NodeClaimRef; readonly reason: WaitReason }[],
): RemainingNodeClaims {
  const byReason = [...grouped(remaining, ({ reason }) => reason)] as [WaitReason, typeof remaining][];
  const details = byReason.map(([reason, all]) => {
    const names = all.slice(0, maxNames).map(({ ref }) => `${ref.nodeClaim} (${ref.instanceId})`);
    const more = all.length > maxNames ? ` and ${all.length - maxNames} more` : '';
    return `NodeClaim ${names.join(', ')}${more}: ${explanations[reason].cause}`;
  });
  return {
    names: remaining.map(({ ref }) => ref.nodeClaim),
    detail: details.join('; '),
    next: byReason.map(([reason]) => explanations[reason].next).join(' '),
  };
}
