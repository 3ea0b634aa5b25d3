import type { VeleroTarget } from '../../../activities/velero/api/contract.ts';
import type { SavedVolume } from '../../../activities/velero/backup/contract.ts';
import { ebsSnapshots } from '../../../contracts/ebs-driver.ts';
import { readinessNamespace } from '../../../contracts/marks.ts';
import { epoch } from '../../../contracts/restore-points/lineage.ts';
import { rankRestorePoints } from '../../../contracts/restore-points/select.ts';
import { groupBy } from '../../../lib/objects.ts';
import { previewWithFacts } from '../../engine/preview-plan.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { scenario as namespaceRestore } from '../../scenarios/namespace-restore/part.ts';
import { listArchives } from '../../shared/restore-points/exposed-claims.ts';
import type { CopyFacts, PointFacts } from '../../shared/restore-points/found-point.ts';
import { isUsablePoint, prefersVelero } from '../../shared/restore-points/kasten-points.ts';
import { listVolumeCopies } from '../../shared/restore-points/list-volume-copies.ts';
import { snapshotPoints } from '../../shared/restore-points/snapshot-points.ts';
import { findCoveringBackups } from '../../shared/velero/coverage.ts';
import { checkPlan } from './answer.ts';
import { findSnapshots, readBackupStanding, readRestoreTests, readSavedVolumes, readVeleroSettings } from './assess.ts';
import type { BackupPreview, BackupPreviews, ClaimSnapshot, KastenPreview } from './facts.ts';
import { findUnprotected, previewEvacuations, previewRebinds } from './preview-losses.ts';
import { previewStandbys } from './standbys.ts';

/** Each backup is downloaded in full. Beyond this limit, only those of the highest-priority namespaces are checked. */
const mostBackups = 20;

/** This many snapshots, with their tags, fit into one Temporal payload. */
const snapshotsAtOnce = 400;

/** A planner. `critical` must be in priority order. */
export async function previewBackups(
  { cluster, critical }: { readonly cluster: string; readonly critical: readonly string[] },
  context: ScenarioContext,
): Promise<BackupPreviews> {
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const place = { cluster, veleroNamespace };
  const whole = await readBackupStanding(place);
  const standing = { ...whole, claims: whole.claims.filter(({ namespace }) => critical.includes(namespace)) };
  const covered = new Map<string, string[]>();
  for (const [namespace, backup] of findCoveringBackups({ ...standing, namespaces: critical })) {
    covered.set(backup, [...(covered.get(backup) ?? []), namespace]);
  }
  const backups: BackupPreview[] = [];
  const groups = [...covered].slice(0, mostBackups);
  for (const [newest, namespaces] of groups) {
    context.report(`backup ${newest}`);
    const preview = await planRestore(cluster, newest, namespaces, context);
    // One namespace may be the reason for an older backup, which the others would not get on their own.
    if (preview.name !== newest && namespaces.length > 1 && groups.length + namespaces.length <= mostBackups) {
      groups.push(...namespaces.map((one): [string, string[]] => [newest, [one]]));
      continue;
    }
    const { recoveryId, workflowId } = context;
    const volumes = await tryRead(() => readSavedVolumes({ ...place, recoveryId, workflowId, backup: preview.name }));
    backups.push({ namespaces, volumes, ...preview });
  }
  const volumes = backups.flatMap((backup) => (backup.volumes.kind === 'answer' ? backup.volumes.answer : []));
  const { settings } = context;
  const others = await readOtherTools(place, { standing, backups, critical }, context);
  const standbys = await previewStandbys(cluster, critical, context);
  return {
    ...{ standing, backups, ...others, ...(standbys.length > 0 && { standbys }) },
    ...(await findUnprotected(cluster, whole, critical, context)),
    veleroNamespace,
    rebinds: await previewRebinds(cluster, standing, critical, context),
    evacuations: await tryRead(() => previewEvacuations(cluster, context)),
    completedSnapshots: await tryRead(() => listCompletedSnapshots(settings.region, volumes)),
  };
}

