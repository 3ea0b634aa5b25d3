/** Container images from local files, in the format of `docker save`: no registry is needed. */
import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { run } from './run.ts';

/** Source files or directories on the machine, by their path in the image. */
export type Files = Readonly<Record<string, string>>;

export interface Image {
  readonly tag: string;
  /** Each is a directory that holds the whole layer, or single files. */
  readonly layers: readonly (string | Files)[];
  /** As in the OCI image configuration. */
  readonly config?: { readonly Env?: readonly string[]; readonly [field: string]: unknown };
}

/** Hard links where the file system allows them, copies elsewhere. */
export async function linkFiles(root: string, files: Files): Promise<void> {
  for (const [path, source] of Object.entries(files)) {
    const target = join(root, path);
    mkdirSync(dirname(target), { recursive: true });
    const copy = ['cp', '--archive', '-H', '--remove-destination', '--no-target-directory', source, target];
    await run([...copy, '--link']).catch(() => run(copy));
  }
}

/** Returns the layer's SHA-256, which is also its file name in `archive`. The same tree gives the same digest. */
async function packLayer(archive: string, layer: string | Files): Promise<string> {
  const tree = typeof layer === 'string' ? layer : mkdtempSync(`${archive}-layer-`);
  if (typeof layer !== 'string') await linkFiles(tree, layer);
  const file = join(archive, 'layer.tar');
  const asRoot = typeof layer === 'string' ? [] : ['--owner=0', '--group=0', '--mode=a+rX'];
  await run(['tar', '--create', '--sort=name', '--numeric-owner', ...asRoot, '--file', file, '--directory', tree, '.']);
  if (typeof layer !== 'string') rmSync(tree, { recursive: true });
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  const digest = hash.digest('hex');
  renameSync(file, join(archive, `${digest}.tar`));
  return digest;
}

export async function writeImageArchive(file: string, images: readonly Image[]): Promise<void> {
  const archive = mkdtempSync(`${file}-`);
  const packed = new Map<string | Files, string>();
  const manifest: object[] = [];
  for (const [index, { tag, layers, config = {} }] of images.entries()) {
    for (const layer of layers) if (!packed.has(layer)) packed.set(layer, await packLayer(archive, layer));
    const digests = layers.map((layer) => packed.get(layer));
    const description = {
      architecture: process.arch === 'arm64' ? 'arm64' : 'amd64',
      os: 'linux',
      rootfs: { type: 'layers', diff_ids: digests.map((digest) => `sha256:${digest}`) },
      history: digests.map(() => ({ created_by: tag })),
      config: { Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'], ...config },
    };
    writeFileSync(join(archive, `${index}.json`), JSON.stringify(description));
    manifest.push({ Config: `${index}.json`, RepoTags: [tag], Layers: digests.map((digest) => `${digest}.tar`) });
  }
  writeFileSync(join(archive, 'manifest.json'), JSON.stringify(manifest));
  await run(['sh', '-c', 'cd "$1" && tar --create --file "$2" *', 'sh', archive, file]);
  rmSync(archive, { recursive: true });
}
