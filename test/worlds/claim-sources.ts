/** Gives the claim of a light workload a source that is newer than its first snapshot, and holds other data. */
import { randomBytes, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServiceMarks } from '../../sandbox/aws/front/admin.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { volumeRoots } from '../../sandbox/controllers/volume-roots.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, type LightWorkload } from '../../sandbox/seed/light-workloads.ts';
import { podsOf } from '../../sandbox/seed/wait-for-workload.ts';
import { snapshotVolume } from '../../sandbox/seed/workloads.ts';
import { useNodeAgent } from './restores/kopia-world.ts';
import { openPort, takeBackup } from './restores/restore-world.ts';

/** Its mark has changed since its snapshot. */
export async function changedWorkload(access: ClusterAccess, namespace: string): Promise<LightWorkload> {
  const [app] = (await deployLightWorkloads(access, namespace, 1)) as [LightWorkload];
  const mark = randomUUID();
  const directory = join(volumeRoots(access.context).ebs, app.volumeId);
  writeFileSync(join(directory, 'mark'), mark);
  // So that the middle of a pack is content, not padding.
  writeFileSync(join(directory, 'bulk'), randomBytes(100_000));
  return { ...app, mark };
}

export async function markedSnapshot(
  access: ClusterAccess,
  { namespace, name, volumeId }: LightWorkload,
  marks: ServiceMarks,
): Promise<string> {
  const id = await snapshotVolume(access, namespace, name, volumeId);
  await access.front.markSnapshot(id, marks);
  return id;
}

/** A file-system backup named after the namespace. Returns what gives the node agent up. */
export async function saveFiles(
  sandbox: Sandbox,
  access: ClusterAccess,
  { namespace, name }: Pick<LightWorkload, 'namespace' | 'name'>,
) {
  const [pod] = await podsOf(access.api, namespace, name);
  const annotations = { 'backup.velero.io/backup-volumes': 'data' };
  await access.api.patch(resources.pods, { namespace, name: pod?.metadata?.name ?? '' }, { metadata: { annotations } });
  const release = await useNodeAgent(access, pod?.spec?.nodeName ?? '');
  const backup = await takeBackup(openPort(sandbox), namespace, [namespace], {}, 400);
  if (backup.phase !== 'Completed') throw new Error(`the file-system backup ended ${JSON.stringify(backup)}`);
  return release;
}
