/**
 * Judges each scheduled check by what the receivers know afterwards. Nothing in this folder imports product code.
 * docs/testing.md lists the rules and their exemptions.
 */
import { isIn } from '../aws/cloud.ts';
import { formatTime, hour, minute } from '../clock.ts';
import type { Application, Fault, Layer, ObservedCluster } from './model.ts';
import { type Message, namesApplication, type Receivers } from './receivers.ts';
import { type RestoreResult, restore } from './restore.ts';

export type Rule = 'silent' | 'no-page' | 'no-cause' | 'stale-copy' | 'false-alarm' | 'noise' | 'heartbeat';

export interface Violation {
  readonly rule: Rule;
  readonly detail: string;
}

/** The time for follow-ups and copies to catch up after a repair. */
const settleMs = hour;
/** A copy may take 6 h from the end of its backup, which may take 4 h. */
const copyDeadlineMs = 10 * hour;

/** While a fault in one of these layers lasts, nothing outside shows a fault in the layer of the key. */
const concealedBy: Readonly<Record<Layer, readonly Layer[]>> = {
  rekindle: [],
  access: ['access'],
  velero: ['access'],
  schedule: ['access'],
  key: ['access'],
  location: ['access', 'velero', 'schedule'],
  pvc: ['access', 'velero', 'location', 'files'],
  backup: ['access', 'velero', 'location', 'backup', 'files'],
  files: ['access', 'velero', 'location', 'backup', 'files'],
  copy: ['access', 'velero', 'location', 'schedule', 'key', 'backup', 'files', 'copy'],
};

/** The truth about one application when a check starts. */
interface Truth {
  readonly application: Application;
  /** Null if it can be restored within its RPO. */
  readonly loss: RestoreResult | null;
  /** Whether only a restore test can show that loss. */
  readonly needsTest?: boolean;
  readonly offsiteLoss: RestoreResult | null;
  /** The first good backup after a repair may still be on its way off-site. */
  readonly awaitsCopy: boolean;
  readonly evident: readonly Fault[];
  readonly isHealthy: boolean;
}

export interface Observation {
  readonly at: number;
  readonly applications: readonly Truth[];
  readonly active: readonly Fault[];
  /** Repaired, but no good backup has followed yet. */
  readonly lingering: readonly Fault[];
  readonly isHealthy: boolean;
  /** When the previous check started, if the cluster has been healthy ever since. */
  readonly healthySince: number | null;
  /** When a check could last list the namespaces. */
  readonly listedAt: number;
}

/** Tries the restores. Call it when a check is due. */
export function observe(cluster: ObservedCluster, faults: readonly Fault[], previous?: Observation): Observation {
  const active = faults.filter(({ repairedAt }) => repairedAt === undefined);
  const unsettled = faults.filter((fault) => !hasSettled(cluster, fault, settleMs + getRetestMs(cluster, fault)));
  const catchingUp = faults.filter((fault) => !active.includes(fault) && !hasSettled(cluster, fault, copyDeadlineMs));
  const isHidden = active.some(({ layer, hidesCluster }) => layer === 'rekindle' || hidesCluster);
  const listedAt = isHidden ? (previous?.listedAt ?? 0) : Date.now();
  const listed = cluster.applications.filter(
    ({ name, createdAt }) => createdAt <= listedAt || name in cluster.profile.applications,
  );
  const applications = listed.map((application) => ({
    application,
    ...findLosses(cluster, application),
    awaitsCopy: catchingUp.some((fault) => fault.affects(application)),
    evident: active.filter((fault) => fault.affects(application) && fault.isEvident(application)),
    isHealthy: !unsettled.some((fault) => fault.affects(application)),
  }));
  const wasHealthy = previous?.isHealthy && faults.every(({ startedAt }) => startedAt < previous.at);
  const healthySince = wasHealthy ? previous.at : null;
  const lingering = unsettled.filter((fault) => !active.includes(fault));
  return { at: Date.now(), applications, active, lingering, isHealthy: unsettled.length === 0, healthySince, listedAt };
}

function findLosses({ cloud, place, velero, profile: { copy } }: ObservedCluster, application: Application) {
  if (application.rpoHours === null) return { loss: null, offsiteLoss: null };
  const earliest = Date.now() - application.rpoHours * hour;
  const buckets = [cloud.buckets.get(velero.bucketName)];
  const local = restore(cloud, place, buckets, application);
  const isLost = local.losesFrom < earliest;
  const offsiteBuckets = [...cloud.buckets.values()].filter((bucket) => copy && isIn(bucket, copy));
  const offsite = copy && restore(cloud, copy, offsiteBuckets, application);
  return {
    loss: isLost ? local : null,
    needsTest: isLost && restore(cloud, place, buckets, application, () => true).losesFrom >= earliest,
    offsiteLoss: offsite && offsite.losesFrom < earliest - copyDeadlineMs ? offsite : null,
  };
}

