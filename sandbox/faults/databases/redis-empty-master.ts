import { rmSync } from 'node:fs';
import { killServer } from '../../controllers/postgres/postgres-server.ts';
import { redisData } from '../../controllers/servers/redis.ts';
import type { Fault } from '../fault.ts';
import { chosenServer, notHealed, serverParameters } from './chosen-server.ts';

export const fault: Fault = {
  name: 'redis-empty-master',
  summary: 'restarts a Redis without its files: it answers, and has no key',
  parameters: serverParameters('redis-0', 'shop'),

  async break(sandbox, parameters) {
    const { server, title } = await chosenServer(sandbox, parameters, ['redis']);
    await killServer(server.directory);
    rmSync(redisData(server.directory), { recursive: true, force: true });
    return `the Redis of ${title} has lost its files`;
  },

  heal: async () => notHealed,
};
