/** Reads production's pods, and takes from each only what its copy needs. */
import type { ConsistencyCheck } from '../../config/schema.ts';
import { ebsDriver } from '../../contracts/ebs-driver.ts';
import { quantityBytes } from '../../contracts/quantity.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { assignChecks, findNamedDataDirectory } from '../databases/locate.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { Container, PersistentVolume, PersistentVolumeClaim, Pod } from '../kubernetes/api/objects.ts';
import { hasPodFinished, listPvcNames } from '../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { getEbsVolumeId, zoneOfVolume } from '../kubernetes/volumes/volume-state.ts';
import { findFlag, listWords } from '../kubernetes/workloads/container-settings.ts';
import type { DatabaseKind } from '../kubernetes/workloads/contract.ts';
import { detectDatabase } from '../kubernetes/workloads/database-detection.ts';
import type { TestedVolume, TestSubject, TestSubjects, UntestedPvc } from './contract.ts';

export interface Production {
  readonly pods: readonly Pod[];
  /** By the name of each PVC; null while it is unbound. */
  readonly volumes: ReadonlyMap<string, PersistentVolume | null>;
  /** PVCs that have never had a volume. */
  readonly neverBound?: readonly string[];
  /** The inventory's checks of this namespace. */
  readonly checks: readonly ConsistencyCheck[];
}

export async function readProduction(
  port: KubernetesPort,
  namespace: string,
  checks: readonly ConsistencyCheck[],
  signal: AbortSignal,
): Promise<Production> {
  const [pods, pvcs] = await Promise.all([
    port.list<Pod>(kinds.pod, { namespace }, signal),
    port.list<PersistentVolumeClaim>(kinds.claim, { namespace }, signal),
  ]);
  const volumes = new Map<string, PersistentVolume | null>();
  for (const { metadata, spec } of pvcs) {
    const { volumeName: name } = spec;
    volumes.set(metadata.name, name ? await port.read<PersistentVolume>(kinds.volume, { name }, signal) : null);
  }
  const neverBound = pvcs.filter(({ spec }) => !spec.volumeName).map(({ metadata }) => metadata.name);
  return { pods, volumes, neverBound, checks: checks.filter((check) => check.namespace === namespace) };
}

/**
 * Each PVC belongs to one subject: that of its database if it has one. A PVC without a pod is a subject of its own, unless it still
 * waits for its first pod and so has no data. Pure.
 */
export function listSubjects(production: Production, onlyPvc: string | null): TestSubjects {
  const { pods, volumes, neverBound = [], checks } = production;
  const running = pods
    .filter((pod) => !hasPodFinished(pod))
    .map((pod) => ({ pod, database: findDatabase(pod, checks) }))
    .sort((one, other) => Number(other.database !== null) - Number(one.database !== null));
  const open = new Set(volumes.keys());
  const groups = [
    ...running.map((one) => ({ ...one, pvcs: listPvcNames(one.pod).filter((name) => open.delete(name)) })),
    ...[...open]
      .filter((name) => name === onlyPvc || !neverBound.includes(name))
      .map((name) => ({ pod: null, database: null, pvcs: [name] })),
  ].filter(({ pvcs }) => (onlyPvc === null ? pvcs.length > 0 : pvcs.includes(onlyPvc)));

  const subjects: TestSubject[] = [];
  const untested: UntestedPvc[] = [];
  for (const { pod, database, pvcs } of groups) {
    const described = pvcs.toSorted().map((pvc) => describeVolume(pvc, volumes.get(pvc), pod, database?.container));
    const usable = described.filter((one) => 'zone' in one);
    const needed = described.find((one) => 'why' in one && database?.copy.check.claims.includes(one.pvc));
    untested.push(...described.filter((one) => 'why' in one));
    if (needed) untested.push(...usable.map(({ pvc }) => ({ pvc, why: `its database also needs PVC ${needed.pvc}` })));
    else if (usable.length > 0)
      subjects.push({ volumes: usable, database: database?.copy ?? null, ...describePod(pod, database?.container) });
  }
  return { subjects, untested };
}

function describeVolume(
  pvc: string,
  pv: PersistentVolume | null | undefined,
  pod: Pod | null,
  container: Container | undefined,
): TestedVolume | UntestedPvc {
  if (!pv) return { pvc, why: 'it is not bound' };
  const { csi, awsElasticBlockStore, volumeMode, mountOptions } = pv.spec;
  const zone = zoneOfVolume(pv);
  if (getEbsVolumeId(pv) === null || zone === null) return { pvc, why: 'it is not an EBS volume with a known zone' };
  if (volumeMode === 'Block') return { pvc, why: 'it is a raw block volume' };
  const fsType = fieldsOf(csi ?? awsElasticBlockStore).fsType;
  return {
    pvc,
    zone,
    driver: csi?.driver ?? ebsDriver,
    fsType: typeof fsType === 'string' ? fsType : null,
    mountOptions: Array.isArray(mountOptions) ? mountOptions : [],
    mounts: pod && container ? listMounts(pod, container, pvc) : [],
  };
}

