import { z } from 'zod';
import { zone } from '../../../contracts/name-schemas.ts';
import { label, subdomain } from '../../../contracts/names.ts';
import { checkpointedInputFields, initializationFields } from '../../../contracts/recovery/input-schema.ts';

const whole = (least: number, most: number) =>
  z.number().int('a whole number').min(least, `${least} to ${most}`).max(most, `${least} to ${most}`);

const pvcs = z
  .array(
    z.string().refine((value) => {
      const [namespace = '', name = '', ...rest] = value.split('/');
      return label.accepts(namespace) && subdomain.accepts(name) && rest.length === 0;
    }, 'must be a PVC as namespace/name, such as shop/data-db-0'),
  )
  .min(1, 'at least one PVC')
  .max(1_000, 'at most 1000 PVCs');

/** Strict, so that a misspelt option does not silently get its default. */
export const inputSchema = z
  .strictObject({
    ...checkpointedInputFields,
    zone: zone.describe('The Availability Zone to evacuate, such as us-east-1a. Required.'),
    end: z
      .boolean()
      .optional()
      .describe('End the evacuation: cancel its zonal shift, and remove its cordons and taints. Default: false.'),
    selfReplicating: z
      .enum(['leave', 'move'])
      .optional()
      .describe('What happens to the PVCs of workloads that replicate their own data. Default: leave.'),
    movePvcs: pvcs.optional().describe('PVCs of self-replicating workloads to move, as namespace/name. Default: none.'),
    skipPvcs: pvcs.optional().describe('PVCs to leave in the zone, as namespace/name. Default: none.'),
    snapshotTimeoutSeconds: whole(0, 7_200)
      .optional()
      .describe(
        'How long to wait for fresh snapshots that make no progress. 0 takes none. Default: 180, or 600 in a healthy zone, and longer once EC2 has accepted a snapshot.',
      ),
    readyTimeoutSeconds: whole(5, 7_200)
      .optional()
      .describe(
        'How long new nodes, and then the moved workloads, get to become Ready. A startup probe extends it. Default: 600.',
      ),
    addCapacity: z
      .boolean()
      .optional()
      .describe('Whether to add nodes to the Auto Scaling groups of the other zones. Default: true.'),
    zonalShiftHours: whole(1, 72).optional().describe('Hours until the zonal shift expires. Default: 24.'),
    ...initializationFields,
  })
  .refine(({ movePvcs = [], skipPvcs = [] }) => !movePvcs.some((pvc) => skipPvcs.includes(pvc)), {
    path: ['skipPvcs'],
    message: 'must not name a PVC that is in movePvcs',
  });
