/** The real clients against loopback servers. A freeze is a jump of the fence's clock, during which Temporal gives up on the attempt. */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { DeleteVolumeCommand, DescribeVolumesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { MockActivityEnvironment } from '@temporalio/testing';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { withMiddleware } from '../../../../activities/aws/core/client.ts';
import { awsConnection } from '../../../../activities/aws/core/connection.ts';
import { runDetached } from '../../../../activities/databases/run-detached.ts';
import { revertData, setAsideData, swapData } from '../../../../activities/etcd/agent/data/restore-data.ts';
import { startSurvivor } from '../../../../activities/etcd/agent/data/survivor.ts';
import { startPods } from '../../../../activities/etcd/agent/host/pods.ts';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { connectKubernetes } from '../../../../activities/kubernetes/client/client.ts';
import { outbox } from '../../../../activities/notifications/client.ts';
import { activityRuntime } from '../../../../activities/runtime/activity-runtime.ts';
import { AttemptFence, confirmAttempt, fenced, getSendingFence } from '../../../../activities/runtime/attempt-fence.ts';
import { TestPace } from '../../../adapters/test-pace.ts';
import { etcdManifest, type HostFolder, hostFolder, setRuntime } from '../../../worlds/etcd/host-folder.ts';
import { type RecordingApi, startRecordingApi } from '../../../worlds/recording-api.ts';

const refused = { code: 'attempt-unconfirmed', retryable: true };

function createAttempt() {
  const state = { monotonic: 0, wall: 0, isCurrent: true, questions: 0, beforeAnswer: () => {} };
  const askTemporal = async () => {
    state.questions += 1;
    if (!state.isCurrent) throw new Error('Temporal has given up');
    state.beforeAnswer();
  };
  const fence = new AttemptFence(askTemporal, () => [state.monotonic, state.wall]);
  const freeze = (clock: 'monotonic' | 'wall' = 'monotonic') => {
    state[clock] += 12_000;
    state.isCurrent = false;
  };
  return { state, freeze, run: <T>(activity: () => Promise<T>) => fence.run(activity) };
}

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe('the fence of an attempt', () => {
  it('shares one confirmation among many changes, and asks again when it is old', async () => {
    const { state, run } = createAttempt();
    await run(async () => {
      await Promise.all(Array.from({ length: 200 }, () => fenced(async () => {})));
      expect(state.questions).toBe(1);
      state.monotonic += 1_200;
      await confirmAttempt();
      expect(state.questions).toBe(2);
    });
  });

  it.each(['monotonic', 'wall'] as const)('refuses after a freeze that only the %s clock shows', async (clock) => {
    const { freeze, run } = createAttempt();
    const activity = async () => {
      await confirmAttempt();
      freeze(clock);
      await confirmAttempt();
    };
    await expect(run(activity)).rejects.toMatchObject(refused);
  });

  it('does not trust an answer that was given before a freeze', async () => {
    const { state, freeze, run } = createAttempt();
    state.beforeAnswer = freeze;
    await expect(run(confirmAttempt)).rejects.toMatchObject(refused);
  });

  it('gives up when every answer comes too late', async () => {
    const { state, run } = createAttempt();
    state.beforeAnswer = () => {
      state.monotonic += 2_000;
    };
    await expect(run(confirmAttempt)).rejects.toMatchObject(refused);
  });

  it('fails an activity that swallows the refusal', async () => {
    const { freeze, run } = createAttempt();
    freeze();
    await expect(run(() => confirmAttempt().catch(() => 'inconclusive'))).rejects.toMatchObject(refused);
  });

  it('renews the confirmation for a request that waits for its connection', async () => {
    const { state, run } = createAttempt();
    const waitForConnection = async () => {
      state.monotonic += 1_000;
      await vi.waitUntil(() => state.questions === 2, { timeout: 30_000 });
      state.monotonic += 1_000;
      return getSendingFence()?.findRefusal();
    };
    expect(await run(() => fenced(waitForConnection))).toBeNull();
  });

  it('reports a failure only after the changes in flight have ended, and sends no further one', async () => {
    const { run } = createAttempt();
    const events: string[] = [];
    const slowChange = async () => {
      await new Promise((resolve) => setImmediate(resolve));
      events.push('change ended');
    };
    let sibling = Promise.resolve();
    const activity = async () => {
      await new Promise<void>((started) => {
        sibling = fenced(() => {
          started();
          return slowChange();
        }).then(() => fenced(slowChange));
      });
      sibling.catch(() => {});
      throw new Error('failed');
    };
    await run(activity).catch(() => events.push('failure reported'));
    await expect(sibling).rejects.toMatchObject(refused);
    expect(events).toEqual(['change ended', 'failure reported']);
  });
});

describe('the Kubernetes client', () => {
  let api: RecordingApi;
  beforeEach(async () => {
    api = await startRecordingApi();
  });
  afterEach(() => api.close());

  const ref = { namespace: 'shop', name: 'db' };
  const open = (cluster: object = {}) =>
    connectKubernetes({
      prod: { context: 'prod', kubeconfig: api.write('config', api.kubeconfig(undefined, cluster)) },
    });
  const changes: Record<string, (clusters: ReturnType<typeof open>) => Promise<unknown>> = {
    create: (clusters) => clusters.cluster('prod').create(kinds.pod, { metadata: ref }),
    patch: (clusters) => clusters.cluster('prod').patch(kinds.pod, ref, {}),
    delete: (clusters) => clusters.cluster('prod').remove(kinds.pod, ref),
    exec: (clusters) =>
      clusters.cluster('prod').exec({ ...ref, pod: 'db', container: 'db', command: ['true'], limitSeconds: 5 }),
    'bulk create': (clusters) => clusters.bulk('prod').create(kinds.pod, { metadata: ref }),
  };

  describe.each(Object.entries(changes))('%s', (_name, change) => {
    it('is sent by a current attempt and not by a stale one', async () => {
      const clusters = open();
      const { freeze, run } = createAttempt();
      const activity = async () => {
        // The server refuses the WebSocket of an exec.
        await change(clusters).catch(() => {});
        freeze();
        await change(clusters);
      };
      await expect(run(activity)).rejects.toMatchObject(refused);
      expect(api.requests).toHaveLength(1);
    });

    it('is not sent after a freeze during the TLS handshake', async () => {
      const { freeze, run } = createAttempt();
      const closed: Promise<unknown>[] = [];
      const relay = createServer((client) => {
        const upstream = connect(api.ports.https, '127.0.0.1').on('error', () => {});
        closed.push(new Promise((resolve) => upstream.once('close', resolve)));
        client.once('data', () => freeze()).on('error', () => upstream.end());
        client.pipe(upstream).pipe(client);
        upstream.on('data', () => {});
      });
      const clusters = open({ server: `https://${await listen(relay)}` });
      await expect(run(() => change(clusters))).rejects.toMatchObject(refused);
      expect(await Promise.all(closed)).not.toEqual([]);
      expect(api.requests).toEqual([]);
    });
  });

  it('does not ask Temporal for a read or a dry run', async () => {
    const cluster = open().cluster('prod');
    const { state, run } = createAttempt();
    await run(() => Promise.all([cluster.read(kinds.pod, ref), cluster.rehearsePatch(kinds.pod, ref, {})]));
    expect([api.requests.length, state.questions]).toEqual([2, 0]);
  });
});

describe('other clients', () => {
  async function startServer(status: (count: number) => number) {
    const seen = { count: 0 };
    const server = createHttpServer((request, response) => {
      request.resume();
      response.writeHead(status(++seen.count), { connection: 'close' }).end('<Response></Response>');
    });
    return { seen, url: `http://${await listen(server)}` };
  }

  function createEc2(endpoint: string): EC2Client {
    const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
    return withMiddleware(new EC2Client({ ...awsConnection('ec2', 'fence-1'), endpoint, credentials }));
  }

  it('the AWS SDK does not retry a change after a freeze, and still reads', async () => {
    const { freeze, run } = createAttempt();
    const { seen, url } = await startServer((count) => {
      freeze();
      return count === 1 ? 503 : 200;
    });
    const ec2 = createEc2(url);
    const activity = async () => {
      await expect(ec2.send(new DeleteVolumeCommand({ VolumeId: 'vol-1' }))).rejects.toMatchObject(refused);
      await ec2.send(new DescribeVolumesCommand({}));
    };
    await expect(run(activity)).rejects.toMatchObject(refused);
    expect(seen.count).toBe(2);
  });

  it('does not ask Temporal again while requests on a new and on a reused connection wait for their replies', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const { state, run } = createAttempt();
    const server = createHttpServer((request, response) => {
      state.monotonic += 10_000;
      vi.advanceTimersByTime(10_000);
      request.resume().on('end', () => response.end('<Response></Response>'));
    });
    const ec2 = createEc2(`http://${await listen(server)}`);
    onTestFinished(() => ec2.destroy());
    const questions = await run(async () => {
      await ec2.send(new DeleteVolumeCommand({ VolumeId: 'vol-1' }));
      const afterFirst = state.questions;
      await ec2.send(new DeleteVolumeCommand({ VolumeId: 'vol-2' }));
      return [afterFirst, state.questions];
    });
    expect(questions).toEqual([1, 2]);
  });

  it('a stale attempt sends no notification', async () => {
    const { freeze, run } = createAttempt();
    const { seen, url } = await startServer(() => 200);
    const post = () => outbox.post({ url, headers: {}, body: '{}' }, new AbortController().signal);
    await expect(
      run(() =>
        post()
          .then(() => freeze())
          .then(post),
      ),
    ).rejects.toMatchObject(refused);
    expect(seen.count).toBe(1);
  });
});