function listMounts({ spec }: Pod, { volumeMounts = [] }: Container, pvc: string): TestedVolume['mounts'] {
  const names = spec.volumes?.filter((one) => one.persistentVolumeClaim?.claimName === pvc).map(({ name }) => name);
  return volumeMounts
    .filter(({ name }) => names?.includes(name))
    .map(({ mountPath, subPath }) => ({ mountPath, ...(subPath && { subPath }) }));
}

interface FoundDatabase {
  readonly container: Container;
  readonly copy: NonNullable<TestSubject['database']>;
}

const mebibyte = 1024 ** 2;
/** The copy's own settings need little memory. Redis holds all its data in memory, so it gets production's. */
const memory = { requestBytes: 256 * mebibyte, limitBytes: 2048 * mebibyte } as const;

function findDatabase(pod: Pod, declared: readonly ConsistencyCheck[]): FoundDatabase | null {
  const ofDatabases = declared.filter(({ kind }) => !['http', 'tcp', 'command'].includes(kind));
  const { deletionTimestamp: _ignored, ...metadata } = pod.metadata;
  const check = assignChecks(ofDatabases, [{ ...pod, metadata }], new Map(), true).checks.find((one) => one.pod);
  if (check === undefined) return null;
  const kind = check.kind as DatabaseKind;
  const { containers = [] } = pod.spec;
  const name = detectDatabase({ pod: { name: metadata.name, containers }, declared: kind })?.container;
  const container = containers.find((one) => one.name === name);
  if (container === undefined || !listPvcNames(pod).some((pvc) => listMounts(pod, container, pvc).length > 0))
    return null;
  const { requests, limits } = container.resources ?? {};
  const [request, limit] = [requests, limits].map((one) => (kind === 'redis' && quantityBytes(one?.memory)) || 0);
  const { connection: _connection, ...located } = check;
  const pullSecrets = fieldsOf(pod.spec).imagePullSecrets;
  const hasExpandedPath = container.volumeMounts?.some((mount) => 'subPathExpr' in mount);
  const copy = {
    kind,
    image: container.image,
    check: { ...located, claims: [...check.claims], pod: null, container: null, because: null },
    dataDirectory: hasExpandedPath ? null : findNamedDataDirectory(container, kind),
    flags: listFileFlags(container, kind),
    memoryRequestBytes: Math.max(memory.requestBytes, request ?? 0),
    memoryLimitBytes: Math.max(memory.limitBytes, limit || 2 * (request ?? 0)),
    pullSecrets: Array.isArray(pullSecrets) ? pullSecrets.flatMap((one) => one?.name || []) : [],
  };
  return { container, copy };
}

const mysqlFlags = ['lower-case-table-names', 'innodb-page-size', 'innodb-data-file-path'];

/** The settings without which a server misreads its files. */
function listFileFlags(container: Container, kind: DatabaseKind): string[] {
  const words = listWords(container).map((word) => (word.startsWith('--') ? word.replaceAll('_', '-') : word));
  if (kind === 'redis') return findFlag(words, '--appendonly') === 'no' ? ['--appendonly', 'no'] : [];
  return (kind === 'mysql' || kind === 'mariadb' ? mysqlFlags : []).flatMap((flag) => {
    const value = findFlag(words, `--${flag}`) ?? '';
    return /^[\w.:;]+$/.test(value) ? `--${flag}=${value}` : [];
  });
}

function describePod(
  pod: Pod | null,
  container = pod?.spec.containers?.[0],
): Omit<TestSubject, 'volumes' | 'database'> {
  const context = {
    ...fieldsOf(fieldsOf(pod?.spec).securityContext),
    ...fieldsOf(fieldsOf(container).securityContext),
  };
  const ids = ['runAsUser', 'runAsGroup', 'fsGroup'].filter((key) => typeof context[key] === 'number');
  const { nodeSelector = {}, tolerations = [], affinity } = pod?.spec ?? {};
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  return {
    user: Object.fromEntries(ids.map((key) => [key, context[key]])),
    nodeSelector,
    nodeSelectorTerms: terms.map((term) => ({ ...term })),
    tolerations: tolerations.map((toleration) => ({ ...toleration })),
  };
}
