import { rmSync, writeFileSync } from 'node:fs';
import type { Fault } from '../fault.ts';
import { chosenHosts } from './etcd-data.ts';

export const fault: Fault = {
  name: 'crash-back-off',
  summary:
    'as after six minutes of crash-looping: the kubelet waits 5 min before it restarts an exited control-plane container',
  parameters: [
    { name: 'cluster', summary: 'the cluster', default: 'prod' },
    { name: 'host', summary: 'the host, several with commas, or all', default: 'all' },
  ],

  async break(sandbox, { cluster = 'prod', host = 'all' }) {
    const hosts = chosenHosts(sandbox, cluster, host);
    for (const { maxBackOffFile } of hosts) writeFileSync(maxBackOffFile, '');
    return `static pods on ${hosts.map(({ name }) => name).join(', ')} have a crash back-off of 5 min`;
  },

  async heal(sandbox, { cluster = 'prod' }) {
    for (const { maxBackOffFile } of chosenHosts(sandbox, cluster, 'all')) rmSync(maxBackOffFile, { force: true });
    return `static pods of ${cluster} have their normal crash back-off`;
  },
};