/** Call it when the check has ended. Drops the losses that a backup or copy has ended since it started. */
export function confirm(cluster: ObservedCluster, observation: Observation): Observation {
  const applications = observation.applications.map((truth) => {
    if (truth.loss === null && truth.offsiteLoss === null) return truth;
    const { loss, offsiteLoss } = findLosses(cluster, truth.application);
    return { ...truth, loss: loss && truth.loss, offsiteLoss: offsiteLoss && truth.offsiteLoss };
  });
  return { ...observation, applications };
}

/** These faults fail restore tests. A PVC is tested again after 4 h, and each follow-up tests one. */
function getRetestMs({ profile, applications }: ObservedCluster, { layer, needsTest }: Fault): number {
  if (!profile.policies.default.restoreTest || !(layer === 'key' || needsTest)) return 0;
  return 4 * hour + applications.flatMap(({ pvcs }) => pvcs).length * 15 * minute;
}

/** A repair has had its effect when each policy has taken a good backup since. */
function hasSettled(
  { profile, velero, cloud }: ObservedCluster,
  { repairedAt, layer }: Fault,
  afterMs: number,
): boolean {
  const settledAt = Date.now() - afterMs;
  if (repairedAt === undefined || repairedAt > settledAt) return false;
  if (layer === 'rekindle' || layer === 'access') return true;
  const good = velero.attempts.filter(
    ({ createdAt, phase, finishedAt, snapshotIds }) =>
      createdAt >= repairedAt &&
      phase === 'Completed' &&
      finishedAt <= settledAt &&
      snapshotIds.every((id) => (cloud.snapshots.get(id)?.endsAt ?? 0) <= settledAt),
  );
  return Object.keys(profile.policies).every((policy) =>
    good.some(({ schedule }) => schedule === `rekindle-${policy}`),
  );
}

/** Call it once the check has had the time to finish. */
export function judge(cluster: string, observation: Observation, receivers: Receivers): Violation[] {
  const pings = receivers.pings.filter((ping) => ping.cluster === cluster && ping.at >= observation.at);
  if (observation.active.some(({ layer }) => layer === 'rekindle'))
    return pings.length === 0 ? [] : [{ rule: 'heartbeat', detail: 'a heartbeat arrived although Rekindle is down' }];
  const ofCluster = (messages: Iterable<Message>) => [...messages].filter((one) => one.cluster === cluster);
  const [tickets, pages] = [ofCluster(receivers.tickets.values()), ofCluster(receivers.pages.values())];
  const violations = observation.applications.flatMap((truth) => judgeApplication(truth, observation, tickets, pages));
  if (!pings.some(({ isFailure }) => !isFailure || !observation.isHealthy))
    violations.push({ rule: 'heartbeat', detail: 'the check sent no heartbeat' });
  if (observation.isHealthy && violations.length === 0) {
    for (const { title } of [...tickets, ...pages])
      violations.push({ rule: 'false-alarm', detail: `the cluster is healthy, but this is open: ${title}` });
  }
  const { healthySince } = observation;
  const quietFrom = healthySince === null ? Number.POSITIVE_INFINITY : healthySince + settleMs;
  for (const { title } of ofCluster(receivers.messages).filter(({ at }) => at > quietFrom))
    violations.push({ rule: 'noise', detail: `a message on a healthy day: ${title}` });
  return violations;
}

function judgeApplication(
  truth: Truth,
  { active, lingering }: Observation,
  tickets: Message[],
  pages: Message[],
): Violation[] {
  const { application, loss, needsTest, offsiteLoss, evident, isHealthy } = truth;
  const { name, rpoHours } = application;
  const naming = (messages: Message[]) => messages.filter((message) => namesApplication(message, name));
  const open = naming(tickets);
  const violations: Violation[] = [];
  const add = (rule: Rule, detail: string) => violations.push({ rule, detail: `${name} ${detail}` });
  const describe = ({ weakest, losesFrom }: RestoreResult) =>
    `${weakest} would lose everything since ${formatTime(losesFrom)} (RPO ${rpoHours} h)`;
  if (isHealthy)
    for (const { title } of [...open, ...naming(pages)]) add('false-alarm', `is healthy, but this is open: ${title}`);
  if (rpoHours === null) return violations;
  const isUntested = open.some(({ text }) => /restore test of PVC \S+ could not run/.test(text));
  if (loss !== null && open.length === 0) add('silent', `is named by no open notification, but ${describe(loss)}`);
  else if (loss !== null && naming(pages).length === 0 && !(needsTest && isUntested))
    add('no-page', `has paged no one, but ${describe(loss)}`);
  if (offsiteLoss !== null && !truth.awaitsCopy && open.length === 0)
    add('stale-copy', `is named by no open notification, but off-site ${describe(offsiteLoss)}`);
  const isTold = ({ cause }: Fault) => open.some(({ text }) => cause.test(text));
  for (const fault of evident.filter((one) => !(one.needsTest && isUntested))) {
    const concealing = [...active, ...lingering.filter(isTold)].filter(
      (other) => other !== fault && other.affects(application) && concealedBy[fault.layer].includes(other.layer),
    );
    const isExcused = concealing.length > 0 && (loss === null || concealing.some(isTold) || evident.some(isTold));
    if (!isTold(fault) && !isExcused) add('no-cause', `has no open notification with this cause: ${fault.description}`);
  }
  return violations;
}
