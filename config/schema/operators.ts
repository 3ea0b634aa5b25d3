import { z } from 'zod';
import { line } from '../../contracts/name-schemas.ts';
import { isSameKind } from '../../contracts/operators/match.ts';
import { operatorResourceFields, pauseSchema } from '../../contracts/operators/schema.ts';

const operatorSchema = z
  .strictObject({
    name: line(100).describe('Name of the operator in plans.'),
    ...operatorResourceFields,
    matchLabels: z
      .record(z.string(), line(63))
      .optional()
      .describe('Further labels of its pods, if `nameLabel` is not unique to the operator.'),
    pause: pauseSchema.optional().describe('The value that makes the operator ignore its custom resource.'),
    rebuildsMembers: z
      .boolean()
      .optional()
      .describe('The operator copies a member’s data from its peers after the member’s pod and PVCs are deleted.'),
    keepStatus: z
      .array(z.string().regex(/^[A-Za-z]\w*$/, 'a field of `status`, such as clusterId'))
      .optional()
      .describe('Fields of `status` that a restore must keep.'),
    writesArchive: z
      .boolean()
      .optional()
      .describe('Its pods write to an archive or backup repository. Copies and drills then never start them.'),
    procedure: line(2_000)
      .optional()
      .describe('Advice to print instead of automating. `{namespace}`, `{name}`, `{pod}` and `{pvc}` are filled in.'),
  })
  .superRefine((row, context) => {
    const need = (field: keyof typeof row, message: string): void => {
      if (row[field] === undefined) context.addIssue({ code: 'custom', path: [field], message });
    };
    if (row.procedure === undefined) need('pause', '`pause` to automate the operator, or a `procedure` to print');
    if (!row.rebuildsMembers) return;
    need('nameLabel', '`nameLabel` with `rebuildsMembers`, to find the peers');
    need('healthyCondition', '`healthyCondition` with `rebuildsMembers`, to verify that the member has joined');
  });

export const operatorsSchema = z
  .array(operatorSchema)
  .max(50, 'at most 50 operators')
  .superRefine((rows, context) => {
    for (const [index, row] of rows.entries()) {
      const first = rows.findIndex((one) => isSameKind(one, row));
      const message = `one row for each kind; row ${first + 1} has the same`;
      if (first < index) context.addIssue({ code: 'custom', path: [index, 'kind'], message });
    }
  });
