import { expect, it } from 'vitest';
import { readRepositoryFile } from '../architecture/source-file.ts';

const finalStage =
  readRepositoryFile('deploy/image/Dockerfile')
    .split(/^FROM /m)
    .at(-1) ?? '';
const removed = (/^RUN rm -rf (.+)$/m.exec(finalStage.replaceAll('\\\n', ''))?.[1] ?? '').split(/ +/);
const isRemoved = (path: string): boolean =>
  removed.some((glob) => new RegExp(`^${glob.replaceAll('*', '[^/]*')}(/|$)`).test(path));

it.each([
  '/usr/bin/apt',
  '/usr/bin/apt-get',
  '/usr/lib/apt/apt-helper',
  '/usr/bin/dpkg',
  '/usr/bin/dpkg-deb',
  '/usr/local/bin/npm',
  '/usr/local/bin/yarn',
])('the final stage removes the package manager %s', (path) => {
  expect(isRemoved(path)).toBe(true);
});

it.each(['/var/lib/dpkg/status', '/bin/sh', '/usr/bin/sh', '/usr/bin/dash'])('the final stage keeps %s', (path) => {
  expect(isRemoved(path)).toBe(false);
});
