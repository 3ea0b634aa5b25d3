import { expect, it } from 'vitest';
import { z } from 'zod';
import { noInput, withCheckedInputs } from '../../../../activities/runtime/checked-inputs.ts';

const system = { greet: async ({ name }: { name: string }) => `hello ${name}`, rest: async () => 'well' };
const schemas = { greet: z.strictObject({ name: z.string() }), rest: noInput };

it('an activity runs on what its schema lets through', async () => {
  const checked = withCheckedInputs(system, schemas);
  expect(await checked.greet({ name: 'you' })).toBe('hello you');
  expect(await checked.rest()).toBe('well');
  await expect(checked.greet({ name: 1 } as never)).rejects.toMatchObject({ code: 'invalid-input' });
  await expect((checked.rest as (...all: unknown[]) => Promise<string>)(undefined, 2)).rejects.toThrow(
    'takes one input',
  );
});

it('an activity without a schema cannot be registered, nor a schema without an activity', () => {
  const { rest: _rest, ...less } = schemas;
  expect(() => withCheckedInputs<object>(system, less)).toThrow('rest has no schema');
  expect(() => withCheckedInputs<object>({ greet: system.greet }, schemas)).toThrow('schema for rest');
});
