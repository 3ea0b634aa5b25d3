/** A PostgreSQL on the disk of a node, saved by Velero's node agent with kopia, and lost with that node. A second node has an empty disk. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { V1PersistentVolume, V1StorageClass } from '@kubernetes/client-node';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { volumeRoots } from '../../../sandbox/controllers/volume-roots.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';
import { credentialsSecret, databaseStatefulSet } from '../../../sandbox/seed/database-objects.ts';
import { writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { readyPods } from '../../../sandbox/seed/wait-for-workload.ts';
import { nodeWorld, worldKey } from '../nodes/node-world.ts';
import { useNodeAgent } from './kopia-world.ts';
import { deleteNamespace, openPort, takeBackup } from './restore-world.ts';

/** Backup, storage class and group of nodes are named after the namespace. */
export async function createLocalDatabase(sandbox: Sandbox, access: ClusterAccess, namespace: string) {
  const { api, context, cluster } = access;
  const port = openPort(sandbox);
  const pod = { cluster, namespace, name: 'db-0' };
  const nodes = await nodeWorld(sandbox, access, namespace);
  const [first = '', second = ''] = nodes.instances.map(nodes.nodeOf);
  await api.create<V1StorageClass>(resources.storageClasses, {
    metadata: { name: namespace },
    provisioner: 'kubernetes.io/no-provisioner',
    volumeBindingMode: 'WaitForFirstConsumer',
  });
  const disk = await addDisk(access, namespace, first);
  await api.create(resources.namespaces, { metadata: { name: namespace } });
  await api.create(resources.secrets, credentialsSecret(namespace));
  const set = databaseStatefulSet(
    { namespace, name: 'db', storageClass: namespace, size: '1Gi' },
    { templates: ['data'] },
  );
  Object.assign(set.spec?.template.spec ?? {}, { tolerations: [{ key: worldKey, value: namespace }] });
  await api.create(resources.statefulSets, set);
  await readyPods(api, namespace, 'db');
  const table = await writeOrders(podDatabase(context, pod), 1_000);
  // Files are copied one after the other: they fit together only while the server writes nothing.
  for (const statement of ['VACUUM ANALYZE orders', 'CHECKPOINT']) await query(podDatabase(context, pod), statement);
  const backup = await takeBackup(port, namespace, [namespace], { defaultVolumesToFsBackup: true }, 400);
  if (backup.phase !== 'Completed') throw new Error(`the file-system backup ended ${JSON.stringify(backup)}`);

  const spare = await addDisk(access, namespace, second);
  return {
    table,
    pod,
    nodes,
    disk,
    survivor: second,
    async remove() {
      await deleteNamespace(port, namespace);
      await spare.remove();
      await api.delete(resources.storageClasses, { name: namespace });
      await nodes.remove();
    },
  };
}

export async function lostLocalDatabase(
  sandbox: Sandbox,
  access: ClusterAccess,
  namespace: string,
  lost: 'namespace' | 'node' = 'namespace',
) {
  const { api } = access;
  const { nodes, disk, ...database } = await createLocalDatabase(sandbox, access, namespace);
  await access.front.endInstance(nodes.instances[0] ?? '', 'terminated');
  if (lost === 'namespace') await api.delete(resources.statefulSets, { namespace, name: 'db' });
  await api.delete(resources.pods, database.pod, { gracePeriodSeconds: 0 });
  if (lost === 'namespace') await deleteNamespace(openPort(sandbox), namespace);
  await disk.remove();
  return database;
}

async function addDisk(access: ClusterAccess, storageClassName: string, node: string) {
  const name = `${storageClassName}-${node}`;
  const path = join(volumeRoots(access.context).local, name);
  mkdirSync(path, { recursive: true });
  const releaseAgent = await useNodeAgent(access, node);
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  await access.api.create<V1PersistentVolume>(resources.volumes, {
    metadata: { name },
    spec: {
      ...{ storageClassName, capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], local: { path } },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
  return {
    async remove() {
      await access.api.delete(resources.volumes, { name });
      rmSync(path, { recursive: true, force: true, maxRetries: 5 });
      await releaseAgent();
    },
  };
}
