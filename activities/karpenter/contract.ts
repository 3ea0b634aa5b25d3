import type { FenceInput, NodeRef } from '../nodes/contract.ts';
import type { KubernetesDefinition } from '../s3/contract.ts';

/** A dead node and the NodeClaim that owned it when the plan was made. */
export interface NodeClaimRef extends NodeRef {
  readonly nodeClaim: string;
  readonly nodeClaimUid: string;
}

export interface PauseDisruptionInput {
  readonly cluster: string;
  readonly recoveryId: string;
  readonly nodePools: readonly string[];
}

export interface DeleteNodeClaimsInput {
  readonly cluster: string;
  readonly region: string;
  readonly nodes: readonly NodeClaimRef[];
}

export interface WaitNodeClaimsInput extends FenceInput {
  readonly nodes: readonly NodeClaimRef[];
  readonly limitSeconds: number;
}

/** The planned NodeClaims that still exist. */
export interface RemainingNodeClaims {
  readonly names: readonly string[];
  /** Why they still exist, and what an operator can do. */
  readonly detail: string;
  readonly next: string;
}

export interface KarpenterActivities {
  pauseDisruption(input: PauseDisruptionInput): Promise<string>;
  resumeDisruption(input: Omit<PauseDisruptionInput, 'nodePools'>): Promise<string>;
  readNodeClaims(input: Omit<DeleteNodeClaimsInput, 'region'>): Promise<readonly KubernetesDefinition[]>;
  deleteNodeClaims(input: DeleteNodeClaimsInput): Promise<string>;
  waitNodeClaimsRemoved(input: WaitNodeClaimsInput): Promise<RemainingNodeClaims>;
  findRemainingNodeClaims(input: DeleteNodeClaimsInput): Promise<RemainingNodeClaims>;
}
