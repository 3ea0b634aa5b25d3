import { expect, it } from 'vitest';
import { operatorsSchema } from '../../../config/schema/operators.ts';
import { listOperators } from '../../../contracts/operators/match.ts';

const row = {
  ...{ name: 'Example', apiVersion: 'example.com/v1', kind: 'Database', plural: 'databases' },
  pause: { field: ['spec', 'paused'], value: true },
};

it.each([
  [{ pause: undefined }, '0.pause: `pause` to automate the operator, or a `procedure`'],
  [{ apiVersion: 'apps/v1' }, '0.apiVersion: the group and version of a custom resource'],
  [{ plural: '../secrets' }, '0.plural: a lower-case resource name'],
  [{ pause: { field: ['status', 'paused'], value: true } }, '0.pause.field: a path such as [spec, paused]'],
  [{ pause: { field: ['spec', '__proto__'], value: true } }, '0.pause.field.1: the name of a field'],
  [{ pause: { field: ['metadata', 'labels', 'paused'], value: true } }, '0.pause.value: a string for an annotation'],
  [{ rebuildsMembers: true, nameLabel: 'example.com/db' }, '0.healthyCondition: `healthyCondition` with'],
])('a row with %j is rejected', (change, expected) => {
  const { issues } = operatorsSchema.safeParse([{ ...row, ...change }]).error;
  expect(issues.map(({ path, message }) => `${path.join('.')}: ${message}`)).toEqual([
    expect.stringContaining(expected),
  ]);
});

it('two rows for one kind are rejected, whatever their versions', () => {
  const { error } = operatorsSchema.safeParse([row, { ...row, apiVersion: 'example.com/v2' }]);
  expect(error.issues).toMatchObject([{ path: [1, 'kind'] }]);
});

it('a row replaces the built-in one, but cannot let a copy use the archive', () => {
  const zalando = { ...row, apiVersion: 'acid.zalan.do/v1', kind: 'postgresql', writesArchive: false };
  const rows = listOperators(operatorsSchema.parse([zalando])).filter(({ kind }) => kind === 'postgresql');
  expect(rows).toMatchObject([{ name: 'Example', writesArchive: true }]);
});
