/** Checks the EBS CSI driver and the StorageClass before the run creates anything. */
import type { KubernetesObject, StorageClass } from '../activities/kubernetes/api/objects.ts';
import type { Cluster } from '../config/schema.ts';
import { quote } from '../lib/shell-quote.ts';
import { evaluateStorageSetup, listServedClasses } from '../worker/doctor/check-ebs-driver.ts';
import type { Administrator } from './administrator.ts';
import { chooseStorageClass } from './database.ts';

/** Returns a class whose driver is installed. Otherwise throws, with the commands that add what is missing. */
export async function requireStorageClass(
  admin: Administrator,
  name: string,
  cluster: Cluster,
  wanted: string | undefined,
): Promise<string> {
  const drivers = (await admin.list<KubernetesObject>('csidrivers')).map(({ metadata }) => metadata.name);
  const classes = await admin.list<StorageClass>('storageclasses');
  const kubectl = { prepare: [], command: `kubectl --context ${quote(admin.context)}` };
  const problems = evaluateStorageSetup({ name, cluster, kubectl }, { drivers, classes, pvs: [] })
    .filter(({ state }) => state !== 'ok')
    .map(({ check, found, mend }) => `${check}: ${found}. Run:\n  ${mend}`);
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return chooseStorageClass(listServedClasses(classes, drivers), wanted);
}
