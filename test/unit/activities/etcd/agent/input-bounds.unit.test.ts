/** The limits of what an agent lets in, from both sides. */

import { expect, it } from 'vitest';
import type { HostActivities } from '../../../../../activities/etcd/agent/host/contract.ts';
import { hostInputSchemas } from '../../../../../activities/etcd/agent/host/contract.ts';

const recoveryId = '01234567-89ab-7cde-8f01-23456789abcd';
const own = {
  region: 'us-east-1',
  artefactBucket: 'artefacts',
  ownSnapshotBucket: 'snapshots',
  kmsDemanded: true,
  snapshotBuckets: ['snapshots'],
};
const url = 'https://10.0.0.1:2379';
const endpoints = [url, url];
const place = { region: own.region, bucket: 'snapshots' };
const snapshot = { ...place, key: 'etcd/a.db' };
const identity = { recoveryId, workflowId: 'etcd-restore/prod' };
const token = (attempt: string) => ({ tokenKey: `etcd/prod/restores/${recoveryId}/token-${attempt}` });
const initialCluster = ['a', 'b'].map((name) => ({ name, peerUrl: url }));

it.each<[keyof HostActivities, object, readonly object[]]>([
  ['measureEtcdDisk', { enoughSyncs: 20, limitSeconds: 5 }, [{ enoughSyncs: -1 }, { limitSeconds: 86_401 }]],
  ['checkEtcdSnapshot', snapshot, [{ key: 'etcd/a.db.json' }]],
  ['takeEtcdSnapshot', { ...identity, ...place, lockDays: 7 }, [{ lockDays: 36_501 }]],
  [
    'prepareEtcdData',
    { ...identity, snapshot, sha256: 'a'.repeat(64), initialCluster, bumpRevision: 5, ...token('12') },
    [token('x1'), token('1x'), { initialCluster: [] }],
  ],
  ['proveStopped', { pods: ['etcd', 'kube-apiserver'] }, [{ pods: [] }, { pods: Array(5).fill('etcd') }]],
  ['disarmCorruptAlarm', { endpoints, memberIds: ['1'] }, [{ endpoints: [] }, { memberIds: Array(51).fill('1') }]],
  [
    'waitEtcdHealthy',
    { endpoints, members: ['a', 'b'], minimumRevision: 1, limitSeconds: 5 },
    [{ members: [] }, { members: Array(51).fill('a') }],
  ],
])('%s', (name, good, changes) => {
  const schema = hostInputSchemas('prod', own)[name];
  expect(schema.safeParse(good).error).toBeUndefined();
  expect(changes.filter((change) => schema.safeParse({ ...good, ...change }).success)).toEqual([]);
});

it('a refusal names the field and what is allowed', () => {
  const schemas = hostInputSchemas('prod', { ...own, ownSnapshotBucket: null });
  const refusal = (name: keyof HostActivities, input: object) =>
    schemas[name]
      .safeParse(input)
      .error?.issues.map(({ path, message }) => `${path}: ${message}`)
      .join();
  expect(refusal('checkEtcdSnapshot', { ...snapshot, bucket: 'other' })).toMatch(/^bucket: .* inventory: snapshots$/);
  expect(refusal('takeEtcdSnapshot', { ...identity, ...place, lockDays: 0 })).toMatch(/inventory: none$/);
  expect(
    refusal('prepareEtcdData', {
      ...identity,
      snapshot,
      sha256: 'a'.repeat(64),
      initialCluster,
      bumpRevision: 5,
      ...token('x'),
    }),
  ).toBe('tokenKey: must be the token of this recovery');
});
