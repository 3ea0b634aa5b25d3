/** What etcd's members say of themselves starts recoveries: Prometheus, Alertmanager and `rekindle server`, each as it is deployed. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { InventoryFile } from '../../../config/schema.ts';
import { makeAuthority, makeLeaf } from '../../../sandbox/cluster/certificates.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import type { OwnNamespace } from '../../matrix/temporal-namespace.ts';
import { watchWithPrometheus } from '../integrations/prometheus.ts';
import { withInventory } from '../own-inventory.ts';
import { startServerProcess } from '../server-process.ts';

const exampleInventory = new URL('../../../config/rekindle.example.yaml', import.meta.url);

/** Starts them with the alert rules of the example inventory; Alertmanager shows a certificate and no token. Gives what ends them. */
export async function alertAboutEtcd(
  sandbox: Sandbox,
  cluster: string,
  temporal: OwnNamespace,
): Promise<() => Promise<void>> {
  const { state } = sandbox.context;
  const folder = join(sandbox.dir, 'etcd-alerts');
  mkdirSync(folder, { recursive: true });
  const file = (name: string, content: string) => {
    writeFileSync(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  };
  const authority = await makeAuthority('alerts');
  const own = await makeLeaf(authority, { commonName: 'rekindle', usages: ['server'], addresses: ['127.0.0.1'] });
  const client = await makeLeaf(authority, { commonName: 'alertmanager', usages: ['client'] });
  const ca = file('ca.crt', authority.certificate);
  const tokens = [{ name: 'Alertmanager', role: `operator@${cluster}/etcd-restore`, certificate: 'alertmanager' }];
  const { alerts } = parse(readFileSync(exampleInventory, 'utf8')) as InventoryFile;
  const server = await startServerProcess(
    {
      ...temporal.env,
      REKINDLE_CONFIG: withInventory(sandbox, 'etcd-alerts', (inventory) => ({ ...inventory, alerts })).env
        .REKINDLE_CONFIG as string,
      REKINDLE_SERVER_ADDRESS: '127.0.0.1:0',
      REKINDLE_API_TOKENS: file('tokens.json', JSON.stringify({ tokens })),
    },
    ['--tls-cert', file('tls.crt', own.certificate), '--tls-key', file('tls.key', own.key), '--client-ca', ca],
  );
  const members = sandbox.hosts(cluster).map(({ name }) => `127.0.0.1:${state.knownPort(`${name}-etcd-metrics`)}`);
  const shown = { cert_file: file('client.crt', client.certificate), key_file: file('client.key', client.key) };
  const end = await watchWithPrometheus({
    folder,
    ports: [await state.port('etcd-alerts-prometheus'), await state.port('etcd-alerts-alertmanager')],
    jobs: { etcd: { targets: members, labels: { cluster } } },
    webhook: {
      url: `${server.url}/v1/alerts/alertmanager`,
      http_config: { tls_config: { ca_file: ca, ...shown } },
    },
  });
  return async () => {
    await end();
    await server.kill();
  };
}
