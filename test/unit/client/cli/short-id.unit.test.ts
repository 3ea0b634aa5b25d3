import { expect, it } from 'vitest';
import { findAwaitingApproval, withFullId } from '../../../../client/cli/short-id.ts';
import { ClientError } from '../../../../client/recoveries/client-error.ts';

const waitingFor = 'awaiting-approval';
const runs = [
  { workflowId: 'cluster-recovery/prod', running: true, waitingFor },
  {
    workflowId: 'volume-rebind/prod/shop/data-db-0',
    running: true,
    waitingFor,
    parentWorkflowId: 'cluster-recovery/prod',
  },
  { workflowId: 'volume-rebind/prod/test/data-db-0' },
  { workflowId: 'namespace-restore/prod/ledger' },
  { workflowId: 'namespace-restore/prod/ledger' },
];
const listerOf = (all) => ({ list: async ({ running }) => all.filter((run) => !running || run.running) });
const resolve = (given: string) =>
  withFullId(listerOf(runs), given, async (id) => {
    if (runs.some(({ workflowId }) => workflowId === id)) return id;
    throw new ClientError('unknown-recovery', `no recovery ${id}.`);
  });

it.each([
  ['data-db-0', 'volume-rebind/prod/shop/data-db-0'],
  ['test/data-db-0', 'volume-rebind/prod/test/data-db-0'],
  ['ledger', 'namespace-restore/prod/ledger'],
])('%s selects %s', async (given, expected) => {
  expect(await resolve(given)).toBe(expected);
});

it.each([
  ['prod', /2 recoveries match "prod".*\n {2}cluster-recovery\/prod\n/],
  ['data', 'no recovery data.'],
  ['namespace-restore/prod', 'no recovery namespace-restore/prod.'],
  ['data-db0', 'Did you mean data-db-0?'],
  ['namespace-restore/prod/legder', 'Did you mean namespace-restore/prod/ledger?'],
])('%s selects nothing', async (given, message) => {
  await expect(resolve(given)).rejects.toThrow(message);
});

it('finds the only plan that awaits approval, and counts a parent and its child once', async () => {
  expect(await findAwaitingApproval(listerOf(runs))).toBe('cluster-recovery/prod');
  const other = { workflowId: 'etcd-restore/dr', running: true, waitingFor };
  await expect(findAwaitingApproval(listerOf([...runs, other]))).rejects.toThrow('2 recoveries are awaiting');
  await expect(findAwaitingApproval(listerOf([]))).rejects.toThrow('no recovery is awaiting approval');
});
