/** A snapshot counts once it was tried, is in the bucket as it was sent, and has its record beside it. */
import { readdirSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readHostFacts } from '../../../../../../activities/etcd/agent/data/facts.ts';
import { takeSnapshot } from '../../../../../../activities/etcd/agent/data/take-snapshot.ts';
import { KeyRing } from '../../../../../../config/keys/key-ring.ts';
import { RekindleError } from '../../../../../../errors/rekindle-error.ts';
import { makeAuthority, makeLeaf } from '../../../../../../sandbox/cluster/certificates.ts';
import { FakeS3Region } from '../../../../../adapters/fake-s3.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { etcdManifest, type HostFolder, hostFolder, setRuntime } from '../../../../../worlds/etcd/host-folder.ts';

const recoveryId = '0f8fad5b-d9cb-469f-a165-70867728950e';
const input = {
  region: 'us-east-1',
  bucket: 'etcd',
  recoveryId,
  workflowId: 'etcd-backup/prod',
  lockDays: 7,
  kmsDemanded: true,
};
const key = 'etcd/prod/snapshots/2026-01-01T00-00-00Z-7728950e.db';
const keys = new KeyRing([{ id: 'k', bytes: new Uint8Array(32).fill(7) }]);

/** A snapshot of 1056 bytes: whole pages, and the digest at the end. */
const etcdctl = `#!/bin/sh
echo "$*" >> "\${0%/*}/asked"
case "$*" in
  *'endpoint status'*) echo '[{"Status": {"header": {"member_id": 1, "cluster_id": 9, "revision": 41}, "version": "3.6.16"}}]' ;;
  *'snapshot save '*) for file in "$@"; do :; done; head -c 1056 /dev/zero > "$file" ;;
esac
`;
const etcdutl = (restored = 0) => `#!/bin/sh
case "$*" in
  *status*) echo '{"revision": 41, "totalKey": 5, "version": "3.6.0"}' ;;
  *restore*) exit ${restored} ;;
esac
`;

let here: HostFolder;
let store: FakeS3Region;
let member: Server;
let clientUrl: string;

beforeAll(async () => {
  const leaf = await makeLeaf(await makeAuthority('etcd'), { commonName: 'member', usages: ['server'] });
  member = createServer({ cert: leaf.certificate, key: leaf.key });
  await new Promise<void>((resolve) => member.listen(0, '127.0.0.1', resolve));
  clientUrl = `https://127.0.0.1:${(member.address() as AddressInfo).port}`;
});
afterAll(() => member.close());

beforeEach(() => {
  here = hostFolder();
  store = new FakeS3Region();
  here.write('manifests/etcd.yaml', etcdManifest(here, { flags: { 'advertise-client-urls': clientUrl } }));
  here.write('etcdctl', etcdctl, 0o755);
  here.write('etcdutl', etcdutl(), 0o755);
  setRuntime(here, []);
});
afterEach(() => here.remove());

const take = (ring: KeyRing | null = null) => takeSnapshot({ ...here.host, keys: ring }, store, input, new TestPace());
/** A bucket that keeps something else than it is sent. */
function storing(content: string | null): void {
  store.upload = async ({ bucket, key: name, body }) => {
    for await (const _chunk of body);
    if (content !== null) store.place(`${bucket}/${name}`, content);
  };
}
const saves = () => here.read('asked').match(/snapshot save/g)?.length;

describe('a snapshot', () => {
  it('is recorded with all that a restore needs, locked, and leaves nothing on the host', async () => {
    expect(await take()).toMatchObject({
      ...{ version: 1, cluster: 'prod', key, recoveryId, bytes: 1056, tried: true, revision: 41, totalKeys: 5 },
      ...{ etcdVersion: '3.6.16', clusterId: '9', takenFrom: 'prod-1', takenAt: '2026-01-01T00:00:00.000Z' },
    });
    expect([...store.objects.keys()]).toEqual([`etcd/${key}`, `etcd/${key}.json`]);
    const stored = [...store.objects.values()];
    expect(stored.map(({ lockedUntil }) => lockedUntil?.toISOString())).toEqual(
      Array(2).fill('2026-01-08T00:00:00.000Z'),
    );
    expect(stored[0]?.metadata).toMatchObject({ 'recovery-id': recoveryId, revision: '41' });
    expect(readdirSync(here.at('scratch', String(process.pid)))).toEqual([]);
  });

  it('is not locked without lock days, and not mistaken for that of a recovery whose id ends alike', async () => {
    await take();
    const other = { ...input, lockDays: 0, recoveryId: recoveryId.replace('d9cb', '0000') };
    expect(await takeSnapshot(here.host, store, other, new TestPace(0))).toMatchObject({
      recoveryId: other.recoveryId,
    });
    expect([...store.objects.values()].slice(2)).toMatchObject([
      { lockedUntil: null, contentType: 'application/octet-stream' },
      { lockedUntil: null, contentType: 'application/json' },
    ]);
  });

  it('has its member reported where that runs on other data than its manifest names', async () => {
    expect((await readHostFacts(here.host)).problems).toEqual([expect.stringContaining('contains no data')]);
  });

  it('is taken once a recovery, by the word of a record that nobody else could have written', async () => {
    const first = await take();
    expect(await take()).toEqual(first);
    expect(saves()).toBe(1);
    expect(await take(keys)).toMatchObject({ key });
    expect(await take(keys)).toMatchObject({ key });
    expect(saves()).toBe(2);
  });

  it.each<[string, () => void, string, RegExp]>([
    [
      'the member does not answer',
      () => here.write('etcdctl', '#!/bin/sh\nexit 1\n', 0o755),
      'unavailable',
      /prod-1 does not respond/,
    ],
    [
      'etcd does not give one',
      () => here.write('etcdctl', etcdctl.replace('head -c 1056 /dev/zero > "$file"', 'exit 1'), 0o755),
      'unavailable',
      /snapshot save exited with code 1/,
    ],
    [
      'it lacks the digest at its end',
      () => here.write('etcdctl', etcdctl.replace('1056', '1024'), 0o755),
      'snapshot-broken',
      /truncated/,
    ],
    ['it cannot be restored', () => here.write('etcdutl', etcdutl(1), 0o755), 'snapshot-broken', /test restore/],
    ['the bucket holds other bytes', () => storing('other'), 'unavailable', /does not match/],
    ['the bucket holds nothing', () => storing(null), 'unavailable', /does not match/],
  ])('is none where %s: no record says that there is one', async (_why, change, code, message) => {
    change();
    await expect(take()).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
    expect([...store.objects.keys()].filter((name) => name.endsWith('.json'))).toEqual([]);
  });

  it('leaves no file open where the bucket refuses it: its deletion would free no space', async () => {
    const bodies: { destroyed: boolean }[] = [];
    store.upload = async ({ body }) => {
      bodies.push(body);
      await new Promise((resolve) => body.once('open', resolve));
      throw new RekindleError('forbidden', 'PutObject');
    };
    await expect(take()).rejects.toMatchObject({ code: 'forbidden' });
    expect(bodies).toMatchObject([{ destroyed: true }]);
  });
});
