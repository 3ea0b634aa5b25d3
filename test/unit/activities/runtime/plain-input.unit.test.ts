import { expect, it } from 'vitest';
import { plainInput } from '../../../../activities/runtime/checked-inputs.ts';

const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);

it.each([undefined, { labels: { constructor: 'x' } }, nested(50)])('any activity takes plain data: %j', (input) => {
  expect(plainInput.safeParse(input).success).toBe(true);
});

it.each<[string, unknown]>([
  ['a.__proto__', JSON.parse('{"a": {"__proto__": {"admin": true}}}')],
  ['', nested(200)],
])('no activity takes what is not: %s', (path, input) => {
  const [issue] = plainInput.safeParse(input).error?.issues ?? [];
  expect(issue?.path.join('.')).toBe(path);
});
