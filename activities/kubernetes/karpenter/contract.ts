/**
 * Replaces dead nodes that Karpenter or EKS Auto Mode manages. The activities pause voluntary disruption and delete
 * the nodes' NodeClaims.
 */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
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
  findRemainingNodeClaims(input: Input<typeof ofNodes>): Promise<RemainingNodeClaims>;
}

/** Dead nodes, each with the NodeClaim that owned it at planning time. */
const nodes = z.array(
  z.object({
    node: objectName,
    nodeUid: text,
    instanceId: awsId,
    nodeClaim: objectName,
    nodeClaimUid: text,
    /** An operator approved its termination although its instance passes the status checks. */
    isHung: z.exactOptional(z.literal(true)),
  }),
);
const ofNodes = z.strictObject({ ...ofCluster, region, nodes });

export const karpenterInputs = {
  pauseDisruption: z.strictObject({ ...ofCluster, recoveryId, nodePools: z.array(objectName) }),
  resumeDisruption: z.strictObject({ ...ofCluster, recoveryId }),
  readNodeClaims: z.strictObject({ ...ofCluster, nodes }),
  deleteNodeClaims: ofNodes.extend({
    /** The local PVs whose loss the plan names. */
    approvedPvs: z.exactOptional(z.array(objectName)),
  }),
  waitNodeClaimsRemoved: z.strictObject({ ...ofCluster, ...identity, region, nodes, limitSeconds: seconds }),
  findRemainingNodeClaims: ofNodes,
};

export type PauseDisruptionInput = Input<typeof karpenterInputs.pauseDisruption>;
export type DeleteNodeClaimsInput = Input<typeof karpenterInputs.deleteNodeClaims>;
export type WaitNodeClaimsInput = Input<typeof karpenterInputs.waitNodeClaimsRemoved>;
export type NodeClaimRef = Input<typeof nodes.element>;
