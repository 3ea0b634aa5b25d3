/**
 * Generated applications whose recovery loses something that it depends on. The run recovers, or names the cause, and the test does what
 * it advises. Either way the application ends with its data.
 */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { instanceIdOf, isReady } from '../../../activities/kubernetes/api/node-objects.ts';
import type { KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { approveUpdate, decideUpdate, pauseUpdate, resumeUpdate } from '../../../contracts/recovery/messages.ts';
import { volumeRoots } from '../../../sandbox/controllers/volume-roots.ts';
import { parkManifest, returnManifest } from '../../../sandbox/hosts/parked-manifests.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployApplication, injectFault, removeApplication } from '../../property/application.ts';
import { generateCase, listPvcs } from '../../property/generate-case.ts';
import { listDefects } from '../../property/oracle.ts';
import { followAdvice, recoverApproving } from '../../worlds/follow-advice.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  progressUntil,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { waitForPods } from '../../worlds/untidy.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const patience = { timeoutMs: 180_000, intervalMs: 1_000 };
const actor = 'property-test';
let access: ClusterAccess;
let ground: RecoveryGround;
let port: KubernetesPort;

beforeAll(async () => {
  await sandbox.up({ extras: ['velero'] });
  [access, port] = [await openCluster(sandbox.context), openPort(sandbox)];
  // Leaves time to pause a run before its applications are back.
  await access.front.setTiming({ volumeCreating: 4_000 });
  ground = await openRecoveryGround(sandbox, 'interruptions');
});

afterAll(async () => {
  await ground?.close();
  await dispose();
});

async function deploy(seed: number) {
  const generated = generateCase(seed);
  const namespace = `interrupted-${seed}`;
  const marks = await deployApplication(access, namespace, generated);
  const kubectl = [(await ensurePart('kubectl')).path, '--kubeconfig', sandbox.kubeconfigPath, '--context', 'prod'];
  const application = { kubectl, namespace, volumeRoot: volumeRoots(sandbox.context).ebs, marks };
  const findDefects = () => listDefects(application, generated.workloads);
  await waitFor('the application', async () => (await findDefects()).length === 0, patience);
  return { generated, namespace, findDefects };
}

/** Each returns how to undo it. */
const sandboxFault = (name: string) => async () => {
  await sandbox.break(name);
  return () => sandbox.heal(name);
};
const stopStaticPod = (manifest: string) => async () => {
  const [host] = sandbox.hosts('prod');
  parkManifest(host, manifest);
  return async () => returnManifest(host, manifest);
};
const interruptions = {
  'the API server is down': { start: sandboxFault('api-server-down'), cause: /API|unreachable|ECONNREFUSED/ },
  'Velero is down': { start: sandboxFault('velero-down'), cause: /Velero/ },
  'the controller manager is down': {
    start: stopStaticPod('kube-controller-manager.yaml'),
    cause: /kube-controller-manager/,
  },
  'the scheduler is down': { start: stopStaticPod('kube-scheduler.yaml'), cause: /scheduler/ },
};

it.each([
  [1, 'volume-rebind', 'the API server is down'],
  [2, 'volume-rebind', 'the controller manager is down'],
  [3, 'namespace-restore', 'Velero is down'],
  [4, 'namespace-restore', 'the scheduler is down'],
])('application %i returns when, during its %s, %s', { timeout: 900_000 }, async (seed, scenario, interruption) => {
  const { generated, namespace, findDefects } = await deploy(seed);
  const workload = generated.workloads.find((one) => listPvcs(one).length > 0);
  const [pvc] = listPvcs(workload);
  const isRebind = scenario === 'volume-rebind';
  if (!isRebind) await plainBackup(access, namespace, { includedNamespaces: [namespace] });
  const type = isRebind ? 'volume-deleted' : 'namespace-deleted';
  await injectFault(access, namespace, generated, { type, workload: workload.name, pvc });

  const target = isRebind ? { namespace, pvc } : { namespaces: [namespace], backup: namespace, engine: 'velero' };
  const id = [scenario, 'prod', namespace, ...(isRebind ? [pvc] : [])].join('/');
  const handle = await ground.start(isRebind ? 'volumeRebind' : 'namespaceRestore', id, {
    ...{ cluster: 'prod', approval: 'required' },
    ...target,
  });
  const { plan } = await progressAtRest(handle, 'the plan', awaitsApproval);
  await handle.executeUpdate(approveUpdate, { args: [{ actor, planHash: plan.hash, decision: 'approve' }] });
  await progressUntil(handle, 'the first step', ({ phase }) => phase === 'executing');
  await handle.executeUpdate(pauseUpdate, { args: [{ actor }] });
  await progressAtRest(handle, 'the pause', ({ standstill }) => standstill === 'paused', 60_000);
  const { start, cause } = interruptions[interruption];
  const undo = await start();
  await new Promise((resolve) => setTimeout(resolve, 5_000));
  const resumedAt = Date.now();
  await handle.executeUpdate(resumeUpdate, { args: [{ actor }] });

  const isAtRest = ({ operatorRequest, result }) => operatorRequest !== null || result !== null;
  const { operatorRequest: asked, result: early } = await progressAtRest(handle, 'the cause', isAtRest).finally(undo);
  const told = asked === null ? JSON.stringify(early) : `${asked.message} ${asked.next}`;
  console.log(`${interruption}, after ${Math.round((Date.now() - resumedAt) / 1000)} s: ${told}`);
  expect(told).toMatch(cause);
  if (asked !== null) {
    // A stuck wait keeps watching, and may have withdrawn its question already.
    await handle
      .executeUpdate(decideUpdate, { args: [{ actor, stepId: asked.stepId, decision: 'retry' }] })
      .catch(() => {});
  }
  const result = await resultOf(handle);
  if (result.status !== 'recovered') {
    // The advice of a partial result: repair the cause, and re-run.
    await waitFor('the application', async () => (await findDefects()).length === 0, patience);
    const again = await recoverApproving(ground, { scenario, input: { cluster: 'prod', ...target } });
    expect([result.status, again.status], JSON.stringify([result, again])).toEqual(['partial', 'nothing-to-do']);
  }
  expect(await findDefects()).toEqual([]);
  await removeApplication(access, namespace);
});

it.each([
  [5, 'aws-capacity-out', { zone: 'all' }, /capacity/],
  [6, 'launch-template-broken', {}, /join/],
])('application %i returns from an impaired node despite %s', { timeout: 900_000 }, async (seed, fault, of, cause) => {
  const { generated, namespace, findDefects } = await deploy(seed);
  const [pod] = await waitForPods(port, namespace, generated.workloads[0].name);
  const node = await port.read(kinds.node, { name: pod.spec.nodeName });
  const { length: size } = await port.list(kinds.node);
  await sandbox.break(fault, of);
  await access.front.setTiming({ impairedBeforeUnhealthy: 600_000 });
  await access.front.setStatusChecks(instanceIdOf(node), { system: 'impaired', instance: 'impaired' });
  await waitFor('NotReady', async () => !isReady(await port.read(kinds.node, node.metadata)), patience);

  const result = await recoverApproving(ground, { scenario: 'node-replacement', input: { cluster: 'prod' } });
  expect(await findDefects()).toEqual([]);
  expect(result.status).toBe('partial');
  expect(JSON.stringify(result.problems)).toMatch(cause);

  await sandbox.heal(fault);
  await followAdvice(ground, result);
  expect((await port.list(kinds.node)).map(isReady)).toEqual(Array(size).fill(true));
  expect(await findDefects()).toEqual([]);
  await removeApplication(access, namespace);
});
