/** Finds the PVs whose data ends with a set of nodes. Everything that stops or terminates a worker asks here. */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { formatList } from '../../../lib/text.ts';
import { kinds } from '../api/kinds.ts';
import type { Node } from '../api/node-objects.ts';
import {
  controllerOf,
  hasPodFinished,
  isNodeBoundPod,
  listPvcNames,
  type NodeSelectorTerm,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type SelectorRequirement,
  type VolumeAttachment,
} from '../api/objects.ts';
import { OptionalLists } from '../api/permissions.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { LocalVolume, LocalVolumes, NodeRef } from './contract.ts';
import { matchesTerm } from './scheduling.ts';

const selectedNodeAnnotation = 'volume.kubernetes.io/selected-node';
const provisionerAnnotation = 'volume.kubernetes.io/storage-provisioner';
/** Their data outlives every node, whatever the PV's node affinity is. */
const networkDriver = /^(ebs|efs|fsx|s3)\..*(aws|amazonaws)\.com$|^kubernetes\.io\/aws-ebs$|csi\.ceph\.com$/;
/** A replacement node can have the same value. */
const sharedLabel = /(^|[/.])(zone|zone-id|region|rack|os|arch)$/;

export interface StorageObjects {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
  /** Null if the worker may not list them. */
  readonly volumes: readonly PersistentVolume[] | null;
  /** Only needed without `volumes`. */
  readonly attachments: readonly VolumeAttachment[];
}

export class NodeStorage {
  readonly objects: StorageObjects;
  /** Both by the `namespace/name` of a PVC. */
  readonly #claims: ReadonlyMap<string, PersistentVolumeClaim>;
  readonly #users = new Map<string, Pod[]>();
  readonly #volumes: ReadonlyMap<string, PersistentVolume>;
  readonly #local: readonly LocalVolume[];

  static async read(port: KubernetesPort, signal: AbortSignal): Promise<NodeStorage> {
    const optional = new OptionalLists(port, signal);
    const [nodes, pods, claims, volumes] = await Promise.all([
      port.list<Node>(kinds.node, {}, signal),
      port.list<Pod>(kinds.pod, {}, signal),
      port.list<PersistentVolumeClaim>(kinds.claim, {}, signal),
      optional.list<PersistentVolume>(kinds.volume),
    ]);
    const isForbidden = optional.summarize().unread !== undefined;
    const attachments = isForbidden ? await optional.list<VolumeAttachment>(kinds.attachment) : [];
    return new NodeStorage({ nodes, pods, claims, volumes: isForbidden ? null : volumes, attachments });
  }

  constructor(objects: StorageObjects) {
    this.objects = objects;
    this.#claims = new Map(objects.claims.map((claim) => [getPath(claim.metadata), claim]));
    this.#volumes = new Map(objects.volumes?.map((volume) => [volume.metadata.name, volume]));
    for (const pod of objects.pods) {
      for (const name of listPvcNames(pod)) {
        const path = `${pod.metadata.namespace}/${name}`;
        this.#users.set(path, [...(this.#users.get(path) ?? []), pod]);
      }
    }
    this.#local = (objects.volumes ?? inferVolumes(objects))
      .flatMap((volume) => this.#describe(volume) ?? [])
      .sort((one, other) => (one.pv < other.pv ? -1 : 1));
  }

  getClaim(path: string): PersistentVolumeClaim | undefined {
    return this.#claims.get(path);
  }

  getVolume(path: string): PersistentVolume | undefined {
    return this.#volumes.get(this.getClaim(path)?.spec.volumeName ?? '');
  }

  /** A CSI driver replicates a volume between its nodes, whereas a directory has other files on each. */
  listLostWith(names: readonly string[]): LocalVolume[] {
    return this.#local.flatMap((one) => {
      const nodes = one.nodes.filter((node) => names.includes(node));
      const hasReplica = nodes.length < one.nodes.length && this.#volumes.get(one.pv)?.spec.csi !== undefined;
      return nodes.length === 0 || hasReplica ? [] : { ...one, nodes };
    });
  }

  /** The PVs that are on the disk of some node, although nothing says of which. */
  listUnlocated(): string[] {
    return this.#local.flatMap(({ pv, nodes }) => (nodes.length === 0 && this.#volumes.has(pv) ? pv : []));
  }

  /** Null if it is not on a node, or has no data to keep. */
  #describe(volume: PersistentVolume): LocalVolume | null {
    if (!isDirectory(volume) && !hasNodeTopology(volume)) return null;
    const { metadata, spec } = volume;
    const { namespace, name } = spec.claimRef ?? {};
    const pvc = namespace && name ? { namespace, name } : null;
    const named = pvc === null ? undefined : this.getClaim(getPath(pvc));
    const claim = named?.spec.volumeName === metadata.name ? named : undefined;
    if (isDisposable(volume, claim)) return null;
    const users = (claim && this.#users.get(getPath(claim.metadata))) ?? [];
    const nodes = this.#locate(volume, claim, users);
    if (nodes === null) return null;
    return {
      pv: metadata.name,
      uid: metadata.uid ?? '',
      createdAt: metadata.creationTimestamp ?? null,
      nodes: [...new Set(nodes)].sort(),
      pvc,
      isBound: claim !== undefined,
      replacedAt: claim === undefined ? (named?.metadata.creationTimestamp ?? null) : null,
      pods: users.filter((pod) => !hasPodFinished(pod)).map((pod) => pod.metadata.name),
    };
  }

  /** Empty if its node is unknown. Null if no node has data of its own in it. */
  #locate(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined, users: readonly Pod[]): string[] | null {
    const terms = listTerms(volume);
    const matching = this.objects.nodes
      .filter((node) => terms.some((term) => matchesTerm(node, term)))
      .map(({ metadata }) => metadata.name);
    if (terms.length > 0 && matching.length === 0) {
      // The affinity still has the name of a deleted Node.
      const names = terms.flatMap(listNodeRequirements).flatMap(({ values = [] }) => values);
      return names.length === 0 ? null : names;
    }
    if (matching.length === 1 || !isDirectory(volume)) return matching;
    // A DaemonSet uses such a PV to reach the files of each host, such as its logs.
    if (users.length > 0 && users.every(isNodeBoundPod)) return null;
    const selected = claim?.metadata.annotations?.[selectedNodeAnnotation];
    const known = [...users.map(({ spec }) => spec.nodeName), selected].flatMap((node) => node || []);
    return known.length > 0 ? known : matching;
  }
}

