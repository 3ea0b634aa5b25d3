/** What rebinds and restores both do for a database under an operator. */
import type { HealthyMembers, In } from '../../../activities/operators/core/contract.ts';
import { getResourceName } from '../../../contracts/operators/match.ts';
import { nameArchive, nameArchiveRecord } from '../../../contracts/operators/wal-archive.ts';
import { describeObject } from '../../../lib/text.ts';
import { saveToBucket } from '../../engine/bucket-outage.ts';
import { failureFacts } from '../../engine/failure.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import { saveDefinitions } from '../volumes/proxies.ts';

type Database = In<'waitMembersJoined'>['database'];

export function createJoinedCheck(database: Database, readMembers: () => Promise<HealthyMembers>): Check {
  const about = {
    claim: 'ready',
    target: `members of ${describeObject(database)}`,
    source: 'its status; exec in its pods',
  } as const;
  return {
    ...about,
    run: async () => {
      try {
        return { ...about, outcome: 'proved', detail: (await readMembers()).detail };
      } catch (error) {
        const { code, message: detail } = failureFacts(error);
        if (code !== 'workload-not-ready') throw error;
        const { namespace, name, kind, operator } = database;
        const next = `Run \`kubectl -n ${namespace} describe ${getResourceName({ ...operator, kind })} ${name}\`.`;
        return { ...about, outcome: 'disproved', detail, next };
      }
    },
  };
}

/** Older backups still have the previous path, which lacks all writes from now on. A restore from one of them reads this record. */
export function listArchiveRecordSteps(
  cluster: string,
  databases: readonly Database[],
  context: ScenarioContext,
): Step[] {
  return databases.map(({ namespace, name, kind, operator: { apiVersion } }, index) => ({
    id: `save-archive-path-${index + 1}`,
    title: 'Record the new archive path in the artefact bucket',
    target: describeObject({ kind, namespace, name }),
    ...{ effect: 'create', expectedSeconds: 1, skippable: false, undo: null },
    run: async () => {
      const { recoveryId, workflowId, settings, bucketOutage } = context;
      const input = {
        ...{ cluster, recoveryId, workflowId, region: settings.region, bucket: settings.artefactBucket },
        claim: { namespace, name: nameArchiveRecord(name) },
        objects: [{ apiVersion, kind, metadata: { namespace, name } }],
      };
      const saved = await saveToBucket(bucketOutage, 'keep the new path only in the Cluster', (isOutageKnown) =>
        saveDefinitions(input, isOutageKnown),
      );
      return `serverName ${nameArchive(name, recoveryId)}${saved === null ? ' is not recorded' : ''}`;
    },
  }));
}
