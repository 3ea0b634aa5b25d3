import { type Account, serviceIssuer, unverifiedAccount } from '../../../contracts/recovery/actor-proof.ts';
import type { Acted } from '../../../contracts/recovery/messages.ts';
import type { FourEyes } from '../../../contracts/recovery/questions.ts';
import { shownLine } from '../../../contracts/shown-text.ts';

/**
 * Throws a message for the approver unless they are another person than the requester. Pure.
 *
 * Two accounts of one identity provider are compared by their immutable ids. An account cannot be compared with a static token, a typed name or an
 * account of another provider, so those pairs are refused. Without any account, only names can be compared.
 */
export function checkFourEyes({ actor, account }: Acted, { requestedBy, requesterAccount }: FourEyes): void {
  if (requestedBy === null || requesterAccount?.issuer === unverifiedAccount.issuer) {
    throw new Error(
      'it is not known who asked for this recovery, and a second person must approve; start it again with requestedBy',
    );
  }
  const [requester, approver] = [findPerson(requesterAccount), findPerson(account)];
  const sameIssuer = requester !== null && requester.issuer === approver?.issuer;
  const names = [actor, ...(approver?.aliases ?? [])].map(normalizeName);
  if (names.includes(normalizeName(requestedBy)) || (sameIssuer && requester.subject === approver.subject)) {
    throw new Error(`${shownLine(actor)} asked for this recovery; the inventory wants another person to approve it`);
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
      'An administrator can also set `account` or `service` for the token: see docs/identity.md',
  );
}

/** Null for a service, and for an account that is missing or malformed: an Update can carry any JSON. */
function findPerson(account: Account | null | undefined): Account | null {
  const { issuer, subject, aliases } = account ?? {};
  if (typeof issuer !== 'string' || typeof subject !== 'string' || issuer === serviceIssuer) return null;
  return { issuer, subject, aliases: [aliases].flat().filter((alias) => typeof alias === 'string') };
}

function describe(name: string, account: Account | null): string {
  return shownLine(`${name} (${account === null ? 'static token or typed name' : `account at ${account.issuer}`})`);
}

/** Case, spaces and invisible characters do not make another name. */
function normalizeName(name: string): string {
  return name
    .normalize('NFKC')
    .replaceAll(/[^\p{L}\p{N}\p{P}]/gu, '')
    .toLowerCase();
}
