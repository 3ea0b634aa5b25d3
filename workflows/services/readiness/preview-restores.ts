/** Plans the restores of the critical namespaces as dry runs. Part of a planner. */

import { readinessNamespace } from '../../../contracts/marks.ts';
import { epoch } from '../../../contracts/restore-points/lineage.ts';
import { previewWithFacts } from '../../engine/preview-plan.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { scenario as namespaceRestore } from '../../scenarios/namespace-restore/workflow.ts';
import type { CopyFacts } from '../../shared/restore-points/found-point.ts';
import { isUsablePoint, prefersVelero } from '../../shared/restore-points/kasten-points.ts';
import { checkPlan, isVeleroFailure } from './answer.ts';
import type { BackupPreview, BackupPreviews, KastenPreview } from './facts.ts';

/** A plan compares its backup with the whole cluster, so planning every backup would take quadratic time. */
const mostPlannedBackups = 20;
/** Enough to find one namespace among a thousand. */
const mostExtraPlans = 20;

/**
 * Adds the plans of the first backups. If a plan for several namespaces is refused, each half is planned again, so that
 * the refusal names only those that cause it.
 */
export async function previewRestores(
  cluster: string,
  backups: readonly BackupPreview[],
  context: ScenarioContext,
): Promise<BackupPreview[]> {
  let extraPlans = 0;
  const preview = async (backup: BackupPreview): Promise<BackupPreview[]> => {
    const { name, namespaces, volumes } = backup;
    if (volumes.kind === 'silence' && !isVeleroFailure(volumes.because)) return [backup];
    context.report(`backup ${name}`);
    const planned = await planRestore(cluster, backup, context);
    const answer = planned.plan?.kind === 'answer' ? planned.plan.answer : null;
    const mayConcernOne = answer?.kind === 'refused' && !isVeleroFailure(answer.code);
    if (!mayConcernOne || namespaces.length === 1 || extraPlans >= mostExtraPlans) return [planned];
    extraPlans += 2;
    const half = Math.ceil(namespaces.length / 2);
    const first = await preview(narrowPreview(backup, namespaces.slice(0, half)));
    return [...first, ...(await preview(narrowPreview(backup, namespaces.slice(half))))];
  };
  const previews: BackupPreview[] = [];
  for (const backup of backups.slice(0, mostPlannedBackups)) previews.push(...(await preview(backup)));
  return [...previews, ...backups.slice(mostPlannedBackups)];
}

function narrowPreview(backup: BackupPreview, namespaces: readonly string[]): BackupPreview {
  const { volumes, errors } = backup;
  const wanted = new Set(namespaces);
  const others = new Set(backup.namespaces.filter((name) => !wanted.has(name)));
  return {
    ...backup,
    namespaces,
    errors: errors.filter((error) => !others.has(error.split(': ')[0] ?? '')),
    volumes:
      volumes.kind === 'silence'
        ? volumes
        : { kind: 'answer', answer: volumes.answer.filter(({ namespace }) => wanted.has(namespace)) },
  };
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

async function planRestore(cluster: string, backup: BackupPreview, context: ScenarioContext): Promise<BackupPreview> {
  const empty = new Set(backup.empty);
  const namespaces = backup.namespaces.filter((name) => !empty.has(name));
  if (namespaces.length === 0) return backup;
  const input = {
    cluster,
    backup: backup.name,
    tool: 'velero' as const,
    namespaces,
    dryRun: true,
    namespaceMapping: Object.fromEntries(namespaces.map((name) => [name, readinessNamespace])),
    // This engine exercises the storage location. If that is unavailable, no new backups are being saved either.
    engine: 'velero' as const,
  };
  let surveyed = backup;
  const plan = await tryRead(() =>
    previewWithFacts(restoreOfStandIn, input, context, ({ velero }) => {
      const unserved = velero?.survey?.samples.unserved ?? [];
      const unplaced = velero?.survey?.placement?.unplaced.filter(({ losesPods }) => losesPods) ?? [];
      surveyed = {
        ...backup,
        findings: velero?.survey?.claims ?? [],
        ...(unserved.length > 0 && { unserved }),
        ...(unplaced.length > 0 && { unplaced }),
      };
    }),
  );
  return { ...surveyed, plan };
}

/** K10 needs a separate plan for each namespace. */
const mostPlans = 100;

/** Previews a K10 restore into an unused namespace, wherever `latest` might choose K10. */
export async function previewKastenRestores(
  { cluster, kasten }: CopyFacts,
  { standing, backups }: Pick<BackupPreviews, 'standing' | 'backups'>,
  critical: readonly string[],
  context: ScenarioContext,
): Promise<KastenPreview[]> {
  if (kasten.kind === 'silence' || kasten.answer.points.length === 0) return [];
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
  if (backup === undefined || backup.volumes.kind === 'silence' || backup.empty.includes(namespace))
    return 'no backup can restore it';
  if (backup.plan !== undefined && checkPlan(backup.plan).outcome !== 'yes') return 'its restore would be refused';
  const own = backup.findings.filter(({ claim, from = claim }) => from.split('/')[0] === namespace);
  return own.find(({ code }) => code === 'no-data')?.detail ?? null;
}
