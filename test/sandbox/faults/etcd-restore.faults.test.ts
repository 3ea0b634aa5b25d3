import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  AppsV1Api,
  type KubernetesObject as ClientObject,
  makeInformer,
  type V1ConfigMap,
} from '@kubernetes/client-node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deleteKubeletProbes, probeKubelets, probeLabel } from '../../../activities/etcd/cluster/kubelet-probes.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import {
  approveUpdate,
  cancelUpdate,
  pauseUpdate,
  progressQuery,
  resumeUpdate,
} from '../../../contracts/recovery/messages.ts';
import type { Progress } from '../../../contracts/recovery/progress.ts';
import { etcdctl } from '../../../sandbox/hosts/etcdctl.ts';
import { hostDirectory } from '../../../sandbox/hosts/host-directory.ts';
import { binariesDirectory } from '../../../sandbox/parts/binaries-directory.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { clusterAddresses } from '../../../worker/aws-systems.ts';
import * as backup from '../../../workflows/scenarios/etcd-backup/contract.ts';
import * as restore from '../../../workflows/scenarios/etcd-restore/contract.ts';
import { evaluateKubelets } from '../../../workflows/scenarios/etcd-restore/evaluate-checks.ts';
import { realPace } from '../../adapters/test-pace.ts';
import { dropOldData, etcdWrites } from '../../worlds/etcd/control-plane.ts';
import { type EtcdGround, etcdCluster, etcdPatienceMs, openEtcdGround } from '../../worlds/etcd/etcd-ground.ts';
import { agentDaemonSet } from '../../worlds/etcd/host-agents.ts';
import { recordedAs } from '../../worlds/etcd/snapshot-records.ts';
import { lookInBucket, lookInHistories } from '../../worlds/leak-places.ts';
import { LeakSearch } from '../../worlds/leak-search.ts';
import {
  awaitsApproval,
  progressAtRest,
  progressUntil,
  resultOf,
  type StartedRecovery,
} from '../../worlds/recovery-in-namespace.ts';
import { makePayments, payments } from '../../worlds/restores/payments-namespace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
const canary = `canary-${randomBytes(12).toString('hex')}`;
let etcd: EtcdGround;
let apps: AppsV1Api;

beforeAll(async () => {
  etcd = await openEtcdGround(sandbox, 'etcd');
  apps = etcd.config.makeApiClient(AppsV1Api);
  await makePayments(etcd.config);
  const body = { metadata: { name: 'planted' }, stringData: { password: canary } };
  await etcd.core.createNamespacedSecret({ namespace: 'default', body });
  await etcd.note('before-backup');
  await etcd.backUp();
});

afterAll(async () => {
  await etcd?.close();
  await own.dispose();
});

/** Also when the step was too short to be seen running. */
const begun =
  (step: string) =>
  ({ steps }: Progress) =>
    steps.some(({ id, state }) => id === step && state !== 'pending');

async function proved(handle: StartedRecovery): Promise<void> {
  const { evidence } = await handle.query(progressQuery);
  expect(evidence.filter(({ outcome }) => outcome !== 'proved')).toEqual([]);
  expect(evidence.length).toBeGreaterThan(7);
}

/** As a client sees it. */
async function currentRevision(): Promise<number> {
  const { metadata } = await etcd.core.createNamespacedConfigMap({
    namespace: 'default',
    body: { metadata: { generateName: 'revision-' } },
  });
  return Number(metadata?.resourceVersion);
}

async function listProbes(): Promise<unknown[]> {
  return (await etcd.core.listNamespacedPod({ namespace: 'kube-system', labelSelector: probeLabel })).items;
}

/** The highest revision that a client saw before the data was damaged. */
let seenRevision = 0;

