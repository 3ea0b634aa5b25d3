/** Applications that look intact to a scenario's own assessment and do not work, on the real scheduler and controllers. */
import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { V1Node, V1PersistentVolume } from '@kubernetes/client-node';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { createOutcomeActivities } from '../../../activities/kubernetes/outcome/activities.ts';
import type { OutcomeScope } from '../../../activities/kubernetes/outcome/contract.ts';
import { pauseUpdate, reportQuery, resumeUpdate } from '../../../contracts/recovery/messages.ts';
import { openDefinition } from '../../../sandbox/cluster/open-definition.ts';
import { resource, resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployApplication, injectFault, type Manifests, removeApplication } from '../../property/application.ts';
import type { Fault, WorkloadSpec } from '../../property/generate-case.ts';
import {
  openRecoveryGround,
  progressUntil,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const suffix = randomBytes(2).toString('hex');
const db: WorkloadSpec = { name: 'db', kind: 'StatefulSet', replicas: 1, volumes: ['data'], hasService: true };
const web: WorkloadSpec = { name: 'web', kind: 'Deployment', replicas: 1, volumes: ['data'], hasService: true };
const used: string[] = [];
let access: ClusterAccess;
let ground: RecoveryGround;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, `outcome-${suffix}`);
});
afterAll(async () => {
  await ground?.close();
  for (const namespace of used) await removeApplication(access, namespace);
});

async function deploy(word: string, workloads: readonly WorkloadSpec[], faults: readonly Fault[] = []) {
  const namespace = `outcome-${word}-${suffix}`;
  used.push(namespace);
  const manifests: Manifests = { workloads, storageClass: 'gp3' };
  await deployApplication(access, namespace, manifests);
  for (const fault of faults) await injectFault(access, namespace, manifests, fault);
  return namespace;
}

function recoverCluster(namespace: string, more: object = {}) {
  const input = { cluster: 'prod', approval: 'automatic', layers: ['data', 'applications'], namespaces: [namespace] };
  return ground.start('clusterRecovery', `cluster-recovery/prod/${namespace}`, { ...input, ...more });
}

/** The check alone, without its wait and without EC2. */
async function listProblems(scope: OutcomeScope) {
  const { signal } = new AbortController();
  setMaxListeners(0, signal);
  const pace = {
    ...{ now: Date.now, began: Date.now, report: () => {}, signal: () => signal },
    sleep: () => Promise.reject(new Error('it must not wait')),
  };
  const regions = { region: () => ({}) as never };
  const { checkOutcome } = createOutcomeActivities({
    clusters: { cluster: () => openPort(sandbox) },
    regions,
    machines: regions,
    pace,
  });
  return (await checkOutcome({ cluster: 'prod', region: 'us-east-1', scope, startedAt: Date.now(), wait: 'none' }))
    .problems;
}

