import { Webhook } from 'standardwebhooks';
import { afterEach, beforeEach, expect, inject, it, vi } from 'vitest';
import { notificationsWorkflowId } from '../../../contracts/notifications/contract.ts';
import { approveUpdate, decideUpdate, progressQuery } from '../../../contracts/recovery/messages.ts';
import { PagerDutyService } from '../../worlds/integrations/pagerduty.ts';
import { Mailbox, Receiver } from '../../worlds/receivers.ts';
import { fail, type LadderHandle, progressUntil, withLadder } from '../engine/ladder-run.ts';
import { NotifiedLadder } from './notified-ladder.ts';

const address = inject('temporalAddress');
const routingKey = 'r'.repeat(32);
const signingSecret = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
let world: NotifiedLadder;
let receivers: Receiver[];

beforeEach(async () => {
  world = new NotifiedLadder();
  receivers = await Promise.all([1, 2, 3].map(() => new Receiver().start()));
});
afterEach(async () => {
  await Promise.all(receivers.map((receiver) => receiver.stop()));
  world.remove();
});

/** Ends once every notice of the recovery was taken or given up, with what never was. */
async function afterwards(handle: LadderHandle): Promise<unknown> {
  return handle.client.getHandle(notificationsWorkflowId(await handle.query(progressQuery))).result();
}

function readService(pager: Receiver): Pick<PagerDutyService, 'pages' | 'open'> {
  const { pages, open } = new PagerDutyService().enqueue(...pager.told);
  return { pages, open };
}

async function approve(handle: LadderHandle): Promise<void> {
  const { plan } = await progressUntil(handle, ({ standstill }) => standstill === 'awaiting-approval');
  const approval = { actor: 'jo@example.com', planHash: plan?.hash ?? '', decision: 'approve' } as const;
  await handle.executeUpdate(approveUpdate, { args: [approval] });
}

it('tells every channel once that a plan waits, that it was approved, and how it ended', async () => {
  const [chat, pager, tool] = receivers as [Receiver, Receiver, Receiver];
  const mailbox = await new Mailbox().start();
  world.tell({
    consoleUrl: 'https://rekindle.example.com',
    channels: [
      { kind: 'slack', name: 'chat', url: world.secret('chat', chat.url) },
      { kind: 'pagerduty', name: 'pager', url: pager.url, routingKey: world.secret('key', routingKey) },
      { kind: 'webhook', name: 'tool', url: tool.url, secret: world.secret('signing', signingSecret) },
      {
        kind: 'email',
        name: 'mail',
        server: mailbox.address,
        tls: 'none',
        from: 'rekindle@example.com',
        to: ['jo@example.com'],
      },
    ],
  });
  const { workflowId, recoveryId } = await withLadder(address, world, async (start) => {
    const started = await start({ approval: 'required', incident: 'INC-7' });
    await approve(started);
    expect(await started.result()).toMatchObject({ status: 'recovered' });
    expect(await afterwards(started)).toEqual({});
    return started.query(progressQuery);
  });
  await mailbox.stop();

  const page = `https://rekindle.example.com/recoveries/${encodeURIComponent(workflowId)}`;
  expect(chat.told.map(({ text }) => text)).toEqual([
    expect.stringMatching(
      /a plan needs approval\*\nWhat is broken: .+\nWhat will be done: climb\nData loss: 1 min, a minute\n/,
    ),
    expect.stringContaining('answered by jo@example.com'),
    expect.stringContaining(`Recovered*\nclimb\n<${page}|`),
  ]);
  expect(pager.told[0]).toMatchObject({ routing_key: routingKey, dedup_key: expect.stringContaining(recoveryId) });
  expect(readService(pager)).toMatchObject({ pages: ['approval'], open: [] });
  const checked = tool.taken.map(({ body, headers }) =>
    new Webhook(signingSecret).verify(body, headers as Record<string, string>),
  );
  expect(checked).toMatchObject([
    { type: 'recovery.approval', data: { recovery: { incident: 'INC-7' }, link: page } },
    { type: 'recovery.answered' },
    { type: 'recovery.ended', data: { result: 'recovered', urgent: false } },
  ]);
  expect(mailbox.letters.map(({ to, text }) => [to, /^Subject: (.*)$/m.exec(text)?.[1]?.startsWith('[act]')])).toEqual([
    [['jo@example.com'], true],
    [['jo@example.com'], false],
    [['jo@example.com'], false],
  ]);
});

it('receivers that are slow, down or failing delay nothing, lose nothing and get nothing twice; the report names them', async () => {
  const [slow, down, failing] = receivers as [Receiver, Receiver, Receiver];
  slow.answer = () => ({ status: 200, afterMs: 8_000 });
  failing.answer = (count) => ({ status: count <= 2 ? 500 : 200 });
  await down.stop();
  const secret = world.secret('signing', signingSecret);
  world.tell({
    channels: Object.entries({ slow, down, failing }).map(([name, { url }]) => ({
      kind: 'webhook',
      name,
      url,
      secret,
    })),
  });
  await withLadder(address, world, async (start) => {
    const handle = await start();
    expect(await handle.result()).toMatchObject({ status: 'recovered' });
    // It is over while the slow one still thinks.
    expect(slow.taken).toEqual([]);
    await down.start();
    expect(await afterwards(handle)).toEqual({});
  });
  expect([slow, down, failing].map(({ told }) => told.map(({ type }) => type))).toEqual(
    [1, 2, 3].map(() => ['recovery.ended']),
  );
  expect(new Set(failing.requests.map(({ headers }) => headers['webhook-id'])).size).toBe(1);
  expect(slow.requests).toHaveLength(1);
  const [report] = world.reports;
  expect(report?.markdown).toMatch(/some channels had not responded/);
});

