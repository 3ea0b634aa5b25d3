import type { DatabaseRef } from '../../../../activities/operators/core/contract.ts';
import { describeObject, formatList } from '../../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { listArchiveRecordSteps } from '../../../shared/operators/databases.ts';
import * as calls from '../../../shared/operators/proxies.ts';
import { limits } from '../../../shared/operators/proxies.ts';
import { restoreReclaimPolicy, retainVolume } from '../../../shared/volumes/proxies.ts';
import type { RebindPlanData, RebindStepState } from '../model.ts';
import type { ArchivePlanData, PeerPlanData, Removal } from './model.ts';

export function failOver({ cluster, database, members }: PeerPlanData): Step {
  return {
    id: 'fail-over',
    title: 'Wait until a peer is the primary; delete the pod of a lost primary',
    target: describeObject(database),
    effect: 'change',
    expectedSeconds: 5,
    skippable: false,
    undo: null,
    run: () => calls.failOverDatabase({ cluster, database, members: [...members], limitSeconds: limits.failover }),
  };
}

export function removeMembers(plan: PeerPlanData): Step {
  const { cluster, database, peers, removed } = plan;
  return {
    id: 'remove-members',
    title: 'Delete the PVCs and pods of the lost members',
    target: describeRemoved(plan),
    effect: 'delete',
    expectedSeconds: 20,
    skippable: false,
    undo: null,
    pointOfNoReturn: 'the operator replaces the members',
    run: () => calls.removeMembers({ cluster, database, removed, peers: [...peers] }),
  };
}

/** A recovery to a point in time ends only at a commit after that time. */
export function archiveCurrentWal({ cluster, database, targetTime, isOriginalLost }: ArchivePlanData): Step[] {
  if (targetTime === null || isOriginalLost) return [];
  return [
    {
      id: 'archive-wal',
      title: 'Commit an empty transaction, and archive the current WAL segment',
      target: describeObject(database),
      effect: 'change',
      expectedSeconds: 10,
      skippable: true,
      undo: null,
      run: () => calls.archiveCurrentWal({ cluster, database, limitSeconds: limits.archive }),
    },
  ];
}

export function createDatabase(
  { cluster, database, name, targetTime }: ArchivePlanData,
  state: RebindStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const created = { cluster, database, recoveryId, workflowId, name };
  const target = describeObject({ ...database, name });
  return {
    id: 'create-database',
    title: 'Create a Cluster that replays the WAL archive',
    target,
    effect: 'create',
    expectedSeconds: 2,
    skippable: false,
    undo: { kind: 'revert', title: `Delete ${target} and its PVCs`, run: () => calls.deleteCreatedDatabase(created) },
    run: async () => {
      state.databaseUid = (await calls.createDatabaseFromArchive({ ...created, targetTime })).uid;
      return `created ${target}`;
    },
  };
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
      ...retainMemberVolumes(cluster, onlyMember, context),
    ],
    primary: [makePrimary],
    after: archive === 'replay' ? [replayStep] : [],
    ready: [waitForMembers(cluster, () => database, instances)],
  };
}

function describeRemoved({ database, removed }: Removal): string {
  return `PVC ${formatList(removed.map(({ name }) => `${database.namespace}/${name}`))}`;
}

export function retainMemberVolumes(
  cluster: string,
  { retained }: Removal,
  { recoveryId, workflowId }: ScenarioContext,
): Step[] {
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

export function waitForMembers(cluster: string, getDatabase: () => DatabaseRef, instances: number): Step {
  return {
    id: 'wait-members',
    title: 'Wait until every member has joined and caught up',
    ...{ target: describeObject(getDatabase()), effect: 'read', expectedSeconds: 90, skippable: true, undo: null },
    run: async () =>
      (await calls.waitMembersJoined({ cluster, database: getDatabase(), instances, limitSeconds: limits.members }))
        .detail,
  };
}
