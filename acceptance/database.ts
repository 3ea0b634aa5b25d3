/** The run's PostgreSQL, in a namespace of its own. */
import { randomBytes } from 'node:crypto';
import type { CoreV1Event, V1Pod } from '@kubernetes/client-node';
import type { PersistentVolume, StorageClass } from '../activities/kubernetes/api/objects.ts';
import { getEbsVolumeId } from '../activities/kubernetes/volumes/volume-state.ts';
import { autoModeDriver, ebsDriver, inTreeEbs } from '../contracts/ebs-driver.ts';
import type { Administrator } from './administrator.ts';
import { waitUntil } from './processes.ts';

export const podName = 'db-0';
export const pvcName = 'data-db-0';
/** A label and an AWS tag. Its value is the run's namespace. */
export const ownerKey = 'rekindle.io/acceptance';

const rowsPerMebibyte = 1024;
const rowsPerInsert = 128 * rowsPerMebibyte;

export interface DatabaseShape {
  /** MiB of rows. */
  readonly size: number;
  readonly storageClass: string;
  readonly image: string;
}

/** With room for the index and the WAL. */
export function getVolumeGibibytes(size: number): number {
  return Math.ceil((size * 1.3) / 1024) + 2;
}

/** A new EKS cluster has no default class. */
export function chooseStorageClass(classes: readonly StorageClass[], wanted: string | undefined): string {
  const ebs = classes.filter(({ provisioner }) => [ebsDriver, autoModeDriver, inTreeEbs].includes(provisioner));
  const names = ebs.map(({ metadata }) => metadata.name);
  const preferred = ebs.find(
    ({ metadata }) => metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true',
  );
  const chosen = wanted ?? preferred?.metadata.name ?? (names.length === 1 ? names[0] : undefined);
  if (chosen !== undefined && names.includes(chosen)) return chosen;
  throw new Error(
    `Pass --storage-class with an EBS StorageClass whose driver is installed. The cluster has: ${names.join(', ') || 'none'}.`,
  );
}

/** Meets the Pod Security Standard `baseline`. */
function describeStatefulSet(namespace: string, { size, storageClass, image }: DatabaseShape): object {
  const labels = { app: 'db' };
  const container = {
    name: 'db',
    image,
    env: [
      { name: 'PGDATA', value: '/var/lib/postgresql/data/pgdata' },
      { name: 'POSTGRES_PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } },
    ],
    resources: { requests: { cpu: '100m', memory: '256Mi' } },
    // Over TCP, because the image's first, temporary server listens only on the socket.
    readinessProbe: { exec: { command: ['pg_isready', '-h', '127.0.0.1'] }, periodSeconds: 3, timeoutSeconds: 5 },
    volumeMounts: [{ name: 'data', mountPath: '/var/lib/postgresql/data' }],
  };
  // The sandbox runs no images, and starts a server for a pod with this annotation.
  const annotations = { 'sandbox.rekindle.io/database': 'postgresql' };
  const resources = { requests: { storage: `${getVolumeGibibytes(size)}Gi` } };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { namespace, name: 'db' },
    spec: {
      serviceName: 'db',
      selector: { matchLabels: labels },
      template: { metadata: { labels, annotations }, spec: { containers: [container] } },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], storageClassName: storageClass, resources },
        },
      ],
    },
  };
}

export class Database {
  readonly namespace: string;
  /** Every EBS volume that a PV of the namespace has had. */
  readonly volumeIds = new Set<string>();
  /** Those that the run has deleted. A policy that needs their tags may deny the driver every call on them. */
  readonly deletedVolumeIds = new Set<string>();
  readonly #admin: Administrator;

  constructor(admin: Administrator, namespace: string) {
    this.#admin = admin;
    this.namespace = namespace;
  }

