import type { RetentionRule, RuleTag } from '../../../activities/aws/recycle-bin/contract.ts';
import { marks } from '../../../contracts/marks.ts';
import { describeWindow, type WalArchive } from '../../../contracts/operators/wal-archive.ts';
import { ownValue } from '../../../lib/objects.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { ReadResult } from '../../engine/retries.ts';
import { claimsWithData } from '../../shared/restore-points/exposed-claims.ts';
import { pathOf } from '../../shared/restore-points/found-point.ts';
import { formatAge } from '../../shared/velero/coverage.ts';
import { adviseBackup, secondsSince, toAdvice } from './answer.ts';
import { createRemedyFormatter, type RemedyFormatter } from './commands.ts';
import type { ClusterReadiness, GapAdvice, OffsiteOutlook, Outlook, ZoneOutlook } from './contract.ts';
import { archiveAdvice } from './evaluate-pvcs.ts';
import type {
  BackupPreviews,
  CriticalVolume,
  DisasterFacts,
  EvacuationPreview,
  OffsiteFacts,
  ReadinessFacts,
} from './facts.ts';
import { createRpoLookup } from './objectives.ts';

/** Per outlook, in `targets` and in the text. */
const maxTargets = 200;
const maxNamed = 5;

type Facts = Pick<ReadinessFacts, 'backups' | 'controlPlane' | 'recoveryPointTargetSeconds'> & DisasterFacts;
type Silence = Extract<ReadResult<never>, { kind: 'silence' }>;

/** What a deleted volume, a lost zone and a lost region would cost. `now` is in milliseconds since the epoch. */
export function evaluateDisasters(
  cluster: string,
  facts: Facts,
  now: number,
): Required<Pick<ClusterReadiness, 'recycleBin' | 'zones' | 'offsite'>> &
  Pick<ClusterReadiness, 'archives' | 'unprotected'> {
  const { archives, others } = facts.backups.kind === 'answer' ? facts.backups.answer : {};
  return {
    ...(archives && { archives: archives.map(evaluateArchive) }),
    ...(others && { unprotected: evaluateOthers(others, createRemedyFormatter(cluster, facts, now)) }),
    recycleBin: evaluateRecycleBin(facts),
    zones: evaluateZones(cluster, facts, now),
    offsite: evaluateOffsite(facts, now),
  };
}

function outlook(
  state: Outlook['state'],
  detail: string,
  advice: string | GapAdvice = '',
  targets: readonly string[] = [],
): Outlook {
  return { state, detail, ...toAdvice(advice), targets: targets.slice(0, maxTargets), count: targets.length };
}

export const unprotectedAdvice = `Add their namespaces to a backup Schedule. If the data needs no backup, annotate the PVC or its namespace with ${marks.backup}=not-needed.`;

function evaluateOthers(
  { count, unprotected }: NonNullable<BackupPreviews['others']>,
  formatRemedy: RemedyFormatter,
): Outlook {
  if (unprotected.kind === 'silence') return unread('their copies', unprotected);
  if (unprotected.answer.length === 0)
    return outlook('ok', `${plural(count, 'such PVC has', 'such PVCs have')} a usable copy`);
  const pvcs = unprotected.answer;
  const detail = `no usable backup or snapshot exists of ${listNames(pvcs)}`;
  return { ...outlook('gap', detail, unprotectedAdvice, pvcs), command: formatRemedy('schedule', pvcs) };
}

function evaluateArchive(archive: WalArchive): Outlook {
  const { namespace, name, path, problem } = archive;
  const detail = `WAL archive ${path}: ${describeWindow(archive)}`;
  return outlook(problem === null ? 'ok' : 'gap', detail, problem === null ? '' : archiveAdvice, [
    `${namespace}/${name}`,
  ]);
}

function unread(what: string, { because, next }: Silence): Outlook {
  return outlook('unknown', `${what} could not be read (${because})`, next);
}

function listNames(names: readonly string[]): string {
  return formatList(names, maxNamed);
}

function formatStrictest(targets: readonly string[], getRpo: (target: string) => number | null): string {
  return formatAge(targets.reduce((least, target) => Math.min(least, getRpo(target) ?? Infinity), Infinity));
}

function notInEc2(volumes: readonly CriticalVolume[]): Outlook | null {
  const names = volumes.filter(({ tags }) => tags === null).map(({ claim }) => claim);
  if (names.length === 0) return null;
  const next = 'Run `rekindle recover pvc NAME -n NAMESPACE --dry-run` for each PVC.';
  return outlook('unknown', `EC2 did not return the volumes of ${listNames(names)}`, next, names);
}

