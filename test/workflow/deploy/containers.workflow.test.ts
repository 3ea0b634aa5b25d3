/** What can be checked of the image and the compose file without a container engine, by their own tools. */

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { dynamicConfiguration } from '../../../temporal/server-settings.ts';
import { readRepositoryFile, repositoryRoot } from '../../unit/architecture/source-file.ts';

/** The first run installs the tool. */
const timeout = 300_000;

it('hadolint has no objection to the Dockerfile', { timeout }, async () => {
  const { path } = await ensurePart('hadolint');
  const lint = (input: string) => spawnSync(path, ['-'], { input, encoding: 'utf8' });
  const dockerfile = readRepositoryFile('deploy/image/Dockerfile');
  expect(lint(dockerfile)).toMatchObject({ status: 0, stdout: '' });
  expect(lint(`${dockerfile}USER root\n`).stdout).toContain('DL3002');
});

it('every base image is pinned by its digest', () => {
  const dockerfile = readRepositoryFile('deploy/image/Dockerfile');
  const images = [...dockerfile.matchAll(/^FROM (\S+)/gm)].map(([, image = '']) =>
    image.replace(/^\$\{(\w+)\}$/, (_, name) => new RegExp(`^ARG ${name}=(\\S+)`, 'm').exec(dockerfile)?.[1] ?? ''),
  );
  const pinned = expect.stringMatching(/^node:24\S+@sha256:[0-9a-f]{64}$/);
  expect(images).toEqual([pinned, pinned]);
});

it('Docker Compose accepts the compose file, every image has a version, and it holds no password', {
  timeout,
}, async () => {
  const { path } = await ensurePart('docker-compose');
  const env = { REKINDLE_USER: '1000:1000', REKINDLE_HOME: '/etc/rekindle' };
  const args = ['--file=-', '--profile=monitoring', 'config', '--images'];
  const images = (input: string) => spawnSync(path, args, { input, env, cwd: repositoryRoot, encoding: 'utf8' });
  const file = readRepositoryFile('docker-compose.yml');
  expect(images(file)).toMatchObject({ status: 0, stdout: expect.stringMatching(/^(\S+:v?[\d.]+\n)+$/) });
  expect(file).not.toMatch(/(PASSWORD|PWD):/);
  expect(images(file.replace('read_only:', 'readonly:')).stderr).toContain('readonly');
});

it('gives Temporal in the compose file the settings that were measured', () => {
  const { configs } = parse(readRepositoryFile('docker-compose.yml'));
  expect(parse(configs['dynamic-config'].content)).toEqual(dynamicConfiguration);
});