  async create(shape: DatabaseShape, signal: AbortSignal): Promise<void> {
    const { namespace } = this;
    const stringData = { password: randomBytes(16).toString('hex') };
    await this.#admin.create(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels: { [ownerKey]: namespace } } },
      { apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name: 'db' }, stringData },
      describeStatefulSet(namespace, shape),
    );
    const deadline = Date.now() + 600_000;
    await waitUntil('the database to start', signal, async () => {
      if (Date.now() > deadline)
        throw new Error(`the database did not start within 10 min${await this.describePendingPvc()}`);
      await this.checkDriver();
      return (await this.findPod())?.status?.containerStatuses?.[0]?.ready === true;
    });
    await this.query('create table orders (id bigserial primary key, note text not null)', signal);
    for (let left = shape.size * rowsPerMebibyte; left > 0; left -= rowsPerInsert)
      await this.insert(Math.min(left, rowsPerInsert), signal);
  }

  async insert(rows: number, signal: AbortSignal): Promise<void> {
    await this.query(
      `insert into orders (note) select repeat(md5(random()::text), 30) from generate_series(1, ${rows})`,
      signal,
    );
  }

  query(statement: string, signal: AbortSignal): Promise<string> {
    return this.#admin.kubectl(
      ['exec', '-n', this.namespace, podName, '--', 'psql', '-U', 'postgres', '-At', '-c', statement],
      { signal },
    );
  }

  /** Reads every row. */
  getDigest(signal: AbortSignal): Promise<string> {
    return this.query(
      "select count(*) || ' rows, checksum ' || coalesce(sum(hashtext(id || note)), 0) from orders",
      signal,
    );
  }

  findPod(): Promise<V1Pod | null> {
    return this.#admin.find<V1Pod>('pod', '-n', this.namespace, podName);
  }

  async scale(replicas: number): Promise<void> {
    await this.#admin.kubectl(['scale', '-n', this.namespace, 'statefulset/db', `--replicas=${replicas}`]);
  }

  /** Also records their EBS volumes for the clean-up. */
  async listPvs(): Promise<PersistentVolume[]> {
    const all = await this.#admin.list<PersistentVolume>('persistentvolumes');
    const own = all.filter(({ spec }) => spec.claimRef?.namespace === this.namespace);
    for (const id of own.flatMap((pv) => getEbsVolumeId(pv) ?? [])) this.volumeIds.add(id);
    return own;
  }

  async getVolumeId(): Promise<string> {
    const bound = (await this.listPvs()).find(({ status }) => status?.phase === 'Bound');
    const id = bound && getEbsVolumeId(bound);
    if (!id) throw new Error(`PVC ${pvcName} is not bound to an EBS volume`);
    return id;
  }

  /** Oldest first. */
  async listWarnings(): Promise<string[]> {
    const selection = ['-n', this.namespace, '--field-selector=type=Warning', '--sort-by=.metadata.creationTimestamp'];
    return (await this.#admin.list<CoreV1Event>('events', ...selection)).map(
      ({ reason, message }) => `${reason}: ${message}`,
    );
  }

  /** The event of a PVC that no driver serves has the type Normal. Empty once the PVC has a PV. */
  async describePendingPvc(): Promise<string> {
    if ((await this.listPvs()).length > 0) return '';
    const selection = [`--field-selector=involvedObject.name=${pvcName}`, '--sort-by=.metadata.creationTimestamp'];
    const last = (await this.#admin.list<CoreV1Event>('events', '-n', this.namespace, ...selection)).at(-1);
    return `: PVC ${pvcName} has no volume (${last === undefined ? 'no event' : `${last.reason}: ${last.message}`})`;
  }

  /** Throws if AWS denies the CSI driver a call, which no amount of waiting fixes. */
  async checkDriver(): Promise<void> {
    const isDenial =
      /^(ProvisioningFailed|FailedAttachVolume):.*(UnauthorizedOperation|AccessDenied|AuthFailure|refresh cached credentials)/s;
    const denial = (await this.listWarnings()).find(
      (warning) => isDenial.test(warning) && ![...this.deletedVolumeIds].some((id) => warning.includes(id)),
    );
    if (denial === undefined) return;
    throw new Error(
      `the EBS CSI driver lacks an AWS permission. Check that its IAM role has AmazonEBSCSIDriverPolicy and may use the KMS key. ${denial}`,
    );
  }
}
