import { expect, it } from 'vitest';
import { checkClusterApi } from '../../../../../activities/etcd/cluster/cluster-api.ts';
import type { KubernetesPort } from '../../../../../activities/kubernetes/api/port.ts';
import { CredentialError } from '../../../../../activities/kubernetes/client/credentials.ts';

// An unhandled rejection ends a worker, and this test run.
it('a watch that breaks off while the canary is still being changed fails the look, not the process', async () => {
  const port = {
    remove: async () => {},
    create: async () => ({ metadata: { resourceVersion: '7' } }),
    watch: () => Promise.reject(new Error('broken off')),
    patch: () => new Promise((resolve) => setTimeout(resolve, 20)),
    read: async () => ({ data: { recovery: 'r' } }),
    discover: async () => ({ kinds: [], silent: [] }),
    list: async () => [],
  } as unknown as KubernetesPort;
  const input = { cluster: 'prod', recoveryId: 'r', workflowId: 'w', staleRevision: null };
  await expect(checkClusterApi(port, input)).rejects.toThrow('broken off');
});

it('an API where there is nothing to ask proves nothing', async () => {
  const written = { metadata: { resourceVersion: '7' } };
  const port = {
    remove: async () => {},
    create: async () => written,
    watch: async () => ({ expired: false, events: ['MODIFIED kube-system/rekindle-canary-r'] }),
    patch: async () => {},
    read: async () => ({ data: { recovery: 'r' } }),
    discover: async () => ({ kinds: [], silent: [] }),
    list: async () => [],
  } as unknown as KubernetesPort;
  const found = await checkClusterApi(port, { cluster: 'prod', recoveryId: 'r', workflowId: 'w', staleRevision: null });
  expect(found.filter(({ outcome }) => outcome === 'proved').map(({ target }) => target)).toEqual(['a canary']);
  expect(found.filter(({ outcome }) => outcome === 'unknown')).toHaveLength(4);
});

it("the worker's own expired login is not a failed check of the cluster", async () => {
  const fail = () => Promise.reject(new CredentialError('unauthenticated', 'SSO login expired'));
  const port = { remove: fail, create: fail, discover: fail, list: fail } as unknown as KubernetesPort;
  const input = { cluster: 'prod', recoveryId: 'r', workflowId: 'w', staleRevision: null };
  await expect(checkClusterApi(port, input)).rejects.toThrow('SSO login expired');
});
