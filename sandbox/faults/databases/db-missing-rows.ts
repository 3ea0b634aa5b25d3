import { query } from '../../controllers/postgres/wire.ts';
import { sqlQuery } from '../../seed/servers.ts';
import type { Fault } from '../fault.ts';
import { chosenServer, notHealed, serverParameters } from './chosen-server.ts';

export const fault: Fault = {
  name: 'db-missing-rows',
  summary: 'deletes the newest tenth of the rows of `orders` in a PostgreSQL or MariaDB',
  parameters: serverParameters('db-0', 'production'),

  async break(sandbox, parameters) {
    const { access, server, title } = await chosenServer(sandbox, parameters, ['postgresql', 'mariadb']);
    const { pod, socketDirectory } = server;
    if (server.kind === 'mariadb') {
      const statement =
        'SET @last = (SELECT max(id) * 9 div 10 FROM shop.orders); DELETE FROM shop.orders WHERE id > @last;';
      await sqlQuery(access, { namespace: pod.namespace, pod: pod.name }, statement);
    } else {
      const address = { socketDirectory, user: 'postgres', database: 'postgres' };
      await query(address, 'DELETE FROM orders WHERE id > (SELECT max(id) * 9 / 10 FROM orders)');
    }
    return `a tenth of the orders in ${title} is missing`;
  },

  heal: async () => notHealed,
};
