import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listEtcdSnapshots, readControlPlane } from '../../shared/etcd/proxies.ts';
import { readHosts } from '../../shared/etcd/read-hosts.ts';
import { readStableEtcd } from '../../shared/etcd/read-members.ts';
import type { EtcdBackupInput } from './contract.ts';
import type { BackupFacts } from './model.ts';

/** Reads the hosts, the state of etcd and the existing snapshots. */
export async function assess(
  { input: { cluster } }: Admitted<EtcdBackupInput>,
  context: ScenarioContext,
): Promise<BackupFacts> {
  const controlPlane = await readControlPlane({ cluster });
  const { region, bucket } = controlPlane;
  if (controlPlane.kind === 'eks') return { controlPlane, hosts: [], etcd: null, snapshots: null };
  // List the snapshots first. A member that is read afterwards cannot appear to be behind them through timing alone.
  const snapshots = bucket === null ? null : await listEtcdSnapshots({ region, bucket, cluster });
  const { hosts } = await readHosts(cluster, controlPlane, false, context);
  const reached = hosts.flatMap(({ facts }) => (facts === null ? [] : [facts]));
  return {
    controlPlane,
    hosts,
    etcd: await readStableEtcd(cluster, reached, hosts.length),
    snapshots,
  };
}
