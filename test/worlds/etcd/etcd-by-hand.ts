/** Follows the runbook's etcd procedures, as root on the control-plane hosts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderRunbook } from '../../../client/runbook/runbook.ts';
import { loadInventory } from '../../../config/load.ts';
import type { Inventory } from '../../../config/schema.ts';
import { etcdctlEnvironment } from '../../../sandbox/hosts/etcdctl.ts';
import type { HostDirectory } from '../../../sandbox/hosts/host-directory.ts';
import { binariesDirectory, linkParts } from '../../../sandbox/parts/binaries-directory.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { commandsOf, type Desk, openTerminal } from '../reader-of-runbook.ts';

const title = 'replace one broken etcd member while the others have a quorum';

export async function replaceMemberByHand(
  sandbox: Sandbox,
  { broken, healthy }: { readonly broken: HostDirectory; readonly healthy: HostDirectory },
): Promise<void> {
  await linkParts(sandbox.context, ['etcdctl']);
  const blocks = commandsOf(runbookOf(sandbox, healthy.cluster), title);
  const [look = '', stop = '', list = '', exchange = '', rejoin = '', promote = '', start = '', ...more] = blocks;
  if (start === '' || more.length > 0) throw new Error(`the runbook has ${blocks.length} blocks for a broken member`);
  const [there, here] = [rootOf(sandbox, broken), rootOf(sandbox, healthy)];
  try {
    await here.type(look);
    const flags = await there.type(stop);
    const flag = (name: string) => new RegExp(`--${name}=(\\S+)`).exec(flags)?.[1] ?? '';
    await here.type(list);
    const added = await here.type(exchange, {
      // | ID | STATUS | NAME | ...
      BROKEN: (shown) => new RegExp(`\\| *([0-9a-f]+) \\|[^|]+\\| +${broken.name} \\|`).exec(shown)?.[1] ?? '',
      NAME: flag('name'),
      PEER_URL: flag('initial-advertise-peer-urls'),
    });
    await there.type(rejoin, { INITIAL_CLUSTER: /ETCD_INITIAL_CLUSTER="([^"]+)"/.exec(added)?.[1] ?? '' });
    await here.type(promote, { LEARNER: /Member +([0-9a-f]+) added/.exec(added)?.[1] ?? '' });
    await there.type(start);
  } finally {
    await Promise.all([there.close(), here.close()]);
  }
}

export async function restoreSnapshotByHand(sandbox: Sandbox, desk: Desk): Promise<void> {
  const blocks = commandsOf(runbookOf(sandbox, 'prod'), 'restore etcd from a snapshot on all control-plane hosts');
  const [
    ,
    list = '',
    download = '',
    save,
    stopClients,
    stopEtcd,
    token = '',
    restore,
    startEtcd,
    startApi,
    inspect = '',
    startControllers,
  ] = blocks;
  // The hosts share one file system, so they read the download in place.
  const own = openTerminal({ ...desk, places: [['scp -p', 'true']] });
  const hosts = sandbox.hosts('prod').map((host) => rootOf(sandbox, host, join(desk.folder, 'etcd-snapshot.db')));
  const onAllHosts = async (...commands: (string | undefined)[]) => {
    for (const command of commands) await Promise.all(hosts.map((host) => host.type(command ?? 'false')));
  };
  try {
    await own.type(list);
    await own.type(download, { SNAPSHOT: (shown) => shown.match(/\S+\.db\b/g)?.at(-1) ?? '' });
    await onAllHosts(save, stopClients, stopEtcd);
    await onAllHosts(/^TOKEN=.*/m.exec(await own.type(token))?.[0], restore, startEtcd, startApi);
    await waitFor('the API server', () => own.type(inspect), { timeoutMs: 300_000, intervalMs: 1_000 });
    await onAllHosts(startControllers);
  } finally {
    await Promise.all([own, ...hosts].map((terminal) => terminal.close()));
  }
}

/** All hosts of the sandbox have one address, so the runbook is given their names. */
function runbookOf(sandbox: Sandbox, cluster: string): string {
  const inventory = structuredClone(loadInventory(sandbox.inventoryPath)) as Inventory;
  const known = inventory.clusters[cluster];
  if (known?.kind !== 'self-managed') throw new Error(`${cluster} has no hosts`);
  const hosts = known.controlPlane.hosts.map((host) => ({ ...host, address: host.name }));
  const clusters = { ...inventory.clusters, [cluster]: { ...known, controlPlane: { ...known.controlPlane, hosts } } };
  return renderRunbook({ inventory: { ...inventory, clusters }, cluster, inventorySha256: '', now: 0 }) ?? '';
}

/** A host of the sandbox is a folder, and its member has a port of its own. */
function rootOf(sandbox: Sandbox, host: HostDirectory, snapshot = '') {
  const peer = (one: HostDirectory) =>
    /--initial-advertise-peer-urls=(\S+)/.exec(readFileSync(join(one.manifests, 'etcd.yaml'), 'utf8'))?.[1] ?? '';
  const client = (one: HostDirectory) => etcdctlEnvironment(one).ETCDCTL_ENDPOINTS ?? '';
  return openTerminal({
    folder: join(host.dir, 'root'),
    env: { PATH: `${host.bin}:${binariesDirectory(sandbox.context)}:${process.env.PATH}` },
    places: [
      ['/var/tmp/etcd-snapshot.db', snapshot],
      ['/var/lib/kubernetes-', join(host.dir, 'root', 'kubernetes-')],
      // The folder of a sandbox host also holds its data and logs.
      ['.tar.gz" /etc/kubernetes', `.tar.gz" ${host.pki} ${host.manifests}`],
      ...sandbox.hosts(host.cluster).map((one) => [`https://${one.name}:2380`, peer(one)] as const),
      ['/etc/kubernetes', host.dir],
      ['/var/lib/etcd', host.etcd],
      ['https://127.0.0.1:2379', client(host)],
      ...sandbox.hosts(host.cluster).map((one) => [`https://${one.name}:2379`, client(one)] as const),
    ],
  });
}
