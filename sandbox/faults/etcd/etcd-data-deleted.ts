import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import type { HostDirectory } from '../../hosts/host-directory.ts';
import type { Fault } from '../fault.ts';
import { chosenHosts, whileStopped } from './etcd-data.ts';

function movedTo(host: HostDirectory): string {
  return `${host.etcd}.old`;
}

export const fault: Fault = {
  name: 'etcd-data-deleted',
  summary:
    'moves the data directory of etcd to etcd.old, where no recovery looks for it; etcd then starts on an empty directory',
  parameters: [
    { name: 'cluster', summary: 'the cluster', default: 'prod' },
    { name: 'host', summary: 'the host, several with commas, or all', default: 'prod-2' },
    { name: 'restart', summary: 'no: etcd keeps running on its open files', default: 'yes' },
  ],

  async break(sandbox, { cluster = 'prod', host = '', restart = 'yes' }) {
    const hosts = chosenHosts(sandbox, cluster, host);
    const intact = hosts.filter((one) => existsSync(one.etcd) && !isBroken(one));
    const move = (one: HostDirectory) => {
      rmSync(movedTo(one), { recursive: true, force: true });
      renameSync(one.etcd, movedTo(one));
    };
    if (restart === 'no') intact.forEach(move);
    else await whileStopped(intact, move);
    return `the data directory of etcd was moved away on ${hosts.map(({ name }) => name).join(', ')}`;
  },

  async heal(sandbox, { cluster = 'prod' }) {
    const broken = chosenHosts(sandbox, cluster, 'all').filter(isBroken);
    await whileStopped(broken, (host) => {
      rmSync(host.etcd, { recursive: true, force: true });
      renameSync(movedTo(host), host.etcd);
    });
    if (broken.length === 0) return 'no data directory is missing';
    return `the data directory is back on ${broken.map(({ name }) => name).join(', ')}`;
  },
};

/** After a recovery the new directory holds the recovery's own subdirectory, and the moved data is obsolete. */
function isBroken(host: HostDirectory): boolean {
  const isRecovered = existsSync(host.etcd) && readdirSync(host.etcd).some((name) => /^(rekindle|by-hand)-/.test(name));
  return existsSync(movedTo(host)) && !isRecovered;
}