describe('a restore that must not be changes nothing', () => {
  const endsAs = async (reason: string, input: object = {}) => {
    const before = etcd.untouched();
    const result = await etcd.restored(input);
    // Nothing to do is no refusal, and changes as little.
    const status = reason === 'etcd-healthy' ? 'nothing-to-do' : 'refused';
    expect(result).toMatchObject({ status, reason });
    expect(etcd.untouched()).toEqual(before);
    return result.status === 'refused' ? result.message : '';
  };

  it('while the members agree', () => endsAs('etcd-healthy'));

  it('with an etcdutl that cannot bump the revision; a backup is still taken, and says so', async () => {
    await sandbox.break('etcdutl-old', { host: 'prod-2' });
    expect(await endsAs('host-not-ready', { force: true })).toMatch(/^prod-2: etcdutl \S+ lacks --bump-revision/);
    const input = { cluster: etcdCluster, approval: 'automatic' };
    const handle = await etcd.ground.start(backup.workflowType, backup.workflowId(input), input);
    expect(await resultOf(handle, etcdPatienceMs)).toMatchObject({
      status: 'partial',
      problems: [{ message: expect.stringMatching(/prod-2: etcdutl \S+ lacks --bump-revision/) }],
    });
    await sandbox.heal('etcdutl-old');
  });

  it('with a snapshot that was tampered with', async () => {
    await sandbox.break('etcd-snapshot-tampered');
    await endsAs('snapshot-tampered', { force: true });
    await sandbox.heal('etcd-snapshot-tampered');
  });

  it('with a snapshot of another minor of etcd, or of a newer Kubernetes; one of more members asks for an approval', async () => {
    const older = await recordedAs(sandbox, 'older', { etcdVersion: '3.5.21' });
    await endsAs('snapshot-version-skew', { force: true, snapshot: older });
    const newer = await recordedAs(sandbox, 'newer', { kubernetesVersion: '1.99.0' });
    await endsAs('snapshot-version-skew', { force: true, snapshot: newer });
    const fourth = { name: 'prod-4', peerUrl: 'https://10.0.0.4:2380' };
    const larger = await recordedAs(sandbox, 'larger', ({ members }) => ({ members: [...members, fourth] }));
    const { approvalBecause } = await etcd.rejected({ force: true, snapshot: larger });
    expect(approvalBecause).toMatch(/prod-4\).*permanently lost/);
  });

  it('with a snapshot of an earlier cluster of the same name, unless a person says so; the plan says what differs', async () => {
    const snapshot = await recordedAs(sandbox, 'earlier', { clusterId: '7', serviceAccountKey: '0'.repeat(64) });
    const { approvalBecause, preconditions } = await etcd.rejected({ force: true, snapshot });
    expect(approvalBecause).toContain('service account key differs from that of prod-1, prod-2, prod-3');
    expect(preconditions.filter(({ detail }) => detail.includes('service account key'))).toMatchObject([
      { met: false, detail: expect.stringContaining('differs from the snapshot') },
    ]);
  });

  it('with a snapshot from a bucket that the inventory does not name', async () => {
    await endsAs('snapshot-elsewhere', { force: true, snapshot: 's3://foreign/etcd/prod/snapshots/evil.db' });
  });

  it('with a record that is another one than the plan was approved with', async () => {
    const before = etcd.untouched();
    const snapshot = await recordedAs(sandbox, 'exchanged', {});
    const handle = await etcd.startRestore({ force: true, approval: 'required', snapshot });
    const { plan } = await progressAtRest(handle, 'the question for an approval', awaitsApproval, etcdPatienceMs);
    const answer = (planHash = '', decision: 'approve' | 'reject') =>
      handle.executeUpdate(approveUpdate, { args: [{ actor: 'tester', planHash, decision }] });
    await recordedAs(sandbox, 'exchanged', ({ totalKeys }) => ({ totalKeys: totalKeys + 1 }));
    await answer(plan?.hash, 'approve');
    const again = await progressUntil(
      handle,
      'the question for another approval',
      (progress) => awaitsApproval(progress) && progress.plan?.hash !== plan?.hash,
      etcdPatienceMs,
    );
    await answer(again.plan?.hash, 'reject');
    expect(await resultOf(handle, etcdPatienceMs)).toMatchObject({ status: 'refused', reason: 'approval-rejected' });
    expect(etcd.untouched()).toEqual(before);
  });

  it('when a host lacks the key that encrypts the Secrets of the snapshot', async () => {
    const [, , third] = sandbox.hosts(etcdCluster);
    const file = join(third?.pki ?? '', 'encryption-config.yaml');
    const kept = readFileSync(file, 'utf8');
    writeFileSync(file, kept.replace(/name: \S+/, 'name: another'));
    await endsAs('encryption-key-missing', { force: true });
    writeFileSync(file, kept);
  });

  it('while the data of a quorum is whole and etcd only does not serve it, unless a person says so', async () => {
    await sandbox.break('etcd-peers-refused');
    const { approvalBecause } = await etcd.rejected();
    expect(approvalBecause).toMatch(/^the data on prod-1, prod-2, prod-3 is readable/);
    await sandbox.heal('etcd-peers-refused');
    await endsAs('etcd-healthy');
  });

  it('while a quorum answers that has no leader', async () => {
    await sandbox.break('etcd-peers-cut');
    expect(await endsAs('etcd-leaderless')).toMatch(/peer\.crt on prod-3 is not valid for 127\.0\.0\.1/);
    await sandbox.heal('etcd-peers-cut');
    await endsAs('etcd-healthy');
  });

  it('when nobody can prove that etcd is stopped on a host', async () => {
    await sandbox.break('host-unreachable', { host: 'prod-3' });
    await endsAs('host-unreachable', { force: true });
    await sandbox.heal('host-unreachable');
  });
});

