import { describe, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { workloadKinds } from '../../../../../activities/kubernetes/workloads/workload-status.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { countExpected, waitRestoredReady } from '../../../../../activities/restore/verify/readiness.ts';
import { lists, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };

describe('how a workload is', () => {
  const status = { observedGeneration: 1 };
  it.each<[string, object | null, string]>([
    ['deployments.apps', { spec: { replicas: 2 }, status: { ...status, readyReplicas: 2 } }, 'ready'],
    [
      'deployments.apps',
      { spec: { replicas: 2 }, status: { ...status, readyReplicas: 1 } },
      'missing: 1 of 2 replicas are ready',
    ],
    ['deployments.apps', { spec: {}, status }, 'missing: 0 of 1 replicas are ready'],
    [
      'deployments.apps',
      { spec: {}, status: { observedGeneration: 0, readyReplicas: 1 } },
      'missing: its controller has not observed it yet',
    ],
    [
      'deployments.apps',
      { spec: {}, status: { ...status, conditions: [{ type: 'ReplicaFailure', status: 'True', message: 'denied' }] } },
      'missing: 0 of 1 replicas are ready; pod creation fails: denied',
    ],
    ['deployments.apps', { spec: { replicas: 0 }, status }, 'idle: it has no replicas'],
    ['statefulsets.apps', null, 'missing: absent'],
    ['daemonsets.apps', null, 'missing: absent'],
    [
      'daemonsets.apps',
      { spec: {}, status: { ...status, desiredNumberScheduled: 3, numberReady: 2 } },
      'missing: it is ready on 2 of 3 nodes',
    ],
    ['daemonsets.apps', { spec: {}, status: { ...status, desiredNumberScheduled: 3, numberReady: 3 } }, 'ready'],
    [
      'daemonsets.apps',
      { spec: {}, status: { ...status, desiredNumberScheduled: 3 } },
      'missing: it is ready on 0 of 3 nodes',
    ],
    [
      'daemonsets.apps',
      { spec: {}, status: { observedGeneration: 0 } },
      'missing: its controller has not observed it yet',
    ],
    ['daemonsets.apps', { spec: {}, status }, 'idle: it runs on no node'],
    ['jobs.batch', null, 'missing: absent'],
    ['jobs.batch', { spec: {}, status: { active: 1 } }, 'ready'],
    ['jobs.batch', { spec: {}, status: { succeeded: 1 } }, 'ready'],
    ['jobs.batch', { spec: {}, status: { active: 1, conditions: [{ type: 'Failed', status: 'False' }] } }, 'ready'],
    ['jobs.batch', { spec: {}, status: { active: 1, conditions: [{ type: 'Complete', status: 'True' }] } }, 'ready'],
    [
      'jobs.batch',
      { spec: {}, status: { active: 1, conditions: [{ type: 'Failed', status: 'True' }] } },
      'missing: it has failed: no reason reported',
    ],
    ['jobs.batch', { spec: {} }, 'missing: it has not started'],
    ['jobs.batch', { spec: { suspend: true } }, 'idle: it is suspended'],
    ['pods', { spec: {}, status: ready }, 'ready'],
    ['pods', { spec: {}, status: { phase: 'Succeeded' } }, 'ready'],
    [
      'pods',
      { spec: {}, status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'False' }] } },
      'missing: it is Running and not ready',
    ],
    [
      'pods',
      { spec: {}, status: { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'True' }] } },
      'missing: it is Pending and not ready',
    ],
    ['pods', { spec: {} }, 'missing: it is Unknown and not ready'],
    ['pods', null, 'idle: absent'],
  ])('%s %j is %s', (resource, object, expected) => {
    const found =
      object === null ? undefined : ({ metadata: { name: 'web', generation: 1 }, ...object } as KubernetesObject);
    const standing = workloadKinds[resource]?.standing(found);
    expect(standing?.kind === 'ready' ? 'ready' : `${standing?.kind}: ${standing?.detail}`).toBe(expected);
  });
});

describe('the wait for what was restored', () => {
  const planned = (kind: Kind, resource: string, name: string, action: PlannedObject['action'] = 'create') => ({
    ...{ resource, kind: kind.kind, from: 'shop', namespace: 'shop', name, action },
  });
  const objects = [
    planned(kinds.claim, 'persistentvolumeclaims', 'data'),
    planned(kinds.deployment, 'deployments.apps', 'web'),
    planned(kinds.deployment, 'deployments.apps', 'kept', 'keep'),
  ];

  it('ends with what is missing by name at the limit, and without it as soon as all is there', async () => {
    const world = new SavedBackup();
    const input = { cluster: 'prod', lists, list: await world.list(objects), limitSeconds: 60 };
    world.cluster.add(kinds.claim, { metadata: { name: 'data', namespace: 'shop' }, status: { phase: 'Pending' } });
    expect(countExpected(objects)).toEqual({ claims: 1, workloads: 1 });
    expect(await waitRestoredReady(world.deps, input)).toMatchObject({
      claims: { bound: 0, missing: ['PersistentVolumeClaim shop/data is Pending'] },
      workloads: { ready: 0, missing: ['Deployment shop/web: absent'] },
    });
    world.cluster.edit(kinds.claim, { name: 'data', namespace: 'shop' }, { status: { phase: 'Bound' } });
    const web = { metadata: { name: 'web', namespace: 'shop' }, spec: { replicas: 1 }, status: { readyReplicas: 1 } };
    world.cluster.add(kinds.deployment, web);
    const seen = await waitRestoredReady(world.deps, input);
    expect(seen).toMatchObject({ claims: { bound: 1, missing: [] }, workloads: { ready: 1, missing: [] } });
    expect(seen.filledClaims).toEqual(['shop/data']);
    const empty = await waitRestoredReady(world.deps, { ...input, withoutData: ['shop/data'] });
    expect(empty.filledClaims).toEqual([]);
  });

  it('names twenty that are missing or idle, and counts the others', async () => {
    const world = new SavedBackup();
    const many = (kind: Kind, resource: string, count: number) =>
      Array.from({ length: count }, (_, index) => planned(kind, resource, `x${index}`));
    const volume = { ...planned(kinds.volume, 'persistentvolumes', 'pv'), namespace: null };
    const list = await world.list([
      ...many(kinds.claim, 'persistentvolumeclaims', 21),
      ...many(kinds.pod, 'pods', 20),
      volume,
    ]);
    const seen = await waitRestoredReady(world.deps, { cluster: 'prod', lists, list, limitSeconds: 1 });
    expect(seen.claims.missing).toHaveLength(21);
    expect(seen.claims.missing.slice(-2)).toEqual(['PersistentVolumeClaim shop/x19 is absent', '1 more']);
    expect(seen.workloads).toMatchObject({ ready: 0, idleCount: 20, missing: [] });
    expect(seen.workloads.idle.at(-1)).toBe('Pod shop/x19: absent');
  });

  it('takes no cluster for ready that does not answer', async () => {
    const world = new SavedBackup();
    world.cluster.brokenLists.add('deployments');
    const list = await world.list(objects);
    await expect(waitRestoredReady(world.deps, { cluster: 'prod', lists, list, limitSeconds: 1 })).rejects.toThrow(
      'broken',
    );
  });
});
