import { expect, it } from 'vitest';
import { warnOfOpenRuns } from '../../../../workflows/engine/open-runs.ts';

const own = {
  workflowId: 'namespace-restore/prod/shop',
  scopes: ['namespace/shop'],
  childIds: ['node-replacement/prod'],
};
const run = (workflowId, awaitsApproval, scopes = ['namespace/shop']) => ({
  ...{ workflowId, awaitsApproval, scopes },
  summary: 'Its plan',
});

it.each([
  [run('volume-rebind/prod/shop/data', true), /Its plan.*rekindle approve volume-rebind\/prod\/shop\/data/],
  [run('volume-rebind/prod/shop/data', false), /refused while it runs.*rekindle watch/],
  [run('node-replacement/prod', true, ['nodes']), /takes over its work/],
  [run('cleanup/prod', false, ['']), /gives way/],
])('the plan names %j', (other, warning) => {
  expect(warnOfOpenRuns([other], own)).toEqual([expect.stringMatching(warning)]);
});

it('the plan omits backups, and runs on other targets', () => {
  const others = [run('cluster-backup/prod', false), run('namespace-restore/prod/shop2', true, ['namespace/shop2'])];
  expect(warnOfOpenRuns(others, own)).toEqual([]);
});

it('the plan counts the runs that it has no room for', () => {
  const others = Array.from({ length: 8 }, (_, index) => run(`volume-rebind/prod/shop/data-${index}`, true));
  expect(warnOfOpenRuns(others, own).slice(5)).toEqual([expect.stringContaining('3 further open runs')]);
});
