import { expect, it, onTestFinished } from 'vitest';
import { crashesAnnotation } from '../../../sandbox/cluster/kwok-stages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { readyPods } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { makeUnique } from '../../apps/installation.ts';
import { followAdvice, recoverApproving } from '../../worlds/follow-advice.ts';
import { openRecoveryGround } from '../../worlds/recovery-in-namespace.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { buildCrashLoop } from '../../worlds/untidy.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

it('reports a workload that needs RDS as not testable, and passes after its advice', { timeout: 900_000 }, async () => {
  const [sandbox, namespace] = [sharedSandbox(), makeUnique('outside')];
  const [prod, ground] = await Promise.all([openCluster(sandbox.context), openRecoveryGround(sandbox, namespace)]);
  onTestFinished(() => Promise.all([ground.close(), removeNamespace(prod, namespace)]));
  await deployDatabase(prod, { namespace, rows: 50, snapshot: 'none' });
  const { metadata, spec } = buildCrashLoop(namespace, 'api');
  const { [crashesAnnotation]: _, ...annotations } = spec.template.metadata.annotations;
  spec.template.spec.containers[0].env = [{ name: 'DB_HOST', value: 'orders.abc.us-east-1.rds.amazonaws.com' }];
  const working = { ...spec.template, metadata: { ...spec.template.metadata, annotations } };
  await prod.api.create(resources.statefulSets, {
    metadata,
    spec: { selector: spec.selector, template: working, updateStrategy: { type: 'OnDelete' } },
  });
  await readyPods(prod.api, namespace, 'api');
  // Its pod stays Ready, and the one that the drill creates crashes.
  await prod.api.patch(resources.statefulSets, metadata, { spec: { template: spec.template } });
  await plainBackup(prod, namespace, { includedNamespaces: [namespace] });

  const result = await recoverApproving(ground, {
    scenario: 'recovery-drill',
    input: { cluster: 'prod', drillCluster: 'dr', namespaces: [namespace] },
  });

  expect(result, JSON.stringify(result)).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringMatching(/not testable in isolation.*rds\.amazonaws\.com/) }],
  });
  expect(await followAdvice(ground, result)).toEqual(['recovery-drill']);
});
