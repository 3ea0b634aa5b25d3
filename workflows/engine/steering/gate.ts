/**
 * Handles operator messages: approve, decide, pause, resume and cancel. The gate blocks the recovery, and the other
 * files authenticate and route the messages.
 */

import { condition } from '@temporalio/workflow';
import { type Account, serviceIssuer, unverifiedAccount } from '../../../contracts/recovery/actor-proof.ts';
import { namesStep } from '../../../contracts/recovery/earlier-releases.ts';
import type { Acted, Approval, OperatorDecision } from '../../../contracts/recovery/messages.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { Decision, OperatorRequest } from '../../../contracts/recovery/progress.ts';
import { placeholderActor } from '../../../contracts/recovery/progress.ts';
import type { FourEyes, Question } from '../../../contracts/recovery/questions.ts';
import { sanitizeLine } from '../../../lib/sanitize.ts';
import { AbortRequested, failureFacts } from '../failure.ts';
import type { Journal } from '../journal.ts';

export interface StepQuestion {
  readonly stepId: string;
  readonly title: string;
  readonly error: unknown;
  readonly allowed: readonly Decision[];
}

const keepsWatching = 'Rekindle keeps watching, and continues automatically once the cause is gone.';

/**
 * Blocks a recovery while it is paused, awaits approval, or needs a decision. Deterministic; validators are
 * synchronous.
 */
export class Gate {
  readonly #journal: Journal;
  readonly #until: typeof condition;
  readonly #beforeAsking: () => void;
  #approval: Approval | null = null;
  /** The plan that awaits approval. */
  #awaited: Extract<Question, { kind: 'approval' }> | null = null;
  #decision: OperatorDecision | null = null;
  /** Concurrent steps ask one question at a time. */
  #isAsking = false;

  /** @param beforeAsking - throws if no question may be asked */
  constructor(journal: Journal, until: typeof condition = condition, beforeAsking: () => void = () => {}) {
    this.#journal = journal;
    this.#until = until;
    this.#beforeAsking = beforeAsking;
  }

  get paused(): boolean {
    return this.#journal.state.paused === true;
  }

  pause(actor: string): void {
    this.#journal.state.paused = true;
    this.#journal.note('Paused: the running step finishes, and the next one waits', actor);
  }

  resume(actor: string): void {
    this.#journal.state.paused = false;
    this.#journal.note('Resumed', actor);
  }

