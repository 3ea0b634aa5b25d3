import { z } from 'zod';
import { label, line, paragraphs } from '../name-schemas.ts';

/** The input fields of every scenario. Only clients and admission use the schemas: workflow code never imports zod. */
export const recoveryInputFields = {
  cluster: label('the name of a cluster of the inventory'),
  dryRun: z.boolean().optional().describe('End after the plan, with nothing changed.'),
  approval: z
    .enum(['automatic', 'required'])
    .optional()
    .describe(
      'Who agrees to the plan. `required` asks a person where the inventory would not; `automatic` changes nothing: only the inventory can waive an approval.',
    ),
  planHash: z
    .string()
    .regex(/^[0-9a-f]{64}$/, 'must be the hash of a plan: 64 hexadecimal digits, as a dry run prints it')
    .optional()
    .describe('The plan that you saw in a dry run: where the facts now give another one, a person is asked.'),
  reason: paragraphs(2_000).optional().describe('Why the recovery is started.'),
  incident: line(200).optional().describe('The incident in your own tooling.'),
  requestedBy: line(200).optional().describe('Who asked; filled in by the command line.'),
  requestProof: line(300).optional().describe('That `rekindle server` knows who asked; filled in by it.'),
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
    .regex(
      /^[0-9a-f]{12}$/,
      'must be the id of a checkpoint: 12 hexadecimal digits, as the plan or the refusal names it',
    )
    .optional()
    .describe(
      'Do not take over the run that was lost with Temporal: discard this checkpoint of it, and plan from the present state.',
    ),
};