describe.concurrent('an application that does not work', () => {
  it('is not healthy while a finalizer keeps its namespace Terminating', async ({ expect }) => {
    const namespace = await deploy(
      'terminating',
      [web],
      [{ type: 'namespace-terminating', workload: 'web', pvc: null }],
    );
    await expect.poll(async () => (await access.api.list(resources.claims, { namespace })).items).toEqual([]);
    expect(await resultOf(await recoverCluster(namespace))).toMatchObject({
      status: 'partial',
      problems: [{ target: `Namespace ${namespace}`, message: expect.stringContaining('is being deleted') }],
    });
  });

  it('has its deleted PVC recovered, and the one that came back empty named', async ({ expect }) => {
    const namespace = await deploy(
      'pruned',
      [db, web],
      [
        { type: 'pvc-deleted', workload: 'db', pvc: 'data-db-0' },
        { type: 'pvc-deleted', workload: 'web', pvc: 'data-web' },
      ],
    );
    await whenBound(access.api, namespace, 'data-db-0');
    const handle = await recoverCluster(namespace, { dryRun: true });
    expect(await resultOf(handle)).toMatchObject({ status: 'planned' });
    const { plan } = await handle.query(reportQuery);
    expect(plan?.steps[0]?.target).toBe(
      `volume-rebind/prod/${namespace}/data-web, volume-rebind/prod/${namespace}/data-db-0 (cannot be recovered)`,
    );
  });

  it('has a PVC that came back and is not bound yet recovered, as advised', async ({ expect }) => {
    const pvc = 'data-db-0';
    const namespace = await deploy('unbound', [db], [{ type: 'pods-unschedulable', workload: 'db', pvc: null }]);
    const { handle: lost } = await whenBound(access.api, namespace, pvc);
    await injectFault(
      access,
      namespace,
      { workloads: [db], storageClass: 'gp3' },
      { type: 'pvc-deleted', workload: 'db', pvc },
    );
    await expect.poll(() => access.cloud.volumes({ 'volume-id': lost }), { timeout: 150_000 }).toEqual([]);
    const readPvc = () => access.api.find(resources.claims, { namespace, name: pvc });
    await expect.poll(readPvc, { timeout: 60_000 }).toMatchObject({ status: { phase: 'Pending' } });
    const refused = await resultOf(await recoverCluster(namespace));
    expect(refused).toMatchObject({
      status: 'refused',
      reason: 'claim-never-bound',
      message: expect.stringContaining('force and snapshotId'),
    });
    const [, snapshotId] = /force and snapshotId (snap-\w+)/.exec(JSON.stringify(refused)) ?? [];

    const spec = { template: { spec: { nodeSelector: null } } };
    await access.api.patch(resources.statefulSets, { namespace, name: 'db' }, { spec });
    await access.api.delete(resources.pods, { namespace, name: 'db-0' });
    await whenBound(access.api, namespace, pvc);
    const input = { cluster: 'prod', namespace, pvc, approval: 'automatic', force: true, snapshotId };
    const rebind = await ground.start('volumeRebind', `volume-rebind/prod/${namespace}/${pvc}`, input);
    expect(await resultOf(rebind)).toMatchObject({ status: 'recovered' });
    const { handle } = await whenBound(access.api, namespace, pvc);
    expect(await access.cloud.volumes({ 'volume-id': handle })).toMatchObject([{ SnapshotId: snapshotId }]);
  });

  it('is found if its PVC comes back empty while another one is recovered', async ({ expect }) => {
    const pvc = 'data-db-0';
    const namespace = await deploy(
      'meanwhile',
      [db, web],
      [{ type: 'volume-deleted', workload: 'web', pvc: 'data-web' }],
    );
    const readVolumeId = async () => (await whenBound(access.api, namespace, pvc)).handle;
    const lost = await readVolumeId();
    const handle = await recoverCluster(namespace);
    await progressUntil(handle, 'the child recovery', ({ children = [] }) => children.length > 0);
    await handle.executeUpdate(pauseUpdate, { args: [{ actor: 'sam' }] });
    await injectFault(
      access,
      namespace,
      { workloads: [db], storageClass: 'gp3' },
      { type: 'pvc-deleted', workload: 'db', pvc },
    );
    await expect.poll(readVolumeId, { timeout: 150_000 }).not.toBe(lost);
    await handle.executeUpdate(resumeUpdate, { args: [{ actor: 'sam' }] });

    expect(await resultOf(handle)).toMatchObject({
      status: 'partial',
      problems: [{ target: `PersistentVolumeClaim ${namespace}/${pvc}` }],
    });
  });

  it('counts for a PVC of the same workload, and not for a PVC of another workload', async ({ expect }) => {
    const lost: Fault = { type: 'volume-deleted', workload: 'db', pvc: 'data-db-1' };
    const namespace = await deploy('scope', [{ ...db, replicas: 2 }, web], [lost]);
    const rebind = async (pvc: string) => {
      const input = { cluster: 'prod', namespace, pvc, approval: 'automatic' };
      return resultOf(await ground.start('volumeRebind', `volume-rebind/prod/${namespace}/${pvc}`, input));
    };
    expect(await rebind('data-web')).toMatchObject({ status: 'nothing-to-do' });
    const result = await rebind('data-db-0');
    expect(result.status === 'partial' && result.problems[0]).toMatchObject({
      target: `PersistentVolumeClaim ${namespace}/data-db-1`,
      next: expect.stringContaining(`--input '{"namespace":"${namespace}","pvc":"data-db-1"}'`),
    });
  });

  it('names the zone of its volume if no node there can run it', async ({ expect }) => {
    const namespace = await deploy('zone', [db]);
    const { volume } = await whenBound(access.api, namespace, 'data-db-0');
    const label = 'topology.kubernetes.io/zone';
    const { items: nodes } = await access.api.list<V1Node>(resources.nodes);
    const affinity = JSON.stringify((volume as V1PersistentVolume).spec?.nodeAffinity);
    const zone = nodes.map(({ metadata }) => metadata?.labels?.[label] ?? '').find((one) => !affinity.includes(one));
    const spec = { template: { spec: { nodeSelector: { [label]: zone } } } };
    await access.api.patch(resources.statefulSets, { namespace, name: 'db' }, { spec });
    await expect
      .poll(() => listProblems({ namespaces: [namespace], infrastructureOnly: true }))
      .toMatchObject([
        {
          target: `StatefulSet ${namespace}/db`,
          cause: expect.stringMatching(/^0 of 1 replicas .*no usable node is in the zone of its volume/),
          next: expect.stringContaining('rekindle start volume-rebind'),
        },
      ]);
  });

  it('is found if its custom controller creates no pods', async ({ expect }) => {
    const namespace = await deploy('custom', []);
    const rollouts = resource(`outcome-${suffix}.example.org/v1`, 'Rollout', 'rollouts');
    const definition = openDefinition(rollouts);
    const scale = { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' };
    for (const version of definition.spec.versions) version.subresources = { scale };
    await access.api.create(resources.customResourceDefinitions, definition);
    try {
      const rollout = {
        metadata: { namespace, name: 'shop' },
        spec: { replicas: 3, template: { spec: { containers: [{ name: 'app', image: 'shop' }] } } },
        status: { availableReplicas: 3 },
      };
      await expect.poll(() => access.api.ensure(rollouts, rollout)).toBeDefined();
      await expect
        .poll(() => listProblems({ namespaces: [namespace] }))
        .toMatchObject([{ target: `Rollout ${namespace}/shop`, cause: expect.stringMatching(/^0 of 3 replicas/) }]);
    } finally {
      await access.api.delete(resources.customResourceDefinitions, { name: definition.metadata?.name ?? '' });
    }
  });
});
