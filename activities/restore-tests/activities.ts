import type { ConsistencyCheck } from '../../config/schema.ts';
import type { Ec2Regions } from '../aws/ec2/port.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { findMissingPermissions } from '../kubernetes/api/permissions.ts';
import { activityRuntime } from '../runtime/activity-runtime.ts';
import type { StagingDependencies } from '../volume-staging/activities.ts';
import type { RestoreTestActivities, ScratchPlace } from './contract.ts';
import { createCopies, deleteCopies, type TestContext, testKinds } from './copies.ts';
import { readFiles, startCopy } from './run-in-copy.ts';
import { listSubjects, readProduction } from './subjects.ts';

export interface RestoreTestDependencies extends StagingDependencies {
  readonly ec2: Ec2Regions;
  readonly checksOf: (cluster: string) => readonly ConsistencyCheck[];
}

const permissions = [
  ...[kinds.namespace, kinds.volume, kinds.claim, kinds.pod, ...Object.values(testKinds)].map(
    ({ apiVersion, plural }) => ({
      verb: 'create',
      group: apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '',
      resource: plural,
    }),
  ),
  { verb: 'create', group: '', resource: 'pods', subresource: 'exec' },
];

export function createRestoreTestActivities({
  clusters,
  settings,
  ec2,
  checksOf,
  pace = activityRuntime,
}: RestoreTestDependencies): RestoreTestActivities {
  const open = ({ cluster, region }: ScratchPlace): TestContext => ({
    port: clusters.cluster(cluster),
    pace,
    ec2: ec2.region(region),
    ...settings(cluster),
  });
  return {
    /** Safe to retry: only checks permissions. */
    findMissingTestPermissions: ({ cluster }) => findMissingPermissions(clusters.cluster(cluster), permissions),

    /** Safe to retry: reads only. */
    listTestSubjects: async ({ cluster, namespace, pvc }) =>
      listSubjects(await readProduction(clusters.cluster(cluster), namespace, checksOf(cluster), pace.signal()), pvc),

    /** Safe to retry: finds volumes by their tags, and reuses existing objects. */
    createTestCopies: (input) => createCopies(open(input), input),

    /** Safe to retry: attaches to the script that it started before. */
    startTestCopy: (input) => startCopy(open(input), input),

    /** Safe to retry: reads only. */
    readTestFiles: (input) => readFiles(open(input), input),

    /** Safe to retry: deletes what is left. */
    deleteTestCopies: (input) => deleteCopies(open(input), input),
  };
}