it('a channel that is down is named in the report, with the reason and without its address', async () => {
  const [chat] = receivers as [Receiver];
  chat.answer = (count) => ({ status: count === 1 ? 503 : 200 });
  world.tell({ channels: [{ kind: 'slack', name: 'chat', url: world.secret('chat', `${chat.url}T0/secret-part`) }] });
  await withLadder(address, world, async (start) => {
    const handle = await start({ approval: 'required' });
    await approve(handle);
    await handle.result();
    await afterwards(handle);
  });
  const [report] = world.reports;
  expect(report?.markdown).toContain('chat is down (the receiver returned HTTP 503)');
  expect(JSON.stringify(report)).not.toContain('secret-part');
  expect(chat.told).toHaveLength(3);
});

it('calls one contact after another while a stopped step waits for a decision, and nobody after it', async () => {
  const [chat, pager] = receivers as [Receiver, Receiver];
  world.onClimb = (rung) => {
    if (rung === 'two' && world.calls.filter((call) => call === 'climb two').length <= 1)
      throw fail('forbidden', 'no grip');
  };
  const contact = { email: null, channels: null };
  world.tell(
    {
      channels: [
        { kind: 'slack', name: 'chat', on: ['operator'], url: world.secret('chat', chat.url) },
        { kind: 'pagerduty', name: 'boss', on: [], url: pager.url, routingKey: world.secret('key', routingKey) },
      ],
    },
    [
      { ...contact, afterSeconds: 1, contact: 'Jo: +1 555 0100' },
      { ...contact, afterSeconds: 2, contact: 'Kim: +1 555 0101', channels: ['boss'] },
      { ...contact, afterSeconds: 600, contact: 'nobody: +1 555 0102' },
    ],
  );
  await withLadder(address, world, async (start) => {
    const handle = await start();
    await expect.poll(() => pager.told.length).toBe(1);
    await handle.executeUpdate(decideUpdate, { args: [{ actor: 'kim', decision: 'retry', stepId: 'two' }] });
    await handle.result();
    await afterwards(handle);
  });
  expect(chat.told.map(({ text }) => text)).toEqual([
    expect.stringContaining('"Climb two" failed and needs a decision*\nforbidden: no grip'),
    expect.stringContaining('Call Jo: +1 555 0100'),
    expect.stringContaining('answered by kim'),
    expect.stringContaining('Recovered'),
  ]);
  expect(readService(pager)).toEqual({ pages: ['escalation'], open: [] });
});

it('PagerDuty pages for each question and for an end with problems, and only that end stays open', async () => {
  const [pager] = receivers as [Receiver];
  // The first resolve fails, and is retried.
  pager.answer = (count) => ({ status: count === 2 ? 429 : 202 });
  world.onClimb = (rung) => {
    if (rung === 'two') throw fail('forbidden', 'no grip');
  };
  world.onDescend = () => {
    throw fail('forbidden', 'no way down');
  };
  world.tell({
    channels: [{ kind: 'pagerduty', name: 'pager', url: pager.url, routingKey: world.secret('key', routingKey) }],
  });
  await withLadder(address, world, async (start) => {
    const handle = await start({ approval: 'required' });
    await approve(handle);
    const pages = ['approval'];
    for (const decision of ['retry', 'abort'] as const) {
      pages.push('operator');
      await expect.poll(() => readService(pager)).toEqual({ pages, open: ['operator'] });
      await handle.executeUpdate(decideUpdate, { args: [{ actor: 'kim', decision, stepId: 'two' }] });
    }
    expect(await handle.result()).toMatchObject({
      status: 'cancelled',
      left: [expect.any(String), expect.any(String)],
    });
    expect(await afterwards(handle)).toEqual({});
  });
  expect(readService(pager)).toEqual({ pages: ['approval', 'operator', 'operator', 'ended'], open: ['ended'] });
});

it('PagerDuty pages for each escalation, and the answer resolves all of them', async () => {
  const [pager] = receivers as [Receiver];
  world.tell(
    { channels: [{ kind: 'pagerduty', name: 'pager', url: pager.url, routingKey: world.secret('key', routingKey) }] },
    ['Jo', 'Kim'].map((contact) => ({ afterSeconds: 0, contact, email: null, channels: null })),
  );
  const pages = ['approval', 'escalation', 'escalation'];
  await withLadder(address, world, async (start) => {
    const handle = await start({ approval: 'required' });
    await expect.poll(() => readService(pager)).toEqual({ pages, open: pages });
    // The recovery does not end before the answer has resolved the alerts.
    world.onClimb = () => vi.waitUntil(() => readService(pager).open.length === 0, 60_000).then(() => {});
    await approve(handle);
    expect(await handle.result()).toMatchObject({ status: 'recovered' });
    await afterwards(handle);
  });
  expect(readService(pager)).toEqual({ pages, open: [] });
});

it('of a dry run, and where no channel is named, nobody is told anything', async () => {
  const [chat] = receivers as [Receiver];
  world.tell({ channels: [{ kind: 'slack', name: 'chat', url: world.secret('chat', chat.url) }] });
  await withLadder(address, world, async (start) => (await start({ dryRun: true })).result());
  expect(chat.requests).toEqual([]);
});
