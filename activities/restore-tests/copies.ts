/** Creates and deletes the copies of a test. */

import { marks } from '../../contracts/marks.ts';
import {
  expiresAtAnnotation,
  getCopyPod,
  getScratchNamespace,
  restoreTestLabel,
  testLimits,
} from '../../contracts/restore-test.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { createVolumeFromSnapshot, waitVolumeAvailable } from '../aws/ec2/creation.ts';
import { deleteRecoveryVolume } from '../aws/ec2/deletion.ts';
import type { Ec2Region } from '../aws/ec2/port.ts';
import { getRecoveryId } from '../kubernetes/api/annotations.ts';
import { findObject } from '../kubernetes/api/find-object.ts';
import { kind, kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { waitForPvController } from '../kubernetes/volumes/swap-volume.ts';
import { poll } from '../runtime/polling.ts';
import type { StagingContext } from '../volume-staging/context.ts';
import { removeStaging } from '../volume-staging/finish.ts';
import { ensure, ensureScratchNamespace, type ScratchWriter } from '../volume-staging/scratch.ts';
import type { CreateCopiesInput, ScratchPlace, TestedVolume } from './contract.ts';
import { buildNetworkPolicy, buildPod, buildPv, buildPvc, buildQuota, isNonRoot, testPriority } from './objects.ts';

export interface TestContext extends StagingContext {
  readonly ec2: Ec2Region;
}

export const testKinds = {
  quota: kind('v1', 'ResourceQuota', 'resourcequotas'),
  networkPolicy: kind('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'),
  priorityClass: kind('scheduling.k8s.io/v1', 'PriorityClass', 'priorityclasses', 'cluster'),
} as const;

type Copy = CreateCopiesInput['copies'][number];

export async function createCopies(context: TestContext, input: CreateCopiesInput): Promise<void> {
  const { lifetimeSeconds, copies } = input;
  const writer = { ...context, input };
  await deleteExpiredNamespaces(context);
  const namespace = await createNamespace(writer, input);
  const created = await Promise.allSettled(
    copies.map(async ({ subject, requests }, index) => {
      await Promise.all(subject.volumes.map((volume, at) => createVolume(context, input, volume, requests[at])));
      for (const name of subject.database?.pullSecrets ?? []) await copyPullSecret(writer, input.namespace, name);
      const settings = { namespace, name: getCopyPod(index), defaultImage: context.image, lifetimeSeconds };
      await ensure(writer, kinds.pod, buildPod(subject, settings));
    }),
  );
  for (const one of created) if (one.status === 'rejected') throw one.reason;
}

/** Left by a test that was terminated, or that ran without a Temporal service. The CSI driver deletes their volumes. */
async function deleteExpiredNamespaces({ port, pace }: TestContext): Promise<void> {
  for (const found of await port.list(kinds.namespace, { labelSelector: restoreTestLabel }, pace.signal())) {
    const { name, uid = '', annotations = {}, deletionTimestamp } = found.metadata;
    const isScratch = name === getScratchNamespace(getRecoveryId(found) ?? '');
    if (isScratch && !deletionTimestamp && Date.parse(annotations[expiresAtAnnotation] ?? '') < pace.now())
      await port.remove(kinds.namespace, { name }, { uid });
  }
}

async function createNamespace(writer: ScratchWriter, { copies, lifetimeSeconds }: CreateCopiesInput): Promise<string> {
  const { port, pace } = writer;
  const subjects = copies.map(({ subject }) => subject);
  const metadata = {
    labels: {
      [restoreTestLabel]: 'true',
      'pod-security.kubernetes.io/enforce': subjects.every(isNonRoot) ? 'restricted' : 'baseline',
    },
    annotations: {
      [expiresAtAnnotation]: new Date(pace.now() + lifetimeSeconds * 1000).toISOString(),
      [marks.backup]: 'not-needed',
      [marks.outcomeCheck]: 'ignore',
    },
  };
  return poll(pace, testLimits.volumes, 'test-copy', async () => {
    const owner = await catchFailure(ensureScratchNamespace(writer, metadata));
    if (owner instanceof RekindleError) {
      if (owner.code !== 'not-yet') throw owner;
      return { missing: owner.message, hasChanged: true };
    }
    const { name } = owner;
    const quota = buildQuota(name, subjects);
    const priority = { metadata: { name, ownerReferences: [owner] }, value: testPriority, preemptionPolicy: 'Never' };
    await Promise.all([
      ensure(writer, testKinds.quota, quota),
      ensure(writer, testKinds.networkPolicy, buildNetworkPolicy(name)),
      ensure(writer, testKinds.priorityClass, priority),
    ]);
    // The API server rejects pods and PVCs until the quota has a status.
    const { used } = fieldsOf((await port.read(testKinds.quota, quota.metadata, pace.signal()))?.status);
    return used === undefined ? { missing: `the ResourceQuota in ${name} has no status yet` } : { done: name };
  });
}

async function createVolume(
  context: TestContext,
  { recoveryId, workflowId, region }: ScratchPlace,
  volume: TestedVolume,
  request: Copy['requests'][number] | undefined,
): Promise<void> {
  if (request === undefined) throw new RekindleError('invalid-input', `requests: PVC ${volume.pvc} has none`);
  const { ec2, pace } = context;
  const identity = { recoveryId, workflowId };
  const { volumeId } = await createVolumeFromSnapshot(ec2, { ...request, ...identity, region, attempt: 1 }, pace);
  const settled = await waitVolumeAvailable(ec2, { volumeId, limitSeconds: testLimits.volumes }, pace);
  if (settled.outcome !== 'available') {
    const message = `${volumeId} from ${request.snapshotId} is ${settled.state}. Check the snapshot's KMS key`;
    throw new RekindleError('volume-creation-failed', message);
  }
  const restored = { volume, volumeId, pvName: request.pvName, sizeGiB: request.sizeGiB };
  const [writer, namespace] = [{ ...context, input: identity }, getScratchNamespace(recoveryId)];
  const pv = buildPv(namespace, restored) as PersistentVolume;
  await ensure(writer, kinds.volume, pv);
  await waitForPvController(context.port, { ...pv, status: { phase: 'Pending' } }, pace);
  await ensure(writer, kinds.claim, buildPvc(namespace, restored));
}

/** Only the kubelet reads it. As in production, a missing one matters only if the pull fails. */
async function copyPullSecret(writer: ScratchWriter, from: string, name: string): Promise<void> {
  const { port, pace, input } = writer;
  const { type, data } = fieldsOf(await findObject(port, kinds.secret, { namespace: from, name }, pace.signal()));
  if (!String(type).startsWith('kubernetes.io/docker')) return;
  const metadata = { namespace: getScratchNamespace(input.recoveryId), name };
  const created = await catchFailure(port.create(kinds.secret, { metadata, type, data }));
  if (created instanceof RekindleError && created.code !== 'already-exists') throw created;
}

export async function deleteCopies(context: TestContext, place: ScratchPlace): Promise<void> {
  const { port, pace, ec2 } = context;
  const { recoveryId } = place;
  const namespace = getScratchNamespace(recoveryId);
  await removeStaging(context, place);
  await poll(pace, testLimits.volumes, 'deletion', async () => {
    const all = await port.list<PersistentVolume>(kinds.volume, {}, pace.signal());
    const pvs = all.filter((pv) => pv.spec.claimRef?.namespace === namespace && getRecoveryId(pv) === recoveryId);
    const tagged = await ec2.volumesTagged({ [marks.recovery]: recoveryId }, pace.signal());
    const volumes = tagged.filter(({ state }) => state !== 'deleting' && state !== 'deleted');
    const attached = volumes.find(({ attachments }) => attachments.some(({ state }) => state !== 'detached'));
    if (attached !== undefined) return { missing: `${attached.volumeId} is still attached` };
    for (const { volumeId } of volumes) await deleteRecoveryVolume(ec2, { recoveryId, pvName: '', volumeId }, pace);
    for (const { metadata } of pvs) await port.remove(kinds.volume, metadata, { uid: metadata.uid ?? '' });
    const [pv] = pvs;
    return pv === undefined ? { done: true } : { missing: `PV ${pv.metadata.name} is being deleted` };
  });
}
