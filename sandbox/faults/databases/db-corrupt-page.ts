import { closeSync, fstatSync, openSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { dataDirectory, stopServer } from '../../controllers/postgres/postgres-server.ts';
import { query } from '../../controllers/postgres/wire.ts';
import { mariadbData } from '../../controllers/servers/sql.ts';
import type { Fault } from '../fault.ts';
import { chosenServer, notHealed, serverParameters } from './chosen-server.ts';

const garbage = Buffer.alloc(64, 'garbage ');
/** A page of an InnoDB index; its type stands at byte 24. */
const innodb = { page: 16_384, type: 24, index: 17_855 } as const;

/** What bit rot leaves: some bytes in the middle of the last page of the table's rows. The server must be down. */
function damage(file: string, pageBytes: number, isRows: (page: Buffer) => boolean): number {
  const handle = openSync(file, 'r+');
  try {
    const page = Buffer.alloc(pageBytes);
    for (let number = Math.floor(fstatSync(handle).size / pageBytes) - 1; number >= 0; number -= 1) {
      readSync(handle, page, 0, pageBytes, number * pageBytes);
      if (!isRows(page)) continue;
      writeSync(handle, garbage, 0, garbage.length, number * pageBytes + pageBytes / 2);
      return number;
    }
    throw new Error(`${file} has no page with rows`);
  } finally {
    closeSync(handle);
  }
}

export const fault: Fault = {
  name: 'db-corrupt-page',
  summary: 'damages one page of the table `orders` of a PostgreSQL or MariaDB, whose server is restarted for it',
  parameters: serverParameters('db-0', 'production'),

  async break(sandbox, parameters) {
    const { server, title } = await chosenServer(sandbox, parameters, ['postgresql', 'mariadb']);
    const { directory, socketDirectory } = server;
    if (server.kind === 'mariadb') {
      await stopServer(directory, 30_000);
      const file = join(mariadbData(directory), 'shop', 'orders.ibd');
      const page = damage(file, innodb.page, (bytes) => bytes.readUInt16BE(innodb.type) === innodb.index);
      return `page ${page} of table shop.orders in ${title} is damaged`;
    }
    const address = { socketDirectory, user: 'postgres', database: 'postgres' };
    const [row] = await query(address, `SELECT pg_relation_filepath('orders')`);
    await stopServer(directory, 30_000);
    // A page with rows is not empty: its free space begins after its head.
    const page = damage(join(dataDirectory(directory), row?.[0] ?? ''), 8_192, (bytes) => bytes.readUInt16LE(12) > 24);
    return `page ${page} of table orders in ${title} is damaged`;
  },

  heal: async () => notHealed,
};
