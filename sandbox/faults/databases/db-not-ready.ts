import { release } from '../../aws/frozen-processes.ts';
import { listProcesses } from '../../processes/process-identity.ts';
import { processTree, signal } from '../../processes/process-tree.ts';
import type { Fault } from '../fault.ts';
import { chosenServer, serverParameters } from './chosen-server.ts';

const kinds = ['postgresql', 'mariadb', 'redis'] as const;

export const fault: Fault = {
  name: 'db-not-ready',
  summary: 'lets the database of a pod hang: it takes connections and answers none',
  parameters: serverParameters('db-0', 'production'),

  async break(sandbox, parameters) {
    const { server, title } = await chosenServer(sandbox, parameters, kinds);
    for (const row of processTree(listProcesses(), server.pid)) signal(row, 'SIGSTOP');
    return `the ${server.kind} of ${title} hangs`;
  },

  async heal(sandbox, parameters) {
    const { server, title } = await chosenServer(sandbox, parameters, kinds);
    release(server.pid);
    return `the ${server.kind} of ${title} goes on`;
  },
};
