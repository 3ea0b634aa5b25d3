/** Chooses the source for a member of a database: its peers, the WAL archive, or the best restore point of any member. Pure. */
import type { DatabaseMember, ManagedDatabase } from '../../../../activities/operators/core/contract.ts';
import { toArchiveCandidate } from '../../../../contracts/operators/wal-archive.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { normalizeAsOf } from '../../../../contracts/restore-points/as-of.ts';
import { epoch } from '../../../../contracts/restore-points/lineage.ts';
import {
  type Candidate,
  describePassedOver,
  selectRestorePoints,
} from '../../../../contracts/restore-points/select.ts';
import { describeObject, formatList } from '../../../../lib/text.ts';
import { refuse } from '../../../engine/scenario.ts';
import { amendPlan } from '../draft.ts';
import type { OperatorFacts, Proceeding, RebindPlanData, RebindRequest, Refusal } from '../model.ts';
import { adviseRebind, refuseConflict } from '../options.ts';
import { decideBatch } from '../pod-batch.ts';
import { findNamedSource, listRestorable, planRemoval, sortMembers, toMemberRequest } from './members.ts';
import type { DatabasePlanData } from './model.ts';
import { planFromArchive, planFromPeers } from './plans.ts';

type Decided = Verdict<RebindPlanData | DatabasePlanData>;

type Source = Candidate &
  (
    | { readonly kind: 'peer' | 'archive' }
    | { readonly kind: 'volume'; readonly member: DatabaseMember; readonly verdict: Proceeding }
  );

export function decideWithOperator(request: RebindRequest, facts: OperatorFacts, now: number): Decided {
  const { input } = request;
  const { database } = facts;
  if (database === undefined) return decideBatch(request, facts, now);
  const { lost, survivors, goesBack } = sortMembers(input, database);
  const conflict = refuseConflict(input);
  if (conflict !== null) return conflict;
  const isOther = database.postgresql === undefined;
  const isDeleted = lost.length === 0 && facts.cluster.claim === null;
  if (isOther && (goesBack || isDeleted || survivors.length === 0)) return decideBatch(request, facts, now);
  if (!goesBack && lost.length === 0) return explainIntact(request, facts, database, now);
  if (!goesBack && survivors.length > 0 && findNamedSource(input) !== undefined) return refuseNamed(request, database);

  const restores = listRestorable(input, database).flatMap((member) => {
    const own = facts.restores?.find(({ claim }) => claim === member.name)?.facts;
    return own ? { member, verdict: decideMember(toMemberRequest(request, database, member), own, now) } : [];
  });
  const asOf = input.asOf && normalizeAsOf(input.asOf);
  const volumes = restores.flatMap(({ member, verdict }) =>
    verdict.kind === 'proceed' ? toSource(member, verdict, now) : [],
  );
  const peers = (goesBack ? [] : survivors).map(
    ({ name, problem }): Source => ({
      ...{ kind: 'peer', id: name, volume: null, backup: null },
      ...{ time: new Date(now).toISOString(), obstacle: problem },
    }),
  );
  const { archive = null } = database.postgresql ?? {};
  // A restored volume replays the archive itself, and the applications need not switch over.
  const isArchiveWanted = asOf !== undefined || (peers.length + volumes.length === 0 && !goesBack);
  const archives: Source[] =
    archive !== null && isArchiveWanted ? [{ ...toArchiveCandidate(archive, asOf, now), kind: 'archive' }] : [];
  const [choice] = selectRestorePoints([{ candidates: [...peers, ...archives, ...volumes] }], { asOf }).choices;
  const { chosen = null, passedOver = [] } = choice ?? {};

  if (chosen?.kind === 'peer') return planFromPeers(request, facts, database, now);
  if (chosen?.kind === 'archive' && archive !== null)
    return planFromArchive(request, database, archive, chosen.time, now);
  if (chosen?.kind === 'volume') return planOnlyMember(request, database, chosen, describePassedOver(passedOver));
  if (peers.length > 0) {
    const states = formatList(peers.map(({ id, obstacle }) => `${id} (${obstacle})`));
    return refuse(
      'peers-unavailable',
      `${describeObject(database.ref)} has members whose volumes exist and are newer than any snapshot, but none works: ${states}`,
    );
  }
  const { verdict = decideBatch(request, facts, now) } = restores[0] ?? {};
  const [unusable] = archives;
  return verdict.kind === 'refuse' && unusable
    ? { ...verdict, message: `${verdict.message}; ${unusable.id} cannot be used: ${unusable.obstacle}` }
    : verdict;
}

