import { Webhook } from 'standardwebhooks';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { outbox } from '../../../../activities/notifications/client.ts';
import { signNotice } from '../../../../activities/notifications/messages.ts';
import type { Notice } from '../../../../contracts/notifications/contract.ts';
import { Mailbox, Receiver } from '../../../worlds/receivers.ts';

const { signal } = new AbortController();
let receiver: Receiver;
let mailbox: Mailbox;

beforeAll(async () => {
  [receiver, mailbox] = await Promise.all([new Receiver().start(), new Mailbox().start()]);
});
afterAll(() => Promise.all([receiver.stop(), mailbox.stop()]));

describe('what leaves the worker', () => {
  it('is a webhook that receivers can check with the library of its standard', async () => {
    const secret = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
    const notice = { id: 'n-1', kind: 'approval', at: '2026-12-24T03:00:00.000Z', title: 'a plan waits' } as Notice;
    const signed = signNotice(secret, notice, { title: '', lines: [], link: null }, Date.now());
    expect(await outbox.post({ url: receiver.url, ...signed }, signal)).toBe(200);
    const [{ body = '', headers = {} } = {}] = receiver.taken;
    expect(new Webhook(secret).verify(body, headers as Record<string, string>)).toMatchObject({
      type: 'recovery.approval',
    });
    expect(() => new Webhook(secret).verify(`${body} `, headers as Record<string, string>)).toThrow();
  });

  it('is a letter that a mail server takes', async () => {
    const server = {
      host: '127.0.0.1',
      port: Number(mailbox.address.split(':')[1]),
      tls: 'none',
      login: null,
    } as const;
    const letter = {
      from: 'rekindle@example.com',
      to: ['jo@example.com'],
      subject: 'a plan waits',
      text: 'look',
      messageId: 'n-1@x',
      thread: 'r@x',
    };
    await outbox.mail(server, letter, signal);
    expect(mailbox.letters).toMatchObject([
      { to: ['jo@example.com'], text: expect.stringMatching(/Message-ID: <n-1@x>/i) },
    ]);
    await expect(outbox.mail({ ...server, tls: 'starttls' }, letter, signal)).rejects.toThrow('returned 500');
  });

  it('says why a receiver took nothing, and never where it is', async () => {
    const address = receiver.url;
    receiver.answer = () => ({ status: 302 });
    expect(await outbox.post({ url: address, headers: {}, body: '{}' }, signal)).toBe(302);
    await receiver.stop();
    const refused = outbox.post({ url: `${address}secret`, headers: {}, body: '{}' }, signal);
    await expect(refused).rejects.toThrow(/^no response \(ECONNREFUSED\)$/);
    await expect(
      outbox.post({ url: address.replace('//', '//user:password@'), headers: {}, body: '' }, signal),
    ).rejects.toThrow('not allowed');
  });
});
