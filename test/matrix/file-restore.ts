/** A local volume that was lost with its node comes back from real kopia bytes; from altered ones no database starts. */
import { isDeepStrictEqual } from 'node:util';
import { GetObjectCommand, ListObjectsV2Command, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import type { V1Pod } from '@kubernetes/client-node';
import { backupKinds } from '../../activities/backups/kinds.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { readOrders } from '../../sandbox/seed/orders-table.ts';
import { podDatabase, podServer } from '../../sandbox/seed/pod-database.ts';
import { findCluster } from '../../sandbox/topology.ts';
import { workflowId } from '../../workflows/namespace-restore/contract.ts';
import { lostLocalDatabase } from '../worlds/local-database.ts';
import { type VeleroRun, veleroNamespace } from '../worlds/velero-world.ts';
import type { Ground, Situation } from './scenario-matrix.ts';

const cluster = 'prod';

interface Variant {
  readonly damage?: (ground: Ground, namespace: string) => Promise<void>;
  /** Of the result as JSON. */
  readonly end: RegExp;
}

function situation({ damage, end }: Variant): Situation {
  return {
    workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
    async prepare(ground, namespace) {
      const { sandbox, access } = ground;
      const { table, pod, survivor, remove } = await lostLocalDatabase(sandbox, access, namespace);
      await damage?.(ground, namespace);
      return {
        input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic' },
        remove,
        async problems(result) {
          if (!end.test(JSON.stringify(result))) return [`the run ended ${JSON.stringify(result)}`];
          if (damage !== undefined)
            return podServer(sandbox.context, pod) === undefined ? [] : ['a database runs on damaged files'];
          const { spec } = await access.api.get<V1Pod>(resources.pods, pod);
          const found = { ...(await readOrders(podDatabase(sandbox.context, pod))), node: spec?.nodeName };
          return isDeepStrictEqual(found, { ...table, node: survivor })
            ? []
            : [`what came back is ${JSON.stringify(found)}`];
        },
      };
    },
  };
}

/** Changes one byte of each blob whose name begins so: `p` are the packs with the contents of files. */
async function tamper(
  { awsEndpoint, context }: Sandbox,
  namespace: string,
  prefix: string,
  at: (length: number) => number,
): Promise<void> {
  const s3 = new S3Client({
    endpoint: awsEndpoint,
    region: 'us-east-1',
    credentials: sandboxCredentials,
    forcePathStyle: true,
  });
  const Bucket = findCluster(context, cluster).veleroBucket;
  const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket, Prefix: `kopia/${namespace}/${prefix}` }));
  for (const { Key } of Contents) {
    const Body = Buffer.from(
      (await (await s3.send(new GetObjectCommand({ Bucket, Key }))).Body?.transformToByteArray()) ?? [],
    );
    Body.writeUInt8(Body.readUInt8(at(Body.length)) ^ 1, at(Body.length));
    await s3.send(new PutObjectCommand({ Bucket, Key, Body }));
  }
  s3.destroy();
}

/** The repository cannot be opened any more, and Velero has tried. */
async function breakRepository({ sandbox, access: { api } }: Ground, namespace: string): Promise<void> {
  await tamper(sandbox, namespace, 'kopia.repository', () => 0);
  const ref = { namespace: veleroNamespace, name: `${namespace}-default-kopia` };
  const { metadata, spec } = await api.get<VeleroRun>(backupKinds.repository, ref);
  await api.delete(backupKinds.repository, ref);
  await api.create(backupKinds.repository, { metadata: { ...ref, labels: metadata?.labels ?? {} }, spec });
  const noticed = async () => (await api.get<VeleroRun>(backupKinds.repository, ref)).status?.phase === 'NotReady';
  await waitFor('Velero to find the repository broken', noticed, { timeoutMs: 120_000, intervalMs: 500 });
}

export const fileSituations = {
  'local-volume': situation({ end: /"status":"recovered"/ }),
  'tampered-files': situation({
    damage: ({ sandbox }, namespace) => tamper(sandbox, namespace, 'p', (length) => length >> 1),
    end: /"status":"partial".*files of claim .*(checksum|decrypt)/,
  }),
  'tampered-repository': situation({
    damage: breakRepository,
    end: /"status":"refused".*files-not-restorable.*NotReady/,
  }),
};
