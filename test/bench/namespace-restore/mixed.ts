/** What a mixed backup has besides ConfigMaps: custom resources, and Deployments with EBS-backed PVCs. */
import { kind } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { boundVolume } from '../../../sandbox/seed/bound-volume.ts';
import { deployLightWorkloads, readMark } from '../../../sandbox/seed/light-workloads.ts';
import { defineKinds } from '../../worlds/restores/defined-kinds.ts';
import type { BenchGround } from '../bench-ground.ts';

export const mixedPvcs = 20;
export const widgetKind = kind('bench.example.com/v1', 'Widget', 'widgets');
const rbac = 'rbac.authorization.k8s.io';

/** Creates the namespace with its PVCs, and the custom kind. Returns a function that throws unless every PVC has its data. */
export async function prepareMixed(
  { sandbox, access }: BenchGround,
  port: KubernetesPort,
  namespace: string,
): Promise<() => Promise<void>> {
  if (!(await port.serves(widgetKind))) {
    await defineKinds(port, { widgetKind });
    const metadata = { name: 'bench-widgets' };
    const rules = [{ apiGroups: ['bench.example.com'], resources: ['widgets'], verbs: ['create', 'patch', 'delete'] }];
    await port.create<KubernetesObject>(kind(`${rbac}/v1`, 'ClusterRole', 'clusterroles', 'cluster'), {
      metadata,
      rules,
    });
    await port.create<KubernetesObject>(kind(`${rbac}/v1`, 'ClusterRoleBinding', 'clusterrolebindings', 'cluster'), {
      metadata,
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', ...metadata },
      subjects: [{ apiGroup: rbac, kind: 'Group', name: 'rekindle:namespace-restore-existing' }],
    });
    // Velero caches API discovery for 5 minutes.
    await sandbox.break('velero-down');
    await sandbox.heal('velero-down');
  }
  const workloads = await deployLightWorkloads(access, namespace, mixedPvcs);
  return async () => {
    for (const { name, mark } of workloads) {
      const hasData = async () =>
        readMark(access.context, (await boundVolume(access.api, namespace, name))?.handle ?? '') === mark;
      await waitFor(`the data of PVC ${name}`, hasData, { timeoutMs: 120_000 });
    }
  };
}
