import { installEtcdutl } from '../../hosts/etcdutl.ts';
import type { Fault } from '../fault.ts';
import { chosenHosts } from './etcd-data.ts';

export const fault: Fault = {
  name: 'etcdutl-old',
  summary: 'etcdutl on a host lacks --bump-revision and --mark-compacted, as 3.5.0 to 3.5.9 do',
  parameters: [
    { name: 'cluster', summary: 'the cluster', default: 'prod' },
    { name: 'host', summary: 'the host, several with commas, or all', default: 'all' },
  ],

  async break(sandbox, { cluster = 'prod', host = 'all' }) {
    const hosts = chosenHosts(sandbox, cluster, host);
    for (const one of hosts) installEtcdutl(one, 'old');
    return `etcdutl on ${hosts.map(({ name }) => name).join(', ')} cannot bump the revision`;
  },

  async heal(sandbox, { cluster = 'prod' }) {
    for (const host of chosenHosts(sandbox, cluster, 'all')) installEtcdutl(host, 'current');
    return `every host of ${cluster} has the current etcdutl`;
  },
};
