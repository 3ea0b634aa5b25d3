import { expect, it } from 'vitest';
import { findOffsiteAccess } from '../../../config/offsite-access.ts';
import type { Inventory } from '../../../config/schema.ts';

const role = (account: string | null) => (account === null ? {} : { roleArn: `arn:aws:iam::${account}:role/r` });

it.each([
  ['another region and account', ['west', '2'], ['west', '2'], true],
  ['another region of the same account', ['west', null], ['west', '1'], true],
  ['another account in the same region', ['east', '2'], ['east', '2'], true],
  ['another region, whose account the inventory does not name', ['west', '2'], ['west', null], true],
  ['the source’s own region and account', ['east', '1'], ['east', '1'], false],
  ['a region without copies', ['west', '2'], ['north', '2'], undefined],
  ['an account without copies', ['west', '2'], ['west', '3'], undefined],
] as const)('whether the copies are the default for a target in %s', (_name, copy, target, expected) => {
  const policies = { backups: { nightly: { copies: [{ region: copy[0], ...role(copy[1]) }] } } };
  const clusters = { prod: { region: 'east', ...role('1'), policies }, dr: { region: target[0], ...role(target[1]) } };
  expect(findOffsiteAccess({ clusters } as unknown as Inventory, 'prod', 'dr')?.isDefault).toBe(expected);
});
