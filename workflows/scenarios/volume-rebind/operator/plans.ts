/** The plans that restore no volume: a rebuild from peers, and a new Cluster from the WAL archive. Pure. */
import type { ManagedDatabase } from '../../../../activities/operators/core/contract.ts';
import { describeWindow, type WalArchive } from '../../../../contracts/operators/wal-archive.ts';
import type { RecoveryPoint, Verdict } from '../../../../contracts/recovery/plan.ts';
import { warnOfFutureAsOf } from '../../../../contracts/restore-points/as-of.ts';
import { describeObject, formatList, formatTime } from '../../../../lib/text.ts';
import type { RebindFacts, RebindRequest } from '../model.ts';
import { hasLoss, type Members, planRemoval, sortMembers } from './members.ts';
import type { ArchivePlanData, CommonPlanData, PeerPlanData } from './model.ts';

function toCommon({ input: { cluster, namespace }, settings }: RebindRequest): Omit<CommonPlanData, 'claim'> {
  return { cluster, namespace, region: settings.region, bucket: settings.artefactBucket };
}

export function planFromPeers(
  request: RebindRequest,
  facts: RebindFacts,
  database: ManagedDatabase,
  now: number,
): Verdict<PeerPlanData> {
  const sorted = sortMembers(request.input, database);
  const { lost, survivors } = sorted;
  const { ref, postgresql } = database;
  const removal = planRemoval(database, lost);
  const [members, peers] = [lost.map(({ name }) => name), survivors.map(({ name }) => name)];
  const healthy = survivors.filter(({ problem }) => problem === null);
  const primary = lost.find(({ name }) => name === postgresql?.primary);
  const doubts = [
    postgresql === undefined && `Rekindle cannot check that the peers of ${describeObject(ref)} hold all its data`,
    primary !== undefined &&
      healthy.length < database.instances - 1 &&
      `the primary ${primary.name} is lost and not every standby answers, so the one that is promoted may lack commits`,
  ].filter((doubt) => doubt !== false);
  const causes = lost.map(({ name, pvcs, lostZone }) => {
    const loss = pvcs.find((one) => one.loss !== null)?.loss;
    return `${name}: ${loss ?? (lostZone === null ? 'force is set' : `no node in ${lostZone} can run it`)}`;
  });
  const unused = (['prefer', 'zone', 'initializationRateMiBps'] as const).filter(
    (name) => request.input[name] !== undefined,
  );
  return {
    kind: 'proceed',
    reason: causes.join('; '),
    work: {
      ...{ ...toCommon(request), ...removal, route: 'peers', members, peers, hasPrimary: postgresql !== undefined },
      claim: survivors[0]?.pvcs[0]?.name ?? request.input.pvc,
    },
    draft: {
      summary: `Rebuild ${formatList(members)} of ${describeObject(ref)} from ${formatList(healthy.map(({ name }) => name))}: delete the pod and PVCs, so that ${facts.cluster.operator?.name} clones a new member`,
      recoveryPoint: estimatePeerLoss(database, sorted, now),
      preconditions: survivors.map(({ name, problem }) => ({
        name: `peer ${name} works`,
        problem: `peer ${name} does not work`,
        blocking: false,
        met: problem === null,
        detail:
          problem ??
          (postgresql ? 'PostgreSQL answers, with the system identifier of the Cluster' : 'its pod is Ready'),
        fix: `Check pod ${name}. The result is partial unless every member works.`,
      })),
      warnings: [
        ...(primary === undefined
          ? []
          : [`${primary.name} is the primary, so a standby is promoted and clients must reconnect`]),
        ...removal.retained.map(({ name }) => `PV ${name} is kept, Released and with the reclaim policy Retain`),
        ...unused.map((name) => `option ${name} has no effect: the operator creates the new volume`),
      ],
      ...(doubts.length > 0 && { approvalBecause: doubts.join('; ') }),
    },
  };
}

