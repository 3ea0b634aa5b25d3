import type { V1VolumeAttributesClass } from '@kubernetes/client-node';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, type LightWorkload } from '../../sandbox/seed/light-workloads.ts';

export async function createAttributesClass(
  { api }: ClusterAccess,
  name: string,
  parameters: Record<string, string>,
): Promise<void> {
  const attributesClass = { metadata: { name }, driverName: 'ebs.csi.aws.com', parameters };
  await api.create<V1VolumeAttributesClass>(resources.attributesClasses, attributesClass);
}

/** A Deployment whose PVC of 20 GiB has a VolumeAttributesClass with the name of its namespace. */
export async function deployTunedWorkload(
  access: ClusterAccess,
  namespace: string,
  parameters: Record<string, string>,
): Promise<LightWorkload> {
  await createAttributesClass(access, namespace, parameters);
  const spec = { volumeAttributesClassName: namespace, resources: { requests: { storage: '20Gi' } } };
  const [app] = await deployLightWorkloads(access, namespace, 1, spec);
  if (app === undefined) throw new Error('no workload was created');
  return app;
}
