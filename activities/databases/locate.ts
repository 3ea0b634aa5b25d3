/** Finds the checks that apply to a cluster, and the pod in which each runs. */

import { posix } from 'node:path';
import type { ConsistencyCheck } from '../../config/schema.ts';
import { plural } from '../../lib/text.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { parseSelector, selects } from '../kubernetes/api/label-selector.ts';
import type { Container, Pod, Service } from '../kubernetes/api/objects.ts';
import { hasPodFinished, listPvcNames } from '../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { isPodReady } from '../kubernetes/health/pods.ts';
import { findFlag, findVariable, listWords } from '../kubernetes/workloads/container-settings.ts';
import type { DatabaseKind } from '../kubernetes/workloads/contract.ts';
import { detectDatabase } from '../kubernetes/workloads/database-detection.ts';
import { findConnection } from './connection.ts';
import type { LocateChecksInput, LocatedCheck, LocatedChecks } from './contract.ts';

/** Further databases are listed as unchecked. */
const maxChecks = 50;
const maxUnchecked = 50;

export async function locate(
  cluster: KubernetesPort,
  declared: readonly ConsistencyCheck[],
  { namespaces, checks }: LocateChecksInput,
  signal: AbortSignal,
): Promise<LocatedChecks> {
  const wanted = declared.filter(
    ({ name, namespace }) => (checks?.includes(name) ?? true) && (namespaces?.includes(namespace) ?? true),
  );
  const places = checks === null ? namespaces : [...new Set(wanted.map(({ namespace }) => namespace))];
  const pods =
    places === null
      ? await cluster.list<Pod>(kinds.pod, {}, signal)
      : (await Promise.all(places.map((namespace) => cluster.list<Pod>(kinds.pod, { namespace }, signal)))).flat();
  const services = new Map<ConsistencyCheck, Service | null>();
  for (const check of wanted) {
    if (check.kind !== 'http' && check.kind !== 'tcp') continue;
    const { service: name, namespace } = check;
    services.set(check, await cluster.read<Service>(kinds.service, { name, namespace }, signal));
  }
  return assignChecks(wanted, pods, services, checks === null);
}

/** With `recognised`, adds a check for each detected database that no inventory check covers. */
export function assignChecks(
  declared: readonly ConsistencyCheck[],
  pods: readonly Pod[],
  services: ReadonlyMap<ConsistencyCheck, Service | null>,
  recognised: boolean,
): LocatedChecks {
  const living = pods
    .filter((pod) => !pod.metadata.deletionTimestamp && !hasPodFinished(pod))
    .sort((left, right) => (left.metadata.name < right.metadata.name ? -1 : 1));
  const own = declared.map((check) =>
    check.kind === 'http' || check.kind === 'tcp'
      ? locateServiceCheck(check, services.get(check) ?? null, living)
      : locatePodCheck(check, living),
  );
  if (!recognised) return { checks: own, unchecked: [] };
  const covered = new Set(own.flatMap(({ namespace, pod }) => (pod === null ? [] : [`${namespace}/${pod}`])));
  const others = living.filter(({ metadata }) => !covered.has(`${metadata.namespace}/${metadata.name}`));
  const found = others.map(detectDatabaseCheck).filter((one) => one !== null);
  const room = Math.max(0, maxChecks - own.length);
  const open = [
    ...found.slice(room).map((one) => ({ pod: one, why: `a run is limited to ${maxChecks} checks` })),
    ...others
      .filter((pod) => detectDatabaseCheck(pod) === null)
      .map((pod) => ({ pod: placeOf(pod), why: describeUnknownWorkload(pod) })),
  ];
  const checks = [...own, ...found.slice(0, room)];
  const unchecked = [
    ...open.flatMap(({ pod, why }) => pod.claims.map((claim) => ({ claim: `${pod.namespace}/${claim}`, why }))),
    ...listOtherVolumes(checks, living),
  ];
  return { checks, unchecked: unchecked.slice(0, maxUnchecked), ...(found.length > room && { isTruncated: true }) };
}

