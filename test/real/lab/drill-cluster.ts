/** A second kubeadm cluster of one host, for drills. */
import { ensureHostInstances } from '../../../sandbox/aws/host-instances.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { hostInstanceFact } from '../../../sandbox/topology.ts';
import { readerSecret } from '../../../sandbox/velero/velero-objects.ts';
import { installAddOns } from './add-ons.ts';
import { cloud } from './ec2-hardware.ts';
import { drillHost } from './host.ts';
import { apply, createCluster, createWorkerKubeconfig, installEbsCsiDriver, type LabCluster } from './kubernetes.ts';
import { cluster, gateway, lab } from './layout.ts';

export const drillCluster: LabCluster = {
  name: 'dr',
  hosts: [drillHost],
  endpoint: `${drillHost.address}:6443`,
  kubeconfig: lab.path('dr-admin.conf'),
};

export const drillWorkerKubeconfig: string = lab.path('dr-worker.conf');

/** The bridge plugin enforces no NetworkPolicy. This rule cuts pods off from production's API server, and leaves S3 open. */
const firewall = `table inet drill { chain forward { type filter hook forward priority 0; ip daddr ${gateway} tcp dport 6443 reject with tcp reset; }; }`;

export async function createDrillCluster(veleroBucket: string): Promise<void> {
  const { name } = drillHost;
  lab.state.setFact(hostInstanceFact(name), (await ensureHostInstances(cloud, [name]))[name] ?? '');
  await waitFor(`${name} to boot`, () => drillHost.isBooted(), { timeoutMs: 120_000 });
  await createCluster(drillCluster);
  await drillHost.exec(['nft', firewall]);
  await Promise.all([installEbsCsiDriver(drillCluster), installAddOns(drillCluster, veleroBucket)]);
  await apply(null, [readerSecret(cluster)], drillCluster);
  await createWorkerKubeconfig(
    drillWorkerKubeconfig,
    ['velero', 'cross-cluster-restore', 'recovery-drill'],
    drillCluster,
  );
}
