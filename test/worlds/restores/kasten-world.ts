/** Backups by the sandbox's stand-in of Kasten K10. */
import {
  configured,
  type KastenObject,
  kastenNamespace,
  type Mishap,
  mishapAnnotation,
  served,
} from '../../../sandbox/kasten/catalogue.ts';
import type { Policy } from '../../../sandbox/kasten/policies.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';

/** Makes the points `nightly` and `nightly-export`, the latter through a profile that is named after the namespace. */
export async function kastenBackup(access: ClusterAccess, namespace: string, mishap?: Mishap): Promise<void> {
  const { api } = access;
  const ref = { namespace, name: 'nightly' };
  const labels = { 'k10.kasten.io/appName': namespace, 'k10.kasten.io/appNamespace': namespace };
  await api.create<KastenObject>(served.backups, {
    metadata: { ...ref, labels, annotations: { ...(mishap && { [mishapAnnotation]: mishap }) } },
    spec: { subject: { namespace, name: namespace }, profile: await validProfile(access, namespace) },
  });
  const complete = async () => (await api.get<KastenObject>(served.backups, ref)).status?.state === 'Complete';
  await waitFor(`the K10 backup of ${namespace}`, complete, { timeoutMs: 120_000, intervalMs: 200 });
}

export async function validProfile({ api }: ClusterAccess, name: string) {
  const metadata = { namespace: kastenNamespace, name };
  await api.ensure(configured.profiles, { metadata, spec: { type: 'Location' }, status: { validation: 'Success' } });
  return metadata;
}

/** The states of the RestoreActions of a namespace, oldest first. */
export async function restoreStates({ api }: ClusterAccess, namespace: string): Promise<unknown[]> {
  return (await api.list<KastenObject>(served.restores, { namespace })).items.map(({ status }) => status?.state);
}

/** A daily policy named after the namespace, which saves and exports it or imports it. */
export async function kastenPolicy(access: ClusterAccess, namespace: string, does: 'export' | 'import'): Promise<void> {
  const transfer = { profile: await validProfile(access, namespace), receiveString: `key-of-${namespace}` };
  const spec =
    does === 'import'
      ? { actions: [{ action: does, importParameters: transfer }] }
      : {
          selector: { matchLabels: { 'k10.kasten.io/appNamespace': namespace } },
          actions: [{ action: 'backup' }, { action: does, exportParameters: transfer }],
        };
  await access.api.create<Policy>(configured.policies, {
    metadata: { namespace: kastenNamespace, name: namespace },
    spec: { frequency: '@daily', ...spec },
    status: { validation: 'Success' },
  });
}