/** A `local` or `hostPath` PV. */
export function isDirectory({ spec }: PersistentVolume): boolean {
  return spec.local !== undefined || spec.hostPath !== undefined;
}

export function listTerms({ spec }: PersistentVolume): readonly NodeSelectorTerm[] {
  return spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
}

export function isShared({ spec }: PersistentVolumeClaim): boolean {
  return spec.accessModes?.some((mode) => mode.endsWith('Many')) ?? false;
}

/** Each driver has its own label for a node, such as `topology.topolvm.io/node` or `openebs.io/nodeid`. */
function hasNodeTopology(volume: PersistentVolume): boolean {
  const { csi } = volume.spec;
  if (csi === undefined || networkDriver.test(csi.driver)) return false;
  const terms = listTerms(volume);
  return terms.length > 0 && terms.every((term) => listNodeRequirements(term).length > 0);
}

function listNodeRequirements({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm): SelectorRequirement[] {
  return [...matchExpressions, ...matchFields].filter(
    ({ key, operator }) => operator === 'In' && !sharedLabel.test(key),
  );
}

/** A spare disk, or a volume that Kubernetes deletes anyway. A PV that was provisioned for a PVC has data even without its `claimRef`. */
function isDisposable({ metadata, spec, status }: PersistentVolume, claim: PersistentVolumeClaim | undefined): boolean {
  if (spec.claimRef === undefined) return status?.phase !== 'Released' && !metadata.name.startsWith('pvc-');
  if (spec.persistentVolumeReclaimPolicy !== 'Delete') return false;
  return claim === undefined ? status?.phase !== 'Failed' : controllerOf(claim)?.kind === 'Pod';
}

/** Without the PVs, a PVC counts as local unless its provisioner, its access mode or an attachment shows that it is not. */
function inferVolumes({ claims, attachments }: StorageObjects): PersistentVolume[] {
  const attached = new Set(attachments.map(({ spec }) => spec.source.persistentVolumeName));
  return claims.flatMap((claim) => {
    const { namespace = '', name, annotations } = claim.metadata;
    const { volumeName } = claim.spec;
    const isRemote = isShared(claim) || networkDriver.test(annotations?.[provisionerAnnotation] ?? '');
    if (!volumeName || isRemote || attached.has(volumeName)) return [];
    const spec = { local: {}, claimRef: { namespace, name }, persistentVolumeReclaimPolicy: 'Delete' };
    return { metadata: { name: volumeName }, spec };
  });
}

function getPath({ namespace, name }: { readonly namespace?: string; readonly name: string }): string {
  return `${namespace}/${name}`;
}

export async function readLocalVolumes(
  port: KubernetesPort,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<LocalVolumes> {
  const storage = await NodeStorage.read(port, signal);
  return {
    volumes: storage.listLostWith(nodes),
    unlocated: storage.listUnlocated(),
    isInferred: storage.objects.volumes === null,
  };
}

/** Those of the PVs that a PVC still uses. */
export async function findBoundVolumes(
  port: KubernetesPort,
  pvs: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const claims = await port.list<PersistentVolumeClaim>(kinds.claim, {}, signal);
  const bound = new Set(claims.map(({ spec }) => spec.volumeName));
  return pvs.filter((name) => bound.has(name));
}

/**
 * The last check before a termination. `approvedPvs` is undefined for a plan of release 0.4.0 or earlier.
 * @throws RekindleError `drifted`
 */
export async function requireApprovedLoss(
  port: KubernetesPort,
  nodes: readonly NodeRef[],
  approvedPvs: readonly string[] | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (approvedPvs === undefined) return;
  const names = nodes.map(({ node }) => node);
  const { volumes, isInferred } = await readLocalVolumes(port, names, signal);
  const unapproved = volumes.map(({ pv }) => pv).filter((pv) => !approvedPvs.includes(pv));
  // The inference needs the attachments, which are deleted by now.
  if (unapproved.length === 0 || isInferred) return;
  const message = `no instance was terminated: the plan does not name local PV ${formatList(unapproved)}`;
  throw new RekindleError('drifted', message);
}
