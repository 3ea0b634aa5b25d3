import { z } from 'zod';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  awsId,
  identity,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  text,
} from '../../runtime/input-fields.ts';
import type { KubernetesDefinition } from '../api/objects.ts';
import type { FenceInput, NodeRef } from '../nodes/contract.ts';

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

const nodes = z.array(
  z.object({ node: objectName, nodeUid: text, instanceId: awsId, nodeClaim: objectName, nodeClaimUid: text }),
);
const ofNodes = z.strictObject({ ...ofCluster, region, nodes });

export const karpenterInputs = inputsOf<KarpenterActivities>()({
  pauseDisruption: z.strictObject({ ...ofCluster, recoveryId, nodePools: z.array(objectName) }),
  resumeDisruption: z.strictObject({ ...ofCluster, recoveryId }),
  readNodeClaims: z.strictObject({ ...ofCluster, nodes }),
  deleteNodeClaims: ofNodes,
  waitNodeClaimsRemoved: z.strictObject({ ...ofCluster, ...identity, region, nodes, limitSeconds: seconds }),
  findRemainingNodeClaims: ofNodes,
});
