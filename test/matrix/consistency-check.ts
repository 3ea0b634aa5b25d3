import { reportQuery } from '../../contracts/recovery/messages.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { deployServer, fillMongodb, fillSql, mongodbScript, sqlQuery } from '../../sandbox/seed/servers.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/consistency-check/contract.ts';
import { databaseWorld } from '../worlds/claim-world.ts';
import { largeDatabaseWorld } from '../worlds/large-database.ts';
import type { Ground, ScenarioMatrix, Situation } from './scenario-matrix.ts';

const cluster = 'prod';
const everyTime = [{ situation: 'recorded' }] as const;
const ended = (result: RecoveryResult) =>
  result.status === 'recovered' ? [] : [`the run ended ${JSON.stringify(result)}`];

const recorded: Situation = {
  workflowId: (namespace) => workflowId({ cluster, namespace }),
  async prepare({ access }, namespace) {
    await databaseWorld(access, namespace);
    return {
      input: { cluster, namespace, baseline: 'record', approval: 'automatic' },
      problems: async (result) => ended(result),
      remove: () => removeNamespace(access, namespace),
    };
  },
};

const afterRestore: Situation = {
  workflowId: (namespace) => workflowId({ cluster, namespace }),
  async prepare({ access }, namespace) {
    await largeDatabaseWorld(access, namespace);
    return {
      input: { cluster, namespace, afterRestore: true, approval: 'automatic' },
      problems: async (result) => ended(result),
      remove: () => removeNamespace(access, namespace),
    };
  },
};

/** These two databases are large to fetch. Rows and documents that go afterwards must be missed. */
const otherDatabases: Situation = {
  workflowId: (namespace) => workflowId({ cluster, namespace }),
  async prepare(ground, namespace) {
    const { access } = ground;
    await access.api.ensure(resources.namespaces, { metadata: { name: namespace } });
    const mysql = await deployServer(access, { namespace, name: 'mysql' });
    const mongodb = await deployServer(access, { namespace, name: 'mongodb' });
    await fillSql(access, mysql, 100);
    await fillMongodb(access, mongodb, 100);
    return {
      input: { cluster, namespace, baseline: 'record', approval: 'automatic' },
      async problems(result) {
        const before = await told(ground, namespace);
        await sqlQuery(access, mysql, 'DELETE FROM shop.orders WHERE id >= 90');
        await mongodbScript(access, mongodb, "db.getSiblingDB('shop').orders.deleteMany({ _id: { $gte: 80 } })");
        const handle = await ground.temporal.client.workflow.start(workflowType, {
          workflowId: workflowId({ cluster, namespace }),
          taskQueue: ground.temporal.settings.inventory.temporal.taskQueue,
          args: [{ cluster, namespace, baseline: 'compare', approval: 'automatic' }],
        });
        await handle.result();
        const after = await told(ground, namespace);
        const wanted: readonly (readonly [string, RegExp])[] = [
          [before, /proved .*MySQL 8\.\d+.*CHECK TABLE: \d+ of \d+ tables OK/],
          [before, /proved .*MongoDB 8\.\d+.*100 documents in 1 collection/],
          [after, /disproved .*shop\.orders has 90 of 100 rows/],
          [after, /disproved .*shop\.orders has 80 of 100 rows/],
        ];
        const missing = wanted.flatMap(([text, line]) => (line.test(text) ? [] : [`${line} is not in:\n${text}`]));
        return [...ended(result), ...missing];
      },
      remove: () => removeNamespace(access, namespace),
    };
  },
};

/** The evidence of the latest check, a line each. */
async function told({ temporal }: Ground, namespace: string): Promise<string> {
  const { evidence } = await temporal.client.workflow.getHandle(workflowId({ cluster, namespace })).query(reportQuery);
  return evidence.map(({ outcome, target, detail }) => `${outcome} ${target}: ${detail}`).join('\n');
}

export const matrix: ScenarioMatrix<'recorded' | 'after-restore' | 'other-databases'> = {
  slug: 'consistency-check',
  workflowType,
  situations: { recorded, 'after-restore': afterRestore, 'other-databases': otherDatabases },
  steeredIn: { situation: 'recorded', activity: 'saveBaseline' },
  entries: {
    locateChecks: everyTime,
    waitForInitialization: [{ situation: 'after-restore' }],
    runCheck: [...everyTime, { situation: 'after-restore' }, { situation: 'other-databases', points: ['effect'] }],
    findBaseline: everyTime,
    saveBaseline: everyTime,
  },
};
