import { databaseIdentity } from '../kubelet/pod-environment.ts';
import { dataDirectory, type PostgresPlace, startServer } from '../postgres/postgres-server.ts';
import { probe, query } from '../postgres/wire.ts';
import type { ServerKind, StartedServer } from './server-kind.ts';

export function postgresqlKind(place: PostgresPlace): ServerKind {
  const addressOf = ({ writer, environment }: StartedServer) => ({
    socketDirectory: writer.socketDirectory,
    user: environment.PGUSER ?? '',
    database: 'postgres',
  });
  return {
    title: 'PostgreSQL',

    async start({ environment, ...request }) {
      const { user, database } = databaseIdentity(environment);
      const writer = await startServer(place, { ...request, user });
      return {
        writer,
        environment: {
          PATH: `${place.binaries}:/usr/local/bin:/usr/bin:/bin`,
          PGHOST: writer.socketDirectory,
          // A check leaves its answer there, which must go with the sandbox.
          TMPDIR: writer.socketDirectory,
          PGPORT: '5432',
          PGUSER: user,
          PGDATABASE: database,
          PGDATA: dataDirectory(request.directory),
        },
      };
    },

    accepts: (server) => probe(addressOf(server)),

    async prepare(server) {
      const { PGDATABASE = 'postgres' } = server.environment;
      if (PGDATABASE === 'postgres') return;
      const address = addressOf(server);
      const rows = await query(
        address,
        `SELECT 1 FROM pg_database WHERE datname = '${PGDATABASE.replaceAll("'", "''")}'`,
      );
      if (rows.length === 0) await query(address, `CREATE DATABASE "${PGDATABASE.replaceAll('"', '""')}"`);
    },
  };
}
