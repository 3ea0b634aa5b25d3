import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import {
  awsId,
  count,
  identity,
  name,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  text,
} from '../input-fields.ts';
import type { NodeActivities } from './contract.ts';

const nodes = z.array(z.object({ node: objectName, nodeUid: text, instanceId: awsId }));
const marked = { ...ofCluster, ...identity, nodes } as const;
const ofRecovery = z.strictObject({ ...ofCluster, recoveryId });
const workloads = z.array(z.object({ kind: text, namespace: name, name: text, pods: z.array(objectName) }));

export const nodeInputs = inputsOf<NodeActivities>()({
  readNodes: z.strictObject({ ...ofCluster, named: z.array(objectName) }),
  readNodeWorkloads: z.strictObject({ ...ofCluster, nodes: z.array(objectName) }),
  fenceNodes: z.strictObject({ ...marked, region }),
  unfenceNodes: ofRecovery,
  clearNodes: z.strictObject({
    ...marked,
    region,
    which: z.enum(['fenced', 'unreplaced', 'all']),
    patienceSeconds: seconds,
    limitSeconds: seconds,
  }),
  drainNodes: z.strictObject({ ...marked, limitSeconds: seconds }),
  uncordonNodes: ofRecovery,
  waitPodsStarted: z.strictObject({ ...ofCluster, atMost: count, limitSeconds: seconds }),
  waitPodsRescheduled: z.strictObject({
    ...ofCluster,
    nodes: z.array(z.object({ node: objectName, notReadySince: z.iso.datetime().nullable(), workloads })),
    limitSeconds: seconds,
  }),
});
