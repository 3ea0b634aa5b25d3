import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { seeSettledEtcd } from '../../shared/etcd/look.ts';
import { listEtcdSnapshots, readControlPlane } from '../../shared/etcd/proxies.ts';
import { seeHosts } from '../../shared/etcd/see-hosts.ts';
import type { EtcdBackupInput } from './contract.ts';
import type { BackupFacts } from './model.ts';

/** The hosts, etcd as its members describe it, and the snapshots that there are. */
export async function assess(
  { input: { cluster } }: Admitted<EtcdBackupInput>,
  context: ScenarioContext,
): Promise<BackupFacts> {
  const controlPlane = await readControlPlane({ cluster });
  const { region, bucket } = controlPlane;
  if (controlPlane.kind === 'eks') return { controlPlane, hosts: [], etcd: null, snapshots: null };
  // The snapshots first: a member that is asked afterwards cannot be behind one of them only because time went by.
  const snapshots = bucket === null ? null : await listEtcdSnapshots({ region, bucket, cluster });
  const { hosts } = await seeHosts(cluster, controlPlane, false, context);
  const reached = hosts.flatMap(({ facts }) => (facts === null ? [] : [facts]));
  return {
    controlPlane,
    hosts,
    etcd: await seeSettledEtcd(cluster, reached, hosts.length),
    snapshots,
  };
}
