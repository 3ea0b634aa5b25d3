import { openCluster } from '../seed/cluster-access.ts';
import { fault as etcdCorruptAll } from './etcd/etcd-corrupt-all.ts';
import type { Fault } from './fault.ts';
import { fault as nodesDead } from './nodes/nodes-dead.ts';
import { fault as volumeDeleted } from './volume-deleted.ts';

/** From the top down: once etcd is gone nobody can ask which volume belongs to a claim. */
export const fault: Fault = {
  name: 'disaster',
  summary: 'takes the volumes of claims, the machines of a zone and the data of every etcd member, at once',
  parameters: [
    { name: 'cluster', summary: 'the cluster', default: 'prod' },
    { name: 'zone', summary: 'the zone whose machines end', default: 'us-east-1a' },
    {
      name: 'claims',
      summary: 'whose volumes go, as namespace/name with commas',
      default: 'production/data-db-0,ledger/data-db-0',
    },
  ],

  async break(sandbox, { cluster = '', zone = '', claims = '' }) {
    const done: string[] = [];
    for (const one of claims.split(',')) {
      const [namespace = '', pvc = ''] = one.split('/');
      done.push(await volumeDeleted.break(sandbox, { cluster, namespace, pvc }));
    }
    done.push(await nodesDead.break(sandbox, { cluster, zone, count: 'all', state: 'stopped' }));
    done.push(await etcdCorruptAll.break(sandbox, { cluster }));
    return done.join('; ');
  },

  async heal(sandbox, { cluster = 'prod' }) {
    const data = await etcdCorruptAll.heal(sandbox, { cluster });
    // Without an API server there are no nodes to speak of.
    await openCluster(sandbox.context, cluster);
    return `${data}; ${await nodesDead.heal(sandbox, { cluster })}; deleted volumes do not come back by themselves`;
  },
};
