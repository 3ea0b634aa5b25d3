import { expect, it } from 'vitest';
import { snapshotObjectKey } from '../../../../../activities/etcd/cluster/snapshot-record.ts';

it('two runs that begin in the same millisecond store their snapshots under different keys', () => {
  const keyOf = (recoveryId: string) => snapshotObjectKey('prod', '2026-12-25T20:54:19.000Z', recoveryId);
  expect(keyOf('01a2aefb-9f49-71ff-ae72-9a6787e0fdb6')).not.toBe(keyOf('01a2aefb-9f49-7e55-b02e-26049c050abd'));
});
