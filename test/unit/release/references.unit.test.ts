import { expect, it } from 'vitest';
import { labelDefinitions } from '../../../contracts/labels.ts';
import { codes } from '../../../errors/codes.ts';
import { buildReferences } from '../../../release/references.ts';
import { readRepositoryFile, repositoryPaths } from '../architecture/source-file.ts';

const pages = buildReferences();

it.each(Object.keys(pages))('docs/reference/%s is current (npm run schema)', (name) => {
  expect(readRepositoryFile(`docs/reference/${name}`)).toBe(pages[name]);
});

it('lists every error code', () => {
  expect(Object.keys(codes).filter((code) => !pages['error-codes.md'].includes(`| \`${code}\` |`))).toEqual([]);
});

it('describes every configuration field, including nested ones', () => {
  const rows = pages['configuration.md'].split('\n').filter((line) => line.startsWith('| `'));
  expect(rows).toContainEqual(expect.stringContaining('| `clusters.NAME.criticalNamespaces` |'));
  expect(rows).toContainEqual(expect.stringContaining('| `temporal.apiKeyFile` |'));
  expect(rows.filter((row) => row.endsWith('|  |'))).toEqual([]);
});

it.each([
  ['clusters.NAME.region', 'required'],
  ['notifications.channels[].routingKey', '`pagerduty`: required'],
  ['notifications.channels[].routingKey.file', ''],
  [
    'notifications.channels[].url',
    '`slack`, `webhook`: required; `pagerduty`: `"https://events.pagerduty.com/v2/enqueue"`',
  ],
])('says for which kinds %s is required or has a default', (path, expected) => {
  const row = pages['configuration.md'].split('\n').find((line) => line.startsWith(`| \`${path}\` |`));
  expect(row?.split(' | ')[2]).toBe(expected);
});

it('lists every label, annotation and tag in the source', () => {
  const fieldsOfPayloads = ['answers', 'follows-timeout', 'heartbeat-timeout-ms', 'run', 'unauthenticated'];
  const used = repositoryPaths()
    .filter(
      (path) =>
        /^(activities|client|contracts|server|worker|workflows)\/.*\.ts$/.test(path) && path !== 'contracts/labels.ts',
    )
    .flatMap((path) => readRepositoryFile(path).match(/(?<=')rekindle\.io\/[a-z-]+\/?(?=')/g) ?? []);
  const listed = [...Object.keys(labelDefinitions), ...fieldsOfPayloads.map((name) => `rekindle.io/${name}`)];
  expect(listed.sort()).toEqual([...new Set(used)].sort());
});
