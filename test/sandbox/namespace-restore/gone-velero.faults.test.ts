/** A cluster that has lost Velero with its namespace, its definitions, and the rights of the worker there; its bucket is all that is left. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import type { RestoreDependencies } from '../../../activities/restore/archive/dependencies.ts';
import { surveyRestore } from '../../../activities/restore/survey/survey.ts';
import { findBackup } from '../../../activities/restore/velero/find-backup.ts';
import { createVeleroActivities } from '../../../activities/velero/api/activities.ts';
import { groupsOf, workerKubeconfig, workerRightsPart } from '../../../sandbox/cluster/worker-rights.ts';
import { realPace } from '../../adapters/test-pace.ts';
import { type BareCluster, openBareCluster } from '../../worlds/bare-cluster.ts';
import { configMapKind } from '../../worlds/restores/restore-world.ts';
import { lists, place, SavedBackup } from '../../worlds/restores/saved-backup.ts';

const world = new SavedBackup();
let bare: BareCluster;
let deps: RestoreDependencies;

beforeAll(async () => {
  bare = await openBareCluster();
  await workerRightsPart('prod').start(bare.context);
  const kubeconfig = await workerKubeconfig(bare.context, 'prod', groupsOf('namespace-restore'));
  const clusters = connectKubernetes({ prod: { context: 'prod', kubeconfig } });
  deps = { ...world.deps, clusters, pace: realPace, stores: () => ({ ...lists, prefix: 'prod' }) };
  world.save(kinds.namespace, { metadata: { name: 'shop' } });
  for (const name of ['a', 'b']) world.save(configMapKind, { metadata: { name, namespace: 'shop' }, data: { name } });
  world.store('prod/');
});
afterAll(() => bare?.close());

it('says so, and the restore is planned from the bucket, with nothing left to Velero', async () => {
  const health = await createVeleroActivities(deps).readVeleroHealth({ ...place, limitSeconds: 10 });
  expect(health).toEqual({ absent: expect.stringContaining('namespace velero'), server: null, locations: [] });
  const found = await findBackup(deps, { ...place, backup: 'latest', namespaces: ['shop'], fromBucket: true });
  expect(found.backup).toMatchObject({ name: 'nightly', phase: 'Completed' });
  const survey = await surveyRestore(deps, {
    ...{ ...place, lists, backup: 'nightly', namespaces: ['shop'], resources: null, selector: null },
    ...{ namespaceMapping: {}, existing: 'keep', modifiers: [], engine: 'auto' },
  });
  expect(survey.counts).toMatchObject({ create: 3 });
  expect(survey.engines).toMatchObject({ direct: 3, velero: 0 });
});
