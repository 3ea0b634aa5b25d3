import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createNotificationActivities } from '../../../../activities/notifications/activities.ts';
import { type Email, type HttpRequest, MailRefused, type Outbox } from '../../../../activities/notifications/port.ts';
import { parseInventory } from '../../../../config/load.ts';
import type { Notice } from '../../../../contracts/notifications/contract.ts';
import { TestPace } from '../../../adapters/test-pace.ts';
import { PagerDutyService } from '../../../worlds/integrations/pagerduty.ts';

const folder = mkdtempSync(join(tmpdir(), 'rekindle-channels-'));
const chat = join(folder, 'chat');
writeFileSync(chat, 'https://hooks.example.com/T0/secret\n', { mode: 0o600 });
afterAll(() => rmSync(folder, { recursive: true }));

const { notifications } = parseInventory(
  `
version: 1
notifications:
  consoleUrl: https://rekindle.example.com/
  channels:
    - {kind: slack, name: chat, url: {file: ${chat}}}
    - {kind: slack, name: nowhere, url: {file: ${folder}/missing}}
    - {kind: pagerduty, name: pager, routingKey: {file: ${chat}}}
    - {kind: email, name: mail, server: 'mail.example.com:587', from: rekindle@example.com, to: [jo@example.com]}
    - {kind: email, name: contacts, server: 'mail.example.com:587', from: rekindle@example.com}
clusters: {prod: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}}
`,
  'rekindle.yaml',
);

const notice: Notice = {
  id: 'n-1',
  kind: 'approval',
  at: '2026-12-24T03:00:00.000Z',
  recovery: {
    workflowId: 'volume-rebind/prod/shop/data',
    recoveryId: '01234567-89ab-7cde-8f01-23456789abcd',
    scenario: 'volume-rebind',
    cluster: 'prod',
    target: 'claim shop/data',
    incident: null,
  },
  title: 'a plan waits',
  lines: ['bind <!channel> & <https://evil.example|here>'],
  urgent: true,
  result: null,
};

function sending(answer: { status?: number; mail?: Error; http?: Error } = {}) {
  const posts: HttpRequest[] = [];
  const letters: Email[] = [];
  const outbox: Outbox = {
    async post(request) {
      posts.push(request);
      if (answer.http !== undefined) throw answer.http;
      return answer.status ?? 200;
    },
    async mail(_server, letter) {
      letters.push(letter);
      if (answer.mail !== undefined) throw answer.mail;
    },
  };
  const { sendNotification } = createNotificationActivities({ notifications, outbox, pace: new TestPace() });
  const send = (channel: string, change: Partial<Notice> = {}, emails: readonly string[] = []) =>
    sendNotification({ channel, emails, notice: { ...notice, ...change } });
  return { send, posts, letters };
}

describe('a chat', () => {
  it('gets text in which nobody else can call a channel or disguise a link, and the page of the recovery', async () => {
    const { send, posts } = sending();
    await send('chat');
    expect(posts[0]?.url).toBe('https://hooks.example.com/T0/secret');
    expect(JSON.parse(posts[0]?.body ?? '').text).toBe(
      ':rotating_light: *a plan waits*\nbind &lt;!channel&gt; &amp; &lt;https://evil.example|here&gt;\n' +
        '<https://rekindle.example.com/recoveries/volume-rebind%2Fprod%2Fshop%2Fdata|Open the recovery>',
    );
  });
});

describe('PagerDuty', () => {
  const legacyAlert = {
    routing_key: 'https://hooks.example.com/T0/secret',
    dedup_key: `rekindle/${notice.recovery.recoveryId}`,
    event_action: 'trigger',
    payload: { summary: 'a plan waits', source: 'prod', severity: 'error', class: 'legacy' },
  };

  it.each<[Partial<Notice>, string[], string[]]>([
    [{ kind: 'escalation' }, ['escalation'], ['legacy', 'escalation']],
    [{ kind: 'operator' }, ['operator'], ['legacy', 'operator']],
    [{ kind: 'answered', urgent: false }, [], []],
    [{ kind: 'ended', urgent: false, result: 'recovered' }, [], []],
    [{ kind: 'ended', urgent: true, result: 'partial' }, ['ended'], ['ended']],
    [{ kind: 'drill' }, ['drill'], ['legacy', 'drill']],
    [{ kind: 'ready', urgent: false }, [], []],
  ])(
    'with an acknowledged alert of release 0.1.0, %o sent twice pages %j and leaves %j open',
    async (change, pages, open) => {
      const { send, posts } = sending();
      await send('pager', change);
      await send('pager', change);
      const service = new PagerDutyService()
        .enqueue(legacyAlert, { ...legacyAlert, event_action: 'acknowledge' })
        .enqueue(...posts.map(({ body }) => JSON.parse(body)));
      expect([service.pages.slice(1), service.open]).toEqual([pages, open]);
    },
  );

  it.each([
    ['approval', 'error'],
    ['escalation', 'critical'],
    ['drill', 'warning'],
  ] as const)('gets %s with the severity %s', async (kind, severity) => {
    const { send, posts } = sending();
    await send('pager', { kind });
    expect(posts.map(({ body }) => JSON.parse(body))).toMatchObject([{ payload: { severity } }]);
  });
});

describe('mail', () => {
  it('goes to the addresses of the channel and to whoever is called', async () => {
    const { send, letters } = sending();
    await send('mail', {}, ['kim@example.com', 'jo@example.com']);
    expect(letters[0]).toMatchObject({ to: ['kim@example.com', 'jo@example.com'], messageId: 'n-1@example.com' });
  });

  it('without anybody to write to is no success', async () => {
    await expect(sending().send('contacts')).rejects.toMatchObject({ code: 'notification-refused' });
  });
});

describe('a notice that was not taken', () => {
  it.each([
    [500, 'unavailable'],
    [429, 'unavailable'],
    // A redirect is followed nowhere.
    [302, 'unavailable'],
    // The secret may be renewed.
    [403, 'unavailable'],
    [400, 'notification-refused'],
  ])('with the status %i is %s', async (status, code) => {
    await expect(sending({ status }).send('chat')).rejects.toMatchObject({ code });
  });

  it('is repeated where the server of mail did not answer, and not where it refused', async () => {
    await expect(sending({ mail: new Error('no answer') }).send('mail')).rejects.toMatchObject({ code: 'unavailable' });
    const refused = sending({ mail: new MailRefused('it answered 550') }).send('mail');
    await expect(refused).rejects.toMatchObject({ code: 'notification-refused' });
  });

  it('for want of its secret is sent once that is there', async () => {
    await expect(sending().send('nowhere')).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('by a channel that this worker does not know says so', async () => {
    await expect(sending().send('other')).rejects.toMatchObject({ code: 'notification-refused' });
  });
});