describe('an agent that freezes while it checks that etcd is stopped', () => {
  const actions: Record<string, (here: HostFolder) => Promise<unknown>> = {
    swapData: ({ host }) => swapData(host, 'r1', new TestPace()),
    setAsideData: ({ host }) => setAsideData(host, 'r1', new TestPace()),
    putBackData: ({ host }) => revertData(host, 'r1', new TestPace()),
    startSurvivor: ({ host }) => startSurvivor(host, 'r1', new TestPace()),
    startPods: ({ host }) => startPods(host, ['etcd'], 1, false, new TestPace()),
  };

  it.each(Object.entries(actions))('moves nothing in %s', async (name, action) => {
    const here = hostFolder();
    onTestFinished(() => here.remove());
    const manifest = etcdManifest(here);
    here.write('parked/etcd.yaml', manifest);
    here.write('etcd/member/db', 'live');
    here.write(`etcd/rekindle-r1/${name === 'putBackData' ? 'before-2026' : 'restored'}/member/db`, 'other');
    setRuntime(here, []);
    const { state, freeze, run } = createAttempt();
    // The first confirmation is that of the call to crictl.
    state.beforeAnswer = () => void setImmediate(freeze);
    await expect(run(() => action(here))).rejects.toMatchObject(refused);
    expect([here.read('etcd/member/db'), here.read('parked/etcd.yaml')]).toEqual(['live', manifest]);
  });
});

it('a refused exec ends a database check at once, so the next attempt has the rest of its time limit', async () => {
  const attempt = createAttempt();
  attempt.freeze();
  const exec = vi.fn(() => fenced(async () => expect.unreachable()));
  const script = { namespace: 'shop', pod: 'db-0', container: null, id: 'check', script: 'true', args: [] };
  const check = () => attempt.run(() => runDetached({ exec }, script, activityRuntime, Date.now() + 10_000));
  await expect(new MockActivityEnvironment().run(check)).rejects.toMatchObject(refused);
  expect(exec).toHaveBeenCalledTimes(1);
});
