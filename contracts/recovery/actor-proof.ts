/**
 * How a recovery knows that `rekindle server` has authenticated who acts. The server signs what it sends with a key that nobody else has; the
 * recovery checks it by the public key of the inventory. Whoever may write to Temporal, also with the codec keys, can name anybody, and sign for nobody. Pure.
 */

/** `server`: it was authenticated there. `claimed`: whoever sent it says so. */
export type ActorProof = 'server' | 'claimed';

export type Verb = 'start' | 'approve' | 'decide' | 'pause' | 'resume' | 'cancel';

/** The actor as a report names them: a name that nobody vouches for says so. */
export function actorWithProof(actor: string, proof: ActorProof | undefined): string {
  if (proof === undefined) return actor;
  return `${actor} (${proof === 'server' ? 'authenticated' : 'claimed'})`;
}

/** The identity behind a name. It does not change when a person is renamed or uses another client. */
export interface Account {
  /** The OIDC issuer, `entra:<tenant id>` for Microsoft Entra ID, or `serviceIssuer`. */
  readonly issuer: string;
  /** The `sub` claim, or `oid` for Entra. */
  readonly subject: string;
  /** Other names in the token. They are unverified, so they only serve to refuse an approval. */
  readonly aliases?: readonly string[];
}

/** The issuer of callers that are not people: alerts, events, and tokens with `service: true`. */
export const serviceIssuer = 'service';

/** Passed to a child recovery whose parent's requester lacks the proof that the inventory requires. */
export const unverifiedAccount = { issuer: 'unverified', subject: 'unverified' } as const;

/** What somebody does, as far as a signature must cover it: nothing of it can be exchanged. */
export interface Act {
  readonly verb: Verb;
  readonly workflowId: string;
  /** Null where it is not known when the server signs: then the signature counts for a few minutes only. */
  readonly recoveryId: string | null;
  readonly actor: string;
  readonly account?: Account | undefined;
  readonly decision?: string | undefined;
  readonly planHash?: string | undefined;
  readonly stepId?: string | undefined;
  readonly comment?: string | undefined;
}

/** A signature and when it was made: `<ISO 8601> <hex>`. */
export interface Signed {
  readonly at: string;
  readonly signature: string;
}

export function proofText({ at, signature }: Signed): string {
  return `${at} ${signature}`;
}

/** Null for what is no proof. */
export function readProof(text: unknown): Signed | null {
  const [, at, signature] =
    typeof text === 'string' ? (/^(\d{4}-[\d:.T-]{10,25}Z) ([0-9a-f]{128})$/.exec(text) ?? []) : [];
  return at === undefined || signature === undefined ? null : { at, signature };
}

/** The text that is signed: no two acts have the same. */
export function signedText(act: Act, at: string): string {
  const { verb, workflowId, recoveryId, actor, decision, planHash, stepId, comment } = act;
  const fields = [verb, workflowId, recoveryId, actor, decision, planHash, stepId, comment, at];
  // Appended only if present, so that signatures of release 0.1.0 stay valid.
  const account = act.account ? [act.account.issuer, act.account.subject, act.account.aliases ?? []] : [];
  return JSON.stringify(['rekindle/act/v1', ...fields.map((field) => field ?? null), ...account]);
}
