import { expect, it, vi } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { MergedGets } from '../../../../../activities/kubernetes/client/merged-gets.ts';

const names = Array.from({ length: 12 }, (_, index) => `app-${index}`);

async function readAll(kind, wanted, listed) {
  const [get, list] = [vi.fn(async (_kind, { name }) => ({ metadata: { name } })), vi.fn(listed)];
  const gets = new MergedGets(get, list);
  const found = await Promise.all(wanted.map((name) => gets.read(kind, { namespace: 'shop', name })));
  expect(found.map(({ metadata }) => metadata.name)).toEqual(wanted);
  return { gets: get.mock.calls.length, lists: list.mock.calls.length };
}

const listAllButOne = async () => names.slice(1).map((name) => ({ metadata: { name } }));

it.each([
  ['many GETs share a LIST, and an unlisted object gets its GET', kinds.deployment, names, listAllButOne, 1, 1],
  ['a few GETs need no LIST', kinds.deployment, names.slice(0, 3), listAllButOne, 3, 0],
  ['a failed LIST leaves the GETs', kinds.deployment, names, () => Promise.reject(new Error('forbidden')), 12, 1],
  ['other kinds are never listed', kinds.pod, names, listAllButOne, 12, 0],
])('%s', async (_title, kind, wanted, listed, gets, lists) => {
  expect(await readAll(kind, wanted, listed)).toEqual({ gets, lists });
});
