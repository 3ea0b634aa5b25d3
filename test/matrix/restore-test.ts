import { workflowId, workflowType } from '../../contracts/restore-test.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { deployServer, fillMongodb, fillSql } from '../../sandbox/seed/servers.ts';
import { saveClaim } from '../../sandbox/seed/workloads.ts';
import { databaseWorld, lightWorld } from '../worlds/claim-world.ts';
import { listLeftovers } from '../worlds/restore-test-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

const cluster = 'prod';

function testing(deploy: (access: ClusterAccess, namespace: string) => Promise<unknown>): Situation {
  return {
    workflowId: (namespace) => workflowId({ cluster, namespace }),
    async prepare({ access }, namespace) {
      await deploy(access, namespace);
      return {
        input: { cluster, namespace, approval: 'automatic' },
        problems: async (result, recoveryId) => [
          ...(result.status === 'recovered' ? [] : [`the run ended ${JSON.stringify(result)}`]),
          ...(await listLeftovers(access, recoveryId)),
        ],
        remove: () => removeNamespace(access, namespace),
      };
    },
  };
}

/** These two databases are large to fetch. */
async function deployOtherDatabases(access: ClusterAccess, namespace: string): Promise<void> {
  await access.api.ensure(resources.namespaces, { metadata: { name: namespace } });
  const mysql = await deployServer(access, { namespace, name: 'mysql' });
  const mongodb = await deployServer(access, { namespace, name: 'mongodb' });
  await fillSql(access, mysql, 100);
  await fillMongodb(access, mongodb, 100);
  for (const { claim } of [mysql, mongodb]) await saveClaim(access, namespace, claim, 'ec2');
}

const situations = {
  database: testing(databaseWorld),
  files: testing(lightWorld),
  'other-databases': testing(deployOtherDatabases),
};

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'restore-test',
  workflowType,
  situations,
  steeredIn: { situation: 'files', activity: 'acquireScopes' },
  entries: {
    findMissingTestPermissions: [{ situation: 'files', points: ['after'] }],
    listTestSubjects: [{ situation: 'files', points: ['after'] }],
    createTestCopies: [{ situation: 'database' }],
    startTestCopy: [{ situation: 'database' }, { situation: 'other-databases', points: ['effect'] }],
    readTestFiles: [{ situation: 'files' }],
    saveTestedPoint: [{ situation: 'database' }],
    deleteTestCopies: [{ situation: 'database' }],
  },
};
