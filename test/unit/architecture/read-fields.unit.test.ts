import { expect, it } from 'vitest';
import { z } from 'zod';
import { inventorySchema } from '../../../config/schema.ts';
import { scenarios } from '../../../workflows/scenarios/index.ts';
import { repositorySources } from './source-file.ts';

/** Modules that say what a field may hold, and do nothing with it. */
const onlyDescribes = /^config\/schema(\/|\.ts$)|\/input-schema\.ts$/;
const product = /^(activities|client|config|contracts|server|temporal|worker|workflows)\//;

const read = new Set(
  repositorySources()
    .filter(({ path }) => product.test(path) && !onlyDescribes.test(path))
    .flatMap(({ fields }) => [...fields]),
);

/** Names of all fields of a schema, at any depth. */
function fieldsOf(schema: unknown): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const { properties = {}, ...rest } = schema as { readonly properties?: object };
  return [...Object.keys(properties), ...[...Object.values(properties), ...Object.values(rest)].flatMap(fieldsOf)];
}

it.each([
  ['the inventory', inventorySchema] as const,
  ...scenarios.map(({ slug, schema }) => [`the input of ${slug}`, schema] as const),
])('%s has no field that nothing reads', (_what, schema) => {
  const fields = [...new Set(fieldsOf(z.toJSONSchema(schema, { io: 'input' })))];
  expect(fields.length).toBeGreaterThan(5);
  expect(fields.filter((field) => !read.has(field))).toEqual([]);
});

it('a field that nothing reads would be found', () => {
  expect(read.has('aFieldThatNothingReads')).toBe(false);
  expect(fieldsOf({ items: { properties: { inner: { properties: { deep: {} } } } } })).toEqual(['inner', 'deep']);
});
