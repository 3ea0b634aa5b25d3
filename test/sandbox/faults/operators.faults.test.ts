/** volume-rebind beside the real Flux, Argo CD and Prometheus operator, each of which reverts a scale-down. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { resource, resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { volumeRoots } from '../../../sandbox/controllers/volume-roots.ts';
import { argoNamespace } from '../../../sandbox/operators/operators-part.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { storageClassNames } from '../../../sandbox/seed/cluster-objects.ts';
import { databaseStatefulSet } from '../../../sandbox/seed/database-objects.ts';
import { readMark } from '../../../sandbox/seed/light-workloads.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase, saveClaim } from '../../../sandbox/seed/workloads.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { startWorkerProcess } from '../../matrix/worker/worker-process.ts';
import { serveGit } from '../../worlds/git-server.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { scenarioRights } from '../../worlds/scenario-rights.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const long = { timeout: 600_000 };
const patience = { timeout: 120_000, interval: 100 };
const prometheuses = resource('monitoring.coreos.com/v1', 'Prometheus', 'prometheuses');
let access: ClusterAccess;
let ground: RecoveryGround;
let rights: Record<string, string>;
let git: Awaited<ReturnType<typeof serveGit>>;

beforeAll(async () => {
  await sandbox.up({ extras: ['operators'] });
  access = await openCluster(sandbox.context);
  rights = await scenarioRights(sandbox, 'volume-rebind');
  ground = await openRecoveryGround(sandbox, 'operators', rights);
  git = await serveGit(join(sandbox.dir, 'git'));
}, 3_600_000);

afterAll(async () => {
  git?.close();
  await ground?.close();
  await dispose();
});

/** Each deploys a repository, and returns its own object. */
const tools = {
  async Flux(namespace, url) {
    const [kind, metadata] = [
      resource('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', 'kustomizations'),
      { namespace, name: 'shop' },
    ];
    const source = { metadata, spec: { url, interval: '1h', ref: { branch: 'main' } } };
    await access.api.create(resource('source.toolkit.fluxcd.io/v1', 'GitRepository', 'gitrepositories'), source);
    const spec = { interval: '2s', prune: true, sourceRef: { kind: 'GitRepository', name: 'shop' } };
    await access.api.create(kind, { metadata, spec });
    return { kind, metadata };
  },
  async 'Argo CD'(namespace, repoURL) {
    const [kind, metadata] = [
      resource('argoproj.io/v1alpha1', 'Application', 'applications'),
      { namespace: argoNamespace, name: namespace },
    ];
    const spec = {
      ...{ project: 'default', source: { repoURL, path: '.', targetRevision: 'main' } },
      destination: { server: 'https://kubernetes.default.svc', namespace },
      syncPolicy: { automated: { selfHeal: true, prune: true } },
    };
    await access.api.create(kind, { metadata, spec });
    return { kind, metadata };
  },
};

/** `managers` are the objects that a recovery pauses to stop the StatefulSet. */
async function observe(statefulSet, managers) {
  const getReplicas = async () => (await access.api.find(resources.statefulSets, statefulSet))?.spec.replicas;
  const readManagers = async () =>
    (await Promise.all(managers.map(({ kind, metadata }) => access.api.get(kind, metadata)))).map(
      ({ spec, metadata }) => ({
        spec,
        ours: Object.keys(metadata.annotations ?? {}).filter((key) => key.startsWith('rekindle')),
      }),
    );
  const expectSelfHealing = async () => {
    await access.api.patch(resources.statefulSets, statefulSet, { spec: { replicas: 0 } });
    await waitFor('the scale-up', async () => (await getReplicas()) === 1, { timeoutMs: patience.timeout });
  };
  await expectSelfHealing();
  const original = await readManagers();
  return {
    /** Longer than any of the controllers needs to revert it. */
    async expectStillStopped() {
      await sleep(6_000);
      expect(await getReplicas()).toBe(0);
    },
    async expectResumed() {
      expect(await readManagers()).toEqual(original);
      await expectSelfHealing();
    },
  };
}

async function startRebind(input) {
  const whole = { cluster: 'prod', approval: 'automatic', ...input };
  const handle = await ground.start(workflowType, workflowId(whole), whole);
  let isOver = false;
  approveWhenAsked(handle, long.timeout, () => isOver).catch(() => {});
  onTestFinished(() => {
    isOver = true;
  });
  return handle;
}

