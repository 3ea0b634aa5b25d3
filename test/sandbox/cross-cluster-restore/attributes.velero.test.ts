/** Velero's AWS plugin would restore this gp3 volume with 3,000 IOPS and 125 MiB/s. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { type LightWorkload, readMark } from '../../../sandbox/seed/light-workloads.ts';
import * as cross from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import * as restore from '../../../workflows/scenarios/namespace-restore/contract.ts';
import * as drill from '../../../workflows/scenarios/recovery-drill/contract.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { listVolumesOf, loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { createAttributesClass, deployTunedWorkload } from '../../worlds/tuned-workload.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const [prod, dr] = [openPort(sandbox), openPort(sandbox, 'dr')];
const namespace = `tuned-${Date.now()}`;
const wanted = { backup: namespace, namespaces: [namespace], approval: 'automatic' };
const parameters = { iops: '8000', throughput: '500' };
let access: ClusterAccess;
let ground: RecoveryGround;
let app: LightWorkload;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  await createAttributesClass(await openCluster(sandbox.context, 'dr'), namespace, parameters);
  app = await deployTunedWorkload(access, namespace, parameters);
  expect(await takeBackup(prod, namespace, [namespace])).toMatchObject({ phase: 'Completed' });
  ground = await openRecoveryGround(sandbox, namespace);
});

afterAll(async () => {
  await ground?.close();
  for (const port of [prod, dr]) {
    await removeWithVolumes(port, namespace);
    await port.remove(kinds.attributesClass, { name: namespace });
  }
});

/** Each problem with its advice. */
function listProblems(result: RecoveryResult): string[] {
  if (result.status === 'recovered') return [];
  return result.status === 'partial'
    ? result.problems.map((one) => `${one.message} ${one.next}`)
    : [JSON.stringify(result)];
}

async function expectTunedVolume(port: KubernetesPort): Promise<string> {
  const volumes = await listVolumesOf(port, namespace);
  expect(volumes).toHaveLength(1);
  const volumeId = volumes[0]?.spec.csi?.volumeHandle ?? '';
  const volume = await access.cloud.volume(volumeId);
  expect(volume).toMatchObject({ VolumeType: 'gp3', Iops: 8000, Throughput: 500 });
  expect(volume?.Tags?.filter(({ Key }) => /cluster(\/|-name)/.test(Key ?? ''))).toEqual(
    expect.arrayContaining([
      { Key: 'ebs.csi.aws.com/cluster-name', Value: port.cluster },
      { Key: `kubernetes.io/cluster/${port.cluster}`, Value: 'owned' },
    ]),
  );
  expect(readMark(sandbox.context, volumeId)).toBe(app.mark);
  return volumeId;
}

it('a drill creates the volume as its PVC requests, and deletes it', async () => {
  const input = { cluster: 'prod', drillCluster: 'dr', ...wanted };
  const handle = await ground.start(drill.workflowType, drill.workflowId(input), input);
  const hasVolume = async () => (await listVolumesOf(dr, namespace)).length > 0;
  await waitFor('the PV', hasVolume, { timeoutMs: 200_000, intervalMs: 100 });
  const volumeId = await expectTunedVolume(dr);

  const result = await resultOf(handle);
  expect(listProblems(result)).toEqual([]);
  expect(await access.cloud.volume(volumeId)).toBeUndefined();
});

it.each([
  ['velero', ['--volume-type gp3 --iops 8000 --throughput 500']],
  ['auto', []],
])('a restore into another cluster with engine %s advises %j', async (engine, problems) => {
  await loseNamespace(dr, namespace);
  const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };
  const input = { ...clusters, ...wanted, engine };
  const result = await resultOf(await ground.start(cross.workflowType, cross.workflowId(clusters), input));

  expect(listProblems(result)).toEqual(problems.map((text) => expect.stringContaining(text)));
  if (engine === 'auto') await expectTunedVolume(dr);
});

it('a namespace restore creates the volume as its PVC requests', async () => {
  await loseNamespace(prod, namespace);
  const input = { cluster: 'prod', ...wanted };
  const result = await resultOf(await ground.start(restore.workflowType, restore.workflowId(input), input));

  expect(listProblems(result)).toEqual([]);
  await expectTunedVolume(prod);
});
