/** Real `npm install` runs, including the README's line in a fresh clone. They need the npm registry and take minutes. */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, it } from 'vitest';
import packageFile from '../../../package.json' with { type: 'json' };
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { readRepositoryFile, repositoryRoot } from '../../unit/architecture/source-file.ts';
import { openDeadAddress } from '../../worlds/dead-address.ts';
import { pack } from '../../worlds/packed-package.ts';
import { serviceCommand } from '../../worlds/service-command.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { rebindGround } from '../volume-rebind/rebind-ground.ts';

const run = promisify(execFile);
const sandbox = sharedSandbox();
const ground = rebindGround('installed');
const sources = { tarball: '', git: '' };
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rekindle-install-'));
  sources.tarball = await pack(folder);
  // A new repository, so that uncommitted changes are tested as well.
  const repository = join(folder, 'rekindle.git');
  const git = [
    '--git-dir',
    repository,
    '--work-tree',
    repositoryRoot,
    '-c',
    'user.name=Test',
    '-c',
    'user.email=test@example.com',
  ];
  await run('git', ['init', '--quiet', '--bare', repository]);
  await run('git', [...git, 'add', '--all'], { cwd: repositoryRoot });
  await run('git', [...git, 'commit', '--quiet', '--no-gpg-sign', '--message', 'Test']);
  sources.git = `git+${pathToFileURL(repository)}`;
});
afterAll(() => rm(folder, { recursive: true, force: true }));

// One at a time: four builds at once starve the files that run beside this one.
it.for([
  ['tarball', 'local'],
  ['clone', 'global'],
  ['git', 'local'],
  ['git', 'global'],
] as const)(
  'the command from a $0, installed as $1, recovers a volume',
  { timeout: 1_200_000 },
  async ([source, scope], { expect, onTestFinished }) => {
    const cwd = join(folder, `${source}-${scope}`);
    await mkdir(cwd);
    await writeFile(join(cwd, 'package.json'), '{}');
    // npm passes its own settings to the scripts that it runs, such as this test. A user's shell has none of them.
    const shell = Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !/^npm_(?!config_registry)/.test(name)),
    );
    const where = scope === 'global' ? ['--global', '--prefix', join(cwd, 'global')] : [];
    if (source === 'clone') {
      const [line] = /^npm install .*/m.exec(readRepositoryFile('README.md'));
      const clone = join(cwd, 'clone');
      await run('git', ['clone', '--quiet', sources.git.replace('git+', ''), clone]);
      const settings = { npm_config_prefix: join(cwd, 'global'), npm_config_prefer_offline: 'true' };
      await run('sh', ['-c', line], { cwd: clone, env: { ...shell, ...settings } });
      await rm(clone, { recursive: true });
    } else {
      const flags = ['--no-audit', '--no-fund', '--prefer-offline', ...where];
      await run('npm', ['install', ...flags, sources[source]], { cwd, env: shell });
    }

    const command = join(cwd, scope === 'global' ? 'global/bin' : 'node_modules/.bin', 'rekindle');
    const env = { ...shell, ...sandbox.env, TEMPORAL_ADDRESS: await openDeadAddress(onTestFinished) };
    const rekindle = (state: string, ...args: string[]) =>
      run(command, args, { cwd, env: { ...env, XDG_STATE_HOME: join(folder, `${source}-${scope}-${state}`) } });
    expect((await rekindle('a', '--version')).stdout.trim()).toBe(packageFile.version);

    const namespace = ground.namespace(`${source}-${scope}`);
    const database = await deployDatabase(ground.access, { namespace });
    const [{ name: pvc }] = database.claims;
    await ground.loseVolume(namespace, pvc);
    const recover = ['run', 'volume-rebind', '--cluster', 'prod', '--input', JSON.stringify({ namespace, pvc })];

    const { stdout } = await rekindle('a', ...recover, '-o', 'json');
    expect(JSON.parse(stdout).result.status).toBe('recovered');
    expect(await ground.rows(database)).toEqual(database.table);

    await ground.loseVolume(namespace, pvc);
    const waiting = await rekindle('b', ...recover, '--approval', 'required').catch((error) => error);
    expect(waiting.code).toBe(5);
    expect(waiting.stderr).toContain('next: run the same command in a terminal');
    expect(`${waiting.stdout}${waiting.stderr}`).not.toMatch(serviceCommand);
  },
);