/** The worker dies once the workload is stopped. Its successor finishes the recovery, or cancels it. */
async function interruptRebind(input, world, end: 'recovered' | 'cancelled') {
  const { logFile, kill } = ground.worker();
  await kill();
  const order = {
    ...{ workflowId: workflowId({ cluster: 'prod', ...input }), activity: 'stopVolumeSets', point: 'effect', call: 1 },
    ...{ marker: join(sandbox.dir, `${input.namespace}-${end}.died`), cancelIn: null },
  } as const;
  const doomed = await startWorkerProcess({ ...ground.temporal.env, ...rights }, logFile, order);
  const handle = await startRebind(input);
  await Promise.race([
    doomed.ended,
    resultOf(handle).then((result) => expect.unreachable(JSON.stringify(result))),
  ]).finally(doomed.kill);
  if (end === 'cancelled') await handle.cancel();
  await world.expectStillStopped().finally(ground.startWorker);
  return handle;
}

describe.each(Object.keys(tools))('under %s', (tool) => {
  const namespace = tool.toLowerCase().replace(' ', '-');
  const input = { namespace, pvc: 'data-db-0' };
  const database = () => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
  const expectRows = (rows) => expect.poll(() => readOrders(database()), patience).toEqual(rows);
  let world: Awaited<ReturnType<typeof observe>>;
  let saved: object;

  beforeAll(async () => {
    saved = (await deployDatabase(access, { namespace })).table;
    const set = databaseStatefulSet(
      { namespace, name: 'db', storageClass: storageClassNames.gp3, size: '1Gi' },
      { templates: ['data'] },
    );
    const url = git.create(namespace, [{ apiVersion: 'apps/v1', kind: 'StatefulSet', ...set }]);
    world = await observe({ namespace, name: 'db' }, [await tools[tool](namespace, url)]);
  }, long.timeout);

  it('a lost volume is recovered', long, async () => {
    await sandbox.break('volume-deleted', input);

    expect(await resultOf(await startRebind(input))).toMatchObject({ status: 'recovered' });

    await expectRows(saved);
    await world.expectResumed();
  });

  it.each(['cancelled', 'recovered'] as const)('a rollback whose worker is killed ends as %s', long, async (end) => {
    const earlier = await waitFor('PostgreSQL', () => writeOrders(database(), 10), { timeoutMs: patience.timeout });
    await saveClaim(access, namespace, input.pvc, 'ec2');
    await sleep(1_000);
    const asOf = new Date().toISOString();
    const latest = await writeOrders(database(), 20);

    const handle = await interruptRebind({ ...input, asOf }, world, end);

    expect(await resultOf(handle)).toMatchObject({ status: end });
    await expectRows(end === 'recovered' ? earlier : latest);
    await world.expectResumed();
  });
});

describe('a Prometheus that Flux deploys', () => {
  const [namespace, pvc] = ['metrics', 'prometheus-main-db-prometheus-main-0'];
  const getVolumeId = async () => (await whenBound(access.api, namespace, pvc)).handle;
  let world: Awaited<ReturnType<typeof observe>>;

  beforeAll(async () => {
    const metadata = { namespace, name: 'main' };
    const volumeClaimTemplate = {
      spec: { storageClassName: storageClassNames.gp3, resources: { requests: { storage: '1Gi' } } },
    };
    const spec = { replicas: 1, paused: false, storage: { volumeClaimTemplate } };
    await access.api.create(resources.namespaces, { metadata: { name: namespace } });
    const flux = await tools.Flux(
      namespace,
      git.create(namespace, [{ ...{ apiVersion: prometheuses.apiVersion, kind: 'Prometheus' }, metadata, spec }]),
    );
    writeFileSync(join(volumeRoots(sandbox.context).ebs, await getVolumeId(), 'mark'), 'samples');
    await saveClaim(access, namespace, pvc, 'ec2');
    world = await observe({ namespace, name: 'prometheus-main' }, [flux, { kind: prometheuses, metadata }]);
    await sandbox.break('volume-deleted', { namespace, pvc });
  }, long.timeout);

  it.each(['cancelled', 'recovered'] as const)('a rebind whose worker is killed ends as %s', long, async (end) => {
    const handle = await interruptRebind({ namespace, pvc }, world, end);

    expect(await resultOf(handle)).toMatchObject({ status: end });
    expect((await handle.query(reportQuery)).plan.warnings.join()).toContain(
      'Kustomization shop, Prometheus main paused',
    );
    expect(readMark(sandbox.context, await getVolumeId())).toBe(end === 'recovered' ? 'samples' : undefined);
    await world.expectResumed();
  });
});