/** PVCs that a checked pod mounts and that no check vouches for, such as uploads or dumps next to a database. */
function listOtherVolumes(checks: readonly LocatedCheck[], pods: readonly Pod[]): LocatedChecks['unchecked'] {
  const vouched = new Set(checks.flatMap(({ namespace, claims }) => claims.map((claim) => `${namespace}/${claim}`)));
  return pods
    .map(placeOf)
    .filter(({ namespace, pod }) => checks.some((check) => check.namespace === namespace && check.pod === pod))
    .flatMap(({ namespace, pod, claims }) =>
      claims.map((claim) => ({
        claim: `${namespace}/${claim}`,
        why: `pod ${pod} mounts it outside the database directories`,
      })),
    )
    .filter(({ claim }) => !vouched.has(claim));
}

function describeUnknownWorkload({ metadata }: Pod): string {
  return `pod ${metadata.name} mounts it, but runs no supported database`;
}

const placeOf = (pod: Pod) => ({
  namespace: pod.metadata.namespace ?? '',
  pod: pod.metadata.name,
  claims: listPvcNames(pod),
  because: isPodReady(pod) ? null : `pod ${pod.metadata.name} is not ready yet`,
});

/** The check for a detected database, named after its first PVC. A database without a PVC has no data to recover. */
export function detectDatabaseCheck(pod: Pod): LocatedCheck | null {
  const { name, labels = {}, annotations = {} } = pod.metadata;
  const found = detectDatabase({ pod: { name, labels, annotations, containers: pod.spec.containers ?? [] } });
  const [claim] = listPvcNames(pod);
  if (found === null || claim === undefined) return null;
  const { kind, container } = found;
  return {
    ...placeOf(pod),
    ...describeServer(pod, container, kind),
    name: `${kind} ${claim}`,
    kind,
    container,
    port: null,
    declared: false,
    tolerancePercent: null,
  };
}

type PodCheck = Exclude<ConsistencyCheck, { kind: 'http' | 'tcp' }>;
type ServiceCheck = Extract<ConsistencyCheck, { kind: 'http' | 'tcp' }>;

function locatePodCheck(check: PodCheck, pods: readonly Pod[]): LocatedCheck {
  const { name, kind, namespace, selector } = check;
  const labels = parseSelector(selector);
  const selected = pods.filter(
    ({ metadata }) => metadata.namespace === namespace && labels !== null && selects(labels, metadata.labels),
  );
  const pod = selected.find(isPodReady) ?? selected[0];
  const about = {
    name,
    kind,
    namespace,
    declared: true,
    port: null,
    tolerancePercent: check.tolerancePercent ?? null,
  } as const;
  if (pod === undefined) {
    const because =
      labels === null ? `${selector} is not a valid label selector` : `no pod in ${namespace} matches ${selector}`;
    return { ...about, pod: null, container: null, claims: [], because };
  }
  const containers = pod.spec.containers ?? [];
  const container = check.container ?? containers[0]?.name ?? null;
  if (kind === 'command') return { ...about, ...placeOf(pod), container };
  // The check may run in a sidecar that has the client; the files belong to the server's container.
  const isServer = (one: (typeof containers)[number]) => detectDatabase({ pod: { name, containers: [one] } }) !== null;
  const servers = containers.filter(isServer).map((one) => one.name);
  const server =
    servers.find((one) => one === container) ?? (servers.length === 1 ? servers[0] : undefined) ?? container;
  return { ...about, ...placeOf(pod), container, ...describeServer(pod, server, kind) };
}

function describeServer(
  pod: Pod,
  name: string | null,
  kind: DatabaseKind,
): Pick<LocatedCheck, 'claims' | 'connection'> {
  const container = pod.spec.containers?.find((one) => one.name === name);
  if (container === undefined) return { claims: [] };
  const connection = findConnection(container, kind);
  return { claims: findDataVolumes(pod, container, kind), ...(Object.keys(connection).length > 0 && { connection }) };
}

