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

function createMemberCheck(cluster: string, database: DatabaseRef, instances: number): MemberCheck {
  const readMembers = readOnce(() => checkMembersJoined({ cluster, database, instances, limitSeconds: limits.check }));
  return { readMembers, checkJoined: createJoinedCheck(database, readMembers) };
}

interface MemberCheck {
  readonly checkJoined: Check;
  readMembers(): ReturnType<typeof checkMembersJoined>;
}

/** Empty unless the restored PVC belongs to the last member of a database. */
export function listOnlyMemberChecks({ cluster, onlyMember }: RebindPlanData): Check[] {
  if (onlyMember === undefined) return [];
  const { database, instances, archive } = onlyMember;
  const { checkJoined } = createMemberCheck(cluster, database, instances);
  if (archive === 'replay') return [checkJoined, checkReplay(cluster, database)];
  const moved = `${describeObject(database)} archives to a new path. Keep its new serverName in its manifest, and take a base backup and a Velero backup`;
  return [checkJoined, ...listNoteChecks(archive === 'replace' ? [moved] : [])];
}

/** Checks that all members have joined, and the data of the new ones. */
export function listDatabaseChecks(
  work: DatabasePlanData,
  memory: RebindStepState,
  { recoveryId, settings }: ScenarioContext,
): Check[] {
  const { cluster, namespace, region, bucket } = work;
  const database = work.route === 'archive' ? getCreatedDatabase(work, memory) : work.database;
  const target = describeObject(database);
  const { checkJoined, readMembers } = createMemberCheck(cluster, database, work.instances);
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
