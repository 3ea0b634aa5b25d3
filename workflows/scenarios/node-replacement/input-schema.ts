import { z } from 'zod';
import { autoScalingGroup, subdomain } from '../../../contracts/name-schemas.ts';
import { checkpointedInputFields } from '../../../contracts/recovery/input-schema.ts';

const seconds = (least: number) =>
  z.number().int('a whole number').min(least, `${least} to 7200 s`).max(7_200, `${least} to 7200 s`);

/** Strict, so that a misspelt option does not silently get its default. */
export const inputSchema = z
  .strictObject({
    ...checkpointedInputFields,
    autoScalingGroups: z
      .array(autoScalingGroup)
      .min(1, 'at least one group')
      .max(1_000, 'at most 1000 groups')
      .optional()
      .describe(
        'Auto Scaling groups to repair. Default: all groups of the cluster in the inventory, and Karpenter nodes.',
      ),
    desiredCapacity: z
      .number()
      .int('a whole number')
      .min(1, 'at least 1')
      .optional()
      .describe('Final desired capacity of each named group. Requires `autoScalingGroups`. Default: unchanged.'),
    maxParallel: z
      .number()
      .int('a whole number')
      .min(1, '1 to 100')
      .max(100, '1 to 100')
      .optional()
      .describe('Maximum number of nodes per wave. Default: half of the cluster, from 10 to 100; 10 for live nodes.'),
    drainNodes: z
      .array(subdomain('the name of a node'))
      .min(1, 'at least one node')
      .max(1_000, 'at most 1000 nodes')
      .optional()
      .describe(
        'Live nodes to drain, within their PodDisruptionBudgets, and replace. A node whose kubelet hangs is terminated after an approval. Default: none.',
      ),
    drainTimeoutSeconds: seconds(5)
      .optional()
      .describe('How long evictions may be blocked before the step waits for an operator. Default: 600.'),
    maxPodsPerWave: z
      .number()
      .int('a whole number')
      .min(1, '1 to 10000')
      .max(10_000, '1 to 10000')
      .optional()
      .describe(
        'Maximum number of pods that a wave of several nodes displaces. Default: 30 times the default of `maxParallel`.',
      ),
    stuckPodSeconds: seconds(5)
      .optional()
      .describe('How long to wait for Kubernetes to clear a dead node before force-deleting its pods. Default: 90.'),
    maxUnhealthyPercent: z
      .number()
      .min(0, '0 to 100')
      .max(100, '0 to 100')
      .optional()
      .describe('Percentage of dead nodes above which approval is required. Default: 20.'),
    joinTimeoutSeconds: seconds(20)
      .optional()
      .describe('Maximum time from a launch until the node is Ready. Default: 600.'),
    launchPatienceSeconds: seconds(5)
      .optional()
      .describe(
        'How long launches may fail before the step continues without them, or waits for an operator. Default: 60.',
      ),
  })
  .refine(
    ({ desiredCapacity, autoScalingGroups }) => desiredCapacity === undefined || autoScalingGroups !== undefined,
    {
      path: ['autoScalingGroups'],
      message: 'is required with desiredCapacity, which applies to each named group',
    },
  );
