import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { ActorSigner } from '../../../../../client/recoveries/actor-signer.ts';
import type { Approval } from '../../../../../contracts/recovery/messages.ts';
import { Journal, newJournal } from '../../../../../workflows/engine/journal.ts';
import { ActorAuthenticator } from '../../../../../workflows/engine/steering/authenticate-actor.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const signerOf = () =>
  new ActorSigner(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
const signer = signerOf();
const identity = { workflowId: 'volume-rebind/prod/shop/data', recoveryId: 'r-1' };
const approval: Approval = { actor: 'jo', decision: 'approve', planHash: 'h1', comment: 'go' };
const signed = (by = signer, change: Partial<Parameters<ActorSigner['proofOf']>[0]> = {}): Approval => ({
  ...approval,
  proof: by.proofOf({ verb: 'approve', ...identity, ...approval, ...change }),
});

function recovery(requireProof = false) {
  const journal = new Journal(
    newJournal(0),
    () => 0,
    () => {},
  );
  const settings = { ...runSettings, actorKeys: [signerOf().publicKey, signer.publicKey], requireProof };
  const acting = new ActorAuthenticator(identity, journal, () => settings);
  const take = (message: Approval) => {
    acting.by('approve', message, () => journal.note('Approved', message.actor));
    return journal.state.timeline.at(-1)?.actorProof;
  };
  return { acting, take };
}

describe('who approves', () => {
  it('is vouched for by the server that has authenticated them', () => {
    expect(recovery().take(signed())).toBe('server');
  });

  it.each<[string, Approval]>([
    ['sends no proof', approval],
    ['has a proof of no known server', signed(signerOf())],
    ['names somebody else', { ...signed(), actor: 'kim' }],
    ['means another plan', { ...signed(), planHash: 'h2' }],
    ['decides otherwise', { ...signed(), decision: 'reject' }],
    ['says something else', { ...signed(), comment: 'stop' }],
    ['has a proof for another recovery of the same target', signed(signer, { recoveryId: 'r-0' })],
    ['has a proof for another verb', signed(signer, { verb: 'decide' })],
    ['has no proof but a text', { ...approval, proof: 'x' }],
  ])('is claimed by whoever %s', (_what, message) => {
    expect(recovery().take(message)).toBe('claimed');
  });

  it('proves it once: what was read in the history is worth nothing', () => {
    const { take } = recovery();
    const message = signed();
    expect([take(message), take(message)]).toEqual(['server', 'claimed']);
  });

  it('must prove it where the inventory says so; whoever rejects a plan need not', () => {
    const { acting } = recovery(true);
    expect(() => acting.demandProof(approval)).toThrow('through `rekindle server`');
    acting.demandProof(signed());
    acting.demandProof({ ...approval, decision: 'reject' });
    recovery(false).acting.demandProof(approval);
  });
});

it('a pause that was signed for no recovery in particular counts for some minutes', () => {
  const journal = new Journal(
    newJournal(0),
    () => 0,
    () => {},
  );
  const acting = new ActorAuthenticator(identity, journal, () => ({ ...runSettings, actorKeys: [signer.publicKey] }));
  const proofs = [0, -10 * 60_000].map((ago) => {
    const act = { verb: 'pause', workflowId: identity.workflowId, recoveryId: null, actor: 'jo' } as const;
    const proof = signer.proofOf(act, Date.now() + ago);
    acting.by('pause', { actor: 'jo', proof }, () => journal.note('Paused', 'jo'));
    return journal.state.timeline.at(-1)?.actorProof;
  });
  expect(proofs).toEqual(['server', 'claimed']);
});
