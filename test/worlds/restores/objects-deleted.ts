/** Objects that somebody deletes by force: whatever protects them is taken off, and what they stand for stays. */
import type { KubernetesObject } from '@kubernetes/client-node';
import { type Resource, resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';

type Ref = Parameters<ClusterAccess['api']['find']>[1];

export async function deleteByForce({ api }: ClusterAccess, resource: Resource, ref: Ref): Promise<void> {
  await waitFor(
    `the end of ${resource.kind} ${ref.name}`,
    async () => {
      if ((await api.find<KubernetesObject>(resource, ref)) === undefined) return true;
      await api.delete(resource, ref);
      const deleted = await api.find<KubernetesObject>(resource, ref);
      if (deleted === undefined) return true;
      await api.removeFinalizers(resource, deleted, ...(deleted.metadata?.finalizers ?? []));
      return false;
    },
    { timeoutMs: 90_000, intervalMs: 100 },
  );
}

/** Claim and PersistentVolume; the volume itself lives on, whatever the reclaim policy was: nothing is left that would apply it. */
export async function deleteClaimObjects(
  access: ClusterAccess,
  { namespace, claim, volumeName }: { readonly namespace: string; readonly claim: string; readonly volumeName: string },
): Promise<void> {
  await deleteByForce(access, resources.volumes, { name: volumeName });
  await deleteByForce(access, resources.claims, { namespace, name: claim });
}
