import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import { expect, it } from 'vitest';
import type { HostActivities } from '../../../activities/etcd/agent/host/contract.ts';
import type { CheckApiInput } from '../../../activities/etcd/cluster/contract.ts';
import { approveUpdate, cancelUpdate, decideUpdate, progressQuery } from '../../../contracts/recovery/messages.ts';
import {
  controlPlane,
  etcdOf,
  hostOf,
  names,
  record,
} from '../../unit/workflows/scenarios/etcd-restore/members-world.ts';
import { awaitsApproval, progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { fail } from '../engine/ladder-run.ts';
import { onCluster } from './on-cluster.ts';

const noNodes = { count: 0, names: [] };
const kubelets = {
  probeKubelets: async () => ({ responded: 3, silent: noNodes, notReady: noNodes }),
  deleteKubeletProbes: async () => 3,
};

it('members join one after another, and clients of etcd start on their hosts when no broken one is left', async () => {
  const done: string[] = [];
  const note = (what: string) => {
    done.push(what);
    return what as never;
  };
  // The other two have left the list, so that the one that is left is a quorum.
  const alone = { ...etcdOf(['two', 'three'], {}, true), members: etcdOf().members.slice(0, 1) };
  const joined = () => done.filter((what) => what.startsWith('promote')).length;
  const seen = () => (joined() < 2 ? alone : etcdOf());
  const targets = ['a canary', 'every kind', 'the Secrets of every namespace'];
  const checkClusterApi = async () =>
    targets.map((target) => ({ target, outcome: 'proved' as const, detail: 'seen', source: 'GET' }));
  const probeKubelets = async () => {
    note('probe the kubelets');
    return kubelets.probeKubelets();
  };
  const ofWorker = { ...kubelets, probeKubelets, checkClusterApi };
  const end = await onCluster(`joining-${randomUUID()}`, ofWorker, async (handle, startAgent) => {
    for (const name of names) {
      await startAgent(name, {
        readEtcdCluster: async () => seen(),
        readSurvivingData: async () => null,
        saveHostFiles: async () => ({ uri: 's3://saved', files: 1, withPrivateKeys: true }) as never,
        stopStaticPods: async () => [],
        setAsideEtcdData: async () => ({ path: '/aside', inode: 1, bytes: 1 }),
        addEtcdLearner: async (added) => ({ memberId: added.name, learner: true, initialCluster: [] }),
        joinEtcdCluster: async () => note(`join ${name}`),
        promoteEtcdLearner: async ({ memberId }) => note(`promote ${memberId}`),
        startStaticPods: async ({ pods }) => (pods.includes('kube-apiserver') ? note(`start ${name}`) : ('' as never)),
        waitApiServerReady: async () => 'ready',
        waitEtcdHealthy: async () => etcdOf(),
      });
    }
    return handle.result();
  });
  expect(end).toMatchObject({ status: 'recovered' });
  expect([...new Set(done)]).toEqual([
    'join two',
    'promote two',
    'join three',
    'promote three',
    'start two',
    'start three',
    'probe the kubelets',
  ]);
});

/** Agents of a healthy cluster that is to go back to its snapshot; `record` is what they find beside it. */
function rewinding(cluster: string, found: () => typeof record): Partial<HostActivities> {
  const counted = { count: 1, kinds: { pods: 1 }, names: ['pods a'] };
  const rewind = { basis: 'its db file', revision: 9, lost: counted, returning: counted, changed: counted };
  const after = etcdOf();
  const statuses = after.statuses.map((status) => ({ ...status, revision: 2 ** 50 }));
  return {
    checkEtcdSnapshot: async ({ key }) => ({ ...found(), cluster, key }),
    readSurvivingData: async () => null,
    readEtcdRewind: async () => rewind,
    saveHostFiles: async () => ({ uri: 's3://saved', files: 1, withPrivateKeys: true }) as never,
    prepareEtcdData: async () => ({ bytes: 1, tokenDigest: 't', seconds: 1 }),
    stopStaticPods: async () => [],
    proveStopped: async () => [],
    swapEtcdData: async () => {
      const folder = { path: '/aside', inode: 1, bytes: 1 };
      return { before: folder, now: folder };
    },
    startStaticPods: async () => 'started',
    waitApiServerReady: async () => 'ready',
    waitEtcdHealthy: async () => ({ ...after, statuses }),
  };
}

const worker = {
  makeRestoreToken: async () => ({ tokenKey: 't', tokenDigest: 't' }),
  readCloudRewind: async () => [],
  ...kubelets,
  checkClusterApi: async () =>
    ['a canary', 'every kind', 'the Secrets of every namespace', 'tokens from before', 'watchers from before'].map(
      (target) => ({ target, outcome: 'proved' as const, detail: 'seen', source: 'GET' }),
    ),
};

it('a snapshot is restored only with the record that was approved', async () => {
  const cluster = `exchanged-${randomUUID()}`;
  let totalKeys = 80;
  const input = { force: true, approval: 'required', snapshot: `s3://etcd-bucket/etcd/${cluster}/snapshots/a.db` };
  const end = await onCluster(
    cluster,
    worker,
    async (handle, startAgent) => {
      for (const name of names)
        await startAgent(
          name,
          rewinding(cluster, () => ({ ...record, totalKeys })),
        );
      const first = (await progressUntil(handle, 'the question', awaitsApproval)).plan?.hash ?? '';
      totalKeys = 81;
      const approve = (planHash: string) =>
        handle.executeUpdate(approveUpdate, { args: [{ actor: 'tester', planHash, decision: 'approve' }] });
      await approve(first);
      const again = await progressUntil(
        handle,
        'another question',
        (progress) => awaitsApproval(progress) && progress.plan?.hash !== first,
      );
      await approve(again.plan?.hash ?? '');
      const result = await handle.result();
      const { evidence } = await handle.query(progressQuery);
      expect(evidence.filter(({ outcome }) => outcome !== 'proved')).toEqual([]);
      return result;
    },
    input,
  );
  expect(end).toMatchObject({ status: 'recovered' });
});

it('data is prepared again when clients wrote past the target revision, and old watchers are tested from the highest one', async () => {
  const cluster = `overtaken-${randomUUID()}`;
  const highest = 2 ** 49;
  const bumps: number[] = [];
  let stopped = false;
  let watchedFrom: number | null = null;
  const checkClusterApi = ({ staleRevision }: CheckApiInput) => {
    watchedFrom = staleRevision;
    return worker.checkClusterApi();
  };
  const end = await onCluster(
    cluster,
    { ...worker, checkClusterApi },
    async (handle, startAgent) => {
      for (const name of names) {
        const facts = hostOf(name);
        await startAgent(name, {
          ...rewinding(cluster, () => record),
          readHostFacts: async () => ({
            ...facts,
            etcd: { ...facts.etcd, storedRevision: stopped && name === 'two' ? highest : null },
          }),
          prepareEtcdData: async ({ bumpRevision }) => ({
            bytes: bumps.push(bumpRevision),
            tokenDigest: 't',
            seconds: 1,
          }),
          stopStaticPods: async () => {
            stopped = true;
            return [];
          },
        });
      }
      return handle.result();
    },
    { force: true, snapshot: `s3://etcd-bucket/etcd/${cluster}/snapshots/a.db` },
  );
  expect(end).toMatchObject({ status: 'recovered' });
  const [byClock = 0] = bumps;
  const beyond = highest + 1_000_000 - record.revision;
  expect(byClock).toBeGreaterThan(10 ** 14);
  expect(bumps).toEqual([byClock, byClock, byClock, beyond, beyond, beyond]);
  expect(watchedFrom).toBe(highest);
});

it('a cancel during the kubelet check deletes the probe pods and releases agents that are pods', async () => {
  const cluster = `probing-${randomUUID()}`;
  const done: string[] = [];
  const probeKubelets = async () => {
    done.push('probing');
    for (;;) {
      Context.current().heartbeat();
      await Context.current().sleep(100);
    }
  };
  const end = await onCluster(
    cluster,
    { ...worker, probeKubelets, deleteKubeletProbes: async () => done.push('deleted') },
    async (handle, startAgent) => {
      for (const name of names) {
        await startAgent(name, {
          ...rewinding(cluster, () => record),
          readHostFacts: async () => hostOf(name, { agentDaemonSet: 'ns/agent' }),
          releaseAgent: async () => String(done.push('released')),
        });
      }
      await expect.poll(() => done).toContain('probing');
      await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'tester' }] });
      return handle.result();
    },
    { force: true, snapshot: `s3://etcd-bucket/etcd/${cluster}/snapshots/a.db` },
  );
  expect(end).toMatchObject({ status: 'cancelled' });
  expect(done).toEqual(['probing', 'deleted', 'released', 'released', 'released']);
});

