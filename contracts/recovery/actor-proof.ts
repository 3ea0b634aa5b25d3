/**
 * How a recovery verifies that `rekindle server` authenticated an actor. The server signs each message with its
 * private key, and the recovery checks it with the public key in the inventory. A client with write access to
 * Temporal, even with the codec keys, can claim any name but cannot sign.
 */

/** `server`: authenticated by the server. `claimed`: stated by the sender, unverified. */
export type ActorProof = 'server' | 'claimed';

export type Verb = 'start' | 'approve' | 'decide' | 'pause' | 'resume' | 'cancel';

/** The actor as reports show it, with whether it was authenticated. */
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

/** The fields of an action that the signature covers. */
export interface Act {
  readonly verb: Verb;
  readonly workflowId: string;
  /** Null if the server does not know it when signing. The signature is then valid for only a few minutes. */
  readonly recoveryId: string | null;
  readonly actor: string;
  readonly account?: Account | undefined;
  readonly decision?: string | undefined;
  readonly planHash?: string | undefined;
  readonly stepId?: string | undefined;
  readonly comment?: string | undefined;
}

/** A signature and its time: `<ISO 8601> <hex>`. */
export interface Signed {
  readonly at: string;
  readonly signature: string;
}

export function proofText({ at, signature }: Signed): string {
  return `${at} ${signature}`;
}

/** Null if the value is not a proof. */
export function readProof(text: unknown): Signed | null {
  const [, at, signature] =
    typeof text === 'string' ? (/^(\d{4}-[\d:.T-]{10,25}Z) ([0-9a-f]{128})$/.exec(text) ?? []) : [];
  return at === undefined || signature === undefined ? null : { at, signature };
}

/** The signed text. It is different for any two actions. */
export function signedText(act: Act, at: string): string {
  const { verb, workflowId, recoveryId, actor, decision, planHash, stepId, comment } = act;
  const fields = [verb, workflowId, recoveryId, actor, decision, planHash, stepId, comment, at];
  // Appended only if present, so that signatures of release 0.1.0 stay valid.
  const account = act.account ? [act.account.issuer, act.account.subject, act.account.aliases ?? []] : [];
  return JSON.stringify(['rekindle/act/v1', ...fields.map((field) => field ?? null), ...account]);
}
