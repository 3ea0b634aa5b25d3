import type { DatabaseRef } from '../../../../activities/operators/core/contract.ts';
import { describeObject } from '../../../../lib/text.ts';
import { readOnce } from '../../../engine/concurrency.ts';
import { type Check, listNoteChecks, type ScenarioContext } from '../../../engine/scenario.ts';
import { checkRecovered } from '../../../shared/database-checks/check-recovered.ts';
import { createJoinedCheck } from '../../../shared/operators/databases.ts';
import { checkMembersJoined, checkWalReplayed, limits } from '../../../shared/operators/proxies.ts';
import { limits as volumeLimits } from '../../../shared/volumes/proxies.ts';
import type { RebindPlanData, RebindStepState } from '../model.ts';
import type { ArchivePlanData, DatabasePlanData } from './model.ts';
import { getCreatedDatabase } from './steps.ts';

/** Checks that all members have joined, and the data of those that no other check covers. */
export function listDatabaseChecks(
  work: RebindPlanData | DatabasePlanData,
  memory: RebindStepState,
  { recoveryId, settings }: ScenarioContext,
): Check[] {
  const planned = 'route' in work ? work : work.onlyMember;
  if (planned === undefined) return [];
  const { cluster, namespace, region, bucket } = work;
  const database = 'route' in work && work.route === 'archive' ? getCreatedDatabase(work, memory) : planned.database;
  const target = describeObject(database);
  const readMembers = readOnce(() =>
    checkMembersJoined({ cluster, database, instances: planned.instances, limitSeconds: limits.check }),
  );
  const checkJoined = createJoinedCheck(database, readMembers);
  if (!('route' in work)) {
    const moved = `${target} archives to a new path. Keep its new serverName in its manifest, and take a base backup and a Velero backup`;
    if (work.onlyMember?.archive === 'replay') return [checkJoined, checkReplay(cluster, database)];
    return [checkJoined, ...listNoteChecks(work.onlyMember?.archive === 'replace' ? [moved] : [])];
  }
  const data = { claim: 'consistent', target: `data of ${target}`, source: 'exec in its pods' } as const;
  const checkData: Check = {
    ...data,
    run: async () => {
      const clones =
        work.route === 'peers' ? (await readMembers()).pvcs.filter((pvc) => !work.peers.includes(pvc)) : [];
      const claims = (clones.length > 0 ? clones : [work.claim]).map((pvc) => `${namespace}/${pvc}`);
      const dataFrom = work.route === 'peers' ? 'now' : (work.targetTime ?? 'unknown');
      const request = { cluster, recoveryId, claims, dataFrom, baselines: { region, bucket } };
      return { ...data, ...(await checkRecovered({ ...request, limitSeconds: volumeLimits.database }, settings)) };
    },
  };
  return [checkJoined, checkData, ...(work.route === 'archive' ? listSwitchOver(work) : [])];
}

function checkReplay(cluster: string, database: DatabaseRef): Check {
  const about = {
    claim: 'restored',
    target: `WAL archive of ${describeObject(database)}`,
    source: 'exec in its primary',
  } as const;
  return {
    ...about,
    run: async () => {
      const { timeline, position, isComplete, isUnread } = await checkWalReplayed({
        cluster,
        database,
        limitSeconds: limits.check,
      });
      const found = isUnread
        ? 'the next WAL segment cannot be read'
        : `the archive has ${isComplete ? 'no ' : ''}later WAL`;
      const detail = `the replay ended at ${position} on timeline ${timeline}, and ${found}`;
      const next = `For the later writes, make that WAL readable, and create a Cluster whose \`bootstrap.recovery\` reads this archive with \`recoveryTarget.targetTLI: "${timeline}"\`.`;
      return isComplete ? { ...about, outcome: 'proved', detail } : { ...about, outcome: 'disproved', detail, next };
    },
  };
}

function listSwitchOver({ database, name, namespace, isOriginalLost }: ArchivePlanData): Check[] {
  const next =
    `To switch over, stop the writers of ${database.name}, and point the applications at Service ${name}-rw and Secret ${name}-app in ${namespace}. ` +
    `Add Cluster ${name} to your manifests, and give it a ScheduledBackup. Delete ${database.name} when you no longer need it`;
  if (!isOriginalLost) return listNoteChecks([next]);
  const about = { claim: 'ready', target: `applications of ${describeObject(database)}`, source: 'the plan' } as const;
  const detail = `the data is in Cluster ${name}, and the applications still use ${database.name}, which has no volume`;
  return [{ ...about, run: async () => ({ ...about, outcome: 'disproved', detail, next: `${next}.` }) }];
}