it('a snapshot in a bucket that the inventory does not name is not even read', async () => {
  const cluster = `foreign-${randomUUID()}`;
  let reads = 0;
  const end = await onCluster(
    cluster,
    worker,
    async (handle, startAgent) => {
      const agent = rewinding(cluster, () => {
        reads += 1;
        return record;
      });
      for (const name of names) await startAgent(name, agent);
      return handle.result();
    },
    { force: true, snapshot: `s3://foreign/etcd/${cluster}/snapshots/a.db` },
  );
  expect(end).toMatchObject({ status: 'refused', reason: 'snapshot-elsewhere' });
  expect(reads).toBe(0);
});

it.each([
  ['skip', { status: 'recovered', summary: expect.stringContaining('are in host-one:/scratch') }],
  ['abort', { status: 'cancelled' }],
] as const)('when the artefact bucket denies the host files, an operator decides %s', async (decision, expected) => {
  const cluster = `no-bucket-${randomUUID()}`;
  const input = { force: true, snapshot: `s3://${controlPlane.bucket}/etcd/${cluster}/snapshots/one.db` };
  const run: Parameters<typeof onCluster>[2] = async (handle, startAgent) => {
    for (const name of names) {
      await startAgent(name, {
        ...rewinding(cluster, () => record),
        saveHostFiles: async ({ onHost }) => {
          if (!onHost) throw fail('forbidden', 'AccessDenied');
          return { uri: `host-${name}:/scratch`, sha256: '', files: 1, withPrivateKeys: true };
        },
      });
    }
    const { operatorRequest } = await progressUntil(handle, 'the question', (seen) => seen.operatorRequest !== null);
    expect(operatorRequest?.next).toContain('`skip` to keep the copies on the hosts');
    await handle.executeUpdate(decideUpdate, { args: [{ actor: 'kim', stepId: 'save-host-files', decision }] });
    return handle.result();
  };
  expect(await onCluster(cluster, worker, run, input)).toMatchObject(expected);
});
