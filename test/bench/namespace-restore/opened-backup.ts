import { tmpdir } from 'node:os';
import { Readable } from 'node:stream';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createGzip } from 'node:zlib';
import { tarArchives } from '../../../activities/restore/archive/client.ts';
import { readTarball } from '../../../activities/restore/archive/read-tarball.ts';
import { formatMember, tarEnd, tarOf } from '../../worlds/restores/tarball.ts';

const objectsAtOnce = 1_000;

/** Bytes of memory that an opened backup takes for each of its objects, which are on disk themselves. */
export async function openedBytesAnObject(objects: number): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const usedHeap = () => {
    collectGarbage();
    return process.memoryUsage().heapUsed;
  };
  const before = usedHeap();
  const packed = Readable.from(tarParts(objects), { objectMode: false }).pipe(createGzip({ level: 1 }));
  const opened = await readTarball(tarArchives, { file: 'nightly.tar.gz', packed }, { directory: tmpdir() });
  const bytes = usedHeap() - before;
  const found = opened.objects.length;
  if (found !== objects || opened.objects.at(-1)?.object.data === undefined)
    throw new Error(`${found} of ${objects} objects were read`);
  return bytes / objects;
}

function* tarParts(objects: number): Generator<Buffer> {
  yield tarOf([formatMember]);
  for (let start = 0; start < objects; start += objectsAtOnce)
    yield tarOf(
      Array.from({ length: Math.min(objectsAtOnce, objects - start) }, (_, index) => secretOf(start + index)),
    );
  yield tarEnd;
}

function secretOf(index: number) {
  const metadata = { name: `object-${index}`, namespace: 'shop' };
  const content = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, data: { a: 'eA==' } });
  return { path: `resources/secrets/namespaces/shop/${metadata.name}.json`, content };
}
