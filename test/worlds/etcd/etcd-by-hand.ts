/** Somebody who replaces a member of etcd as the runbook says, as root on two hosts. */
import { join } from 'node:path';
import { renderRunbook } from '../../../client/runbook/runbook.ts';
import { loadInventory } from '../../../config/load.ts';
import type { Inventory } from '../../../config/schema.ts';
import { etcdctlEnvironment } from '../../../sandbox/hosts/etcdctl.ts';
import type { HostDirectory } from '../../../sandbox/hosts/host-directory.ts';
import { binariesDirectory, linkParts } from '../../../sandbox/parts/binaries-directory.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { commandsOf, openTerminal } from '../reader-of-runbook.ts';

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
function rootOf(sandbox: Sandbox, host: HostDirectory) {
  const client = (one: HostDirectory) => etcdctlEnvironment(one).ETCDCTL_ENDPOINTS ?? '';
  return openTerminal({
    folder: join(host.dir, 'root'),
    env: { PATH: `${host.bin}:${binariesDirectory(sandbox.context)}:${process.env.PATH}` },
    places: [
      ['/etc/kubernetes', host.dir],
      ['/var/lib/etcd', host.etcd],
      ['https://127.0.0.1:2379', client(host)],
      ...sandbox.hosts(host.cluster).map((one) => [`https://${one.name}:2379`, client(one)] as const),
    ],
  });
}
