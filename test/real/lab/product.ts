/** The shipped artefacts, built from the working tree: the image from its Dockerfile, and the npm package as a host installs it. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../sandbox/environment.ts';
import { runTool } from '../../../sandbox/parts/run-tool.ts';
import { writeImageArchive } from './image-archive.ts';
import { lab, labCache, labSource, partPath, report } from './layout.ts';

const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { version: string };

/** `image.tar`, and `installed` with the package in its `node_modules`. Kept until a source file changes. */
export const productDirectory: string = join(labCache, 'product');
export const productImage = { repository: 'localhost/rekindle', tag: version } as const;

/** The build context: the files that the Dockerfile's ignore file lets through. */
async function listSources(): Promise<string[]> {
  const rules = readFileSync(join(repositoryRoot, 'deploy/image/Dockerfile.dockerignore'), 'utf8').split('\n');
  const included = rules.filter((rule) => rule.startsWith('!')).map((rule) => rule.slice(1));
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...included];
  const files = (await runTool('git', list, { cwd: repositoryRoot })).split('\0');
  return files.filter((file) => file !== '' && existsSync(join(repositoryRoot, file)));
}

/** Stand-ins for `node:24-bookworm` and its slim variant. Only the builder has the machine's CA bundle and npm registry. */
async function writeBaseImages(dir: string): Promise<void> {
  const [base, node] = [await partPath('debian-base'), await partPath('nodejs')];
  const layers = [base, { '/usr/local/bin': join(node, 'bin'), '/usr/local/lib': join(node, 'lib') }];
  const bundle = '/etc/ssl/certs/ca-certificates.crt';
  const registry = (await runTool('npm', ['config', 'get', 'registry'])).trim();
  // conda-forge's Node looks for openssl.cnf where it was installed, which the image's user may not read.
  const runtime = ['PATH=/usr/local/bin:/usr/bin', 'OPENSSL_CONF=/dev/null'];
  const Env = [...runtime, `NODE_EXTRA_CA_CERTS=${bundle}`, `npm_config_registry=${registry}`];
  await writeImageArchive(join(dir, 'runtime.tar'), [
    { tag: 'localhost/node-slim:24', layers, config: { Env: runtime } },
  ]);
  await writeImageArchive(join(dir, 'builder.tar'), [
    { tag: 'localhost/node-builder:24', layers: [...layers, { [bundle]: bundle }], config: { Env } },
  ]);
}

async function buildImage(sources: readonly string[]): Promise<void> {
  const dir = lab.path('image-build');
  for (const file of sources)
    cpSync(join(repositoryRoot, file), join(dir, 'source', file), { verbatimSymlinks: true, recursive: true });
  await writeBaseImages(dir);
  const layers = `${await partPath('debian-host')}:${await partPath('debian-base')}`;
  const script = ['sh', labSource('build-image.sh'), dir, layers, `${productImage.repository}:${productImage.tag}`];
  const namespaces = ['--pdeathsig', 'KILL', 'unshare', '--mount', '--pid', '--uts', '--fork', '--kill-child'];
  await runTool('setpriv', [...namespaces, ...script], { task: 'building the image', report });
  renameSync(join(dir, 'image.tar'), join(productDirectory, 'image.tar'));
  rmSync(dir, { recursive: true });
}

async function installPackage(): Promise<void> {
  const task = 'installing the npm package';
  await runTool('npm', ['pack', '--pack-destination', productDirectory], { cwd: repositoryRoot, task, report });
  const tarball = join(productDirectory, `rekindle-${version}.tgz`);
  const prefix = join(productDirectory, 'installed');
  await runTool('npm', ['install', '--no-audit', '--no-fund', '--prefix', prefix, tarball], { task, report });
}

export async function buildProduct(needsImage: boolean): Promise<void> {
  const sources = await listSources();
  const hash = createHash('sha256');
  for (const file of sources) {
    // The chart is installed from the working tree, and no program reads the Markdown files.
    if (!file.startsWith('deploy/chart/') && !file.endsWith('.md'))
      hash.update(`${file}\0`).update(readFileSync(join(repositoryRoot, file)));
  }
  const complete = join(productDirectory, hash.digest('hex'));
  if (existsSync(complete) && (!needsImage || existsSync(join(productDirectory, 'image.tar')))) return;
  rmSync(productDirectory, { recursive: true, force: true });
  mkdirSync(productDirectory, { recursive: true });
  const builds = await Promise.allSettled([needsImage && buildImage(sources), installPackage()]);
  for (const build of builds) if (build.status === 'rejected') throw build.reason;
  writeFileSync(complete, '');
}
