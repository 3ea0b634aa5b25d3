import { expect, it } from 'vitest';
import type { LocatedCheck } from '../../../../../activities/databases/contract.ts';
import type { Admitted } from '../../../../../contracts/recovery/input.ts';
import type { ConsistencyCheckInput } from '../../../../../workflows/scenarios/consistency-check/contract.ts';
import { decide, placeOf } from '../../../../../workflows/scenarios/consistency-check/decide.ts';
import { verify } from '../../../../../workflows/scenarios/consistency-check/verify.ts';

const check: LocatedCheck = {
  ...{ name: 'orders', declared: true, kind: 'postgresql', namespace: 'shop', pod: 'db-0', container: 'db' },
  ...{ port: null, claims: ['data-db-0'], because: null, tolerancePercent: 0 },
};
const admitted = (input: Partial<ConsistencyCheckInput> = {}): Admitted<ConsistencyCheckInput> => ({
  input: { cluster: 'prod', dryRun: false, approval: 'automatic', ...input },
  settings: {
    ...{ approvalTimeoutSeconds: 60, region: 'us-east-1', artefactBucket: 'artefacts', contacts: [] },
    targets: { recoveryTimeSeconds: null, recoveryPointSeconds: null },
  },
});
const located = (...checks: readonly LocatedCheck[]) => ({ located: { checks, unchecked: [] }, found: null });

it('a cluster with nothing to ask is refused, not called healthy', () => {
  expect(decide(admitted(), located())).toMatchObject({ kind: 'refuse', code: 'nothing-to-check' });
});

it('a check without a place is planned all the same: its result is part of the answer', () => {
  const verdict = decide(admitted(), located({ ...check, pod: null, because: 'no pod of shop matches app=db' }));
  expect(verdict).toMatchObject({
    kind: 'proceed',
    draft: { preconditions: [{ met: false, blocking: false, detail: 'no pod of shop matches app=db' }] },
  });
});

it('a comparison without a baseline says so in the plan, and proves nothing', () => {
  const facts = { ...located(check), found: { baseline: null, skipped: [] } };
  expect(decide(admitted({ baseline: 'compare' }), facts)).toMatchObject({
    work: { measure: 'none-found', record: false },
  });
  expect(decide(admitted({ baseline: 'record' }), located(check))).toMatchObject({
    work: { measure: null, record: true },
  });
});

it('the plan names what is not checked, what was passed over, and the baseline', () => {
  const recorded = { recordedAt: '2026-01-01T00:00:00Z', uri: 's3://a/b', checks: [] };
  const unchecked = [{ claim: 'shop/uploads', why: 'no pod mounts it' }];
  const facts = {
    located: { checks: [check], unchecked },
    found: { baseline: recorded, skipped: ['c.json: no JSON'] },
  };
  const verdict = decide(admitted({ baseline: 'compare', namespace: 'shop' }), facts);
  expect(verdict).toMatchObject({
    work: {
      ...{ cluster: 'prod', namespace: 'shop', region: 'us-east-1', artefactBucket: 'artefacts' },
      ...{ checks: [check], unchecked, measure: recorded },
    },
    draft: {
      preconditions: [
        { name: 'check orders has a pod to run in', met: true, blocking: false },
        { met: true, blocking: false, detail: 'recorded at 2026-01-01 00:00:00 UTC: s3://a/b' },
      ],
      warnings: ['PVC shop/uploads is not checked: no pod mounts it', 'a baseline was skipped: c.json: no JSON'],
    },
  });
  const none = decide(admitted({ baseline: 'compare' }), { ...located(check), found: { baseline: null, skipped: [] } });
  expect(none).toMatchObject({ draft: { preconditions: [{}, { met: false, blocking: false }], warnings: [] } });
  expect(decide(admitted(), located(check))).toMatchObject({
    work: { namespace: null },
    draft: { preconditions: [{}] },
  });
});

it.each([
  [check, 'pod shop/db-0 (container db)'],
  [{ ...check, container: null, port: 8080 }, 'pod shop/db-0 port 8080'],
  [{ ...check, container: null }, 'pod shop/db-0'],
  [{ ...check, pod: null, because: 'none is ready' }, 'namespace shop: none is ready'],
])('the plan names the place: %#', (given, place) => {
  expect(placeOf(given)).toBe(place);
});

it('neither a check without an answer nor a claim without a check is proved', async () => {
  const unchecked = [{ claim: 'shop/uploads', why: 'no pod mounts it' }];
  const verdict = decide(admitted({ namespace: 'shop' }), { located: { checks: [check], unchecked }, found: null });
  if (verdict.kind !== 'proceed') throw new Error(verdict.message);
  expect(verdict.draft.summary).toContain('in namespace shop of prod');
  const evidence = await Promise.all(verify(verdict.work, { answers: {}, baseline: null }).map(({ run }) => run()));
  expect(evidence).toMatchObject([
    { target: 'orders in namespace shop', outcome: 'unknown' },
    { target: 'PVC shop/uploads', outcome: 'unknown' },
  ]);
});
