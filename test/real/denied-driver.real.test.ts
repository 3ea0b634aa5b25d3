/** EC2 denies the real EBS CSI driver every call on a deleted volume, as a policy that needs the volume's tags may. */
import type { V1ClusterRole, V1VolumeAttachment } from '@kubernetes/client-node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { frontAdmin } from '../../sandbox/aws/parts.ts';
import { Database } from './lab/database.ts';
import { kubectl } from './lab/kubernetes.ts';
import { lab } from './lab/layout.ts';
import { configureRekindle, describeInventory, recover, startWorker, stopWorker } from './lab/rekindle.ts';
import { expectRecovered } from './lab/reports.ts';
import { createSnapshot, deleteVolume } from './lab/volumes.ts';

const database = new Database('denied');
const role = 'clusterrole/rekindle-volume-rebind';

beforeAll(async () => {
  await stopWorker();
  await configureRekindle(describeInventory(), ['volume-rebind']);
  await Promise.all([startWorker(), database.create('ext4')]);
  // A late detach of the old attachment could hit the new volume only on the same node.
  const node = await database.get(`pod/${database.pod}`, '.spec.nodeName');
  await kubectl(['cordon', '--selector', `kubernetes.io/hostname!=${node}`]);
});

afterAll(async () => {
  await kubectl(['uncordon', '--selector', 'kubernetes.io/hostname']);
  await Promise.all([stopWorker(), database.delete(), kubectl(['delete', role])]);
  await configureRekindle();
});

async function listAttachments(): Promise<V1VolumeAttachment[]> {
  const pvName = await database.get(`pvc/${database.pvc}`, '.spec.volumeName');
  const all: V1VolumeAttachment[] = JSON.parse(await kubectl(['get', 'volumeattachments', '-o', 'json'])).items;
  return all.filter(({ spec }) => spec.source.persistentVolumeName === pvName);
}

/** Returns the details of the recovery's steps. */
async function loseAndRecover(): Promise<string> {
  const admin = frontAdmin(lab);
  const contents = await database.getContents();
  expect(contents).toMatch(/^5000\d\|/);
  const volumeId = await database.getVolumeId();
  await createSnapshot(volumeId);
  await admin.denyOnceDeleted(volumeId);
  await deleteVolume(volumeId);

  const report = await recover('volume-rebind', { namespace: database.namespace, pvc: database.pvc });

  expectRecovered(report);
  const detaches = await admin.journal({ action: 'DetachVolume', userAgent: 'aws-ebs-csi-driver' });
  const answers = detaches.filter(({ parameters }) => parameters.VolumeId === volumeId).map(({ error }) => error);
  expect(new Set(answers)).toEqual(new Set(['UnauthorizedOperation']));
  expect(await database.getContents()).toBe(contents);
  expect(await database.getVolumeId()).not.toBe(volumeId);
  expect(await listAttachments()).toMatchObject([{ status: { attached: true } }]);
  expect(await database.sql("insert into orders select max(id) + 1, 'new' from orders")).toBe('INSERT 0 1');
  return report.steps.map(({ detail }) => detail).join('\n');
}

test('every row comes back although the driver cannot detach the deleted volume', async () => {
  expect(await loseAndRecover()).toContain('removed the finalizer');
});

test('every row comes back again, with a role that may not patch VolumeAttachments', async () => {
  const { rules = [] }: V1ClusterRole = JSON.parse(await kubectl(['get', role, '-o', 'json']));
  const earlier = rules.filter(
    ({ resources, verbs }) => !(resources?.includes('volumeattachments') && verbs.includes('patch')),
  );
  await kubectl(['patch', role, '--type=merge', '--patch', JSON.stringify({ rules: earlier })]);

  expect(await loseAndRecover()).toContain('is left to the driver');
});
