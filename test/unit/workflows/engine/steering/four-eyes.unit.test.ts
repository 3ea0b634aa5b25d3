import { describe, expect, it } from 'vitest';
import { type Act, signedText, unverifiedAccount } from '../../../../../contracts/recovery/actor-proof.ts';
import type { Acted } from '../../../../../contracts/recovery/messages.ts';
import { checkFourEyes } from '../../../../../workflows/engine/steering/gate.ts';

function login(actor: string, subject: string, issuer = 'entra:t', aliases: string[] = []): Acted {
  return { actor, account: { issuer, subject, aliases } };
}

function check(requester: Acted, approver: Acted): void {
  checkFourEyes(approver, { requestedBy: requester.actor, requesterAccount: requester.account ?? null });
}

const jo = login('jo@example.com', '1');
const bot = login('Alertmanager', 'alerts', 'service');

describe('four-eyes approval', () => {
  it.each<[string, Acted, Acted]>([
    ['two accounts of one provider', jo, login('kim@example.com', '2')],
    ['two static tokens or typed names', { actor: 'jo' }, { actor: 'kim' }],
    ['a service and a login', bot, jo],
    ['a service and a static token', bot, { actor: 'kim' }],
    ['a schedule and a login', { actor: 'schedule recovery-drill/prod' }, jo],
  ])('accepts %s', (_name, requester, approver) => expect(() => check(requester, approver)).not.toThrow());

  it.each<[string, Acted, Acted]>([
    ['after a rename', jo, login('jo.meyer@example.com', '1')],
    ['at a second Dex connector', jo, login('Jo@Example.com', '2')],
    ['with an unverified address', jo, login('jo (2)', '2', 'entra:t', ['jo@example.com'])],
    ['after posting an alert', { ...bot, actor: jo.actor }, jo],
  ])('refuses the same person %s', (_name, requester, approver) => {
    expect(() => check(requester, approver)).toThrow('another person');
  });

  it.each<[string, Acted, Acted]>([
    ['a login and a static token', jo, { actor: 'token:approver' }],
    ['a typed name and a login', { actor: 'jo@laptop' }, jo],
    ['two providers', jo, login('meyer', '2', 'https://dex.example.com')],
    ['a login and a service', jo, bot],
    ['a login that is named like a schedule', login('schedule x', '1'), { actor: 'kim' }],
    ['a login and a malformed account', jo, { actor: 'kim', account: { issuer: 'entra:t', subject: 1 } as never }],
  ])('cannot compare %s, and refuses', (_name, requester, approver) => {
    expect(() => check(requester, approver)).toThrow('cannot verify');
  });

  it('refuses any approver in a child recovery of an unverified requester', () => {
    expect(() => check({ actor: 'x', account: unverifiedAccount }, { actor: 'kim' })).toThrow(
      'requester of this recovery is unknown',
    );
  });

  it('compares names, including the previous ones, in a run of release 0.1.0', () => {
    const approver = login('jo@example.com', '1', 'entra:t', ['sub-of-jo']);
    expect(() => checkFourEyes(approver, { requestedBy: 'sub-of-kim' })).not.toThrow();
    expect(() => checkFourEyes(approver, { requestedBy: 'sub-of-jo' })).toThrow('another person');
  });
});

it('the signature covers every field of the account', () => {
  const act: Act = { verb: 'approve', workflowId: 'w', recoveryId: 'r', actor: 'jo' };
  const accounts = [{ actor: 'jo' }, jo, login('', '2'), login('', '1', 'other'), login('', '1', 'entra:t', ['a'])];
  expect(new Set(accounts.map(({ account }) => signedText({ ...act, account }, 'now'))).size).toBe(accounts.length);
});
