/** A gp2 volume, restored into a cluster with another StorageClass. The sandbox cannot attach Auto Mode volumes, so no pod runs. */
import { CreateKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { zoneOfVolume } from '../../../activities/kubernetes/volumes/volume-state.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials as credentials } from '../../../sandbox/environment-file.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, type LightWorkload, readMark } from '../../../sandbox/seed/light-workloads.ts';
import { podsOf } from '../../../sandbox/seed/wait-for-workload.ts';
import * as cross from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { runApproved } from '../../matrix/approve.ts';
import { openRecoveryGround, type RecoveryGround } from '../../worlds/recovery-in-namespace.ts';
import { listVolumesOf, loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const [prod, dr] = [openPort(sandbox), openPort(sandbox, 'dr')];
const namespace = `class-${Date.now()}`;
const [addOn, autoMode] = ['ebs.csi.aws.com', 'ebs.csi.eks.amazonaws.com'];
let access: Awaited<ReturnType<typeof openCluster>>;
let ground: RecoveryGround;
let app: LightWorkload;

const createClass = (port, name, provisioner, parameters) =>
  port.create(kinds.storageClass, {
    metadata: { name },
    provisioner,
    parameters,
    volumeBindingMode: 'WaitForFirstConsumer',
  });

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  await createClass(prod, namespace, addOn, { type: 'gp2' });
  [app] = await deployLightWorkloads(access, namespace, 1, { storageClassName: namespace });
  await access.api.patch(resources.deployments, { namespace, name: app.name }, { spec: { replicas: 0 } });
  await waitFor('the scale-down', async () => (await podsOf(access.api, namespace, app.name)).length === 0, {
    timeoutMs: 120_000,
  });
  expect(await takeBackup(prod, namespace, [namespace])).toMatchObject({ phase: 'Completed' });
  ground = await openRecoveryGround(sandbox, namespace);
});

afterAll(async () => {
  await ground?.close();
  await removeWithVolumes(prod, namespace);
  await prod.remove(kinds.storageClass, { name: namespace });
});

/** Returns the new EBS volume. */
async function restore(provisioner, parameters) {
  const name = `${namespace}-dr`;
  await createClass(dr, name, provisioner, parameters);
  onTestFinished(async () => {
    await loseNamespace(dr, namespace);
    for (const { metadata, spec } of await listVolumesOf(dr, namespace)) {
      await dr.remove(kinds.volume, metadata);
      await access.cloud.deleteVolume(spec.csi.volumeHandle);
    }
    await dr.remove(kinds.storageClass, { name });
  }, 300_000);
  const input = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr', backup: namespace, namespaces: [namespace] };
  const result = await runApproved(ground, cross, { ...input, storageClassMapping: { [namespace]: name } });

  expect(result).toEqual({ status: 'recovered', summary: expect.any(String) });
  const [pv] = await listVolumesOf(dr, namespace);
  expect(pv).toMatchObject({
    spec: { storageClassName: name, csi: { driver: provisioner } },
    status: { phase: 'Bound' },
  });
  const volume = await access.cloud.volume(pv.spec.csi.volumeHandle);
  expect([readMark(sandbox.context, volume.VolumeId), zoneOfVolume(pv)]).toEqual([app.mark, volume.AvailabilityZone]);
  return volume;
}

it("gets the class's key, and the driver's default type", async () => {
  const kms = new KMSClient({ endpoint: sandbox.awsEndpoint, region: 'us-east-1', credentials });
  const kmsKeyId = (await kms.send(new CreateKeyCommand({}))).KeyMetadata.Arn;
  expect(await restore(addOn, { encrypted: 'true', kmsKeyId })).toMatchObject({
    VolumeType: 'gp3',
    KmsKeyId: kmsKeyId,
  });
});

it.each([
  [addOn, { tagSpecification_1: 'backup-plan=dr' }, 'backup-plan'],
  [autoMode, {}, 'eks:eks-cluster-name'],
])('gets the driver and tags of a class of %s with %j', async (provisioner, parameters, Key) => {
  expect((await restore(provisioner, { type: 'gp2', ...parameters })).Tags).toContainEqual({ Key, Value: 'dr' });
});
