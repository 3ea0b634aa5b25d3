/** The advice that an operator reads when a restore fails: from the agent's error, through Temporal's failure, to the workflow. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { ApplicationFailure } from '@temporalio/common';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { S3Region } from '../../../../../../activities/aws/s3/port.ts';
import { translateDiskFull } from '../../../../../../activities/etcd/agent/data/data-layout.ts';
import { prepareData, swapData } from '../../../../../../activities/etcd/agent/data/restore-data.ts';
import { testRestore } from '../../../../../../activities/etcd/agent/data/snapshot-files.ts';
import { entryOf } from '../../../../../../errors/codes.ts';
import { toApplicationFailure } from '../../../../../../worker/interceptors/failure.ts';
import { type FailureFacts, failure, failureFacts } from '../../../../../../workflows/engine/failure.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { etcdManifest, type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

const input = {
  recoveryId: 'r1',
  workflowId: 'w',
  snapshot: { region: 'us-east-1', bucket: 'b', key: 'snapshot.db' },
  sha256: createHash('sha256').update('snapshot').digest('hex'),
  initialCluster: [{ name: 'a', peerUrl: 'https://a' }],
  tokenKey: 't',
  bumpRevision: 5,
};
let here: HostFolder;

beforeEach(() => {
  here = hostFolder();
  here.write('parked/etcd.yaml', etcdManifest(here));
});
afterEach(() => here.remove());

const toFacts = (error: unknown): FailureFacts => failureFacts(toApplicationFailure(error, 'activity', false));
const failEtcdutl = (stderr: string): void => here.write('etcdutl', `#!/bin/sh\necho '${stderr}' >&2\nexit 1\n`, 0o755);

function prepare(
  token: string | null = 'the-token',
  body = Readable.from([Buffer.from('snapshot')]),
): Promise<unknown> {
  const store = { getText: async () => token, download: async () => ({ body }) } as unknown as S3Region;
  return prepareData(here.host, store, input, new TestPace()).catch(toFacts);
}

const diskAdvice = (directory: string) => ({
  code: 'restore-failed',
  message: expect.stringContaining(`the disk that holds ${directory} is full`),
  next: expect.stringContaining(`Free space on the host's disk that holds ${directory} `),
});

it.each(['ENOSPC', 'EDQUOT'])('names the disk when the download fails with %s', async (code) => {
  const body = new Readable({ read: () => body.destroy(Object.assign(new Error(code), { code })) });
  expect(await prepare('the-token', body)).toMatchObject(diskAdvice(here.at('etcd/rekindle-r1')));
});

it('names the disk when etcdutl runs out of space, and does not quote its output', async () => {
  failEtcdutl('write the-token: no space left on device');
  const facts = await prepare();
  expect(facts).toMatchObject(diskAdvice(here.at('etcd/rekindle-r1')));
  expect(JSON.stringify(facts)).not.toContain('the-token');
});

it('names the disk when any other write of a restore runs out of space', () => {
  const error = Object.assign(new Error('mkdir'), { code: 'ENOSPC', path: '/var/lib/etcd/rekindle-r1' });
  expect(toFacts(translateDiskFull('prod-1', error))).toMatchObject(diskAdvice('/var/lib/etcd'));
  expect(toFacts(translateDiskFull('prod-1', new Error('other'))).code).toBe('internal');
});

it('does not call a snapshot broken when its trial restore runs out of space', async () => {
  failEtcdutl('no space left on device');
  const trial = testRestore(here.host, here.at('db'), here.at('scratch'), new AbortController().signal);
  await expect(trial).rejects.toMatchObject({ code: 'host-not-ready', message: expect.stringContaining('is full') });
});

it('gives each other failure on a host its own advice', async () => {
  failEtcdutl('unknown flag');
  const failed = (text: string) => ({ code: 'restore-failed', next: expect.stringContaining(text) });
  expect(await prepare()).toMatchObject(failed('etcdutl version'));
  expect(await prepare(null)).toMatchObject(failed('etcd bucket'));
  expect(await swapData(here.host, 'r1', new TestPace()).catch(toFacts)).toMatchObject(
    failed('restored data was removed'),
  );
});

it('keeps the advice of a failed Velero restore', () => {
  expect(failureFacts(failure('restore-failed', 'r is Failed', 'Read the Velero log.')).next).toBe(
    'Read the Velero log.',
  );
});

it.each([[[]], [[{}]], [[{}, null]], [[{}, { advice: 7 }]]])(
  'uses the general advice for the details %j',
  (details) => {
    const facts = failureFacts(ApplicationFailure.create({ type: 'restore-failed', message: 'x', details }));
    expect(facts.next).toBe(entryOf('restore-failed').next);
  },
);