function evaluateRecycleBin({ volumes, rules, controlPlane }: Facts): Outlook {
  if (volumes.kind === 'silence') return unread('the critical EBS volumes', volumes);
  if (volumes.answer.length === 0) return outlook('not-applicable', 'no critical PVC is on EBS');
  if (rules.kind === 'silence') return unread('the Recycle Bin retention rules', rules);
  const active = rules.answer.filter((rule) => rule.resourceType === 'EBS_VOLUME' && rule.status === 'available');
  const uncovered = volumes.answer
    .filter(({ tags }) => tags !== null && !active.some((rule) => covers(rule, tags)))
    .map(({ claim }) => claim);
  if (uncovered.length === 0) {
    const detail = `Recycle Bin retention rules cover ${plural(volumes.answer.length, 'critical EBS volume')}`;
    return notInEc2(volumes.answer) ?? outlook('ok', detail);
  }
  const detail = `no Recycle Bin retention rule covers ${listNames(uncovered)}, so a deletion loses every write since the last snapshot`;
  const command = `aws rbin create-rule --resource-type EBS_VOLUME --retention-period RetentionPeriodValue=7,RetentionPeriodUnit=DAYS --region ${controlPlane.region}`;
  const next = `Create a rule with the CloudFormation template, or run \`${command}\`.`;
  return { ...outlook('gap', detail, next, uncovered), command };
}

function covers({ tags: included, excludedTags }: RetentionRule, tags: Readonly<Record<string, string>>): boolean {
  const matches = ({ key, value }: RuleTag) => {
    const actual = ownValue(tags, key);
    return actual !== undefined && (value === null || value === actual);
  };
  return (included.length === 0 || included.some(matches)) && !excludedTags.some(matches);
}

/** One outlook per zone that has a Ready node or a critical EBS volume. */
function evaluateZones(cluster: string, facts: Facts, now: number): ZoneOutlook[] {
  const { volumes, nodeZones, backups } = facts;
  const known = volumes.kind === 'answer' ? volumes.answer : [];
  const nodes = nodeZones.kind === 'answer' ? nodeZones.answer : null;
  const zones = [...new Set([...(nodes ?? []), ...known.flatMap(({ zone }) => zone ?? [])])].filter(Boolean).sort();
  const failed =
    (volumes.kind === 'silence' ? unread('the critical EBS volumes', volumes) : notInEc2(known)) ??
    (nodeZones.kind === 'silence' ? unread('the nodes', nodeZones) : null);
  if (zones.length === 0) {
    const none =
      failed ?? outlook('unknown', 'no Ready node has a zone', 'Check the label topology.kubernetes.io/zone.');
    return [{ ...none, zone: null, nodes: null, pvcs: 0, dataLossSeconds: null }];
  }
  const evacuations = backups.kind === 'answer' ? backups.answer.evacuations : backups;
  return zones.map((zone) => {
    const counts = {
      zone,
      nodes: nodes?.filter((one) => one === zone).length ?? null,
      pvcs: known.filter((one) => one.zone === zone).length,
    };
    const command = `rekindle recover zone ${zone} --cluster ${cluster} --dry-run`;
    const plan = evacuations?.kind === 'answer' ? evacuations.answer.find((one) => one.zone === zone) : undefined;
    if (plan === undefined) {
      const unplanned = outlook('unknown', 'its evacuation was not planned', `Run \`${command}\`.`);
      return {
        ...(evacuations?.kind === 'silence' ? unread('its evacuation plan', evacuations) : unplanned),
        ...counts,
        dataLossSeconds: null,
      };
    }
    const { gap, moved, dataLossSeconds } = evaluateEvacuation(plan, facts, now);
    const data =
      moved === 0
        ? 'no critical PVC would move'
        : `${plural(moved, 'critical PVC')} would move, losing up to ${formatAge(dataLossSeconds ?? 0)} of writes`;
    const fine = outlook(
      'ok',
      `${counts.nodes} of ${plural(nodes?.length ?? 0, 'Ready node')} would be lost; ${data}`,
      `Preview it with \`${command}\`.`,
    );
    return { ...(gap ?? failed ?? fine), ...counts, dataLossSeconds };
  });
}

