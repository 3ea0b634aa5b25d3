import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { createInventoryActivities } from '../../../activities/admission/activities.ts';
import { parseInventory } from '../../../config/load.ts';
import { readSecret } from '../../../config/secret-source.ts';
import { isAllowedUrl } from '../../../lib/outgoing-address.ts';

const inventoryWith = (channels: string, contacts = '') =>
  parseInventory(
    `{version: 1, notifications: {channels: [${channels}]}, contacts: [${contacts}],
      clusters: {prod: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}}}`,
    'rekindle.yaml',
  );
const chat = '{kind: slack, name: chat, url: {environment: CHAT}}';

describe('the channels of the inventory', () => {
  it.each([
    ['a secret in the text', '{kind: slack, name: chat, url: "https://hooks.example.com/x"}', /url/],
    [
      'two places of a secret',
      '{kind: slack, name: chat, url: {file: a, environment: B}}',
      /either file or environment/,
    ],
    ['a name twice', `${chat}, ${chat}`, /unique channel name/],
    ['plain HTTP', '{kind: webhook, name: x, url: "http://example.com", secret: {file: a}}', /https URL/],
    [
      'a password on an open line',
      "{kind: email, name: x, server: 'mail.example.com:25', tls: none, from: a@b.cd}",
      /starttls/,
    ],
  ])('refuse %s', (_what, channels, message) => {
    expect(() => inventoryWith(channels)).toThrow(message);
  });

  it('refuse a contact whose channel does not exist', () => {
    const contact = "{name: Jo, phone: '1', notify: [pager]}";
    expect(() => inventoryWith(chat, contact)).toThrow(/contacts\[0\]\.notify\[0\].*chat/s);
  });

  it('go into the history by name alone, with whom to call after how long', async () => {
    const inventory = inventoryWith(
      chat,
      "{name: Kim, phone: '2', escalateAfterMinutes: 30}, {name: Jo, email: jo@example.com, escalateAfterMinutes: 10, notify: [chat]}, {name: Al, phone: '3'}",
    );
    const { admitRecovery } = createInventoryActivities({
      inventory,
      inputSchemas: { 'etcd-backup': z.looseObject({}) },
    });
    const { settings } = await admitRecovery({ slug: 'etcd-backup', input: { cluster: 'prod' } });
    expect(settings.notifications).toEqual({
      channels: [{ name: 'chat', on: ['approval', 'operator', 'ended', 'readiness', 'drill'] }],
      escalation: [
        { afterSeconds: 600, contact: 'Jo: jo@example.com', email: 'jo@example.com', channels: ['chat'] },
        { afterSeconds: 1800, contact: 'Kim: 2', email: null, channels: null },
      ],
    });
  });
});

it('a secret of the environment is read by its name, and one that is missing is named', () => {
  expect(readSecret({ environment: 'CHAT' }, { CHAT: ' https://x \n' })).toBe('https://x');
  expect(() => readSecret({ environment: 'CHAT' }, {})).toThrow('CHAT: is empty');
});

describe('an address that is called', () => {
  it.each(['https://hooks.example.com/x', 'http://127.0.0.1:8080/', 'http://localhost/', 'http://[::1]:1/'])(
    'may be %s',
    (url) => expect(isAllowedUrl(url)).toBe(true),
  );
  it.each([
    'http://hooks.example.com/x',
    'https://jo:secret@hooks.example.com/',
    'https://169.254.169.254/latest',
    'https://2852039166/',
    'https://[::ffff:169.254.169.254]/',
    'https://[fe80::1]/',
    'https://metadata.google.internal./',
    'file:///etc/passwd',
    'hooks.example.com',
  ])('is never %s', (url) => expect(isAllowedUrl(url)).toBe(false));
});