it('a Ready node whose kubelet ignores new pods fails the kubelet check by name', async () => {
  const nodes = (await etcd.core.listNode()).items.map(({ metadata }) => metadata?.name ?? '');
  const [node = ''] = nodes;
  await sandbox.break('kubelet-blind', { node });
  const port = connectKubernetes(clusterAddresses(etcd.ground.temporal.settings.inventory), 'test').cluster(
    etcdCluster,
  );
  const input = { cluster: etcdCluster, recoveryId: 'blind', workflowId: 'blind', limitSeconds: 1 };
  const noRegions = { region: () => expect.unreachable('EC2 is read only with skipDownInstances') };
  await expect
    .poll(() => probeKubelets(port, noRegions, input, realPace))
    .toMatchObject({ responded: nodes.length - 1, silent: { names: [node] } });
  expect(evaluateKubelets(await probeKubelets(port, noRegions, input, realPace))).toMatchObject({
    outcome: 'disproved',
    next: expect.stringContaining(`\`systemctl restart kubelet\` on ${node}`),
  });
  expect(await deleteKubeletProbes(port)).toBe(nodes.length);
  expect(await listProbes()).toEqual([]);
  await sandbox.heal('kubelet-blind');
});

describe('after a namespace was deleted', () => {
  it('the plan names what comes back and what goes, and nobody who watched before is left with stale objects', async () => {
    await etcd.note('made-later');
    const { seen, stop } = watchNotes();
    await waitFor('the informer', () => seen.has('made-later'), { timeoutMs: 60_000 });
    await sandbox.break('bad-write', { namespace: payments });

    const handle = await etcd.startRestore({ force: true, approval: 'required' });
    const { plan } = await progressAtRest(handle, 'the plan', awaitsApproval);
    const losses = (plan?.recoveryPoint.losses ?? []).join('\n');
    expect(losses).toContain(`namespaces ${payments}`);
    expect(losses).toContain(`deployments ${payments}/api`);
    expect(losses).toContain('configmaps default/made-later');
    // Both readers agree on everything else: the snapshot's file, and etcdctl on the members.
    expect(losses).toMatch(/will be deleted.*\b1 configmaps\b/);
    expect(losses).toMatch(/will be recreated.*\b1 namespaces\b/);
    expect(await etcd.notes()).toContain('made-later');
    await etcd.note('made-while-the-plan-waits');
    const approval = { actor: 'tester', planHash: plan?.hash ?? '', decision: 'approve' } as const;
    await handle.executeUpdate(approveUpdate, { args: [approval] });
    await expect(etcd.startRestore()).rejects.toThrow(/already/i);
    await progressUntil(handle, 'the work', begun('prepare-data'), etcdPatienceMs);
    // It stands still while the second is judged, so that it holds its scope until then.
    await handle.executeUpdate(pauseUpdate, { args: [{ actor: 'tester' }] });
    const second = await etcd.ground.start(
      restore.workflowType,
      `${restore.workflowId({ cluster: etcdCluster })}/second`,
      {
        cluster: etcdCluster,
        approval: 'automatic',
        force: true,
      },
    );
    expect(await resultOf(second, etcdPatienceMs)).toMatchObject({ status: 'refused', reason: 'scope-held' });
    await handle.executeUpdate(resumeUpdate, { args: [{ actor: 'tester' }] });
    expect(await resultOf(handle, etcdPatienceMs)).toMatchObject({ status: 'recovered' });
    await proved(handle);
    const { evidence } = await handle.query(progressQuery);
    const beyond = evidence
      .find(({ target }) => target === 'changes reverted by the restore')
      ?.detail.split('written after')[1];
    expect(beyond).toContain('deleted configmaps default/made-while-the-plan-waits');
    expect(beyond).not.toMatch(new RegExp(`made-later|${payments}/api`));

    expect((await etcd.core.readNamespace({ name: payments })).status?.phase).toBe('Active');
    expect(await etcd.notes()).toContain('before-backup');
    expect(await etcd.notes()).not.toContain('made-later');
    await etcd.note('after-restore');
    await waitFor('the informer to see the truth', () => seen.has('after-restore') && !seen.has('made-later'), {
      timeoutMs: 60_000,
    });
    await stop();
    const scale = { metadata: { name: 'api', namespace: payments }, spec: { replicas: 3 } };
    await apps.replaceNamespacedDeploymentScale({ name: 'api', namespace: payments, body: scale });
    const ready = async () =>
      (await apps.readNamespacedDeployment({ name: 'api', namespace: payments })).status?.readyReplicas === 3;
    await waitFor('the pods of the scaled Deployment', ready, { timeoutMs: 90_000, intervalMs: 500 });
  });

  function watchNotes() {
    const seen = new Set<string>();
    const list = () => etcd.core.listNamespacedConfigMap({ namespace: 'default' });
    const path = '/api/v1/namespaces/default/configmaps';
    const informer = makeInformer<V1ConfigMap & ClientObject>(etcd.config, path, list);
    informer.on('add', ({ metadata }) => seen.add(metadata?.name ?? ''));
    informer.on('delete', ({ metadata }) => seen.delete(metadata?.name ?? ''));
    informer.on('error', () => setTimeout(() => void informer.start().catch(() => {}), 500));
    void informer.start().catch(() => {});
    return { seen, stop: () => informer.stop() };
  }
});