/** Reads the evacuation's plan for the critical namespaces. */
function evaluateEvacuation(
  plan: EvacuationPreview,
  facts: Facts,
  now: number,
): { readonly gap: Outlook | null; readonly moved: number; readonly dataLossSeconds: number | null } {
  const getRpo = createRpoLookup(facts);
  const critical = new Set(facts.controlPlane.criticalNamespaces.map(({ name }) => name));
  const isCritical = ({ pvc }: { readonly pvc: string }): boolean => critical.has(pvc.split('/')[0] ?? '');
  const moved = plan.moved
    .filter(isCritical)
    .map(({ pvc, dataAt }) => ({ pvc, seconds: dataAt === null ? null : secondsSince(dataAt, now) }));
  const left = plan.left.filter((one) => isCritical(one) && !one.hasReplicas);
  const unsaved = moved.filter(({ seconds }) => seconds === null).map(({ pvc }) => pvc);
  const late = moved.filter(({ pvc, seconds }) => (seconds ?? 0) > (getRpo(pvc) ?? Infinity)).map(({ pvc }) => pvc);
  const worst = Math.max(0, ...moved.map(({ seconds }) => seconds ?? 0));
  const findGap = (): Outlook | null => {
    if (plan.refusal) return outlook('gap', plan.refusal.cause, 'Add a node group in another zone.');
    if (left[0])
      return outlook(
        'gap',
        `${left[0].pvc} would stay in the zone: ${left[0].cause}`,
        left[0].next,
        left.map(({ pvc }) => pvc),
      );
    if (unsaved.length > 0)
      return outlook(
        'gap',
        `${listNames(unsaved)} could not be moved: no EBS snapshot exists`,
        adviseBackup('Run `rekindle start cluster-backup` with a policy that takes EBS snapshots.'),
        unsaved,
      );
    if (late.length > 0) {
      const detail = `${listNames(late)} would lose up to ${formatAge(worst)} of writes, but the RPO target is ${formatStrictest(late, getRpo)}`;
      return outlook('gap', detail, adviseBackup('Schedule cluster-backup more often.'), late);
    }
    if (plan.unplaced[0]) return outlook('gap', plan.unplaced[0].cause, plan.unplaced[0].next);
    return plan.doubts[0]
      ? outlook('unknown', plan.doubts[0], 'Check that suitable nodes would be launched in other zones.')
      : null;
  };
  const isTotal = plan.refusal !== undefined || left.length + unsaved.length > 0;
  return { gap: findGap(), moved: moved.length, dataLossSeconds: isTotal ? null : worst };
}

/** The age of the newest intact off-site copy, by namespace and by `namespace/name` of a PVC. */
export function listOffsiteAges(copies: OffsiteFacts['copies'], now: number): ReadonlyMap<string, number> {
  const newest = new Map<string, number>();
  for (const { takenAt, namespaces, claims } of copies) {
    const age = secondsSince(takenAt, now);
    for (const name of [...namespaces, ...claims]) newest.set(name, Math.min(age, newest.get(name) ?? age));
  }
  return newest;
}

/** The off-site RPO is the age of the newest intact copy of the worst-covered critical namespace or PVC. */
function evaluateOffsite(facts: Facts, now: number): OffsiteOutlook {
  const { offsite, backups, controlPlane } = facts;
  const without = (found: Outlook): OffsiteOutlook => ({ ...found, rpoSeconds: null });
  if (offsite.kind === 'silence') return without(unread('the off-site copies', offsite));
  const { destinations, copies, unread: problems } = offsite.answer;
  if (destinations === 0)
    return without(
      outlook('gap', 'no backup policy has off-site copies', 'Add `copies` to a backup policy in the inventory.'),
    );
  if (backups.kind === 'silence') return without(unread('the critical PVCs', backups));
  const newest = listOffsiteAges(copies, now);
  const critical = [
    ...controlPlane.criticalNamespaces.map(({ name }) => name),
    ...claimsWithData(backups.answer.standing.claims).map(pathOf),
  ];
  if (critical.length === 0)
    return without(
      outlook('unknown', 'the inventory lists no critical namespaces', 'List them in `criticalNamespaces`.'),
    );
  const missing = critical.filter((name) => !newest.has(name));
  if (missing.length > 0) {
    const detail = `no intact off-site copy contains ${listNames(missing)}`;
    return without(
      problems.length === 0
        ? outlook(
            'gap',
            detail,
            adviseBackup('Run `rekindle start cluster-backup` with a policy that has `copies`, and check its report.'),
            missing,
          )
        : outlook(
            'unknown',
            `${detail}; not read: ${listNames(problems)}`,
            'Check the destination’s role and bucket.',
            missing,
          ),
    );
  }
  const rpoSeconds = critical.reduce((most, name) => Math.max(most, newest.get(name) ?? 0), 0);
  const regions = [...new Set(copies.map(({ region }) => region))].join(', ');
  const detail = `the off-site RPO is ${formatAge(rpoSeconds)} (copies in ${regions})`;
  const getRpo = createRpoLookup(facts);
  const late = critical.filter((name) => (newest.get(name) ?? 0) > (getRpo(name) ?? Infinity));
  if (late.length === 0) return { ...outlook('ok', detail), rpoSeconds };
  const next = adviseBackup('Check the last run of cluster-backup, or schedule it more often.');
  return {
    ...outlook('gap', `${detail}, but the RPO target is ${formatStrictest(late, getRpo)}`, next, late),
    rpoSeconds,
  };
}
