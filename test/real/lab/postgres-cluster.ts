/** A CloudNativePG Cluster on volumes of the EBS CSI driver, with a client that keeps writing. */
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { instanceImage } from './add-ons.ts';
import { apply, kubectl } from './kubernetes.ts';
import { awsEndpoint } from './layout.ts';

export const archiveBucket = 'wal-archive';
const apiVersion = 'postgresql.cnpg.io/v1';
const plugin = 'barman-cloud.cloudnative-pg.io';
const resource = 'clusters.postgresql.cnpg.io';

export const storageClass = {
  ...{ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', provisioner: 'ebs.csi.aws.com' },
  metadata: { name: 'gp3', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  ...{ parameters: { type: 'gp3' }, volumeBindingMode: 'WaitForFirstConsumer' },
};

/** A deleted namespace would otherwise wait 3 minutes for the clients of each instance. */
const common = { imageName: instanceImage, storage: { size: '1Gi' }, smartShutdownTimeout: 10, stopDelay: 30 };

/** Prints each row that the database has acknowledged. */
const writeLoop = `trap exit TERM; while :; do
  PGCONNECT_TIMEOUT=3 timeout 10 psql "$URI" -XAtqc "insert into orders (note) values ('client ' || random()) returning note" 2>/dev/null
  sleep 0.5
done`;

export class PostgresCluster {
  readonly namespace: string;
  readonly name: string;

  constructor(namespace: string, name = 'db') {
    this.namespace = namespace;
    this.name = name;
  }

  kubectl(...args: string[]): Promise<string> {
    return kubectl(['-n', this.namespace, ...args]);
  }

  get(jsonPath: string, object = `${resource}/${this.name}`): Promise<string> {
    return this.kubectl('get', object, '-o', `jsonpath={${jsonPath}}`);
  }

  async create(spec: object, { archives }: { readonly archives: boolean }): Promise<void> {
    const { namespace, name } = this;
    const { accessKeyId, secretAccessKey } = sandboxCredentials;
    const key = (field: string) => ({ name: 'aws', key: field });
    const configuration = {
      ...{ destinationPath: `s3://${archiveBucket}/${namespace}`, endpointURL: awsEndpoint },
      ...{ wal: { compression: 'gzip' }, data: { compression: 'gzip', immediateCheckpoint: true } },
      s3Credentials: { accessKeyId: key('accessKeyId'), secretAccessKey: key('secretAccessKey') },
    };
    const archive = [
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'aws' }, stringData: { accessKeyId, secretAccessKey } },
      {
        apiVersion: 'barmancloud.cnpg.io/v1',
        kind: 'ObjectStore',
        metadata: { name: 'store' },
        spec: { configuration },
      },
    ];
    const plugins = [{ name: plugin, isWALArchiver: true, parameters: { barmanObjectName: 'store' } }];
    const cluster = {
      apiVersion,
      kind: 'Cluster',
      metadata: { name },
      spec: { ...common, ...(archives && { plugins }), ...spec },
    };
    await apply(null, [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }, storageClass]);
    await apply(namespace, [...(archives ? archive : []), cluster]);
    await this.waitHealthy();
    await this.sql('set role app; create table orders (id serial primary key, note text not null)');
    await this.addRows(1_000);
    await this.startClient();
    if (archives) await this.takeBaseBackup();
  }

  async createFromArchive(serverName: string, recoveryTarget: object): Promise<void> {
    const source = { name: 'source', plugin: { name: plugin, parameters: { barmanObjectName: 'store', serverName } } };
    const bootstrap = { recovery: { source: source.name, recoveryTarget } };
    const spec = { ...common, instances: 1, bootstrap, externalClusters: [source] };
    await apply(this.namespace, [{ apiVersion, kind: 'Cluster', metadata: { name: this.name }, spec }]);
    await this.waitHealthy();
  }

  async waitHealthy(): Promise<void> {
    await this.kubectl('wait', '--for=condition=Ready', `${resource}/${this.name}`, '--timeout=8m');
  }

  async takeBaseBackup(): Promise<void> {
    const name = `base-${Date.now()}`;
    const spec = {
      cluster: { name: this.name },
      target: 'primary',
      method: 'plugin',
      pluginConfiguration: { name: plugin },
    };
    await apply(this.namespace, [{ apiVersion, kind: 'Backup', metadata: { name }, spec }]);
    await this.kubectl(
      'wait',
      '--for=jsonpath={.status.phase}=completed',
      `backups.postgresql.cnpg.io/${name}`,
      '--timeout=4m',
    );
  }

  getPrimary(): Promise<string> {
    return this.get('.status.currentPrimary');
  }

  async listInstances(): Promise<string[]> {
    return (await this.get('.status.instanceNames[*]')).split(' ');
  }

  async sql(statement: string, pod?: string): Promise<string> {
    const psql = ['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', '-d', 'app', '-c', statement];
    return this.kubectl('exec', pod ?? (await this.getPrimary()), '-c', 'postgres', '--', ...psql);
  }

  async addRows(count: number): Promise<void> {
    await this.sql(`insert into orders (note) select md5(random()::text) from generate_series(1, ${count})`);
  }

  /** `<rows>|<digest>`, without the client's rows. */
  getContents(pod?: string): Promise<string> {
    return this.sql(
      "select count(*), md5(string_agg(id || note, '' order by id)) from orders where note not like 'client%'",
      pod,
    );
  }

  /** Waits until the archive has everything that was committed so far. */
  async archiveWal(): Promise<void> {
    const segment = await this.sql('select pg_walfile_name(pg_switch_wal() - 1)');
    const isArchived = async () =>
      (await this.sql(`select last_archived_wal >= '${segment}' from pg_stat_archiver`)) === 't';
    await waitFor(`WAL ${segment} in the archive`, isArchived, { timeoutMs: 120_000, intervalMs: 1_000 });
  }

  async getVolumeId(pvc: string): Promise<string> {
    return this.get('.spec.csi.volumeHandle', `pv/${await this.get('.spec.volumeName', `pvc/${pvc}`)}`);
  }

  /** A Deployment that writes through the Service. */
  async startClient(): Promise<void> {
    const labels = { app: 'client' };
    const env = [{ name: 'URI', valueFrom: { secretKeyRef: { name: `${this.name}-app`, key: 'uri' } } }];
    const containers = [{ name: 'client', image: instanceImage, command: ['sh', '-c', writeLoop], env }];
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
    await apply(this.namespace, [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'client' }, spec }]);
    await this.kubectl('rollout', 'status', 'deployment/client', '--timeout=2m');
  }

  /** With this Cluster's Service and Secret, and an empty log. */
  async restartClient(): Promise<void> {
    await this.kubectl('delete', 'deployment', 'client', '--cascade=foreground');
    await this.startClient();
  }

  /** Waits until the client has written further rows. Returns all rows that it has had acknowledged. */
  async listAcknowledged(): Promise<string[]> {
    const list = async () => (await this.kubectl('logs', 'deployment/client')).split('\n').filter(Boolean);
    const { length } = await list();
    await waitFor('acknowledged rows', async () => (await list()).length > length, {
      timeoutMs: 120_000,
      intervalMs: 500,
    });
    return list();
  }

  async listMissing(acknowledged: readonly string[]): Promise<string[]> {
    const found = new Set((await this.sql('select note from orders')).split('\n'));
    return acknowledged.filter((note) => !found.has(note));
  }

  async delete(): Promise<void> {
    await kubectl(['delete', 'namespace', this.namespace, '--ignore-not-found', '--timeout=5m']);
  }
}