async function readOtherTools(
  place: VeleroTarget,
  {
    standing,
    backups,
    critical,
  }: Pick<BackupPreviews, 'standing' | 'backups'> & { readonly critical: readonly string[] },
  context: ScenarioContext,
): Promise<Pick<BackupPreviews, 'snapshots' | 'kasten' | 'tests' | 'archives'>> {
  const { settings, report } = context;
  report('other backup tools');
  const saved = Object.fromEntries(
    backups.map(({ name, volumes }) => [name, volumes.kind === 'answer' ? volumes.answer : null]),
  );
  const { claims } = standing;
  const copies = await listVolumeCopies({ place, velero: true, settings, claims, saved, namespaces: critical });
  const snapshots = snapshotsOf({ ...copies, standing, saved, locations: { kind: 'answer', answer: [] } });
  const kasten = await previewKastenRestores(copies, { standing, backups }, critical, context);
  const archives = listArchives(copies).filter(({ namespace }) => critical.includes(namespace));
  const found = { snapshots, kasten, ...(archives.length > 0 && { archives }) };
  // The test results are stored in Velero's namespace.
  if (standing.backups.length === 0) return found;
  return { ...found, tests: await tryRead(() => readRestoreTests(place)) };
}

/** The best snapshot of each PVC. The backups' own copies are evaluated separately. */
function snapshotsOf(facts: PointFacts): ClaimSnapshot[] {
  const candidates = snapshotPoints(facts, []).map(
    ({ claim, name, takenAt, isCopy, domain, usable, certain, because }) => ({
      ...{
        id: name,
        volume: null,
        backup: null,
        time: takenAt ?? epoch,
        isUndated: isCopy === true || takenAt === null,
      },
      ...{ claim, obstacle: usable && certain ? null : (because ?? 'unusable'), grade: Number(domain === 'elsewhere') },
    }),
  );
  return [...groupBy(candidates, ({ claim }) => claim)].flatMap(([claim, own]) => {
    const [best] = rankRestorePoints({ candidates: own });
    if (claim === null || best === undefined) return [];
    return { claim, name: best.id, takenAt: best.isUndated ? null : best.time, inRegion: best.grade === 0 };
  });
}

/** The stand-in namespace is a copy, which may not use the original's retained PVs. A real restore may, so that is no obstacle here. */
const restoreOfStandIn: typeof namespaceRestore = {
  ...namespaceRestore,
  assess(admitted, context) {
    const input = { ...admitted.input, replacesOriginals: true };
    return namespaceRestore.assess({ ...admitted, input }, context);
  },
  decide(admitted, facts, now) {
    const { velero } = facts;
    if (!velero?.survey) return namespaceRestore.decide(admitted, facts, now);
    // A pod without a node counts only against its own namespace.
    const { claimData: _ofTheCopy, placement: _, ...survey } = velero.survey;
    return namespaceRestore.decide(admitted, { ...facts, velero: { ...velero, survey } }, now);
  },
};

/** Plans `latest`, as an operator would. `newest` is the last finished backup of the namespaces. */
async function planRestore(
  cluster: string,
  newest: string,
  namespaces: readonly string[],
  context: ScenarioContext,
): Promise<Omit<BackupPreview, 'namespaces' | 'volumes'>> {
  const surveys: Omit<BackupPreview, 'namespaces' | 'volumes' | 'plan'>[] = [];
  const input = {
    cluster,
    backup: 'latest',
    tool: 'velero' as const,
    namespaces,
    dryRun: true,
    namespaceMapping: Object.fromEntries(namespaces.map((name) => [name, readinessNamespace])),
    // This engine exercises the storage location. If that is unavailable, no new backups are being saved either.
    engine: 'velero' as const,
  };
  const plan = await tryRead(() =>
    previewWithFacts(restoreOfStandIn, input, context, ({ velero }) => {
      const { emptyNamespaces: empty = [], claims: findings = [], backupErrors: errors = [] } = velero?.survey ?? {};
      const unserved = velero?.survey?.samples.unserved ?? [];
      const unplaced = velero?.survey?.placement?.unplaced.filter(({ losesPods }) => losesPods) ?? [];
      const name = velero?.survey?.backup.name ?? newest;
      surveys.push({
        name,
        ...(name !== newest && { skipped: velero?.found.others ?? [] }),
        empty,
        findings,
        errors,
        ...(unserved.length > 0 && { unserved }),
        ...(unplaced.length > 0 && { unplaced }),
      });
    }),
  );
  return { plan, ...(surveys[0] ?? { name: newest, empty: [], findings: [], errors: [] }) };
}