/** Resolves the Service to a ready pod and its container port. */
function locateServiceCheck(check: ServiceCheck, service: Service | null, pods: readonly Pod[]): LocatedCheck {
  const { name, kind, namespace } = check;
  const none = (because: string): LocatedCheck => {
    const nowhere = { pod: null, container: null, port: null, claims: [] };
    return { name, kind, namespace, declared: true, tolerancePercent: 0, ...nowhere, because };
  };
  if (service === null) return none(`Service ${namespace}/${check.service} does not exist`);
  const selector = Object.entries(service.spec.selector ?? {});
  const wanted = service.spec.ports?.find(({ name: called, port }) => check.port === port || check.port === called);
  if (wanted === undefined) return none(`Service ${check.service} has no port ${check.port}`);
  if (selector.length === 0) return none(`Service ${check.service} selects no pods`);
  const behind = pods.filter(
    ({ metadata }) =>
      metadata.namespace === namespace && selector.every(([key, value]) => metadata.labels?.[key] === value),
  );
  const pod = behind.find(isPodReady);
  if (pod === undefined)
    return none(`Service ${check.service} has no ready pod (${plural(behind.length, 'pod')} in total)`);
  const target = wanted.targetPort ?? wanted.port;
  const ports = (pod.spec.containers ?? []).flatMap(({ ports: own = [] }) => own);
  const port = typeof target === 'number' ? target : ports.find((one) => one.name === target)?.containerPort;
  if (port === undefined) return none(`pod ${pod.metadata.name} has no port ${target}`);
  return { name, kind, declared: true, tolerancePercent: 0, container: null, port, ...placeOf(pod) };
}

interface Layout {
  /** Variable and flag that move the data directory. */
  readonly variable: string;
  readonly flag: string;
  /** Data directories of the official image, Bitnami and the operators. */
  readonly data: readonly string[];
  /** Mount paths of separate WAL and tablespace volumes. */
  readonly extra?: RegExp;
}

/** The inventory's kind `mysql` covers both servers. */
const mysqlData = ['/var/lib/mysql', '/bitnami/mysql/data', '/bitnami/mariadb/data'];

const layouts: Readonly<Record<DatabaseKind, Layout>> = {
  postgresql: {
    variable: 'PGDATA',
    flag: '-D',
    data: ['/var/lib/postgresql/data', '/bitnami/postgresql/data', '/home/postgres/pgdata', '/pgdata'],
    extra: /^(\/pgwal|\/var\/lib\/postgresql\/wal|(\/var\/lib\/postgresql)?\/tablespaces\/[^/]+)$/,
  },
  mysql: { variable: 'MYSQL_DATA_DIR', flag: '--datadir', data: mysqlData },
  mariadb: { variable: 'MARIADB_DATA_DIR', flag: '--datadir', data: mysqlData },
  mongodb: { variable: 'MONGODB_DATA_DIR', flag: '--dbpath', data: ['/data/db', '/bitnami/mongodb/data'] },
  redis: { variable: 'REDIS_DATA_DIR', flag: '--dir', data: ['/data', '/bitnami/redis/data', '/bitnami/valkey/data'] },
};

/** Null unless the container's flags or variables spell it out. */
export function findNamedDataDirectory(container: Container, kind: DatabaseKind): string | null {
  const { variable, flag } = layouts[kind];
  const named = findFlag(listWords(container), flag) ?? findVariable(container, variable);
  return named?.startsWith('/') && !named.includes('$') ? named : null;
}

/**
 * The PVCs that hold the files of the database in a container, according to the pod spec. If the spec names no data directory and mounts
 * nothing at a known one, a configuration file must name it: the container's only writable PVC is then taken to hold it. Pure.
 */
function findDataVolumes({ spec }: Pod, container: Container, kind: DatabaseKind): readonly string[] {
  const { volumeMounts = [] } = container;
  const mounts = volumeMounts
    .filter(({ readOnly }) => readOnly !== true)
    .map(({ name, mountPath }) => ({
      path: posix.resolve('/', mountPath),
      claim: spec.volumes?.find((volume) => volume.name === name)?.persistentVolumeClaim?.claimName,
    }))
    .sort((left, right) => right.path.length - left.path.length);
  const mountOf = (directory: string) => mounts.find(({ path }) => `${directory}/`.startsWith(`${path}/`)) ?? [];
  const claimsOf = (found: typeof mounts) =>
    (spec.volumes ?? [])
      .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
      .filter((name) => found.some(({ claim }) => claim === name));

  const { data, extra } = layouts[kind];
  const named = findNamedDataDirectory(container, kind);
  const isExplicit = named !== null;
  const holders = (isExplicit ? [named] : data).flatMap(mountOf);
  if (holders.length === 0 && !isExplicit) return claimsOf(mounts).length === 1 ? claimsOf(mounts) : [];
  if (claimsOf(holders).length === 0) return [];
  const wal = findVariable(container, 'POSTGRES_INITDB_WALDIR');
  const others = [
    ...mounts.filter(({ path }) => extra?.test(path)),
    ...(wal === undefined ? [] : [wal].flatMap(mountOf)),
  ];
  return claimsOf([...holders, ...others]);
}
