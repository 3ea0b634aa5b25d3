import { z } from 'zod';
import { label, line, paragraphs } from '../name-schemas.ts';

/** The input fields of every scenario. Only clients and admission use the schemas: workflow code never imports zod. */
export const recoveryInputFields = {
  cluster: label('the name of a cluster in the inventory').describe(
    'Cluster to act on, by its name in the inventory. Required.',
  ),
  dryRun: z.boolean().optional().describe('Print the plan and change nothing. Default: false.'),
  approval: z
    .enum(['automatic', 'required'])
    .optional()
    .describe("`required` forces an approval; only the inventory can waive one. Default: the inventory's policy."),
  planHash: z
    .string()
    .regex(/^[0-9a-f]{64}$/, 'must be a plan hash: 64 hexadecimal digits, as printed by a dry run')
    .optional()
    .describe('Plan hash from a dry run. If the new plan differs, it needs approval. Default: none.'),
  reason: paragraphs(2_000).optional().describe('Why the recovery is started, for the report. Default: none.'),
  incident: line(200).optional().describe('Id of the incident in your own tooling. Default: none.'),
  requestedBy: line(200).optional().describe('Name of the requester. Default: set by the CLI or the server.'),
  requestProof: line(300).optional().describe('Signature that authenticates the requester. Set by `rekindle server`.'),
  requesterAccount: z
    .strictObject({ issuer: line(500), subject: line(255) })
    .optional()
    .describe('The account of the requester. Set by `rekindle server`.'),
};

/** The input fields of a scenario that saves checkpoints. */
export const checkpointedInputFields = {
  ...recoveryInputFields,
  discardCheckpoint: z
    .string()
    .regex(/^[0-9a-f]{12}$/, 'must be a checkpoint id: 12 hexadecimal digits, as shown in the plan or the refusal')
    .optional()
    .describe(
      "Id of a lost run's checkpoint to discard, to plan from the current state. Default: take over the lost run.",
    ),
};

export const initializationFields = {
  initializationRateMiBps: z
    .number()
    .int('a whole number')
    .min(100, '100 to 300 MiB/s')
    .max(300, '100 to 300 MiB/s')
    .optional()
    .describe(
      'Paid EBS initialization rate, 100 to 300 MiB/s. Default: that of the StorageClass or the inventory, or none.',
    ),
};
