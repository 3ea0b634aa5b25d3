import { beforeEach, expect, it } from 'vitest';
import { findFailedTests, saveTestedPoint } from '../../../../../activities/databases/baselines.ts';
import { checkTestsOfBackup } from '../../../../../workflows/scenarios/namespace-restore/verify.ts';
import { checkTestsOfSnapshots } from '../../../../../workflows/scenarios/zone-evacuation/guard-steps.ts';
import { FakeS3Region } from '../../../../adapters/fake-s3.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';

const place = { cluster: 'prod', region: 'us-east-1', bucket: 'of-prod' };
const [monday, tuesday] = ['2026-01-05T02:00:00.000Z', '2026-01-06T02:00:00.000Z'];
const contextOf = (artefactBucket) => ({ settings: { region: place.region, artefactBucket } });
let store = {};

const run = (act) =>
  withActivities({ answer: (_name, [input]) => findFailedTests(store, input, new AbortController().signal) }, act);

beforeEach(async () => {
  store = { regions: new FakeS3Region('of-prod').regions, keys: () => null };
  const tests = [
    ['a', monday, 'no database'],
    ['a', tuesday, null],
    ['b', tuesday, 'corrupt'],
  ];
  for (const [pvc, at, failure] of tests) {
    const point = { namespace: 'shop', pvcs: [pvc], recordedAt: at, until: at, failure, checks: [] };
    await saveTestedPoint(store, { ...place, ...point, recoveryId: `test-${pvc}` });
  }
});

it('an evacuation warns of each PVC whose own snapshot has failed', async () => {
  const evacuate = (times, looksHealthy = false) => {
    const moves = Object.entries(times).map(([name, startedAt]) => ({
      namespace: 'shop',
      name,
      snapshot: { startedAt },
    }));
    return run(() =>
      checkTestsOfSnapshots({ kind: 'evacuate', cluster: 'prod', moves, looksHealthy }, contextOf('of-prod')),
    );
  };
  expect(await evacuate({ a: tuesday, b: monday })).toEqual([]);
  expect((await evacuate({ a: monday, b: tuesday })).map(({ fix }) => fix).sort()).toEqual([
    expect.stringContaining('recover pvc shop/a -c prod --as-of 2026-01-05T01:59:00.000Z'),
    expect.stringContaining('recover pvc shop/b -c prod --as-of 2026-01-06T01:59:00.000Z'),
  ]);
  expect(await evacuate({ a: monday }, true)).toEqual([]);
});

it("a restore into another cluster reads the source's tests, unless its bucket is out of reach", async () => {
  const restore = (countedIn) => {
    const plan = { cluster: 'dr', dataFrom: tuesday, targets: ['copy'], namespaceMapping: { shop: 'copy' } };
    return run(() => checkTestsOfBackup({ ...plan, claimsWithData: 2, countedIn }, contextOf('of-dr')));
  };
  expect(await restore(place)).toMatchObject([{ problem: expect.stringContaining('shop/b failed'), blocking: false }]);
  expect(await restore({ ...place, isUnavailable: true })).toEqual([]);
});
