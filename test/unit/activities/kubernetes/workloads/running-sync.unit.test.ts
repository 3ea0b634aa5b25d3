import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { pauseReconcilers } from '../../../../../activities/kubernetes/workloads/pause-reconcilers.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const metadata = { namespace: 'shop', name: 'shop' };
const reconciling = (reason, message) => ({
  status: { conditions: [{ type: 'Reconciling', status: 'True', reason, message }] },
});
const { fluxKustomization: flux, argoApplication: argo } = kinds;

it.each([
  ['Flux applies', flux, reconciling('Progressing', 'Detecting drift for revision main'), 5_000, 5_000],
  ['Flux checks health', flux, reconciling('Progressing', 'Running health checks for revision main'), 5_000, 1_000],
  ['Flux waits for a retry', flux, reconciling('ProgressingWithRetry', 'Building manifests'), 5_000, 1_000],
  ['Argo CD syncs', argo, { operation: { sync: {} } }, 5_000, 5_000],
  ['a sync never ends', argo, { operation: { sync: {} } }, Infinity, 21_000],
])('a pause waits as long as needed while %s', async (_title, kind, state, endsAt, waitedMs) => {
  const cluster = new FakeKubernetes();
  cluster.add(kind, { metadata, spec: {}, ...state });
  let now = 0;
  const sleep = async (ms) => {
    now += ms;
    if (now >= endsAt) cluster.edit(kind, metadata, { operation: null, status: null });
  };
  const input = { reconcilers: [{ kind: kind.kind, ...metadata }], recoveryId: 'r1', workflowId: 'w' };

  await pauseReconcilers(cluster, input, { now: () => now, sleep, signal: () => new AbortController().signal });

  expect(now).toBe(waitedMs);
});
