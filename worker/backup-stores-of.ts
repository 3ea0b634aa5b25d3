import type { BackupStore } from '../activities/velero/contract.ts';
import type { Inventory } from '../config/schema.ts';
import { ownValue } from '../contracts/own-value.ts';

/** Where the inventory has the backups of a cluster; with a bucket, where any cluster has backups there. Null: it names none. */
export function backupStoresOf({ clusters }: Pick<Inventory, 'clusters'>) {
  return (cluster: string, bucket?: string): BackupStore | null => {
    const own = ownValue(clusters, cluster);
    const all = bucket === undefined ? [] : Object.values(clusters);
    const holder = [own, ...all].find(
      (one) => one?.buckets.velero !== undefined && (bucket ?? one.buckets.velero) === one.buckets.velero,
    );
    if (holder?.buckets.velero === undefined) return null;
    const { velero, veleroPrefix, veleroRegion: region = holder.region } = holder.buckets;
    return { region, bucket: velero, ...(veleroPrefix !== undefined && { prefix: veleroPrefix }) };
  };
}