/** A cloned member has a new PVC. Only a snapshot that is older than the database suggests that it was recreated empty. */
function explainIntact(request: RebindRequest, facts: OperatorFacts, database: ManagedDatabase, now: number): Decided {
  const { claim } = facts.cluster;
  if (claim !== null) {
    // A shared PVC says nothing about the members' data.
    const { own } = sortMembers(request.input, database);
    const ofPeers = database.members
      .flatMap(({ pvcs }) => pvcs)
      .filter((one) => own?.pvcs.every(({ name }) => name !== one.name));
    const [oldest] = [claim, ...ofPeers].flatMap((one) => one.createdAt ?? []).sort();
    const createdAt = (database.postgresql ? database.postgresql.initializedAt : oldest) ?? claim.createdAt;
    return decideBatch(request, { ...facts, cluster: { ...facts.cluster, claim: { ...claim, createdAt } } }, now);
  }
  const members = formatList(database.members.map(({ name }) => name));
  const message = `${describeObject(database.ref)} has replaced the member of PVC ${request.input.pvc}, and no volume of its members ${members} is lost`;
  return { kind: 'nothing-to-do', code: 'volume-not-lost', message };
}

function refuseNamed({ input }: RebindRequest, { ref }: ManagedDatabase): Refusal {
  const { cluster, namespace, pvc } = input;
  const message = `other members of ${describeObject(ref)} have newer data than ${findNamedSource(input)}. With force, the whole database goes back to it`;
  return {
    ...refuse('option-needs-force', message),
    ...adviseRebind('To rebuild the member from its peers, run', { cluster, namespace, pvc }),
  };
}

function decideMember(request: RebindRequest, facts: OperatorFacts, now: number): Verdict<RebindPlanData> {
  const { pvcs = [] } = request.member ?? {};
  const verdict = decideBatch(request, facts, now);
  if (verdict.kind !== 'proceed' || pvcs.length === 1) return verdict;
  if (pvcs.every((name) => request.returnsWith?.includes(name))) return verdict;
  const { snapshotId, volumeId } = request.input;
  if (verdict.work.companions !== undefined && (snapshotId ?? volumeId) === undefined) return verdict;
  return refuse(
    'precondition-unmet',
    `PVC ${formatList(pvcs)} can only be restored together, each from an existing EBS snapshot`,
    'Select the snapshots with `backup` or `asOf`. Or annotate the Cluster with cnpg.io/reconciliationLoop=disabled, delete its pods, and recover each PVC.',
  );
}

function toSource(member: DatabaseMember, verdict: Proceeding, now: number): Source {
  const { dataFrom, lineage } = verdict.work;
  const time = dataFrom === 'now' ? new Date(now).toISOString() : dataFrom === 'unknown' ? epoch : dataFrom;
  const id = lineage?.restoredFrom?.id ?? `the volume of ${member.name}`;
  // The operator reuses names, and an earlier member of this name may have had data that a rollback discarded.
  const isEarlier = Date.parse(time) < Date.parse(member.pvcs[0]?.createdAt ?? '');
  const doubt = isEarlier ? `it is of an earlier member with the name ${member.name}` : null;
  const isUndated = dataFrom === 'unknown';
  // The member's plan has applied `asOf` already.
  return {
    kind: 'volume',
    id,
    volume: null,
    backup: null,
    time,
    isUndated,
    isNamedByTime: !isUndated,
    doubt,
    member,
    verdict,
  };
}

/** The other members' snapshots are of other moments, and a standby that is ahead of its primary never follows it. */
function planOnlyMember(
  { input }: RebindRequest,
  database: ManagedDatabase,
  { member, verdict }: Extract<Source, { kind: 'volume' }>,
  passedOver: ReturnType<typeof describePassedOver>,
): Decided {
  const { ref, members, reconcilers, postgresql } = database;
  const { goesBack } = sortMembers(input, database);
  const { archive = null } = postgresql ?? {};
  const others = members.filter((one) => one !== member);
  const use = archive === null ? null : goesBack ? 'replace' : 'replay';
  if (use === 'replace' && reconcilers.length > 0) {
    const managers = formatList(reconcilers.map(describeObject));
    return refuse(
      'precondition-unmet',
      `${describeObject(ref)} needs a new archive path after it goes back to a snapshot, and ${managers} would revert that`,
      `Suspend ${managers}, and re-run. Commit the Cluster's new serverName before you resume.`,
    );
  }
  const removal = planRemoval(database, others);
  const names = formatList(others.map(({ name }) => name));
  const kept =
    removal.retained.length === 0
      ? ''
      : `; their PVs are kept: ${formatList(removal.retained.map(({ name }) => name))}`;
  const notes = {
    replay: `${member.name} then replays the WAL archive ${archive?.path}, so only writes that were not archived are lost`,
    replace: `${describeObject(ref)} gets a new archive path, because ${archive?.path} has later WAL. Take a base backup afterwards`,
  };
  return amendPlan(verdict, passedOver, {
    work: { onlyMember: { ...removal, member: member.name, archive: use } },
    warnings: [
      ...(others.length === 0
        ? []
        : [
            `${member.name} becomes the primary. The PVCs of ${names} are deleted, and the operator clones new members${kept}`,
          ]),
      ...(use === null ? [] : [notes[use]]),
    ],
    doubts: others.length === 0 ? [] : [`all members of ${describeObject(ref)} get the data of ${member.name}`],
  });
}
