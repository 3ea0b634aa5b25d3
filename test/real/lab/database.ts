/** A PostgreSQL StatefulSet with a stock configuration and a read-only root file system, on a volume of the EBS CSI driver. */
import { postgresImage } from './images.ts';
import { apply, kubectl } from './kubernetes.ts';

export class Database {
  readonly namespace: string;
  readonly pod: string;
  readonly pvc: string;

  /** `pod` names a server that something other than `create` has deployed. */
  constructor(namespace: string, pod = 'db-0') {
    this.namespace = namespace;
    this.pod = pod;
    this.pvc = `data-${pod}`;
  }

  /** `podSpec` replaces that of the official image. */
  async create(fsType: 'ext4' | 'xfs', storage = '1Gi', podSpec?: object): Promise<void> {
    const { namespace } = this;
    const labels = { app: 'db' };
    const storageClass = {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: `gp3-${fsType}` },
      provisioner: 'ebs.csi.aws.com',
      parameters: { type: 'gp3', 'csi.storage.k8s.io/fstype': fsType },
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion: true,
    };
    const container = {
      name: 'postgres',
      image: postgresImage,
      env: [
        { name: 'POSTGRES_PASSWORD', value: 'not-a-secret' },
        { name: 'PGDATA', value: '/var/lib/postgresql/data/pgdata' },
      ],
      readinessProbe: { exec: { command: ['pg_isready', '-U', 'postgres'] }, periodSeconds: 3, timeoutSeconds: 5 },
      securityContext: { readOnlyRootFilesystem: true },
      volumeMounts: [
        { name: 'data', mountPath: '/var/lib/postgresql/data' },
        { name: 'socket', mountPath: '/var/run/postgresql' },
      ],
    };
    const pvcSpec = {
      accessModes: ['ReadWriteOnce'],
      storageClassName: storageClass.metadata.name,
      resources: { requests: { storage } },
    };
    const statefulSet = {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'db' },
      spec: {
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: podSpec ?? { containers: [container], volumes: [{ name: 'socket', emptyDir: {} }] },
        },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: pvcSpec }],
      },
    };
    await apply(namespace, [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }, storageClass]);
    await apply(namespace, [statefulSet]);
    await this.kubectl('rollout', 'status', 'statefulset/db', '--timeout=3m');
    await this.fill();
  }

  async fill(): Promise<void> {
    await this.sql('create table orders (id int primary key, note text not null)');
    await this.sql('insert into orders select n, repeat(md5(random()::text), 8) from generate_series(1, 50000) n');
  }

  kubectl(...args: string[]): Promise<string> {
    return kubectl(['-n', this.namespace, ...args]);
  }

  get(object: string, jsonPath: string): Promise<string> {
    return this.kubectl('get', object, '-o', `jsonpath={${jsonPath}}`);
  }

  sql(statement: string): Promise<string> {
    return this.kubectl('exec', this.pod, '--', 'psql', '-U', 'postgres', '-At', '-c', statement);
  }

  /** `<rows>|<digest of all rows>` */
  getContents(): Promise<string> {
    return this.sql("select count(*), md5(string_agg(id || note, '' order by id)) from orders");
  }

  async getVolumeId(): Promise<string> {
    return this.get(`pv/${await this.get(`pvc/${this.pvc}`, '.spec.volumeName')}`, '.spec.csi.volumeHandle');
  }

  /** As the pod sees it. */
  async getFileSystem(): Promise<{ readonly type: string; readonly gibibytes: number }> {
    const df = await this.kubectl('exec', this.pod, '--', 'df', '--output=fstype,size', '/var/lib/postgresql/data');
    const [type = '', kibibytes] = df.split(/\s+/).slice(-2);
    return { type, gibibytes: Math.round(Number(kibibytes) / 1024 ** 2) };
  }

  async delete(): Promise<void> {
    await kubectl(['delete', 'namespace', this.namespace, '--ignore-not-found', '--wait=false']);
  }
}
