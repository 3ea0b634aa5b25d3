import { expect, it, vi } from 'vitest';
import { MergedQueries } from '../../../../../activities/aws/ec2/merged-queries.ts';

const volumes = ['a/x', 'a/y', 'b/x', 'b/y'].map((path) => {
  const [namespace, name] = path.split('/');
  return { volumeId: path, tags: { namespace, name } };
});
const listIds = (found) => found.map(({ volumeId }) => volumeId);

it('concurrent queries share a call, and each gets only its own matches', async () => {
  const list = vi.fn(async (filters) =>
    volumes.filter(
      ({ tags }) => filters['tag:namespace'].includes(tags.namespace) && filters['tag:name'].includes(tags.name),
    ),
  );
  const queries = new MergedQueries(list);
  const wanted = ['a/y', 'a/x', 'b/y', 'c/x'].map((path) => path.split('/'));
  const answers = await Promise.all(
    wanted.map(([namespace, name]) => queries.read({ 'tag:namespace': [namespace], 'tag:name': [name] })),
  );
  expect(answers.map(listIds)).toEqual([['a/y'], ['a/x'], ['b/y'], []]);
  expect(list).toHaveBeenCalledTimes(2);
});

it('no call has more than 200 filter values', async () => {
  const list = vi.fn(async () => []);
  const queries = new MergedQueries(list);
  await Promise.all(
    Array.from({ length: 120 }, (_, index) =>
      queries.read({ 'volume-id': [1, 2, 3, 4].map((n) => `vol-${index}-${n}`) }),
    ),
  );
  expect(list.mock.calls.map(([filters]) => filters['volume-id'].length)).toEqual([4, 200, 200, 76]);
});

it('a filter that only EC2 can evaluate gets a call of its own', async () => {
  const list = vi.fn(async () => volumes);
  const queries = new MergedQueries(list);
  const answers = await Promise.all(['a', 'b', 'c'].map((status) => queries.read({ status: [status] })));
  expect(answers).toEqual([volumes, volumes, volumes]);
  expect(list).toHaveBeenCalledTimes(3);
});

it('so does a value with a wildcard', async () => {
  expect(await new MergedQueries(async () => volumes).read({ 'tag:name': ['*'] })).toEqual(volumes);
});
