/** The data of a member is exchanged, moved aside and put back, also where an attempt before died between two of its renames. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { S3Region } from '../../../../../../activities/aws/s3/port.ts';
import {
  dropPreparedData,
  findOldMemberFolder,
  prepareData,
  revertData,
  setAsideData,
  swapData,
} from '../../../../../../activities/etcd/agent/data/restore-data.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import {
  containerOf,
  etcdManifest,
  type HostFolder,
  hostFolder,
  setRuntime,
} from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
const member = () => here.at('etcd', 'member');
const beside = (...path: string[]) => here.at('etcd', 'rekindle-r1', ...path);
const pace = () => new TestPace();

function data(at: string, content: string): void {
  mkdirSync(at, { recursive: true });
  writeFileSync(join(at, 'db'), content);
}
const read = (at = member()) => readFileSync(join(at, 'db'), 'utf8');

beforeEach(() => {
  here = hostFolder();
  here.write('parked/etcd.yaml', etcdManifest(here));
  setRuntime(here, []);
});
afterEach(() => here.remove());

describe('while etcd runs', () => {
  const actions = { swapData, putBackData: revertData, setAsideData };

  it.each(Object.keys(actions) as (keyof typeof actions)[])('%s moves nothing', async (action) => {
    data(beside('restored', 'member'), 'restored');
    data(member(), 'old');
    if (action === 'putBackData') data(beside('before-2026', 'member'), 'older');
    setRuntime(here, [containerOf('etcd', 'RUNNING')]);
    await expect(actions[action](here.host, 'r1', pace())).rejects.toMatchObject({ code: 'not-proved-stopped' });
    expect(read()).toBe('old');
    expect(read(beside('restored', 'member'))).toBe('restored');
  });
});

describe('restored data', () => {
  it('takes the place of the old, once, and goes where it was made when the old comes back', async () => {
    data(beside('restored', 'member'), 'restored');
    data(member(), 'old');
    const swapped = await swapData(here.host, 'r1', pace());
    expect(swapped).toMatchObject({
      now: { path: member() },
      before: { path: findOldMemberFolder(here.host, 'r1'), bytes: 3 },
    });
    expect(await swapData(here.host, 'r1', pace())).toEqual(swapped);
    expect(read()).toBe('restored');
    expect(dropPreparedData(here.host, 'r1')).toMatch(/^kept .* old data/);
    expect(read(findOldMemberFolder(here.host, 'r1') ?? '')).toBe('old');
    expect(await revertData(here.host, 'r1', pace())).toContain('the old data is in place');
    expect(read()).toBe('old');
    expect(read(beside('restored', 'member'))).toBe('restored');
    expect(findOldMemberFolder(here.host, 'r1')).toBeNull();
  });

  it('takes its place after an attempt that died between the renames', async () => {
    data(beside('restored', 'member'), 'restored');
    data(beside('before-2026', 'member'), 'old');
    await swapData(here.host, 'r1', pace());
    expect(read()).toBe('restored');
    expect(read(beside('before-2026', 'member'))).toBe('old');
  });

  it('takes no place where none was made', async () => {
    data(member(), 'old');
    await expect(swapData(here.host, 'r1', pace())).rejects.toMatchObject({ code: 'restore-failed' });
    expect(read()).toBe('old');
  });

  it('is dropped while nobody uses it', () => {
    data(beside('restored', 'member'), 'restored');
    expect(dropPreparedData(here.host, 'r1')).toMatch(/^deleted /);
    expect(existsSync(beside())).toBe(false);
  });

  it('goes where there was none before', async () => {
    data(member(), 'restored');
    mkdirSync(beside('before-2026'), { recursive: true });
    writeFileSync(beside('prepared.json'), '{}');
    expect(await revertData(here.host, 'r1', pace())).toContain('no etcd data');
    expect(existsSync(member())).toBe(false);
  });
});

describe('old data', () => {
  it('comes back after a replacement moved it aside', async () => {
    data(member(), 'old');
    expect(await setAsideData(here.host, 'r1', pace())).toMatchObject({ bytes: 3 });
    expect(existsSync(member())).toBe(false);
    data(member(), 'joined');
    await setAsideData(here.host, 'r1', pace());
    expect(read()).toBe('joined');
    expect(read(findOldMemberFolder(here.host, 'r1') ?? '')).toBe('old');
    expect(await revertData(here.host, 'r1', pace())).toContain('the old data is in place');
    expect(read()).toBe('old');
  });

  it('comes back from between the renames of a swap', async () => {
    data(beside('restored', 'member'), 'restored');
    data(beside('before-2026', 'member'), 'old');
    await revertData(here.host, 'r1', pace());
    expect(read()).toBe('old');
    expect(read(beside('restored', 'member'))).toBe('restored');
  });

  it.each(['before the swap moved anything', 'after an attempt put it back'])('stays in its place %s', async (when) => {
    data(member(), 'old');
    mkdirSync(beside('before-2026'), { recursive: true });
    if (when.startsWith('before')) {
      data(beside('restored', 'member'), 'restored');
      writeFileSync(beside('prepared.json'), '{}');
    }
    expect(await revertData(here.host, 'r1', pace())).toContain('the old data is in place');
    expect(read()).toBe('old');
  });

  it('is told as never moved where it was not', async () => {
    data(member(), 'old');
    expect(await revertData(here.host, 'r1', pace())).toContain('never moved');
    expect(read()).toBe('old');
  });
});

describe('a log on a disk of its own (--wal-dir)', () => {
  const log = (...path: string[]) => here.at('wal-disk', ...path);

  beforeEach(() => {
    const change = {
      flags: { 'wal-dir': '/var/lib/etcd-wal/wal' },
      hostPaths: { log: log() },
      mountPaths: { log: '/var/lib/etcd-wal' },
    };
    here.write('parked/etcd.yaml', etcdManifest(here, change));
    data(member(), 'old');
    data(log('wal'), 'old log');
  });

  const restored = () => {
    data(beside('restored', 'member'), 'restored');
    data(log('rekindle-r1-log', 'restored'), 'restored log');
  };

  it('is exchanged together with the data, and comes back with it', async () => {
    restored();
    await swapData(here.host, 'r1', pace());
    expect([read(), read(log('wal'))]).toEqual(['restored', 'restored log']);
    await swapData(here.host, 'r1', pace());
    expect([read(), read(log('wal'))]).toEqual(['restored', 'restored log']);
    await revertData(here.host, 'r1', pace());
    expect([read(), read(log('wal'))]).toEqual(['old', 'old log']);
  });

  it('follows when an attempt died after it had exchanged the data alone', async () => {
    restored();
    mkdirSync(beside('before-2026'), { recursive: true });
    rmSync(member(), { recursive: true });
    data(beside('before-2026', 'member'), 'old');
    rmSync(beside('restored'), { recursive: true });
    data(member(), 'restored');
    await swapData(here.host, 'r1', pace());
    expect([read(), read(log('wal'))]).toEqual(['restored', 'restored log']);
    expect(read(log('rekindle-r1-log', 'before'))).toBe('old log');
  });

  it('is moved aside for a member that rejoins, which would replay it', async () => {
    await setAsideData(here.host, 'r1', pace());
    expect([existsSync(member()), existsSync(log('wal'))]).toEqual([false, false]);
    await revertData(here.host, 'r1', pace());
    expect([read(), read(log('wal'))]).toEqual(['old', 'old log']);
  });

  it('is not exchanged while the restore made only the data', async () => {
    data(beside('restored', 'member'), 'restored');
    await expect(swapData(here.host, 'r1', pace())).rejects.toMatchObject({ code: 'restore-failed' });
    expect([read(), read(log('wal'))]).toEqual(['old', 'old log']);
  });
});

describe('data that is prepared', () => {
  const sha256 = 'a'.repeat(64);
  const input = {
    recoveryId: 'r1',
    workflowId: 'etcd-restore/prod',
    snapshot: { region: 'us-east-1', bucket: 'snapshots', key: 'etcd/prod/snapshots/a.db' },
    sha256,
    initialCluster: [{ name: 'prod-1', peerUrl: 'https://127.0.0.1:2' }],
    tokenKey: 'token',
    bumpRevision: 5,
  };
  const storeWith = (token: string | null) => ({ getText: async () => token }) as unknown as S3Region;
  /** Notes its arguments and makes the folders that it is told to make. */
  const etcdutl = `#!/bin/sh
echo "$*" >> "$(dirname "$0")/restored-with"
for word in "$@"; do case "$word" in
  --data-dir=*) mkdir -p "\${word#*=}/member" ;;
  --wal-dir=*) mkdir -p "\${word#*=}" ;;
esac; done
`;

  beforeEach(() => {
    here.write('etcdutl', etcdutl, 0o755);
    here.write(`scratch/kept/${sha256}.db`, 'snapshot');
  });

  it('is made once from one snapshot and token, and again for another token', async () => {
    const first = await prepareData(here.host, storeWith('0123456789abcdef'), input, pace());
    expect(first).toMatchObject({ bytes: 8, tokenDigest: expect.stringMatching(/^[0-9a-f]{16}$/) });
    expect(await prepareData(here.host, storeWith('0123456789abcdef'), input, pace())).toMatchObject({
      ...first,
      seconds: 0,
    });
    expect(here.read('restored-with').split('\n')).toHaveLength(2);
    expect(here.read('restored-with')).toContain(
      '--name=prod-1 --initial-cluster=prod-1=https://127.0.0.1:2 --initial-cluster-token=0123456789abcdef',
    );
    here.write(`scratch/kept/${sha256}.db`, 'snapshot');
    await prepareData(here.host, storeWith('fedcba9876543210'), input, pace());
    expect(here.read('restored-with').split('\n')).toHaveLength(3);
  });

  it('is made again for another bump, so that all members start at one revision', async () => {
    await prepareData(here.host, storeWith('0123456789abcdef'), input, pace());
    here.write(`scratch/kept/${sha256}.db`, 'snapshot');
    await prepareData(here.host, storeWith('0123456789abcdef'), { ...input, bumpRevision: 6 }, pace());
    expect(here.read('restored-with')).toContain('--bump-revision=6');
  });

  it.each([null, '', 'a b', '--data-dir=/etc/kubernetes', 'x'.repeat(200)])(
    'is not made with the token %j',
    async (token) => {
      await expect(prepareData(here.host, storeWith(token), input, pace())).rejects.toMatchObject({
        code: 'restore-failed',
      });
      expect(here.has('restored-with')).toBe(false);
    },
  );

  it('leaves nothing when etcdutl fails', async () => {
    here.write('etcdutl', '#!/bin/sh\nexit 1\n', 0o755);
    await expect(prepareData(here.host, storeWith('0123456789abcdef'), input, pace())).rejects.toMatchObject({
      code: 'restore-failed',
    });
    expect(existsSync(beside('restored'))).toBe(false);
  });
});
