/** A database on Ceph whose snapshot Velero's data mover has uploaded and deleted: first its volume is lost, then its namespace. */
import { isDeepStrictEqual } from 'node:util';
import { openDefinition } from '../../sandbox/cluster/open-definition.ts';
import { resource, resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { readOrders } from '../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../sandbox/seed/pod-database.ts';
import { useCsiSnapshots } from '../../sandbox/velero/csi-snapshots.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cluster-backup/contract.ts';
import { type ClaimWorld, databaseWorld, inputOf, lose } from '../worlds/claim-world.ts';
import { nodeOfPod, useNodeAgent } from '../worlds/restores/kopia-world.ts';
import { deleteNamespace, openPort } from '../worlds/restores/restore-world.ts';
import { afterwards, type Run } from './afterwards.ts';
import { unlike } from './expectations.ts';
import type { Ground, ScenarioMatrix, Situation } from './scenario-matrix.ts';

const cluster = 'prod';
const pools = resource('ceph.rook.io/v1', 'CephBlockPool', 'cephblockpools');

async function lostTwice({ sandbox, access: { api } }: Ground, world: ClaimWorld, run: Run): Promise<string[]> {
  const { namespace, table } = world;
  const cameBack = async (what: string, result: unknown, summary: RegExp) => {
    const wrong = unlike(what, result, /"status":"recovered"/, summary);
    if (wrong.length > 0) return wrong;
    const rows = await readOrders(podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' }));
    return isDeepStrictEqual(rows, table) ? [] : [`after ${what} the rows differ`];
  };
  await lose(sandbox, world);
  const metadata = { namespace: 'rook-ceph', name: 'replicapool' };
  await api.ensure(resources.namespaces, { metadata: { name: metadata.namespace } });
  await api.ensure(pools, { metadata, spec: { mirroring: { enabled: true, mode: 'image' } } });
  const unforced = unlike(
    'the run without force',
    await run('volumeRebind', inputOf(world)),
    /volume-state-unknown.*replicapool is mirrored/,
  );
  await api.delete(pools, metadata);
  const volume = await cameBack(
    'volume-rebind',
    await run('volumeRebind', { ...inputOf(world), force: true }),
    /moved snapshot/,
  );
  await deleteNamespace(openPort(sandbox), namespace);
  const restored = await run('namespaceRestore', { cluster, backup: 'latest', namespaces: [namespace] });
  return [...unforced, ...volume, ...(await cameBack('namespace-restore', restored, /rekindle-matrix/))];
}

const moved: Situation = {
  workflowId: (policy) => workflowId({ cluster, policy }),
  inventory: (name) => ({
    policies: { backups: { [name]: { namespaces: [name], moveSnapshotData: true, restoreTest: true } } },
  }),
  async prepare(ground, name) {
    const { sandbox, access } = ground;
    await useCsiSnapshots(sandbox.context, cluster, true);
    await access.api.ensure(resources.customResourceDefinitions, openDefinition(pools));
    const release = await useNodeAgent(access, await nodeOfPod(access));
    const world = await databaseWorld(access, name, { storage: 'ceph', snapshot: 'none' });
    return {
      input: { cluster, policy: name, approval: 'automatic' },
      problems: async (result) =>
        result.status === 'recovered'
          ? afterwards(ground, name, (run) => lostTwice(ground, world, run))
          : [`the run ended ${JSON.stringify(result)}`],
      async remove() {
        await deleteNamespace(openPort(sandbox), name);
        await release();
        await useCsiSnapshots(sandbox.context, cluster, false);
      },
    };
  },
};

/** Apart: with its CSI feature Velero takes no snapshots through its AWS plugin. */
export const matrix: ScenarioMatrix<'moved-data'> = {
  slug: 'cluster-backup',
  workflowType,
  apart: true,
  extras: ['velero'],
  situations: { 'moved-data': moved },
  entries: { startStaging: [{ situation: 'moved-data', points: ['effect'] }] },
};