/** The operator may have failed over before the recovery started, so any lost member may have been the primary. */
function estimatePeerLoss(
  { postgresql, instances }: ManagedDatabase,
  { lost, survivors }: Members,
  now: number,
): RecoveryPoint {
  if (postgresql === undefined) return { seconds: null, basis: 'the peers are Ready, but their data was not checked' };
  const { primary, isSynchronous } = postgresql;
  const healthy = survivors.filter(({ problem }) => problem === null);
  const isPrimaryLost = lost.some((one) => one.name === primary && (hasLoss(one) || one.lostZone !== null));
  const replayedAt = healthy
    .flatMap(({ state }) => state?.replayedAt ?? [])
    .sort()
    .at(-1);
  if (!isPrimaryLost) {
    const promoted = healthy.find(({ name }) => name === primary)?.state?.replayedAt;
    const earlier =
      promoted && !isSynchronous
        ? `. When it was promoted, its last replicated commit was of ${formatTime(promoted)}`
        : '';
    return { seconds: 0, basis: `the primary ${primary} has the data${earlier}` };
  }
  if (isSynchronous && healthy.length === instances - 1)
    return { seconds: 0, basis: 'replication is synchronous, and every standby answers' };
  if (replayedAt === undefined) return { seconds: null, basis: 'commits that no standby has received are lost' };
  const seconds = Math.max(0, Math.round((now - Date.parse(replayedAt)) / 1000));
  return { seconds, basis: `a standby has the commits up to ${formatTime(replayedAt)}; later ones may be lost` };
}

/** `dataAt` is the time that the selector found the archive to reach. */
export function planFromArchive(
  request: RebindRequest,
  database: ManagedDatabase,
  archive: WalArchive,
  dataAt: string,
  now: number,
): Verdict<ArchivePlanData> {
  const { asOf } = request.input;
  const { ref, instances, postgresql } = database;
  const name = postgresql?.freeName ?? '';
  const isExact = asOf !== undefined && archive.brokenSince !== dataAt && Date.parse(dataAt) < now;
  const state = isExact ? `as of ${formatTime(dataAt)}` : 'up to its last archived WAL';
  const identity = postgresql?.archiveIdentity;
  const isOriginalLost = database.members.every(hasLoss);
  const doubts = [
    asOf !== undefined &&
      !isExact &&
      archive.brokenSince !== null &&
      `the archive ends before asOf: it is ${describeWindow(archive)}`,
    postgresql?.usesIamRole &&
      identity === undefined &&
      `it is unknown whether ServiceAccount ${ref.namespace}/${name} gets the IAM role of the archive: check its trust policy or Pod Identity association`,
  ].filter((doubt) => typeof doubt === 'string');
  const end = isExact ? dataAt : (archive.brokenSince ?? archive.lastBaseBackupAt);
  return {
    kind: 'proceed',
    reason:
      asOf === undefined
        ? `no member of ${describeObject(ref)} has a volume or a usable snapshot`
        : `the WAL archive is ${describeWindow(archive)}`,
    work: {
      ...{ ...toCommon(request), route: 'archive', claim: `${name}-1`, database: ref, instances, name, isOriginalLost },
      targetTime: isExact ? dataAt : null,
    },
    draft: {
      summary: `Recover ${describeObject(ref)} ${state} into the new Cluster ${name}. ${ref.name} is not changed, and applications stay on it until you switch them over`,
      recoveryPoint: {
        seconds: end === null ? null : Math.max(0, Math.round((now - Date.parse(end)) / 1000)),
        basis: isExact
          ? `${name} lacks the writes after ${formatTime(dataAt)}`
          : `WAL archive ${archive.path} is ${describeWindow(archive)}`,
      },
      preconditions:
        identity === undefined
          ? []
          : [
              {
                name: 'the new Cluster gets the IAM role of the archive',
                problem: 'the new Cluster may not get the IAM role of the archive',
                blocking: true,
                met: identity.met,
                detail: identity.detail,
                fix: identity.fix,
              },
            ],
      warnings: [
        `${name} gets its own volumes, password and archive path`,
        ...(asOf === undefined ? [] : warnOfFutureAsOf(asOf, now)),
        ...(isOriginalLost
          ? ['the result will be partial, because the applications are down until they switch over']
          : []),
      ],
      ...(doubts.length > 0 && { approvalBecause: doubts.join('; ') }),
    },
  };
}
