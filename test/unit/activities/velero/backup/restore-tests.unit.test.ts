import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { RestoreTest } from '../../../../../activities/velero/backup/contract.ts';
import { readTests, recordTest, type TestStore } from '../../../../../activities/velero/backup/restore-tests.ts';
import { KeyRing } from '../../../../../config/keys/key-ring.ts';
import { signRecord } from '../../../../../config/keys/signed-record.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const keys = new KeyRing([{ id: 'one', bytes: randomBytes(32) }]);
const passed: RestoreTest = {
  claim: 'shop/data',
  backup: 'nightly',
  at: '2026-01-01T00:00:00Z',
  outcome: 'proved',
  detail: 'mounted',
};
const read = (store: TestStore) => readTests(store, 'velero', new AbortController().signal);

function storeWith(line: object): TestStore {
  const cluster = new FakeKubernetes();
  const metadata = { namespace: 'velero', name: 'rekindle-restore-tests' };
  cluster.add(kinds.configMap, { metadata, data: { tests: JSON.stringify(line) } });
  return { cluster, keys };
}

it('a restore test counts where it was signed for this cluster', async () => {
  expect(await read(storeWith(signRecord(keys, 'restore-tests/prod', passed)))).toEqual([passed]);
});

it.each([
  ['unsigned', passed],
  ['changed', { ...signRecord(keys, 'restore-tests/prod', { ...passed, outcome: 'disproved' }), outcome: 'proved' }],
  ['of another cluster', signRecord(keys, 'restore-tests/dr', passed)],
])('one that is %s does not, and is not signed along with the next', async (_what, line) => {
  const store = storeWith(line);
  expect(await read(store)).toEqual([]);
  const test = { ...passed, claim: 'blog/data' };
  await recordTest(store, { cluster: 'prod', veleroNamespace: 'velero', recoveryId: 'r', workflowId: 'w', test });
  expect(await read(store)).toEqual([test]);
});

describe('after the data of a PVC has failed', () => {
  const failed = { ...passed, backup: 'snap-1', outcome: 'disproved', detail: 'no database', hasReadData: true };
  const record = (store, test) =>
    recordTest(store, { cluster: 'prod', veleroNamespace: 'velero', recoveryId: 'r', workflowId: 'w', test });
  const at = '2026-01-02T00:00:00Z';

  it('neither a mount nor a test that could not run clears the failure', async () => {
    const store = storeWith(signRecord(keys, 'restore-tests/prod', failed));
    for (const test of [{ outcome: 'unknown', detail: 'no node fits' }, { outcome: 'disproved' }, {}]) {
      const kept = { ...failed, at, detail: `no database. Not checked since: ${test.detail ?? 'mounted'}` };
      expect(await record(store, { ...passed, at, ...test })).toEqual(kept);
      expect(await read(store)).toEqual([kept]);
    }
  });

  it('a test that reads the data does', async () => {
    const store = storeWith(signRecord(keys, 'restore-tests/prod', failed));
    const test = { ...passed, at, hasReadData: true };
    expect([await record(store, test), await read(store)]).toEqual([null, [test]]);
  });

  it('a mount still clears a failed mount', async () => {
    const store = storeWith(signRecord(keys, 'restore-tests/prod', { ...passed, outcome: 'disproved' }));
    expect([await record(store, passed), await read(store)]).toEqual([null, [passed]]);
  });
});
