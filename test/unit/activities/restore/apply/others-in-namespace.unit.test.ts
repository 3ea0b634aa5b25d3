import { expect, it } from 'vitest';
import { findOtherObjects } from '../../../../../activities/restore/apply/rollback.ts';
import { LiveKinds } from '../../../../../activities/restore/core/live-kinds.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

it('a namespace is not taken for empty while an API group does not answer', async () => {
  const cluster = new FakeKubernetes();
  const others = async () =>
    findOtherObjects(cluster, await LiveKinds.of(cluster, new AbortController().signal), 'shop');
  expect(await others()).toBeNull();
  cluster.discover = async () => ({ kinds: [], silent: [{ group: 'example.org', why: '503' }] });
  expect(await others()).toMatch(/example\.org is unavailable/);
});
