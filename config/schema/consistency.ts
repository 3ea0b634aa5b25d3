import { z } from 'zod';
import { label, line, subdomain } from '../../contracts/name-schemas.ts';
import { text } from './names.ts';

const timeoutSeconds = z
  .number()
  .int('a whole number')
  .min(1, '1 or more')
  .max(86_400, 'at most a day')
  .default(600)
  .describe('Longest time of one check, seconds.');

const tolerancePercent = z
  .number()
  .min(0, '0 or more')
  .max(100, 'at most 100')
  .default(0)
  .describe('How much smaller than in the last baseline a count may be, percent.');

/** Selects the pod and container that a check runs in. */
const inPod = {
  namespace: label('the name of a namespace'),
  selector: text.describe('Label selector of the pods, such as app=db; the check runs in one that is ready.'),
  container: label('the name of a container').optional().describe('Default: the pod’s first container.'),
  timeoutSeconds,
  tolerancePercent,
};

const figures = z
  .record(
    label('the name of a figure'),
    line(2_000, 'a query')
      .regex(/^select\b/i, 'one `select` that answers one number')
      .refine((query) => !/;|--|\/\*/.test(query), 'one statement, without `;` or comments'),
  )
  .optional()
  .describe(
    'Numbers to compare with the last baseline, each by a query that answers one, such as the newest order’s id. One that is called `newest-row` answers when the newest row was written, in seconds since 1970: a drill measures by it how much data is lost.',
  );

const ofService = {
  namespace: label('the name of a namespace'),
  service: subdomain('the name of a Service'),
  port: z.union([z.number().int().min(1).max(65535), label('the name of a port')]),
  timeoutSeconds,
};

/** Data checks that run after a recovery, in a pod or against a Service. They contain no passwords. */
export const consistencyCheckSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('postgresql'),
    name: label('the name of the check'),
    ...inPod,
    database: text.optional().describe('Default: every database that takes connections.'),
    user: text.optional().describe('Default: what the container’s own variables say, else postgres.'),
    figures,
  }),
  z.strictObject({
    kind: z.literal('mysql').describe('MySQL or MariaDB.'),
    name: label('the name of the check'),
    ...inPod,
    database: text.optional().describe('Default: every database.'),
    defaultsFile: text.optional().describe('Options file inside the container that holds the credentials.'),
    figures,
  }),
  z.strictObject({
    kind: z.literal('redis').describe('Redis or Valkey.'),
    name: label('the name of the check'),
    ...inPod,
  }),
  z.strictObject({ kind: z.literal('mongodb'), name: label('the name of the check'), ...inPod }),
  z.strictObject({
    kind: z.literal('http'),
    name: label('the name of the check'),
    ...ofService,
    path: line(2_048, 'a path').startsWith('/', 'a path that begins with /').default('/'),
    expectStatus: z.number().int().min(100).max(599).default(200),
    expectBody: line(1_000).optional().describe('Text that the answer must contain.'),
    rejectBody: line(1_000).optional().describe('Text that it must not contain, such as that of a maintenance page.'),
    tls: z.boolean().default(false).describe('Whether the port speaks TLS; then its certificate must not have ended.'),
  }),
  z.strictObject({
    kind: z.literal('tcp'),
    name: label('the name of the check'),
    ...ofService,
    send: z.string().max(1_000, 'at most 1000 characters').optional().describe('Sent first, such as "PING\\r\\n".'),
    expectReply: line(1_000).describe('Text that the reply must contain: an open connection alone proves nothing.'),
  }),
  z.strictObject({
    kind: z.literal('command'),
    name: label('the name of the check'),
    ...inPod,
    command: z
      .array(z.string().max(4_096, 'at most 4096 characters'))
      .max(100, 'at most 100 arguments')
      .min(1, 'at least the program')
      .describe('Program and arguments; exit 0 proves the claim, and lines `name=number` are figures of the baseline.'),
  }),
]);

export type ConsistencyCheck = z.infer<typeof consistencyCheckSchema>;
