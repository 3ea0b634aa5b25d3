import type { V1PersistentVolume, V1Pod, V1ResourceQuota } from '@kubernetes/client-node';
import { describe, expect, it } from 'vitest';
import { clustersOf } from '../../../contracts/cluster-tags.ts';
import { approveUpdate } from '../../../contracts/recovery/messages.ts';
import { tagList } from '../../../sandbox/controllers/cloud.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { deployLightWorkloads, type LightWorkload } from '../../../sandbox/seed/light-workloads.ts';
import type { VolumeRebindInput } from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { awaitsApproval, progressAtRest, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { rebindGround } from './rebind-ground.ts';
import { fingerprint } from './unchanged.ts';

const ground = rebindGround('rebind-refused');

const quotas = { apiVersion: 'v1', kind: 'ResourceQuota', plural: 'resourcequotas', namespaced: true };
const admission = { apiVersion: 'admissionregistration.k8s.io/v1', namespaced: false };
const admissionPolicies = {
  ...admission,
  kind: 'ValidatingAdmissionPolicy',
  plural: 'validatingadmissionpolicies',
};
const admissionPolicyBindings = {
  ...admission,
  kind: 'ValidatingAdmissionPolicyBinding',
  plural: 'validatingadmissionpolicybindings',
};

async function liveApp(word: string): Promise<LightWorkload> {
  const [app] = await deployLightWorkloads(ground.access, ground.namespace(word), 1);
  if (app === undefined) throw new Error('no workload was made');
  return app;
}

/** A small workload whose volume is lost; without its snapshot where that is asked for. */
async function lostApp(word: string, { snapshot = true } = {}): Promise<LightWorkload> {
  const app = await liveApp(word);
  await ground.loseVolume(app.namespace, app.name);
  if (!snapshot) await ground.access.cloud.deleteSnapshot(app.snapshotId);
  return app;
}

/** A completed snapshot that carries the claim's tags and those given, but was taken of some other volume. */
async function tagOnlySnapshot(app: LightWorkload, tags: Record<string, string>): Promise<string> {
  const { cloud } = ground.access;
  const request = { AvailabilityZone: 'us-east-1a', Size: 1, VolumeType: 'gp3' } as const;
  const marks = { 'kubernetes.io/created-for/pvc/namespace': app.namespace };
  const made = await cloud.createVolume({
    ...request,
    TagSpecifications: [{ ResourceType: 'volume', Tags: tagList(marks) }],
  });
  const id = made.VolumeId ?? '';
  const patience = { timeoutMs: 90_000, intervalMs: 200 };
  await waitFor(`volume ${id}`, async () => (await cloud.volume(id))?.State === 'available', patience);
  const all = { ...marks, 'kubernetes.io/created-for/pvc/name': app.name, ...tags };
  const snapshot = (await cloud.createSnapshot(id, 'a copy', all)).SnapshotId ?? '';
  const completed = async () => (await cloud.snapshots({ 'snapshot-id': snapshot }))[0]?.State === 'completed';
  await waitFor(`snapshot ${snapshot}`, completed, patience);
  return snapshot;
}

/** Runs to a refusal, and proves that nothing around the namespace was touched. */
async function refusal(app: LightWorkload, input: Partial<VolumeRebindInput> = {}) {
  const before = await fingerprint(ground.access, app.namespace);
  const { result, report } = await ground.recover({ namespace: app.namespace, pvc: app.name, ...input });
  expect(await fingerprint(ground.access, app.namespace)).toEqual(before);
  expect(report.steps.every(({ state }) => state === 'pending')).toBe(true);
  return result;
}

describe('volume-rebind refuses, with its reason and nothing changed,', () => {
  it('a volume that is not lost, an unknown PVC and an unknown namespace', async () => {
    const app = await liveApp('alive');
    expect(await refusal(app)).toMatchObject({ status: 'nothing-to-do', reason: 'volume-not-lost' });
    expect(await refusal(app, { pvc: 'no-such-claim' })).toMatchObject({ status: 'refused', reason: 'claim-unknown' });
    expect(await refusal(app, { namespace: 'no-such-namespace' })).toMatchObject({
      status: 'refused',
      reason: 'namespace-unknown',
    });
  });

  it('to choose between two equally good snapshots of different clusters; the one that is named becomes a volume of our cluster', async () => {
    const app = await lostApp('ambiguous', { snapshot: false });
    const north = await tagOnlySnapshot(app, { KubernetesCluster: 'north' });
    const south = await tagOnlySnapshot(app, { KubernetesCluster: 'south' });

    const result = await refusal(app);

    expect(result).toMatchObject({ status: 'refused', reason: 'snapshot-ambiguous' });
    for (const id of [north, south]) expect(JSON.stringify(result)).toContain(id);
    expect(await refusal(app, { snapshotId: north, dryRun: true })).toMatchObject({
      status: 'planned',
      summary: expect.stringContaining(north),
    });

    // That it carries another cluster's name is a person's to judge, although this ground approves by itself.
    const handle = await ground.start({ namespace: app.namespace, pvc: app.name, snapshotId: north });
    const { plan } = await progressAtRest(handle, 'the question for an approval', awaitsApproval);
    expect(plan?.approvalBecause).toContain('north');
    const approval = { actor: 'jo', planHash: plan?.hash ?? '', decision: 'approve' } as const;
    await handle.executeUpdate(approveUpdate, { args: [approval] });
    expect((await resultOf(handle)).status).toBe('recovered');
    const recoveryId = handle.firstExecutionRunId;
    const made = await ground.access.cloud.volumes({ 'tag:rekindle.io/recovery': recoveryId });
    expect(
      made.map(({ Tags = [] }) => clustersOf(Object.fromEntries(Tags.map(({ Key = '', Value = '' }) => [Key, Value])))),
    ).toEqual([['prod']]);
  });

  it('a snapshot of another account, and one that does not exist', async () => {
    const app = await lostApp('foreign');
    const { snapshotId } = await ground.access.front.addForeignSnapshot({
      ownerId: '999988887777',
      volumeSize: 1,
      visibility: 'shared',
    });
    expect(await refusal(app, { snapshotId })).toMatchObject({
      status: 'refused',
      reason: 'snapshot-foreign-account',
      message: expect.stringContaining('999988887777'),
    });
    expect(await refusal(app, { snapshotId: 'snap-0ffffffffffffffff' })).toMatchObject({
      status: 'refused',
      reason: 'snapshot-unknown',
    });
  });

  it('a volume that serves another claim by now, and restores a snapshot beside it by force', async () => {
    const app = await liveApp('shared');
    const rescued = `rescued-${app.namespace}`;
    await ground.access.api.create<V1PersistentVolume>(resources.volumes, {
      metadata: { name: rescued },
      spec: {
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        persistentVolumeReclaimPolicy: 'Retain',
        claimRef: { namespace: app.namespace, name: 'rescued' },
        csi: { driver: 'ebs.csi.aws.com', volumeHandle: app.volumeId },
      },
    });
    await ground.deleteClaimObjects(app.namespace, app.name, app.volumeName);
    expect(await refusal(app)).toMatchObject({
      status: 'refused',
      reason: 'volume-shared',
      message: expect.stringContaining(rescued),
    });
    const planned = await refusal(app, { force: true, dryRun: true });
    expect(planned).toMatchObject({ status: 'planned', summary: expect.stringContaining(app.snapshotId) });
    await ground.deleteVolumeObject(rescued);
  });

  it('a claim that a bare pod uses, because nothing would bring the pod back', async () => {
    const app = await liveApp('bare-pod');
    await ground.access.api.create<V1Pod>(resources.pods, {
      metadata: { name: 'lonely', namespace: app.namespace },
      spec: {
        containers: [{ name: 'lonely', image: 'docker.io/library/busybox:1' }],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: app.name } }],
      },
    });
    await ground.loseVolume(app.namespace, app.name);
    expect(await refusal(app)).toMatchObject({
      status: 'refused',
      reason: 'workload-not-quiescable',
      message: expect.stringContaining(`Pod ${app.namespace}/lonely`),
    });
  });

  it('a PersistentVolume that a policy of the cluster does not let anybody create, the old one included', async () => {
    const app = await lostApp('policy');
    const policy = { metadata: { name: app.namespace } };
    await ground.access.api.create(admissionPolicies, {
      ...policy,
      spec: {
        failurePolicy: 'Fail',
        matchConstraints: {
          resourceRules: [
            { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['persistentvolumes'] },
          ],
        },
        // Other tests create volumes in this cluster as well.
        matchConditions: [
          { name: 'own', expression: `object.spec.?claimRef.?namespace.orValue('') == '${app.namespace}'` },
        ],
        validations: [{ expression: 'false', message: 'every volume needs the label owner' }],
      },
    });
    await ground.access.api.create(admissionPolicyBindings, {
      ...policy,
      spec: { policyName: app.namespace, validationActions: ['Deny'] },
    });
    try {
      const volume = await ground.volume(app.volumeName);
      const claimRef = { namespace: app.namespace, name: 'probe' };
      const probe = {
        metadata: { name: `${app.namespace}-probe` },
        spec: { ...volume?.spec, claimRef, persistentVolumeReclaimPolicy: 'Retain' },
      };
      const isInForce = async () => {
        try {
          await ground.access.api.create<V1PersistentVolume>(resources.volumes, probe);
          await ground.access.api.delete(resources.volumes, { name: probe.metadata.name });
          return false;
        } catch (error) {
          return String(error).includes('every volume needs the label owner');
        }
      };
      await expect.poll(isInForce, { timeout: 60_000, interval: 500 }).toBe(true);
      const result = await refusal(app);
      expect(result).toMatchObject({ status: 'refused', reason: 'precondition-unmet' });
      const { message } = result as { message: string };
      const created = `create PersistentVolume ${app.volumeName}`;
      expect(message).toContain(`${created}; ${created} (for the rollback): 422: `);
      expect(message).toContain('every volume needs the label owner');
    } finally {
      await ground.access.api.delete(admissionPolicyBindings, { name: app.namespace });
      await ground.access.api.delete(admissionPolicies, { name: app.namespace });
    }
  });

  it('a claim that is gone and has no room in its quota, before the workload is stopped', async () => {
    const app = await liveApp('quota');
    await ground.loseClaim(app.namespace, app.name);
    const quota = { namespace: app.namespace, name: 'storage' };
    const hard = { persistentvolumeclaims: '0' };
    await ground.access.api.create(quotas, { metadata: quota, spec: { hard } });
    const counted = async () => (await ground.access.api.get<V1ResourceQuota>(quotas, quota)).status?.hard;
    await expect.poll(counted, { timeout: 60_000, interval: 300 }).toEqual(hard);
    expect(await refusal(app)).toMatchObject({
      status: 'refused',
      reason: 'precondition-unmet',
      message: expect.stringMatching(/exceeded quota: storage.*Raise the quota/),
    });
  });

  it('a claim that cannot go because a snapshot of it was never finished', async () => {
    const app = await liveApp('guarded');
    const finalizer = 'snapshot.storage.kubernetes.io/pvc-as-source-protection';
    const name = { namespace: app.namespace, name: app.name };
    const claim = await ground.claim(app.namespace, app.name);
    if (claim === undefined) throw new Error('the claim is gone');
    await ground.access.api.addFinalizers(resources.claims, claim, finalizer);
    await ground.access.api.delete(resources.claims, name);
    await ground.loseVolume(app.namespace, app.name);
    try {
      expect(await refusal(app)).toMatchObject({
        status: 'refused',
        reason: 'precondition-unmet',
        message: expect.stringContaining(`the old PVC has finalizer ${finalizer} (a snapshot of the PVC is not ready`),
      });
    } finally {
      const left = await ground.claim(app.namespace, app.name);
      if (left !== undefined) await ground.access.api.removeFinalizers(resources.claims, left, finalizer);
    }
  });

  it('a place where the pods cannot run', async () => {
    const app = await lostApp('no-zone');
    const template = { spec: { nodeSelector: { 'topology.kubernetes.io/zone': 'us-east-1f' } } };
    const deployment = { namespace: app.namespace, name: app.name };
    await ground.access.api.patch(resources.deployments, deployment, { spec: { template } });
    await settled(app);
    expect(await refusal(app)).toMatchObject({
      status: 'refused',
      reason: 'no-schedulable-zone',
      message: expect.stringContaining('node selector topology.kubernetes.io/zone=us-east-1f'),
    });
    // Nodes may be on their way; the operator knows.
    const { result, report } = await ground.recover({
      namespace: app.namespace,
      pvc: app.name,
      zone: 'us-east-1a',
      dryRun: true,
    });
    expect(result.status).toBe('planned');
    expect(report.plan?.warnings.join()).toContain('no node in us-east-1a can run the pods now');
  });
});

