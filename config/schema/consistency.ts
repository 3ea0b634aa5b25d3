import { z } from 'zod';
import { label, line, subdomain } from '../../contracts/name-schemas.ts';
import { text } from './names.ts';

const name = label('the name of the check').describe('Name of the check, shown in reports.');

const timeoutSeconds = z
  .number()
  .int('an integer')
  .min(1, '1 or more')
  .max(86_400, 'at most a day')
  .default(600)
  .describe('Timeout of the check in seconds. The full scan of restored data gets more, by its size.');

const tolerancePercent = z
  .number()
  .min(0, '0 or more')
  .max(100, 'at most 100')
  .optional()
  .describe(
    'Percentage by which any count may fall below the last baseline. Default: rows and keys may move as in a live application, and `figures` may not fall.',
  );

/** Selects the pod and container that a check runs in. */
const inPod = {
  namespace: label('the name of a namespace').describe('Namespace of the target.'),
  selector: text.describe('Pod label selector, such as `app=db`. The check runs in one ready pod.'),
  container: label('the name of a container')
    .optional()
    .describe('Container name. Default: the pod’s first container.'),
  timeoutSeconds,
  tolerancePercent,
};

const figures = z
  .record(
    label('the name of a figure'),
    line(2_000, 'a query')
      .regex(/^select\b/i, 'one `select` that returns one number')
      .refine((query) => !/;|--|\/\*/.test(query), 'one statement, without `;` or comments'),
  )
  .optional()
  .describe(
    'Named queries that each return one number, compared with the last baseline. `newest-row` must return the Unix time of the newest row; drills measure data loss with it.',
  );

const ofService = {
  namespace: label('the name of a namespace').describe('Namespace of the target.'),
  service: subdomain('the name of a Service').describe('Service name.'),
  port: z
    .union([z.number().int().min(1).max(65535), label('the name of a port')])
    .describe('Service port, by number or name.'),
  timeoutSeconds,
};

/** Data checks that run after a recovery, in a pod or against a Service. They contain no passwords. */
export const consistencyCheckSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('postgresql').describe('PostgreSQL.'),
    name,
    ...inPod,
    database: text.optional().describe('Database to check. Default: every database that accepts connections.'),
    user: text.optional().describe('Database user. Default: from the container’s environment, else `postgres`.'),
    figures,
  }),
  z.strictObject({
    kind: z.literal('mysql').describe('MySQL or MariaDB.'),
    name,
    ...inPod,
    database: text.optional().describe('Database to check. Default: every database.'),
    defaultsFile: text.optional().describe('Option file with the credentials, inside the container.'),
    figures,
  }),
  z.strictObject({
    kind: z.literal('redis').describe('Redis or Valkey.'),
    name,
    ...inPod,
  }),
  z.strictObject({ kind: z.literal('mongodb').describe('MongoDB.'), name, ...inPod }),
  z.strictObject({
    kind: z.literal('http').describe('An HTTP request to a Service.'),
    name,
    ...ofService,
    path: line(2_048, 'a path').startsWith('/', 'a path that begins with /').default('/').describe('Request path.'),
    expectStatus: z.number().int().min(100).max(599).default(200).describe('Expected HTTP status.'),
    expectBody: line(1_000).optional().describe('String that the response body must contain.'),
    rejectBody: line(1_000)
      .optional()
      .describe('String that the response body must not contain, such as text from a maintenance page.'),
    tls: z.boolean().default(false).describe('Connect with TLS, and require an unexpired certificate.'),
  }),
  z.strictObject({
    kind: z.literal('tcp').describe('A TCP exchange with a Service.'),
    name,
    ...ofService,
    send: z
      .string()
      .max(1_000, 'at most 1000 characters')
      .optional()
      .describe('String to send first, such as "PING\\r\\n".'),
    expectReply: line(1_000).describe('String that the reply must contain. An open connection alone does not pass.'),
  }),
  z.strictObject({
    kind: z.literal('command').describe('A command in a pod.'),
    name,
    ...inPod,
    command: z
      .array(z.string().max(4_096, 'at most 4096 characters'))
      .max(100, 'at most 100 arguments')
      .min(1, 'at least the program')
      .describe(
        'Program and arguments. Exit code 0 passes, and output lines `name=number` are compared with the baseline.',
      ),
  }),
]);

export type ConsistencyCheck = z.infer<typeof consistencyCheckSchema>;
