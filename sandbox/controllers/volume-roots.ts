import { join } from 'node:path';
import type { SandboxContext } from '../context.ts';

/** Where the data of volumes is: EBS volumes as the AWS front keeps them, Ceph's images and snapshots and the disks of nodes beside them. */
export function volumeRoots(context: SandboxContext): Readonly<Record<'ebs' | 'ceph' | 'local', string>> {
  return { ebs: context.path('volumes'), ceph: context.path('ceph'), local: context.path('local') };
}

/** The directories that hold volumes which a server may write to. */
export function serverRoots(context: SandboxContext): readonly string[] {
  const { ebs, ceph, local } = volumeRoots(context);
  return [ebs, join(ceph, 'images'), local];
}

/** What /var/lib/kubelet/pods is on a node; one for all nodes of a cluster. */
export function podsDirectory(context: SandboxContext, cluster: string): string {
  return context.path('controllers', cluster, 'pods');
}