describe('a dry run', () => {
  it('tells the whole plan and changes nothing', async () => {
    const app = await lostApp('dry-run');
    const before = await fingerprint(ground.access, app.namespace);
    const mark = await ground.access.front.journalMark();

    const { result, report, recoveryId } = await ground.recover({
      namespace: app.namespace,
      pvc: app.name,
      dryRun: true,
    });

    expect(result).toMatchObject({ status: 'planned', summary: expect.stringContaining(app.snapshotId) });
    expect(report.plan?.steps.map(({ id }) => id)).toEqual([
      'save-definitions',
      'create-volume',
      'hold-deployment-light-000',
      'swap-volume-object',
      'start-workload',
      'wait-ready',
    ]);
    expect(report.plan?.recoveryPoint.seconds).toBeGreaterThanOrEqual(0);
    expect(await fingerprint(ground.access, app.namespace)).toEqual(before);
    const calls = await ground.access.front.journal({ userAgent: 'rekindle', service: 'ec2', after: mark });
    // Other recoveries go on in the same account meanwhile.
    const ours = [recoveryId, app.namespace, app.volumeId, app.snapshotId];
    const changes = calls.filter(
      ({ action, error, parameters }) =>
        !/^(Describe|List)/.test(action) &&
        error !== 'DryRunOperation' &&
        ours.some((one) => JSON.stringify(parameters).includes(one)),
    );
    expect(changes).toEqual([]);
  });
});

/** The pod with the new template waits for a node, and the controllers are at rest. */
async function settled({ namespace, name }: LightWorkload): Promise<void> {
  await expect
    .poll(
      async () => {
        const { metadata, status } = await ground.deployment(namespace, name);
        const pods = await ground.access.api.list<V1Pod>(resources.pods, { namespace });
        const waiting = pods.items.every((pod) => pod.status?.phase === 'Pending') && pods.items.length === 1;
        // The revision is written by a call of its own, after the pod of the new template was made.
        const revision = metadata?.annotations?.['deployment.kubernetes.io/revision'];
        return status?.observedGeneration === metadata?.generation && revision === '2' && waiting;
      },
      { timeout: 60_000, interval: 300 },
    )
    .toBe(true);
}
