import { expect, it } from 'vitest';
import type { CheckAnswer, FindBaselineInput, LocatedCheck } from '../../../../../activities/databases/contract.ts';
import {
  checkRecovered,
  runConfiguredChecks,
} from '../../../../../workflows/shared/database-checks/check-recovered.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';

const check = (name: string, namespace: string, claims: readonly string[], declared = false): LocatedCheck => ({
  ...{ name, declared, kind: 'postgresql', namespace, pod: 'db-0', container: 'db', port: null, claims },
  ...{ because: null, tolerancePercent: 0 },
});
const answer: CheckAnswer = {
  server: 'PostgreSQL 16',
  findings: [{ question: 'tables', outcome: 'proved', detail: 'all read', decides: true }],
  figures: { 'rows shop.orders': 900 },
};

/** Answers for one database with 900 rows, of which there were 1000; `asked` has what was asked of whom. */
async function asking<T>(located: readonly LocatedCheck[], run: () => Promise<T>) {
  const asked: { baselines: FindBaselineInput[]; checks: string[] } = { baselines: [], checks: [] };
  const result = await withActivities(
    {
      async answer(name, [input]) {
        if (name === 'locateChecks') return { checks: located, unchecked: [] };
        if (name === 'runCheck') {
          asked.checks.push((input as { check: LocatedCheck }).check.name);
          return answer;
        }
        const wanted = input as FindBaselineInput;
        asked.baselines.push(wanted);
        const checks = wanted.checks.map((one) => ({ ...one, figures: { 'rows shop.orders': 1_000 } }));
        return { baseline: { uri: 's3://b/k', recordedAt: '2026-01-01T00:00:00Z', checks }, skipped: [] };
      },
    },
    run,
  );
  return { result, asked };
}

it('data that was restored elsewhere is measured by what was counted in the cluster that it came from', async () => {
  const { result, asked } = await asking([check('orders', 'copy', ['data-db-0'])], () =>
    checkRecovered(
      {
        ...{
          cluster: 'dr',
          recoveryId: 'r',
          claims: ['copy/data-db-0'],
          limitSeconds: 5,
          dataFrom: '2026-01-02T00:00:00Z',
        },
        baselines: { cluster: 'prod', region: 'r', bucket: 'of-prod', namespaceMapping: { shop: 'copy' } },
      },
      {},
    ),
  );
  expect(asked.baselines).toEqual([
    {
      ...{ cluster: 'prod', region: 'r', bucket: 'of-prod', before: '2026-01-02T00:00:00Z' },
      checks: [{ namespace: 'shop', name: 'orders' }],
      withTests: true,
    },
  ]);
  expect(result).toMatchObject({
    outcome: 'disproved',
    detail: expect.stringContaining('shop.orders has 900 of 1000'),
  });
});

it('the whole leaves out what its parts have checked, and runs every other check of the inventory', async () => {
  const located = [
    check('back', 'shop', ['lost'], true),
    check('restored', 'web', ['any'], true),
    check('page', 'web', [], true),
    check('untouched', 'bank', ['ledger'], true),
    check('recognised', 'bank', ['other']),
  ];
  const data = {
    cluster: 'prod',
    recoveryId: 'r',
    namespaces: ['shop', 'web', 'bank'],
    baselines: { region: 'r', bucket: 'b' },
  };
  const checked = { claims: ['shop/lost'], namespaces: ['web'] };
  const { asked } = await asking(located, () => runConfiguredChecks({ ...data, checked }));
  expect(asked.checks).toEqual(['page', 'untouched']);
  const nothing = await asking(located.slice(0, 2), () => runConfiguredChecks({ ...data, checked }));
  expect([nothing.result.outcome, nothing.asked.checks]).toEqual(['proved', []]);
});

it('advises the full scan that the inventory has turned off, and passes on a retry', async () => {
  const inputs = [];
  const activities = {
    locateChecks: () => ({ checks: [check('orders', 'shop', ['data'])], unchecked: [] }),
    runCheck: (input) => inputs.push(input) && { ...answer, coverage: 'sampled 1' },
  };
  const data = { cluster: 'prod', recoveryId: 'r', claims: ['shop/data'], dataFrom: 'unknown', retry: 1 };
  const result = await withActivities({ answer: async (name, [input]) => activities[name](input) }, () =>
    checkRecovered(data, { fullScanAfterRecovery: false }),
  );
  expect(inputs).toMatchObject([{ depth: 'bounded', retry: 1 }]);
  expect(result).toMatchObject({
    outcome: 'proved',
    notes: [expect.stringMatching(/sampled 1.*rekindle start consistency-check/)],
    nextActions: [{ input: { cluster: 'prod', namespace: 'shop', pvc: 'data', afterRestore: true } }],
  });
});
