/** Velero's node agent and its repositories, as tests use and damage them. */
import { GetObjectCommand, ListObjectsV2Command, PutObjectCommand } from '@aws-sdk/client-s3';
import type { V1Pod } from '@kubernetes/client-node';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';
import { podsOf } from '../../../sandbox/seed/wait-for-workload.ts';
import { findCluster } from '../../../sandbox/topology.ts';
import { removeNodeAgents, runNodeAgent } from '../../../sandbox/velero/node-agent.ts';
import { sandboxS3 } from '../sandbox-s3.ts';

/** They share the DaemonSet, which other tests must not meet. */
let users = 0;

/** Returns what gives it up again. */
export async function useNodeAgent(access: ClusterAccess, node: string): Promise<() => Promise<void>> {
  users += 1;
  await runNodeAgent(access, node);
  const runs = async () =>
    (await access.api.list<V1Pod>(resources.pods, { namespace: 'velero' })).items.some(
      ({ metadata, spec, status }) =>
        metadata?.labels?.name === 'node-agent' && spec?.nodeName === node && status?.phase === 'Running',
    );
  await waitFor(`the node agent of ${node}`, runs, { timeoutMs: 120_000, intervalMs: 500 });
  return async () => {
    users -= 1;
    if (users === 0) await removeNodeAgents(access);
  };
}

/** By default that of the seeded database: one without taints. */
export async function nodeOfPod({ api }: ClusterAccess, namespace = 'production', app = 'db'): Promise<string> {
  return (await podsOf(api, namespace, app))[0]?.spec?.nodeName ?? '';
}

export function tamperWithPacks(sandbox: Sandbox, namespace: string): Promise<void> {
  return tamper(sandbox, namespace, 'p', (length) => length >> 1);
}

/** Changes one byte of each blob whose name begins so: `p` are the packs with the contents of files. */
export async function tamper(
  { awsEndpoint, context }: Sandbox,
  namespace: string,
  prefix: string,
  at: (length: number) => number,
): Promise<void> {
  const s3 = sandboxS3(awsEndpoint);
  const Bucket = findCluster(context, 'prod').veleroBucket;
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
