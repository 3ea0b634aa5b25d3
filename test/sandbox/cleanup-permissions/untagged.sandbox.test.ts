/** The EBS CSI driver's Helm chart does not set the tag that `deploy/iam/cleanup.json` requires. */

import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listRbac } from '../../../config/rbac.ts';
import { getRequiredTags } from '../../../contracts/cluster-tags.ts';
import { attachClusterPolicy } from '../../../sandbox/aws/parts.ts';
import { applyObjects } from '../../../sandbox/cluster/apply-objects.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { deployLightWorkloads, readMark } from '../../../sandbox/seed/light-workloads.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { snapshotVolume } from '../../../sandbox/seed/workloads.ts';
import { type Ground, openGround } from '../../apps/ground.ts';
import { makeUnique } from '../../apps/installation.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = makeUnique('untagged');
const target = ['-n', namespace, '-c', 'prod'];
let ground: Ground;
beforeAll(async () => {
  ground = await openGround(sandbox);
  await applyObjects(sandbox.kubeconfigPath, 'prod', listRbac(['cleanup'], null));
  await attachClusterPolicy(sandbox.context, 'prod', 'cleanup');
});
afterAll(() => Promise.all([ground.close(), removeNamespace(ground.prod, namespace)]));

async function runAws(command: string): Promise<void> {
  const PATH = `${dirname((await ensurePart('aws')).path)}:${process.env.PATH}`;
  await promisify(execFile)('sh', ['-c', command], { env: { ...sandbox.env, PATH } });
}

it('keeps an untagged volume with its PV, and deletes both after the printed command', {
  timeout: 900_000,
}, async () => {
  const { api, cloud } = ground.prod;
  const [{ name, volumeId, mark }] = await deployLightWorkloads(ground.prod, namespace, 1);
  const { volume } = await whenBound(api, namespace, name);
  expect(await ground.recover('recover', 'pvc', name, ...target, '--force')).toMatchObject({ status: 'recovered' });
  await expect.poll(() => cloud.volume(volumeId)).toMatchObject({ State: 'available' });
  // A namespace restore leaves such a PV.
  const claimRef = { namespace, name, uid: 'deleted' };
  await api.create(resources.volumes, {
    metadata: { name: namespace },
    spec: { ...volume.spec, claimRef, persistentVolumeReclaimPolicy: 'Retain' },
  });
  const readPv = async () =>
    (await api.list(resources.volumes)).items.find(({ metadata }) => metadata.name === namespace);
  await expect.poll(readPv).toMatchObject({ status: { phase: 'Released' } });
  const tags = getRequiredTags(
    Object.fromEntries((await cloud.volume(volumeId)).Tags.map(({ Key, Value }) => [Key, Value])),
  );
  const keys = Object.keys(tags).map((key) => `Key=${key}`);
  await runAws(`aws ec2 delete-tags --resources ${volumeId} --tags ${keys.join(' ')}`);
  // EC2 reports whole seconds.
  await sleep(1000);
  const { handle } = await whenBound(api, namespace, name);
  await snapshotVolume(ground.prod, namespace, name, handle);

  const cleanUp = () => ground.recover('cleanup', ...target, '--older-than', '0s');
  const { status, result } = await cleanUp();
  expect([status, result.notes]).toEqual(['recovered', [expect.stringContaining('create-tags')]]);
  expect([await cloud.volume(volumeId), await readPv()]).toMatchObject([
    { State: 'available' },
    { status: { phase: 'Released' } },
  ]);

  await runAws(result.notes[0].split('`')[1]);
  expect(await cleanUp()).toMatchObject({ status: 'recovered' });
  await expect.poll(() => cloud.volume(volumeId)).toBeUndefined();
  await expect.poll(readPv).toBeUndefined();
  expect(readMark(sandbox.context, handle)).toBe(mark);
});
