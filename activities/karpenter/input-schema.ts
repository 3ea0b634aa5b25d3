import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import { awsId, identity, objectName, ofCluster, recoveryId, region, seconds, text } from '../input-fields.ts';
import type { KarpenterActivities } from './contract.ts';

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
