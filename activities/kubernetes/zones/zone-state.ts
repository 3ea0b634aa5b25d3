import { kinds } from '../api/kinds.ts';
import { isReady, type Node } from '../api/node-objects.ts';
import {
  controllerOf,
  hasPodFinished,
  isNodeBoundPod,
  listPvcNames,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '../api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../api/port.ts';
import { isDirectory } from '../nodes/local-volumes.ts';
import { explainUnschedulable, zoneOf } from '../nodes/scheduling.ts';
import { listClaimsAndVolumes, zoneOfVolume } from '../volumes/volume-state.ts';

/** For the kubelet to kill a pod's containers and report that. */
const killMarginMs = 30_000;

/** `namespace/name` */
export function keyOf({ namespace, name }: { readonly namespace?: string; readonly name: string }): string {
  return `${namespace}/${name}`;
}

export function listPvcKeys({ metadata, spec }: Pod): readonly string[] {
  return listPvcNames({ spec }).map((name) => `${metadata.namespace}/${name}`);
}

export interface ZoneObjects {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly volumes: readonly PersistentVolume[];
}

/** The nodes, pods, PVCs and PVs of a cluster, indexed for questions about one zone. */
export class ZoneState {
  readonly zone: string;
  readonly objects: ZoneObjects;
  /** By name. */
  readonly nodes: ReadonlyMap<string, Node>;
  /** The nodes of the zone, by name. */
  readonly zoneNodes: ReadonlyMap<string, Node>;
  /** The pods in the zone, without DaemonSet, mirror and finished pods. */
  readonly zonePods: readonly Pod[];
  readonly #claims: ReadonlyMap<string, PersistentVolumeClaim>;
  readonly #volumes: ReadonlyMap<string, PersistentVolume>;
  readonly #users = new Map<string, Pod[]>();

  static async read(port: KubernetesPort, zone: string, signal: AbortSignal): Promise<ZoneState> {
    const [nodes, pods, storage] = await Promise.all([
      port.list<Node>(kinds.node, {}, signal),
      port.list<Pod>(kinds.pod, {}, signal),
      listClaimsAndVolumes(port, {}, signal),
    ]);
    return new ZoneState(zone, { nodes, pods, ...storage });
  }

  constructor(zone: string, objects: ZoneObjects) {
    const byName = <T extends KubernetesObject>(all: readonly T[]) =>
      new Map(all.map((one) => [one.metadata.name, one]));
    this.zone = zone;
    this.objects = objects;
    this.nodes = byName(objects.nodes);
    this.zoneNodes = byName(objects.nodes.filter((node) => zoneOf(node) === zone));
    this.zonePods = objects.pods.filter((pod) => this.isInZone(pod) && !isNodeBoundPod(pod) && !hasPodFinished(pod));
    this.#claims = new Map(objects.claims.map((claim) => [keyOf(claim.metadata), claim]));
    this.#volumes = byName(objects.volumes);
    for (const pod of objects.pods) {
      for (const key of listPvcKeys(pod)) this.#users.set(key, [...this.listUsers(key), pod]);
    }
  }

  isInZone({ spec }: Pod): boolean {
    return this.zoneNodes.has(spec.nodeName ?? '');
  }

  /** Whether a kubelet in the zone can confirm that the pod has stopped. */
  isReachable({ spec }: Pod): boolean {
    const node = this.zoneNodes.get(spec.nodeName ?? '');
    return node !== undefined && isReady(node);
  }

  /** Whether its kubelet is still giving the deleted pod time to exit. The deletion timestamp is the end of the grace period. */
  isStopping(pod: Pod, now: number): boolean {
    return (
      this.isReachable(pod) &&
      !hasPodFinished(pod) &&
      now < Date.parse(pod.metadata.deletionTimestamp ?? '') + killMarginMs
    );
  }

  getClaim(key: string): PersistentVolumeClaim | undefined {
    return this.#claims.get(key);
  }

  getVolume(key: string): PersistentVolume | undefined {
    return this.#volumes.get(this.#claims.get(key)?.spec.volumeName ?? '');
  }

  /** The pods that reference the PVC, including finished and terminating ones. */
  listUsers(key: string): readonly Pod[] {
    return this.#users.get(key) ?? [];
  }

  /** Whether the PVC's volume can be used only in the zone. A local volume names its node instead of a zone. */
  isZonal(key: string): boolean {
    const volume = this.getVolume(key);
    if (volume === undefined) return false;
    // Whatever its node affinity allows, the pod would find an empty directory on another node.
    if (isDirectory(volume) && this.listUsers(key).some((pod) => this.isInZone(pod) && !isNodeBoundPod(pod)))
      return true;
    const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms;
    const zone = zoneOfVolume(volume);
    if (terms === undefined) return zone === this.zone || (zone === null && this.#isEbsInZone(key, volume));
    if (zone !== null && volume.spec.csi?.volumeHandle.startsWith('vol-')) return zone === this.zone;
    const usable = this.objects.nodes.filter((node) => explainUnschedulable(asSchedulable(node), {}, [terms]) === null);
    return usable.length === 0 ? zone === this.zone : usable.every((node) => zoneOf(node) === this.zone);
  }

  /** Why force-deleting the pod could give a volume two writers or lose the pod, or null. */
  explainProtected(pod: Pod): string | null {
    if (controllerOf(pod) === undefined) return 'it has no controller and would not be recreated';
    const exclusive = listPvcKeys(pod).find(
      (key) =>
        !this.isZonal(key) && this.getVolume(key)?.spec.accessModes?.every((mode) => mode.startsWith('ReadWriteOnce')),
    );
    return exclusive === undefined
      ? null
      : `PVC ${exclusive} could then be attached in another zone while it still writes`;
  }

  /** A statically provisioned PV may lack node affinity. Its EBS volume is in the zone of the pod that uses it. */
  #isEbsInZone(key: string, { spec }: PersistentVolume): boolean {
    const isEbs = spec.awsElasticBlockStore !== undefined || spec.csi?.volumeHandle.startsWith('vol-') === true;
    return isEbs && this.listUsers(key).some((pod) => this.isInZone(pod));
  }
}

/** The node with only its name and labels, so that only they decide whether a pod fits. */
export function asSchedulable({ metadata }: Node): Node {
  return { metadata, spec: {}, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
}
