/** The `karpenter.sh/v1` objects. EKS Auto Mode serves the same kinds. */
import { kind } from '../kubernetes/kinds.ts';
import type { Condition } from '../kubernetes/objects.ts';
import type { KubernetesObject } from '../kubernetes/port.ts';

export const karpenterKinds = {
  nodePool: kind('karpenter.sh/v1', 'NodePool', 'nodepools', 'cluster'),
  nodeClaim: kind('karpenter.sh/v1', 'NodeClaim', 'nodeclaims', 'cluster'),
} as const;

export const nodePoolLabel = 'karpenter.sh/nodepool';

export interface DisruptionBudget {
  readonly nodes: string;
  readonly reasons?: readonly string[];
  readonly schedule?: string;
  readonly duration?: string;
}

export interface NodePool extends KubernetesObject {
  readonly spec?: {
    readonly disruption?: { readonly budgets?: readonly DisruptionBudget[] };
    readonly template?: { readonly spec?: { readonly nodeClassRef?: { readonly group?: string } } };
  };
}

export interface NodeClaim extends KubernetesObject {
  readonly status?: { readonly providerID?: string; readonly conditions?: readonly Condition[] };
}

export function getConditionStatus({ status }: NodeClaim, type: string): string | undefined {
  return status?.conditions?.find((condition) => condition.type === type)?.status;
}
