/** A namespace in a cluster with controllers, in a form in which two restores of one backup can be compared. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { everything } from '../worlds/restores/restore-world.ts';

/** Velero restores some of these and we leave them to their controllers, which choose their names, nodes and addresses. */
const ofControllers =
  /^(pods|replicasets\.apps|controllerrevisions\.apps|endpoints|endpointslices\.\S+|execs\.kwok\S+)$/;

/** What is new with each restore: its name, the time, the EBS volume, and the identity of a claim. */
const given = /^(velero\.io\/restore-name|lastUpdateTime|volumeHandle|uid|resourceVersion)$/;

export interface LivingNamespace {
  /** By `resource name`, with the PersistentVolumes of the claims. */
  readonly objects: ReadonlyMap<string, KubernetesObject>;
  /** How many objects there are of each kind that controllers make. */
  readonly made: Readonly<Record<string, number>>;
}

export async function livingNamespace(port: KubernetesPort, namespace: string): Promise<LivingNamespace> {
  const objects = new Map<string, KubernetesObject>();
  const made: Record<string, number> = {};
  for (const [key, object] of await everything(port, namespace)) {
    const [resource = '', name] = key.split(' ');
    if (ofControllers.test(resource)) made[resource] = (made[resource] ?? 0) + 1;
    else objects.set(key, withoutGiven(object));
    if (resource !== 'persistentvolumeclaims') continue;
    const volume = await port.read<KubernetesObject>(kinds.volume, { name: `${fieldsOf(object.spec).volumeName}` });
    if (volume !== null) objects.set(`persistentvolumes of ${name}`, withoutGiven(volume));
  }
  return { objects, made };
}

function withoutGiven(object: KubernetesObject): KubernetesObject {
  return JSON.parse(JSON.stringify(object), (field, value) => (given.test(field) ? 'given' : value));
}
