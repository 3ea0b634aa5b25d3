import { TypedSearchAttributes } from '@temporalio/common';
import { expect, it } from 'vitest';
import { toListedRecovery } from '../../../../client/recoveries/listed-recovery.ts';
import { restoreTarget } from '../../../../contracts/recovery/earlier-releases.ts';
import { memoLimits, recoveryAttributes } from '../../../../contracts/recovery/search-attributes.ts';

const listedWith = (memo: Record<string, unknown>) =>
  toListedRecovery({
    ...{ workflowId: 'w', runId: 'r', startTime: new Date(0), status: { name: 'COMPLETED' }, memo },
    typedSearchAttributes: new TypedSearchAttributes([{ key: recoveryAttributes.target, value: 'its beginning…' }]),
  });

it('the longest target that a restore can have is listed whole', () => {
  const namespaces = Array.from({ length: 1_000 }, () => 'n'.repeat(63));
  const target = restoreTarget({ namespaces, selector: 'a=b' }, 'b'.repeat(253));
  expect(listedWith({ target }).target).toBe(target);
});

it.each([7, 'x'.repeat(memoLimits.target + 1)])(
  'a target that no recovery writes gives way to the attribute: %#',
  (target) => {
    expect(listedWith({ target }).target).toBe('its beginning…');
  },
);

it('of the keys of a memo only as many and as long ones are listed as a recovery writes', () => {
  expect(listedWith({ restoredFrom: ['a', 7, 'x'.repeat(memoLimits.key + 1)] }).restoredFrom).toEqual(['a']);
  expect(listedWith({ restoredFrom: Array(50_000).fill('a') }).restoredFrom).toHaveLength(memoLimits.points);
});