/** The EBS snapshots of these volumes that EC2 reports as completed. */
async function listCompletedSnapshots(region: string, volumes: readonly SavedVolume[]): Promise<string[]> {
  const handles = ebsSnapshots(volumes.map(({ handle }) => handle));
  const found: string[] = [];
  for (let from = 0; from < handles.length; from += snapshotsAtOnce) {
    const { candidates } = await findSnapshots({
      region,
      snapshotHandles: handles.slice(from, from + snapshotsAtOnce),
    });
    found.push(...candidates.filter(({ state }) => state === 'completed').map(({ snapshotId }) => snapshotId));
  }
  return found;
}

/** K10 needs a separate plan for each namespace. */
const mostPlans = 100;

/** Previews a K10 restore into an unused namespace, wherever `latest` might choose K10. */
async function previewKastenRestores(
  { cluster, kasten }: CopyFacts,
  { standing, backups }: Pick<BackupPreviews, 'standing' | 'backups'>,
  critical: readonly string[],
  context: ScenarioContext,
): Promise<KastenPreview[]> {
  if (kasten.kind === 'silence') return [];
  const { points, policies = [] } = kasten.answer;
  const seen: KastenPreview[] = [];
  for (const namespace of critical) {
    const own = points.filter((point) => point.namespace === namespace && !point.imported);
    const [newest] = own;
    const backup = backups.find(({ namespaces }) => namespaces.includes(namespace));
    const veleroAt = standing.backups.find(({ name }) => name === backup?.name)?.startedAt;
    const velero = { at: Date.parse(veleroAt ?? epoch), doubt: findFlaw(backup, namespace) };
    const isPassedOver = (takenAt: string | null): boolean =>
      prefersVelero(velero, { at: Date.parse(takenAt ?? epoch) });
    if (newest === undefined || isPassedOver(newest.takenAt)) continue;
    context.report(`restore points of ${namespace}`);
    const input = {
      cluster,
      backup: 'latest',
      tool: 'kasten-k10',
      namespaces: [namespace],
      namespaceMapping: { [namespace]: readinessNamespace },
      dryRun: true,
    } as const;
    let chosen = { point: newest.name, takenAt: newest.takenAt, claims: 0 };
    const plan = await tryRead(async () => {
      if (seen.length >= mostPlans) throw new Error(`only ${mostPlans} namespaces are planned with K10`);
      return previewWithFacts(namespaceRestore, input, context, ({ kasten: survey }) => {
        if (survey?.kind !== 'planned') return;
        for (const { name, takenAt } of survey.points)
          chosen = { point: name, takenAt, claims: survey.expected.claims };
      });
    });
    if (isPassedOver(chosen.takenAt)) continue;
    const intervals = policies.flatMap(({ name, valid, intervalSeconds }) =>
      valid && own.some(({ policy }) => policy === name) ? (intervalSeconds ?? []) : [],
    );
    const exported = own.some((point) => point.exported && isUsablePoint(point));
    seen.push({
      namespace,
      ...chosen,
      plan,
      exported,
      intervalSeconds: intervals.length === 0 ? null : Math.min(...intervals),
    });
  }
  return seen;
}

/** Why a restore of the namespace would prefer even an older K10 restore point, or null. */
function findFlaw(backup: BackupPreview | undefined, namespace: string): string | null {
  if (backup === undefined || checkPlan(backup.plan).outcome !== 'yes' || backup.empty.includes(namespace))
    return 'no backup can restore it';
  const own = backup.findings.filter(({ claim, from = claim }) => from.split('/')[0] === namespace);
  return own.find(({ code }) => code === 'no-data')?.detail ?? null;
}
