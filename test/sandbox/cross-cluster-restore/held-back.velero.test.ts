import { afterAll, beforeAll, expect, it } from 'vitest';
import { probePod } from '../../../activities/drills/isolate.ts';
import { kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../activities/kubernetes/api/port.ts';
import { ingressClassKind, ingressKind } from '../../../activities/restore/cross-cluster/ingress-class.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import * as cross from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import * as drill from '../../../workflows/scenarios/recovery-drill/contract.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { defineKinds, removeKinds } from '../../worlds/restores/defined-kinds.ts';
import { deleteNamespace, openPort, takeBackup, webNamespace } from '../../worlds/restores/restore-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const [prod, dr] = [openPort(sandbox), openPort(sandbox, 'dr')];
const namespace = `held-${Date.now()}`;
const backup = namespace;
const custom = {
  binding: kind('elbv2.k8s.aws/v1beta1', 'TargetGroupBinding', 'targetgroupbindings'),
  database: kind('db.example.com/v1', 'Database', 'databases'),
  allowed: kind('flags.example.com/v1', 'Flag', 'flags'),
};
const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };
const ref = (name: string) => ({ namespace, name });
const placeholder = { name: 'rekindle-neutralised' };
const issuer = 'cert-manager.io/cluster-issuer';
let ground: RecoveryGround;

/** Velero discovers kinds when it starts. */
async function restartVelero(): Promise<void> {
  for (const cluster of ['prod', 'dr']) {
    await sandbox.break('velero-down', { cluster });
    await sandbox.heal('velero-down', { cluster });
  }
}

beforeAll(async () => {
  await Promise.all([defineKinds(prod, custom), defineKinds(dr, custom), webNamespace(prod, namespace)]);
  await restartVelero();
  await dr.remove(ingressClassKind, placeholder);
  await prod.create(custom.binding, { metadata: ref('front') });
  await prod.create(custom.allowed, { metadata: ref('beta') });
  const { uid = '' } = (await prod.create<KubernetesObject>(custom.database, { metadata: ref('db') })).metadata;
  const ownerReferences = [
    { apiVersion: custom.database.apiVersion, kind: 'Database', name: 'db', uid, controller: true },
  ];
  const labels = { app: 'archiver' };
  await prod.create<KubernetesObject>(kinds.deployment, {
    metadata: { ...ref('archiver'), ownerReferences },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'archiver', image: 'busybox' }] } },
    },
  });
  await prod.create<KubernetesObject>(ingressKind, {
    metadata: { ...ref('front'), annotations: { [issuer]: 'acme' } },
    spec: { ingressClassName: 'alb', defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
  });
  expect(await takeBackup(prod, backup, [namespace])).toMatchObject({ phase: 'Completed' });
  const allowing = withInventory(sandbox, 'held-back', (inventory) => {
    const { dr: target } = inventory.clusters;
    if (target === undefined) throw new Error('the sandbox has no second cluster');
    const allowedCustomResources = ['flags.example.com'];
    return { ...inventory, clusters: { ...inventory.clusters, dr: { ...target, allowedCustomResources } } };
  });
  ground = await openRecoveryGround(allowing, namespace);
});

afterAll(async () => {
  await ground?.close();
  await Promise.all(
    [prod, dr].map(async (port) => {
      await deleteNamespace(port, namespace);
      await removeKinds(port, custom);
      for (const one of Object.values(custom))
        await waitFor(`the removal of ${one.plural}`, async () => !(await port.serves(one)), { timeoutMs: 90_000 });
    }),
  );
  await restartVelero();
});

async function restore(input: object) {
  const whole = { ...clusters, backup, namespaces: [namespace], approval: 'automatic', ...input };
  const handle = await ground.start(cross.workflowType, cross.workflowId(clusters), whole);
  return { result: await resultOf(handle, 220_000), report: await handle.query(reportQuery) };
}

async function listCustomResources(): Promise<string[]> {
  const found = await Promise.all(Object.values(custom).map((one) => dr.list(one, { namespace })));
  return found.flat().map(({ metadata }) => metadata.name);
}

const dependent = { message: expect.stringContaining(`Deployment ${namespace}/archiver (Database db)`) };

it('a drill holds back custom resources, probes from an owned pod, and deletes its IngressClass', async () => {
  const input = { cluster: 'prod', drillCluster: 'dr', backup, namespaces: [namespace], approval: 'automatic' };
  const handle = await ground.start(drill.workflowType, drill.workflowId(input), input);
  const wait = { timeoutMs: 200_000, intervalMs: 100 };
  const probe = await waitFor('the probe pod', async () => (await dr.read(kinds.pod, ref(probePod))) ?? false, wait);
  expect(probe.metadata.ownerReferences).toMatchObject([{ kind: 'Namespace', name: namespace }]);
  await waitFor('the allowed object', async () => (await listCustomResources()).length > 0, wait);
  expect(await listCustomResources()).toEqual(['beta']);
  expect(await dr.read(ingressClassKind, placeholder)).not.toBeNull();

  const result = await resultOf(handle, 300_000);
  expect(result, JSON.stringify(result)).toMatchObject({ status: 'partial', problems: [dependent] });
  const { plan } = await handle.query(reportQuery);
  expect(plan?.warnings.join('\n')).toContain(`TargetGroupBinding ${namespace}/front`);
  expect(await dr.read(ingressClassKind, placeholder)).toBeNull();
});

it('a restore by Velero holds them back, and the promotion prints the command that restores them', async () => {
  const { result, report } = await restore({ engine: 'velero' });
  expect(result, JSON.stringify(result)).toMatchObject({ status: 'partial', problems: [dependent] });
  expect(report.plan?.warnings.join('\n')).toContain('clusters.dr.allowedCustomResources');
  expect(await listCustomResources()).toEqual(['beta']);
  expect(await dr.read(kinds.deployment, ref('archiver'))).toMatchObject({ spec: { replicas: 0 } });
  expect((await dr.read(ingressKind, ref('front')))?.metadata.annotations).not.toHaveProperty([issuer]);
  expect(await dr.read(ingressClassKind, placeholder)).not.toBeNull();

  const { result: promotion } = await restore({ promote: true });
  if (promotion.status !== 'partial') throw new Error(JSON.stringify(promotion));
  expect(await dr.read(kinds.deployment, ref('archiver'))).toMatchObject({ spec: { replicas: 1 } });
  expect((await dr.read(ingressKind, ref('front')))?.metadata.annotations).toHaveProperty([issuer], 'acme');
  expect((await restore({ promote: true })).result).toMatchObject({ status: 'refused', reason: 'precondition-unmet' });

  const [, printed = ''] = /--cluster dr --input '(.*)'$/m.exec(promotion.problems[0]?.next ?? '') ?? [];
  const { result: followUp } = await restore(JSON.parse(printed));
  expect(followUp, JSON.stringify(followUp)).toMatchObject({ status: 'recovered' });
  expect(await listCustomResources()).toEqual(['front', 'db', 'beta']);
  expect((await restore({ promote: true })).result).toMatchObject({ status: 'nothing-to-do' });
});
