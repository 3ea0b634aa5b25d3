import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DatabaseServer, freePort, password, readFixture } from '../../worlds/databases/server.ts';

const users = `user default on >${password} ~* +@all\nuser monitor on >other +info\nuser app on >other ~* +@all -@dangerous\n`;

describe.each(['redis-oldest', 'redis-newest', 'valkey-oldest', 'valkey-newest'] as const)('%s', (part) => {
  const server = new DatabaseServer('redis');
  const [product] = part.split('-');
  let port: string;
  const send = (commands: string) => server.run(`${product}-cli`, ['-p', port], `AUTH ${password}\n${commands}`);
  const start = () =>
    server.start(`${product}-server`, [server.env.spec_configFile], async () =>
      expect(await send('PING')).toContain('PONG'),
    );

  beforeAll(async () => {
    await server.install(part);
    port = String(await freePort());
    const aclFile = join(server.directory, 'users.acl');
    const settings = [
      'bind 127.0.0.1',
      `port ${port}`,
      `aclfile ${aclFile}`,
      'databases 32',
      'appendonly yes',
      'appendfsync always',
      'rename-command CONFIG ""',
    ];
    server.env.spec_configFile = join(server.directory, 'server.conf');
    writeFileSync(aclFile, users);
    writeFileSync(server.env.spec_configFile, settings.join('\n'));
    await start();
    expect(await send(readFixture('redis.txt'))).not.toContain('ERR');
    await server.crash();
    await start();
  });
  afterAll(() => server.remove());

  it.each([
    ['the password in its ACL file', {}],
    ['a user that may only run INFO', { REDIS_USERNAME: 'monitor', REDIS_PASSWORD: 'other' }],
    ['the default user, although another is named', { REDIS_USERNAME: 'app', REDIS_PASSWORD: password }],
  ])('passes after a crash with %s', async (_title, variables) => {
    const { figures, inRecovery } = await server.check(variables);
    expect(inRecovery()).toEqual({ outcome: 'proved', detail: expect.any(String) });
    expect(figures).toMatchObject({ 'keys db0': 11, 'persistent-keys db0': 10, 'keys db31': 1 });
  });

  it('is inconclusive for a user that may not run INFO', async () => {
    const { inRecovery } = await server.check({ REDIS_USERNAME: 'app', REDIS_PASSWORD: 'other' });
    expect(inRecovery()).toMatchObject({ outcome: 'unknown', detail: expect.stringContaining('INFO') });
  });

  it('fails if one database is lost', async () => {
    const { baseline } = await server.check();
    await send('FLUSHDB');
    expect((await server.check()).inRecovery(baseline).outcome).toBe('disproved');
  });
});
