/**
 * Generated applications on an untidy cluster, with one node fault after another. A result is good exactly if the application works
 * with its latest writes, and the advice of any other result gets it there.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { instanceIdOf, isReady, zoneOf } from '../../../activities/kubernetes/api/node-objects.ts';
import type { KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { partitionedFile, writePartitioned } from '../../../sandbox/controllers/nodes/partitioned-instances.ts';
import { volumeRoots } from '../../../sandbox/controllers/volume-roots.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployApplication, removeApplication } from '../../property/application.ts';
import { generateCase } from '../../property/generate-case.ts';
import { listDefects } from '../../property/oracle.ts';
import { followAdvice, recoverApproving } from '../../worlds/follow-advice.ts';
import { openRecoveryGround, type RecoveryGround } from '../../worlds/recovery-in-namespace.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { buildCrashLoop, isCrashLooping, seedUntidyCluster, waitForPods } from '../../worlds/untidy.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const patience = { timeoutMs: 180_000, intervalMs: 1_000 };
let access: ClusterAccess;
let ground: RecoveryGround;
let port: KubernetesPort;

beforeAll(async () => {
  await sandbox.up();
  [access, port] = [await openCluster(sandbox.context), openPort(sandbox)];
  ground = await openRecoveryGround(sandbox, 'node-property');
  await seedUntidyCluster(port);
  // Enough replicas for one of them to be displaced by every fault.
  const { metadata, spec } = buildCrashLoop('untidy', 'everywhere');
  await port.create(kinds.deployment, { metadata, spec: { ...spec, replicas: 6 } });
});

afterAll(async () => {
  await ground?.close();
  await dispose();
});

const listNodes = async (zone: string) => (await port.list(kinds.node)).filter((node) => zoneOf(node) === zone);

/** Each returns how to undo it. */
const faults = {
  async 'its instance is terminated'(node) {
    await access.front.endInstance(instanceIdOf(node), 'terminated');
  },
  async 'its kubelet hangs'(node) {
    writePartitioned(partitionedFile(sandbox.dir, 'prod'), [instanceIdOf(node)]);
    await waitFor('NotReady', async () => !isReady(await port.read(kinds.node, node.metadata)), patience);
    return () => sandbox.heal('nodes-partitioned');
  },
  async 'its zone runs out of capacity'(node) {
    const zone = zoneOf(node);
    await sandbox.break('aws-capacity-out', { zone });
    for (const one of await listNodes(zone)) await access.front.endInstance(instanceIdOf(one), 'terminated');
    const isStranded = async () =>
      (await listNodes(zone)).length === 0 &&
      (await port.list(kinds.pod)).every(({ spec }) => spec.nodeName !== node.metadata.name);
    await waitFor('the empty zone', isStranded, patience);
    return async () => {
      await sandbox.heal('aws-capacity-out');
      await waitFor('new nodes', async () => (await listNodes(zone)).filter(isReady).length >= 2, patience);
    };
  },
};

it.each([
  [1, 'its instance is terminated', 'cluster-recovery', []],
  [2, 'its kubelet hangs', 'cluster-recovery', []],
  [3, 'its zone runs out of capacity', 'node-replacement', ['zone-evacuation']],
  [4, 'its zone runs out of capacity', 'cluster-recovery', []],
])(
  'application %i works again after %s, with %s and the advice %j',
  { timeout: 900_000 },
  async (seed, fault, scenario, advised) => {
    const generated = generateCase(seed);
    const namespace = `nodes-${seed}`;
    const volumeRoot = volumeRoots(sandbox.context).ebs;
    const marks = await deployApplication(access, namespace, generated);
    const kubectl = [(await ensurePart('kubectl')).path, '--kubeconfig', sandbox.kubeconfigPath, '--context', 'prod'];
    const findDefects = () => listDefects({ kubectl, namespace, volumeRoot, marks }, generated.workloads);
    await waitFor('the application', async () => (await findDefects()).length === 0, patience);
    await waitForPods(port, 'untidy', 'everywhere', isCrashLooping, 6);
    // No snapshot has these writes.
    for (const { spec } of await port.list(kinds.volume)) {
      if (spec.claimRef?.namespace !== namespace) continue;
      marks.set(spec.claimRef.name, `latest ${spec.claimRef.name}`);
      writeFileSync(join(volumeRoot, spec.csi.volumeHandle, 'mark'), `latest ${spec.claimRef.name}`);
    }
    const [pod] = await waitForPods(port, namespace, generated.workloads[0].name);
    const undo = await faults[fault](await port.read(kinds.node, { name: pod.spec.nodeName }));

    const result = await recoverApproving(ground, {
      scenario,
      input: { cluster: 'prod', ...(scenario === 'cluster-recovery' && { layers: ['nodes', 'data'] }) },
    });
    const isGood = result.status === 'recovered' || result.status === 'nothing-to-do';
    expect(isGood, JSON.stringify(result)).toBe((await findDefects()).length === 0);
    expect(isGood ? [] : await followAdvice(ground, result), JSON.stringify(result)).toEqual(advised);
    expect(await findDefects()).toEqual([]);
    if (isGood) expect(result.notes).toContainEqual(expect.stringContaining('Deployment untidy/everywhere'));
    await undo?.();
    await removeApplication(access, namespace);
  },
);
