import { expect, it } from 'vitest';
import { resultLabel } from '../../../../contracts/recovery/result.ts';

const backup = { recoveryPoint: { seconds: 60, basis: 'the last archive', ifLostNow: true } } as const;
const restore = { recoveryPoint: { seconds: 60, basis: 'the archive' } };

it.each([
  ['volume-rebind', 'recovered', null, 'Recovered'],
  ['cluster-backup', 'recovered', null, 'Backed up'],
  ['etcd-backup', 'partial', null, 'Backup has problems'],
  ['consistency-check', 'recovered', null, 'Passed'],
  ['recovery-drill', 'partial', null, 'Failed'],
  ['recovery-drill', 'refused', null, 'Refused'],
  ['config-backup', 'recovered', backup, 'Backed up'],
  ['config-backup', 'recovered', restore, 'Recovered'],
  ['config-backup', 'recovered', null, 'Completed'],
  ['constructor', 'toString', null, 'toString'],
])('labels %s with the status %s', (scenario, status, plan, label) => {
  expect(resultLabel(scenario, status, plan)).toBe(label);
});
