/** With what a snapshot is compared before etcd goes back to it: the running members, else the data that is there. */
import { existsSync, readdirSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { S3Region } from '../../../../../../activities/aws/s3/port.ts';
import { readRewind } from '../../../../../../activities/etcd/agent/data/rewind.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { etcdFile } from '../../../../../worlds/etcd/etcd-file.ts';
import { etcdManifest, type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
const sha256 = 'a'.repeat(64);
const snapshot = { region: 'us-east-1', bucket: 'b', key: 'etcd/prod/snapshots/a.db' };
const noStore = {} as S3Region;
const dbOf = (...keys: string[]) =>
  etcdFile(keys.map((key, index) => ({ key: `/registry/${key}`, revision: index + 1 })));
const read = (more: object = {}) =>
  readRewind(here.host, noStore, { snapshot, sha256, endpoints: ['https://127.0.0.1:1'], ...more }, new TestPace());

const etcdctl = `#!/bin/sh
cd "\${0%/*}"
case "$*" in
  *"-- /registry/ /registry0") cat first ;;
  *"-- /registry/pods/a/two /registry0") cat second ;;
  *) exit 1 ;;
esac
`;

/** Pages as etcdctl gives them: the last key of one is the first of the next. */
function pages(): void {
  const key = (name: string, revision: number) => ({
    key: Buffer.from(`/registry/${name}`).toString('base64'),
    mod_revision: revision,
  });
  here.write('first', JSON.stringify({ kvs: [key('pods/a/one', 1), key('pods/a/two', 9)], more: true }));
  here.write('second', JSON.stringify({ kvs: [key('pods/a/two', 9), key('nodes/n', 12)] }));
  here.write('etcdctl', etcdctl, 0o755);
}

beforeEach(() => {
  here = hostFolder();
  here.write('parked/etcd.yaml', etcdManifest(here));
  here.write('etcdctl', '#!/bin/sh\nexit 1\n', 0o755);
  here.write(`scratch/kept/${sha256}.db`, dbOf('pods/a/one', 'pods/a/two', 'secrets/a/gone'));
});
afterEach(() => here.remove());

it('members that answer are asked page by page, and the scratch folder is left empty', async () => {
  pages();
  expect(await read()).toMatchObject({
    ...{ basis: 'the running members', revision: 12 },
    lost: { names: ['nodes n'] },
    returning: { names: ['secrets a/gone'] },
    changed: { names: ['pods a/two'] },
  });
  expect(readdirSync(here.at('scratch', String(process.pid)))).toEqual([]);
});

it('without one the data of this host is read, as far as it goes', async () => {
  here.write('etcd/member/snap/db', dbOf('pods/a/one'));
  for (const endpoints of [['https://127.0.0.1:1'], []]) {
    expect(await read({ endpoints })).toMatchObject({
      basis: 'the data of prod-1, without its latest writes',
      returning: { count: 2 },
    });
  }
});

it('after the restore it is the data that was moved aside, whoever answers', async () => {
  pages();
  here.write(
    'etcd/rekindle-r1/before-2026/member/snap/db',
    dbOf('pods/a/one', 'pods/a/two', 'secrets/a/gone', 'nodes/n'),
  );
  expect(await read({ movedAsideBy: 'r1' })).toMatchObject({
    basis: 'the old data of prod-1',
    lost: { names: ['nodes n'] },
  });
  expect(await read({ movedAsideBy: 'r2' })).toBeNull();
});

it('nothing is known where there is neither, or the data is damaged', async () => {
  expect(await read()).toBeNull();
  here.write('etcd/member/snap/db', 'damaged');
  expect(await read()).toBeNull();
  expect(existsSync(here.at('scratch', String(process.pid)))).toBe(false);
});
