import { expect, it } from 'vitest';
import { takeSnapshot } from '../../../../../../activities/etcd/agent/data/take-snapshot.ts';
import type { Host } from '../../../../../../activities/etcd/agent/host/host.ts';
import { FakeS3Region } from '../../../../../adapters/fake-s3.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';

/** A host on which nothing answers: whoever gets so far fails with something else. */
const host = { settings: { cluster: 'prod', manifests: '/nowhere' } } as unknown as Host;
const input = {
  region: 'us-east-1',
  bucket: 'etcd',
  lockDays: 0,
  recoveryId: '0f8fad5b-d9cb-469f-a165-70867728950e',
  workflowId: 'etcd-backup/prod',
};

it('an agent takes no snapshot for a bucket without a KMS key, unless its inventory accepts that', async () => {
  const store = new FakeS3Region();
  store.encryptsWithKms = async () => false;
  const taken = (kmsDemanded: boolean) => takeSnapshot(host, store, { ...input, kmsDemanded }, new TestPace());
  await expect(taken(true)).rejects.toMatchObject({ code: 'bucket-without-kms' });
  await expect(taken(false)).rejects.not.toMatchObject({ code: 'bucket-without-kms' });
  expect(store.objects.size).toBe(0);
});