  /** The pending question; null if there is none. */
  get question(): Question | null {
    if (this.#awaited !== null) return this.#awaited;
    const { operatorRequest: request } = this.#journal.state;
    return request === null ? null : { kind: 'decision', since: request.since, request };
  }

  /** The plan hash in the last answer, if that was an approval. */
  get approvedHash(): string | null {
    return this.#approval?.decision === 'approve' ? this.#approval.planHash : null;
  }

  /** Waits while the recovery is paused. */
  async pass(): Promise<void> {
    if (!this.paused) return;
    this.#journal.stand('paused');
    await this.#until(() => !this.paused);
    this.#journal.stand(null);
  }

  /** Throws a message for the sender if the approval does not match the pending question. */
  checkApproval(approval: Approval): void {
    const { standstill, phase } = this.#journal.state;
    validateActor(approval);
    if (this.#awaited === null) throw new Error(`no approval is pending: the recovery is ${standstill ?? phase}`);
    validateApproval(approval, this.#awaited);
  }

  approve(approval: Approval): void {
    this.#approval = approval;
    const verb = approval.decision === 'approve' ? 'Approved' : 'Rejected';
    this.#journal.noteAnswer(
      `${verb} plan ${approval.planHash.slice(0, 12)}${withComment(approval.comment)}`,
      approval,
    );
  }

  /**
   * Waits for approval of a plan, by default the one in the journal. Returns null on timeout, and as soon as `isObsolete` is true.
   */
  async approval(
    timeoutSeconds: number,
    fourEyes: FourEyes | null,
    plan: Plan | null = this.#journal.state.plan,
    isObsolete: () => boolean = () => false,
  ): Promise<Approval | null> {
    if (plan === null) throw new Error('there is no plan to approve');
    while (this.#isAsking) await this.#until(() => !this.#isAsking);
    this.#beforeAsking();
    this.#isAsking = true;
    this.#approval = null;
    this.#awaited = { kind: 'approval', since: this.#journal.now(), plan, fourEyes };
    this.#journal.stand('awaiting-approval');
    let answered = false;
    try {
      answered = await this.#until(() => this.#approval !== null || isObsolete(), timeoutSeconds * 1000);
    } finally {
      this.#awaited = null;
      this.#isAsking = false;
    }
    this.#journal.stand(null);
    return answered ? this.#approval : null;
  }

  checkDecision(decision: OperatorDecision): void {
    const request = this.#journal.state.operatorRequest;
    validateActor(decision);
    if (request === null) throw new Error('no decision is pending: no step is waiting for an operator');
    validateDecision(decision, request);
  }

  decide(decision: OperatorDecision): void {
    this.#decision = decision;
    this.#journal.noteAnswer(
      `Decided ${decision.decision} for ${decision.stepId}${withComment(decision.comment)}`,
      decision,
    );
  }

  /** Waits for an operator's decision. `abort` throws AbortRequested; the others are returned. */
  park(stepId: string, title: string, error: unknown, allowed: readonly Decision[]): Promise<'retry' | 'skip'> {
    return this.parkUntil({ stepId, title, error, allowed }, null) as Promise<'retry' | 'skip'>;
  }

  /** The same for a step that keeps watching. Returns null if the question was withdrawn, because `isObsolete` became true. */
  async parkUntil(
    { stepId, title, error, allowed }: StepQuestion,
    isObsolete: (() => boolean) | null,
  ): Promise<'retry' | 'skip' | null> {
    const { code, message, next } = failureFacts(error);
    while (this.#isAsking && !isObsolete?.()) await this.#until(() => !this.#isAsking || isObsolete?.() === true);
    if (isObsolete?.()) return null;
    this.#beforeAsking();
    this.#isAsking = true;
    this.#decision = null;
    this.#journal.noteEvent(`${title} needs an operator: ${code}: ${message}`, { event: 'blocked' });
    this.#journal.state.operatorRequest = {
      stepId,
      title,
      code,
      message,
      next: isObsolete === null ? next : `${next} ${keepsWatching}`,
      since: Date.now(),
      allowed,
    };
    this.#journal.stand('needs-operator');
    try {
      await this.#until(() => this.#decision !== null || isObsolete?.() === true);
    } finally {
      this.#isAsking = false;
    }
    const answer = this.#decision as OperatorDecision | null;
    this.#journal.state.operatorRequest = null;
    if (answer === null) this.#journal.noteWithdrawal(`${title} is no longer blocked by ${code}`);
    this.#journal.stand(null);
    if (answer?.decision === 'abort') throw new AbortRequested(answer.actor, `${title}: ${message}`);
    return answer?.decision ?? null;
  }
}

/** Throws a message for the sender unless the approval is for this plan and from a permitted approver. */
export function validateApproval(
  approval: Approval,
  { plan, fourEyes }: Pick<Extract<Question, { kind: 'approval' }>, 'plan' | 'fourEyes'>,
): void {
  const { decision, planHash } = approval;
  if (decision !== 'approve' && decision !== 'reject') {
    throw new Error(`decision: expected "approve" or "reject", got ${JSON.stringify(decision)}`);
  }
  if (planHash !== plan.hash) {
    throw new Error(`planHash: got ${planHash}, but the current plan is ${plan.hash}; review it before you approve`);
  }
  if (decision === 'approve' && fourEyes !== null) checkFourEyes(approval, fourEyes);
}

/** Throws a message for the sender unless the decision is for the waiting step and allowed there. */
export function validateDecision({ decision, stepId }: OperatorDecision, request: OperatorRequest): void {
  if (!namesStep(String(stepId), request.stepId)) {
    throw new Error(`stepId: got ${JSON.stringify(stepId)}, but the waiting step is "${request.stepId}"`);
  }
  if (!request.allowed.includes(decision)) {
    throw new Error(`decision: expected one of ${request.allowed.join(', ')}, got ${JSON.stringify(decision)}`);
  }
}

const longest = { actor: 200, comment: 2_000 };

/** The actor and the comment go into the timeline and the report, so both must be strings of bounded length. */
export function validateActor(acted: unknown): asserts acted is Acted {
  const { actor, comment } = (acted ?? {}) as { readonly actor?: unknown; readonly comment?: unknown };
  if (typeof actor !== 'string' || sanitizeLine(actor).trim() === '') {
    throw new Error('actor: missing; for example {"actor": "jo@example.com"}');
  }
  if (actor === placeholderActor) throw new Error(`actor: replace ${placeholderActor} with your name`);
  if (actor.length > longest.actor) throw new Error(`actor: longer than ${longest.actor} characters`);
  if (comment === undefined || comment === null) return;
  if (typeof comment !== 'string') throw new Error('comment: expected a string');
  if (comment.length > longest.comment) throw new Error(`comment: longer than ${longest.comment} characters`);
}

function withComment(comment: string | undefined): string {
  return comment ? ` (${comment})` : '';
}

/**
 * Throws a message for the approver unless they are another person than the requester. Pure.
 *
 * Two accounts of one identity provider are compared by their immutable ids. An account cannot be compared with a static token, a typed name or an
 * account of another provider, so those pairs are refused. Without any account, only names can be compared.
 */
export function checkFourEyes({ actor, account }: Acted, { requestedBy, requesterAccount }: FourEyes): void {
  if (requestedBy === null || requesterAccount?.issuer === unverifiedAccount.issuer) {
    throw new Error(
      'four-eyes approval is required, but the requester of this recovery is unknown; re-run with requestedBy',
    );
  }
  const [requester, approver] = [findPerson(requesterAccount), findPerson(account)];
  const sameIssuer = requester !== null && requester.issuer === approver?.issuer;
  const names = [actor, ...(approver?.aliases ?? [])].map(normalizeName);
  if (names.includes(normalizeName(requestedBy)) || (sameIssuer && requester.subject === approver.subject)) {
    throw new Error(
      `${sanitizeLine(actor)} requested this recovery; the inventory requires another person to approve it`,
    );
  }
  // A run of release 0.1.0 did not record the account. Any person differs from a service or a schedule.
  if (requesterAccount === undefined || requesterAccount?.issuer === serviceIssuer) return;
  if (sameIssuer || (requester === null && (approver === null || requestedBy.startsWith('schedule ')))) return;
  const fix =
    requester === null
      ? 'Approve with a static token or --actor, or cancel the recovery and start it from a login'
      : 'Approve from a login at the same identity provider';
  throw new Error(
    `four-eyes approval cannot verify that ${describe(actor, approver)} and the requester ${describe(requestedBy, requester)} are two people. ${fix}. ` +
      'An administrator can also set `account` or `service` for the token: see docs/access.md',
  );
}

/** Null for a service, and for an account that is missing or malformed: an Update can carry any JSON. */
function findPerson(account: Account | null | undefined): Account | null {
  const { issuer, subject, aliases } = account ?? {};
  if (typeof issuer !== 'string' || typeof subject !== 'string' || issuer === serviceIssuer) return null;
  return { issuer, subject, aliases: [aliases].flat().filter((alias) => typeof alias === 'string') };
}

function describe(name: string, account: Account | null): string {
  return sanitizeLine(`${name} (${account === null ? 'static token or typed name' : `account at ${account.issuer}`})`);
}

/** Case, spaces and invisible characters do not make another name. */
function normalizeName(name: string): string {
  return name
    .normalize('NFKC')
    .replaceAll(/[^\p{L}\p{N}\p{P}]/gu, '')
    .toLowerCase();
}
