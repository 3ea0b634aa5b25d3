import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { getInstallLimitMs } from '../../../../sandbox/environment.ts';
import { downloadRelease } from '../../../../sandbox/parts/download-release.ts';
import { InstallTimeout, runInstaller } from '../../../../sandbox/parts/run-tool.ts';
import { readProcess } from '../../../../sandbox/processes/process-identity.ts';

afterEach(() => void vi.unstubAllEnvs());

it('ends an installer that ignores SIGTERM, with its child', async () => {
  vi.stubEnv('REKINDLE_INSTALL_MINUTES', '0.05');
  const error = await runInstaller('sh', ['-c', 'trap "" TERM; sleep 100 & echo $!; wait']).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(InstallTimeout);
  const pid = Number(error.message.split('\n').at(-1));
  expect(pid).toBeGreaterThan(1);
  await expect.poll(() => readProcess(pid)?.zombie ?? true, { timeout: 30_000 }).toBe(true);
});

it('ends a download that stalls, and leaves no file', async () => {
  vi.stubEnv('REKINDLE_INSTALL_MINUTES', '0.02');
  vi.stubEnv('REKINDLE_PARTS_OFFLINE', '');
  const server = createServer(({ url }, response) =>
    url === '/sha256' ? response.end('a'.repeat(64)) : response.write('a'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const directory = mkdtempSync(join(tmpdir(), 'rekindle-download-'));
  onTestFinished(() => {
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });
  const site = `http://127.0.0.1:${server.address().port}`;
  const release = { url: `${site}/etcd`, checksumUrl: `${site}/sha256` };
  await expect(downloadRelease('etcd', release, join(directory, 'etcd'), () => {})).rejects.toThrow(InstallTimeout);
  expect(readdirSync(directory)).toEqual([]);
});

it.each(['0', '-1', '10m', '1e9'])('rejects the limit %s', (value) => {
  vi.stubEnv('REKINDLE_INSTALL_MINUTES', value);
  expect(getInstallLimitMs).toThrow('REKINDLE_INSTALL_MINUTES');
});
