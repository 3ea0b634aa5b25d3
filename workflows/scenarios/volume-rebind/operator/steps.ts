import type { DatabaseRef } from '../../../../activities/operators/core/contract.ts';
import { describeObject, formatList } from '../../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { listArchiveRecordSteps } from '../../../shared/operators/databases.ts';
import * as calls from '../../../shared/operators/proxies.ts';
import { limits } from '../../../shared/operators/proxies.ts';
import { restoreReclaimPolicy, retainVolume } from '../../../shared/volumes/proxies.ts';
import type { RebindPlanData, RebindStepState } from '../model.ts';
import type { ArchivePlanData, DatabasePlanData, PeerPlanData, Removal } from './model.ts';

export function listDatabaseSteps(work: DatabasePlanData, memory: RebindStepState, context: ScenarioContext): Step[] {
  return work.route === 'peers' ? listPeerSteps(work, context) : listArchiveSteps(work, memory, context);
}

/** The operator keeps running, because it does the failover and the cloning. */
function listPeerSteps(work: PeerPlanData, context: ScenarioContext): Step[] {
  const { cluster, database, members, peers, removed, instances } = work;
  const failOver: Step = {
    id: 'fail-over',
    title: 'Wait until a peer is the primary; delete the pod of a lost primary',
    ...{ target: describeObject(database), effect: 'change', expectedSeconds: 5, skippable: false, undo: null },
    run: () => calls.failOverDatabase({ cluster, database, members: [...members], limitSeconds: limits.failover }),
  };
  const remove: Step = {
    id: 'remove-members',
    title: 'Delete the PVCs and pods of the lost members',
    ...{ target: describeRemoved(work), effect: 'delete', expectedSeconds: 20, skippable: false, undo: null },
    pointOfNoReturn: 'the operator replaces the members',
    run: () => calls.removeMembers({ cluster, database, removed, peers: [...peers] }),
  };
  return [
    ...(work.hasPrimary ? [failOver] : []),
    ...listRetainSteps(cluster, work, context),
    remove,
    waitMembers(cluster, () => database, instances),
  ];
}

function listArchiveSteps(work: ArchivePlanData, memory: RebindStepState, context: ScenarioContext): Step[] {
  const { cluster, database, name, targetTime, instances } = work;
  const { recoveryId, workflowId } = context;
  const created = { cluster, database, recoveryId, workflowId, name };
  const target = describeObject({ ...database, name });
  const flush: Step = {
    id: 'archive-wal',
    title: 'Commit an empty transaction, and archive the current WAL segment',
    ...{ target: describeObject(database), effect: 'change', expectedSeconds: 10, skippable: true, undo: null },
    run: () => calls.archiveCurrentWal({ cluster, database, limitSeconds: limits.archive }),
  };
  const create: Step = {
    id: 'create-database',
    title: 'Create a Cluster that replays the WAL archive',
    ...{ target, effect: 'create', expectedSeconds: 2, skippable: false },
    undo: { kind: 'revert', title: `Delete ${target} and its PVCs`, run: () => calls.deleteCreatedDatabase(created) },
    run: async () => {
      memory.databaseUid = (await calls.createDatabaseFromArchive({ ...created, targetTime })).uid;
      return `created ${target}`;
    },
  };
  const ready = waitMembers(cluster, () => getCreatedDatabase(work, memory), instances);
  return [...(targetTime === null || work.isOriginalLost ? [] : [flush]), create, ready];
}

export function getCreatedDatabase({ database, name }: ArchivePlanData, memory: RebindStepState): DatabaseRef {
  return { ...database, name, uid: memory.databaseUid ?? '' };
}

/** What a restored member needs before and after its workload starts, and once its pod is Ready. */
export function listOnlyMemberSteps(
  { cluster, onlyMember }: RebindPlanData,
  context: ScenarioContext,
): Readonly<Record<'before' | 'primary' | 'after' | 'ready', readonly Step[]>> {
  if (onlyMember === undefined) return { before: [], primary: [], after: [], ready: [] };
  const { database, member, archive, removed, instances } = onlyMember;
  const { recoveryId, workflowId } = context;
  const replay = (): Promise<string> =>
    calls.replayWalArchive({ cluster, database, member, limitSeconds: limits.archive });
  const makePrimary: Step = {
    id: 'make-primary',
    title: `Make ${member} the primary${removed.length === 0 ? '' : ', and delete the PVCs of the other members'}`,
    target: removed.length === 0 ? describeObject(database) : describeRemoved(onlyMember),
    ...{ effect: removed.length === 0 ? 'change' : 'delete', expectedSeconds: 5, skippable: false },
    undo: null,
    pointOfNoReturn: 'the restored member is the only one that is left',
    run: () => calls.makeOnlyPrimary({ cluster, database, recoveryId, workflowId, member, archive, removed }),
  };
  const replayStep: Step = {
    id: 'replay-archive',
    title: 'Start PostgreSQL as a standby, so that it replays the WAL archive',
    ...{ target: `Pod ${database.namespace}/${member}`, effect: 'change', expectedSeconds: 20, skippable: false },
    ...{ undo: null, run: replay },
  };
  return {
    before: [
      ...listArchiveRecordSteps(cluster, archive === 'replace' ? [database] : [], context),
      ...listRetainSteps(cluster, onlyMember, context),
    ],
    primary: [makePrimary],
    after: archive === 'replay' ? [replayStep] : [],
    ready: [waitMembers(cluster, () => database, instances)],
  };
}

function describeRemoved({ database, removed }: Removal): string {
  return `PVC ${formatList(removed.map(({ name }) => `${database.namespace}/${name}`))}`;
}

function listRetainSteps(cluster: string, { retained }: Removal, { recoveryId, workflowId }: ScenarioContext): Step[] {
  return retained.map(({ name, uid }, index) => ({
    id: `retain-member-volume-${index + 1}`,
    title: 'Set the reclaim policy of the PV to Retain',
    ...{ target: `PV ${name}`, effect: 'change', expectedSeconds: 1, skippable: false },
    undo: {
      kind: 'revert',
      title: `Set the reclaim policy of ${name} back`,
      run: () => restoreReclaimPolicy({ cluster, recoveryId, name }),
    },
    run: async () =>
      `reclaim policy Retain (was ${(await retainVolume({ cluster, recoveryId, workflowId, name, uid })).former})`,
  }));
}

function waitMembers(cluster: string, getDatabase: () => DatabaseRef, instances: number): Step {
  return {
    id: 'wait-members',
    title: 'Wait until every member has joined and caught up',
    ...{ target: describeObject(getDatabase()), effect: 'read', expectedSeconds: 90, skippable: true, undo: null },
    run: async () =>
      (await calls.waitMembersJoined({ cluster, database: getDatabase(), instances, limitSeconds: limits.members }))
        .detail,
  };
}
