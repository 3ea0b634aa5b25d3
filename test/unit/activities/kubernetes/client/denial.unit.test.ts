import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { connectKubernetes } from '../../../../../activities/kubernetes/client/client.ts';
import { ServerStartupGuard } from '../../../../../activities/kubernetes/client/server-startup.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';

let directory: string;
let server: Server;
let asked: string[];
/** How the server answers, by path. */
let answers: (path: string, times: number) => { status: number; body: object | string };

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'rekindle-denial-'));
  asked = [];
  server = createServer((request, response) => {
    const path = (request.url ?? '').split('?')[0] ?? '';
    asked.push(path);
    const { status, body } = answers(path, asked.filter((one) => one === path).length);
    response
      .writeHead(status, { 'content-type': 'application/json' })
      .end(typeof body === 'string' ? body : JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterEach(() => {
  server.closeAllConnections();
  server.close();
  rmSync(directory, { recursive: true, force: true });
});

function cluster() {
  const kubeconfig = join(directory, 'kubeconfig');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'c', cluster: { server: url, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'u', user: {} }],
    contexts: [{ name: 'prod', context: { cluster: 'c', user: 'u' } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config), { mode: 0o600 });
  return connectKubernetes({ prod: { context: 'prod', kubeconfig } }, 'test', async () => undefined as never).cluster(
    'prod',
  );
}

const volumePath = '/api/v1/persistentvolumes/pv-1';
const denied = { status: 403, body: { kind: 'Status', reason: 'Forbidden', message: 'pv-1 is forbidden' } };
const volume = { status: 200, body: { metadata: { name: 'pv-1' } } };
const read = () => cluster().read(kinds.volume, { name: 'pv-1' });

describe('a denial of the API server', () => {
  it('is retried later while the server is not ready: it has not read its roles yet', async () => {
    answers = (path) => (path === '/readyz' ? { status: 500, body: {} } : denied);
    await expect(read()).rejects.toMatchObject({ code: 'unavailable', message: expect.stringContaining('not ready') });
  });

  it('is asked for again when the server became ready meanwhile', async () => {
    answers = (path, times) => {
      if (path === '/readyz') return { status: 200, body: {} };
      return times === 1 ? denied : volume;
    };
    expect(await read()).toMatchObject({ metadata: { name: 'pv-1' } });
    expect(asked).toEqual([volumePath, '/readyz', volumePath]);
  });

  it('is final when a ready server repeats it', async () => {
    answers = (path) => (path === '/readyz' ? { status: 200, body: {} } : denied);
    await expect(read()).rejects.toMatchObject({ code: 'forbidden' });
    expect(asked).toEqual([volumePath, '/readyz', volumePath]);
  });
});

describe('a kind that the API server does not know', () => {
  const path = '/apis/snapshot.storage.k8s.io/v1/volumesnapshots';
  const unknown = { status: 404, body: '404 page not found\n' };
  const ready = { status: 200, body: {} };

  it('is looked for later while the server is not ready: it has not read the definitions yet', async () => {
    answers = (asked) => (asked === '/readyz' ? { status: 500, body: {} } : unknown);
    await expect(cluster().list(kinds.volumeSnapshot)).rejects.toMatchObject({ code: 'unavailable' });
    await expect(cluster().serves(kinds.volumeSnapshot)).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('is looked for again by a ready server that may have answered before it was', async () => {
    answers = (asked, times) => {
      if (asked === '/readyz') return ready;
      return times === 1 ? unknown : { status: 200, body: { items: [{ metadata: { name: 's' } }] } };
    };
    expect(await cluster().list(kinds.volumeSnapshot)).toMatchObject([{ metadata: { name: 's' } }]);
    expect(asked).toEqual([path, '/readyz', path]);
  });

  it('is not there when a ready server says so twice', async () => {
    answers = (asked) => (asked === '/readyz' ? ready : unknown);
    expect(await cluster().serves(kinds.volumeSnapshot)).toBe(false);
    expect(asked).toEqual([path, '/readyz', path]);
  });

  const absent = new RekindleError('not-found', 'no such kind', { details: { reason: null } });
  const paused = ['send', 'ready', 'pause', 'send'];
  it.each([
    ['not again on the same connections', false, path, null, ['send']],
    ['without a pause on a new connection', true, path, null, ['send', 'ready', 'ready', 'send']],
    ['after a pause for another kind', true, '/apis/other', null, paused],
    ['after a pause if it has existed since', true, path, async () => ({}), paused],
    [
      'after a pause if the server was down',
      true,
      path,
      () => Promise.reject(new RekindleError('unavailable', 'down')),
      paused,
    ],
  ])('is confirmed %s', async (_title, isNewConnection, nextPath, between, expected) => {
    const calls = [];
    const guard = new ServerStartupGuard({
      isReady: async () => calls.push('ready') > 0,
      sleep: () => new Promise((resolve) => setImmediate(() => resolve(calls.push('pause')))),
    });
    const send = () => calls.push('send') && Promise.reject(absent);
    await guard.request(send, path).catch(() => {});
    expect(calls.splice(0)).toEqual(paused);
    if (between) await guard.request(between, path).catch(() => {});
    guard.answered(isNewConnection);
    expect(await guard.request(send, nextPath).catch((error) => [error, [...calls]])).toEqual([absent, expected]);
  });

  it('is another thing than an object that is not there, which is believed at once', async () => {
    answers = () => ({ status: 404, body: { kind: 'Status', reason: 'NotFound', message: 'pv-1 not found' } });
    expect(await read()).toBeNull();
    expect(asked).toEqual([volumePath]);
  });

  it('is missing from no discovery: the groups are read only of a server that has been ready for a while', async () => {
    const groups = { groups: [{ preferredVersion: { groupVersion: 'snapshot.storage.k8s.io/v1' } }] };
    const served = [{ name: 'volumesnapshots', kind: 'VolumeSnapshot', namespaced: true, verbs: ['list'] }];
    answers = (asked, times) => {
      if (asked === '/readyz') return ready;
      if (asked === '/apis') return { status: 200, body: times === 1 ? { groups: [] } : groups };
      return { status: 200, body: { resources: asked === '/api/v1' ? [] : served } };
    };
    expect(await cluster().discover()).toMatchObject({ kinds: [{ kind: 'VolumeSnapshot' }], silent: [] });
  });
});

describe('a list of a kind that is new to the API server', () => {
  const path = '/apis/snapshot.storage.k8s.io/v1/volumesnapshots';
  const filling = {
    status: 429,
    body: { kind: 'Status', reason: 'TooManyRequests', message: 'storage is (re)initializing' },
  };
  const list = () => cluster().list(kinds.volumeSnapshot, { labelSelector: 'a=b' });

  it('is asked for again until the server has filled its cache of the kind', async () => {
    answers = (_path, times) => (times < 4 ? filling : { status: 200, body: { items: [{ metadata: { name: 's' } }] } });
    expect(await list()).toMatchObject([{ metadata: { name: 's' } }]);
    expect(asked).toEqual([path, path, path, path]);
  });

  it('is given up after half a minute', async () => {
    answers = () => filling;
    await expect(list()).rejects.toMatchObject({ code: 'throttled' });
    expect(asked).toHaveLength(31);
  });

  it('is left to whoever asks where the server is only busy', async () => {
    answers = () => ({ ...filling, body: { ...filling.body, message: 'Too many requests, please try again later.' } });
    await expect(list()).rejects.toMatchObject({ code: 'throttled' });
    expect(asked).toEqual([path]);
  });
});
