import { z } from 'zod';
import { hostAndPort, label, line } from '../../contracts/name-schemas.ts';
import { noticeEvents } from '../../contracts/notifications/contract.ts';
import { allowedUrlDescription, isAllowedUrl } from '../../lib/outgoing-address.ts';
import { path } from './names.ts';

const variable = z.string().regex(/^[A-Za-z_]\w{0,99}$/, 'the name of a variable, such as SLACK_WEBHOOK');

/** A reference to a secret: `{ file: ... }` or `{ environment: ... }`. */
const secret = z
  .strictObject({
    file: path.optional().describe('File that holds it, mode 0600.'),
    environment: variable.optional().describe('Variable in the environment of the worker that holds it.'),
  })
  .refine(({ file, environment }) => (file === undefined) !== (environment === undefined), {
    message: 'either file or environment',
  });

const address = z.string().max(500, 'at most 500 characters').refine(isAllowedUrl, allowedUrlDescription);
const email = z.email('an e-mail address').max(254, 'at most 254 characters');

const commonFields = {
  name: label('the name of a channel'),
  on: z
    .array(z.enum(noticeEvents))
    .default(['approval', 'operator', 'ended', 'readiness', 'drill'])
    .describe(
      '`approval`: a plan waits. `operator`: a step waits for a decision. `ended`: any end but that of a dry run. `problem`: only ends after which somebody must act. `readiness`: a cluster could not be recovered now. `drill`: one is overdue. Whoever was asked something also hears of the answer and the end. `[]`: only for contacts that name the channel.',
    ),
};

const channelSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('slack'),
    ...commonFields,
    url: secret.describe('Incoming webhook of Slack, Mattermost, Rocket.Chat: whoever knows its address may write.'),
  }),
  z.strictObject({
    kind: z.literal('pagerduty'),
    ...commonFields,
    routingKey: secret.describe('Integration key of a service (Events API v2).'),
    url: address
      .default('https://events.pagerduty.com/v2/enqueue')
      .describe('For accounts in the EU: https://events.eu.pagerduty.com/v2/enqueue'),
  }),
  z.strictObject({
    kind: z.literal('webhook'),
    ...commonFields,
    url: address.describe('Gets each notice as JSON, signed as Standard Webhooks says.'),
    secret: secret.describe('Signs what is sent: `whsec_` and base64, or a text of 20 characters and more.'),
  }),
  z.strictObject({
    kind: z.literal('email'),
    ...commonFields,
    server: hostAndPort.describe('SMTP server, host:port.'),
    tls: z
      .enum(['starttls', 'implicit', 'none'])
      .default('starttls')
      .describe('`starttls`: ports 587 and 25. `implicit`: port 465. `none`: only for a server on the same machine.'),
    from: email,
    to: z.array(email).max(50, 'at most 50 addresses').default([]),
    user: line(254).optional().describe('Default: no login.'),
    password: secret.optional(),
  }),
]);

export const notificationsSchema = z.strictObject({
  consoleUrl: address
    .optional()
    .describe('Address of `rekindle server` for people: notices link to the recovery there.'),
  channels: z
    .array(channelSchema)
    .min(1, 'at least one channel')
    .max(50, 'at most 50 channels')
    .superRefine((channels, context) => {
      const seen = new Set<string>();
      for (const [index, channel] of channels.entries()) {
        const issue = (field: string, message: string) =>
          context.addIssue({ code: 'custom', path: [index, field], message });
        if (seen.has(channel.name)) issue('name', 'a name that no channel before has');
        seen.add(channel.name);
        if (channel.kind !== 'email') continue;
        if ((channel.user === undefined) !== (channel.password === undefined)) {
          issue('password', 'user and password together, or neither');
        }
        if (channel.tls === 'none' && !/^(127\.|localhost:|\[::1\])/.test(channel.server)) {
          issue('tls', 'starttls or implicit: others could read along');
        }
      }
    }),
});

export type NotificationChannel = z.infer<typeof channelSchema>;
