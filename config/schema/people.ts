import { z } from 'zod';
import { slugs } from '../../contracts/catalogue.ts';
import { label } from '../../contracts/name-schemas.ts';
import { minutes, text } from './names.ts';

const mode = z.enum(['automatic', 'required']);

export const approvalSchema = z.strictObject({
  default: mode.optional().describe('For every scenario that `byScenario` does not name. Built-in: required.'),
  byScenario: z.partialRecord(z.enum(slugs), mode).optional().describe('Approval by scenario.'),
  fourEyes: z
    .boolean()
    .optional()
    .describe('The requester of a recovery may not approve its plan: see docs/identity.md. Built-in: false.'),
  requireProof: z
    .boolean()
    .optional()
    .describe(
      'Only `rekindle server` can approve, where people are authenticated; an approval that is sent straight to Temporal is rejected. Built-in: false.',
    ),
  timeoutMinutes: minutes.optional().describe('An unanswered plan is refused after this time. Built-in: 60.'),
});

export const contactSchema = z
  .strictObject({
    name: text,
    role: text.optional().describe('For example: platform on-call, database owner.'),
    email: z.email('an e-mail address').max(254, 'at most 254 characters').optional(),
    phone: text.optional(),
    chat: text.optional().describe('Channel or handle.'),
    escalateAfterMinutes: minutes
      .optional()
      .describe('Call this person when the recovery has waited for somebody this long.'),
    notify: z
      .array(label('the name of a channel'))
      .min(1, 'at least one channel')
      .optional()
      .describe('Channels of `notifications` that reach this person. Default: those that had the question before.'),
  })
  .refine((value) => value.email !== undefined || value.phone !== undefined || value.chat !== undefined, {
    message: 'at least one of email, phone and chat',
  });

interface WithContacts {
  readonly contacts?: readonly Contact[] | undefined;
}

/** A contact with an unknown channel would never be notified. */
export function refuseUnknownChannels(
  inventory: WithContacts & {
    readonly notifications?: { readonly channels: readonly { readonly name: string }[] } | undefined;
    readonly clusters: Readonly<Record<string, WithContacts>>;
  },
  context: z.RefinementCtx,
): void {
  const known = (inventory.notifications?.channels ?? []).map(({ name }) => name);
  const look = ({ contacts = [] }: WithContacts, keys: readonly string[]) => {
    for (const [index, { notify = [] }] of contacts.entries()) {
      for (const [at, name] of notify.entries()) {
        if (known.includes(name)) continue;
        const message = `a channel of \`notifications\`: ${known.join(', ') || 'there is none'}`;
        context.addIssue({ code: 'custom', path: [...keys, 'contacts', index, 'notify', at], message });
      }
    }
  };
  look(inventory, []);
  for (const [name, cluster] of Object.entries(inventory.clusters)) look(cluster, ['clusters', name]);
}

export type ApprovalMode = z.infer<typeof mode>;
export type ApprovalPolicy = z.infer<typeof approvalSchema>;
export type Contact = z.infer<typeof contactSchema>;

export const serverSchema = z.strictObject({
  actorKeys: z
    .array(
      z
        .string()
        .regex(/^[0-9a-f]{64}$/, 'a public Ed25519 key: 64 hexadecimal digits, as `rekindle server` prints its own'),
    )
    .min(1, 'at least one key')
    .max(20, 'at most 20 keys')
    .describe('Public keys of the servers (REKINDLE_ACTOR_KEY) whose word on who acts recoveries believe.'),
});

interface WithApproval {
  readonly approval?: ApprovalPolicy | undefined;
}

/** Without a server key, no plan could ever be approved. */
export function refuseProofWithoutKeys(
  inventory: WithApproval & {
    readonly server?: z.infer<typeof serverSchema> | undefined;
    readonly clusters: Readonly<Record<string, WithApproval>>;
  },
  context: z.RefinementCtx,
): void {
  if (inventory.server !== undefined) return;
  const look = ({ approval }: WithApproval, keys: readonly string[]) => {
    if (approval?.requireProof !== true) return;
    const message = 'false, or `server.actorKeys` with the key of a server that can give the proof';
    context.addIssue({ code: 'custom', path: [...keys, 'approval', 'requireProof'], message });
  };
  look(inventory, []);
  for (const [name, cluster] of Object.entries(inventory.clusters)) look(cluster, ['clusters', name]);
}