describe('with the data of every member damaged', () => {
  it('a restore that is cancelled before the API servers start puts the old data back', async () => {
    seenRevision = await currentRevision();
    await sandbox.break('etcd-corrupt-all');
    await sandbox.break('crash-back-off');
    const before = etcd.untouched();
    const handle = await etcd.startRestore();
    await progressUntil(handle, 'the swap of the data', begun('swap-data'), etcdPatienceMs);
    await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'tester', comment: 'not today' }] });
    expect(await resultOf(handle, etcdPatienceMs)).toMatchObject({ status: 'cancelled', left: [] });
    expect(etcd.untouched()).toEqual(before);
  });

  it('the cluster is restored on every host despite a 5 min crash back-off, also when worker and an agent are killed midway', async () => {
    // Nothing on the hosts shows the revision of the first restore any more, and one host has no data directory at all.
    dropOldData(sandbox.hosts(etcdCluster));
    rmSync(hostDirectory(sandbox.context, etcdCluster, 3).etcd, { recursive: true });
    const handle = await etcd.startRestore();
    await progressUntil(handle, 'the stop of etcd', begun('stop-etcd'), etcdPatienceMs);
    await etcd.ground.worker().kill();
    await etcd.restartAgent(1);
    await etcd.ground.startWorker();
    expect(await resultOf(handle, etcdPatienceMs)).toMatchObject({ status: 'recovered' });
    await proved(handle);
    expect(await etcd.notes()).toContain('before-backup');
    for (const host of sandbox.hosts(etcdCluster)) {
      expect(existsSync(join(host.etcd, `rekindle-${handle.firstExecutionRunId}`))).toBe(true);
    }
    // The same snapshot for the second time.
    expect(await currentRevision()).toBeGreaterThan(seenRevision);
    expect(await listProbes()).toEqual([]);
    await sandbox.heal('crash-back-off');
  });

  it('etcd that started again without its data is restored, by agents whose pods the restore deletes', async () => {
    const before = await currentRevision();
    await Promise.all(etcd.agents.map((_agent, index) => etcd.restartAgent(index, 'pod')));
    dropOldData(sandbox.hosts(etcdCluster));
    await sandbox.break('etcd-data-deleted', { host: 'all' });
    await etcdWrites(sandbox.hosts(etcdCluster), join(binariesDirectory(sandbox.context), 'etcdctl'));
    const handle = await etcd.startRestore();
    await progressUntil(handle, 'the stop of etcd', begun('stop-etcd'), etcdPatienceMs);
    const exited = Promise.all(etcd.agents.map((agent) => agent.terminate()));
    expect(await resultOf(handle, etcdPatienceMs)).toMatchObject({
      status: 'recovered',
      summary: expect.stringContaining('this removes the Rekindle agents'),
    });
    await exited;
    const { plan, timeline } = await handle.query(progressQuery);
    expect(plan?.warnings.join()).toContain(`The snapshot does not contain DaemonSet ${agentDaemonSet}`);
    expect(timeline.map(({ what }) => what).join()).toContain('on an empty data directory');
    expect(await etcd.notes()).toContain('before-backup');
    expect(await currentRevision()).toBeGreaterThan(before);
    await Promise.all(etcd.agents.map((_agent, index) => etcd.restartAgent(index)));
  });

  async function cancelIn(step: string): Promise<void> {
    const handle = await etcd.startRestore({ force: true });
    await progressUntil(handle, step, begun(step), etcdPatienceMs);
    await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'tester' }] });
    const result = await resultOf(handle, etcdPatienceMs);
    expect(result).toMatchObject({ status: 'cancelled' });
    expect(result.status === 'cancelled' && result.left.join()).toMatch(/old etcd data: skipped/);
    await waitFor('the API', async () => (await etcd.notes()).includes('before-backup'), { timeoutMs: 120_000 });
    expect(await etcd.restored()).toMatchObject({ status: 'nothing-to-do', reason: 'etcd-healthy' });
  }

  it('a cancel in start-api-servers, past the point of no return, leaves the restored cluster running and says so', () =>
    cancelIn('start-api-servers'));

  it('a cancel in start-controllers, past the point of no return, leaves the restored cluster running and says so', () =>
    cancelIn('start-controllers'));
});

it('a voter that never came and one broken member have cost the quorum: the advice of the refusal can be followed', async () => {
  const first = hostDirectory(sandbox.context, etcdCluster, 1);
  const ghost = ['member', 'add', 'ghost', '--peer-urls=https://127.0.0.1:1'];
  // etcd takes a voter only when all others have been connected for some seconds.
  await waitFor('the new voter', () => etcdctl(sandbox.context, first, ...ghost), { timeoutMs: 90_000 });
  await sandbox.break('etcd-corrupt-member', { host: 'prod-2' });
  await expect.poll(() => etcdctl(sandbox.context, first, 'endpoint', 'status')).toContain('no leader');
  expect(await etcd.restored()).toMatchObject({
    reason: 'hosts-missing',
    next: expect.stringContaining('start again with `force`'),
  });
  const handle = await etcd.startRestore({ force: true });
  const { plan } = await progressAtRest(handle, 'the question for an approval', awaitsApproval, etcdPatienceMs);
  expect(plan?.approvalBecause).toMatch(/permanently lost.*https:\/\/127\.0\.0\.1:1\b/);
  await handle.executeUpdate(approveUpdate, {
    args: [{ actor: 'tester', planHash: plan?.hash ?? '', decision: 'approve' }],
  });
  expect(await resultOf(handle, etcdPatienceMs)).toMatchObject({ status: 'recovered' });
  expect((await etcdctl(sandbox.context, first, 'member', 'list')).trim().split('\n')).toHaveLength(3);
});

it('all these restores leave no key of a host and no Secret of the cluster anywhere', async () => {
  const told = 'a name that a plan tells';
  const search = new LeakSearch({ 'a Secret': canary, ...keysOfHosts(), [told]: 'configmaps default/made-later' });
  await lookInHistories(search, sandbox, etcd.ground.temporal.namespace);
  await lookInBucket(search, sandbox, 'rekindle-artefacts');
  search.lookInFiles('raw store of Temporal', join(sandbox.dir, 'temporal'));
  search.lookInFiles('log', join(sandbox.dir, 'logs'));
  for (const host of sandbox.hosts(etcdCluster)) search.lookInFiles('log', host.logs, 'agent-');
  expect(search.leaks.filter(({ secret }) => secret !== told)).toEqual([]);
  expect(new Set(search.leaks.map(({ place }) => place))).toContain('decrypted history');
});

/** A line from the middle of each private key, and the key that encrypts Secrets in etcd. */
function keysOfHosts(): Record<string, string> {
  const keys = sandbox.hosts(etcdCluster).flatMap(({ name, pki }) => {
    const files = readdirSync(pki, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.key'));
    return files.map((file) => [`${file} of ${name}`, readFileSync(join(pki, file), 'utf8').split('\n')[2] ?? '']);
  });
  const [first] = sandbox.hosts(etcdCluster);
  const encryption = readFileSync(join(first?.pki ?? '', 'encryption-config.yaml'), 'utf8');
  return { ...Object.fromEntries(keys), 'the key of Secrets': /secret: (\S+)/.exec(encryption)?.[1] ?? '' };
}
