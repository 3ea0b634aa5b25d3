/** Plans a move: the source stops before its final backup, so no write is lost. */

import type { BackupStoreFacts } from '../../../../activities/admission/contract.ts';
import type { Writers } from '../../../../activities/kubernetes/workloads/contract.ts';
import type { ModifierRule } from '../../../../activities/restore/core/contract.ts';
import { usesOffsiteCopies } from '../../../../contracts/backup-source.ts';
import { describeColdVolume, mergeInitializations, shareRegionalRate } from '../../../../contracts/ebs-timing.ts';
import type { NextAction } from '../../../../contracts/recovery/advice.ts';
import type { RunSettings } from '../../../../contracts/recovery/input.ts';
import type { Precondition, Verdict } from '../../../../contracts/recovery/plan.ts';
import { ownValue } from '../../../../lib/objects.ts';
import { describeObject, formatList, plural } from '../../../../lib/text.ts';
import { findFailingWorkloads } from '../../../engine/outcome.ts';
import { refuse } from '../../../engine/scenario.ts';
import { chooseRate } from '../../../shared/volumes/initialization.ts';
import { checkPlacement } from '../../../shared/volumes/placement.ts';
import type { CrossClusterRestoreInput } from '../contract.ts';
import type { CrossFacts, CrossPlanData, MoveFacts, MovePlanData } from '../model.ts';
import { getStore } from '../model.ts';
import { placeLiveWorkloads, readBackupPolicy, readOffsiteTargets, surveyWriters } from '../proxies.ts';
import { estimateTransfer, warnOfFullCopies } from './transfer.ts';

/** A move overwrites the stopped workloads that a standby or an earlier move has left in the target. */
export const moveDefaults = { existing: 'update' } as const;

/** Fields that describe the move or this run, and are not passed to its restore. */
const ownFields: ReadonlySet<string> = new Set([
  ...['move', 'policy', 'backup', 'dryRun', 'approval', 'reason', 'planHash', 'discardCheckpoint'],
  ...['requestedBy', 'requestProof', 'requesterAccount'],
]);

/** The only assessment of this scenario that contacts the source. */
export async function assessMove(
  input: CrossClusterRestoreInput,
  store: BackupStoreFacts,
  targetRegion: string,
): Promise<MoveFacts> {
  const { fromCluster, toCluster, namespaces = [], policy: name = 'default' } = input;
  const policy = await readBackupPolicy({ cluster: fromCluster, policy: name });
  const access = ownValue(store.offsite ?? {}, toCluster);
  const usesCopies = usesOffsiteCopies(input.backupSource, access);
  const targets =
    usesCopies && policy.hasCopies ? await readOffsiteTargets({ cluster: fromCluster, policy: name, namespaces }) : [];
  const [source, target, failingBefore, placement] = await Promise.all([
    surveyWriters({ cluster: fromCluster, namespaces }),
    surveyWriters({ cluster: toCluster, namespaces }),
    findFailingWorkloads({ cluster: fromCluster, namespaces, age: 'any' }),
    placeLiveWorkloads({
      cluster: toCluster,
      fromCluster,
      namespaces,
      modifiers: (input.modifiers ?? []) as readonly ModifierRule[],
      zones: input.zoneMapping ?? {},
      ...(usesCopies && { regions: { [store.region]: targetRegion } }),
    }),
  ]);
  const destination = targets.find((one) => access?.destinations.includes(one.destination));
  const lacksCopies = `policy ${name} has no \`copies\` in the region and account of ${toCluster}`;
  const copyProblem = usesCopies ? (destination === undefined ? lacksCopies : destination.problem) : null;
  return { policy, copyProblem, source, target, failingBefore, placement, ...(destination && { destination }) };
}

/** `facts` are those of a restore from the latest backup, which show what the target lacks. Pure. */
export function decideMove(
  input: CrossClusterRestoreInput,
  facts: CrossFacts,
  move: MoveFacts,
  { initialization }: RunSettings,
): Verdict<CrossPlanData> {
  const { fromCluster, toCluster, namespaces = [] } = input;
  const { source, target, policy, failingBefore } = move;
  if (facts.health.kind === 'ill') return refuse(facts.health.code, facts.health.message);
  const store = getStore({ source: facts.source });
  if (store === null) {
    const next = `Set \`buckets.velero\` of ${fromCluster} in the inventory to the bucket of its Velero backups.`;
    return refuse('precondition-unmet', `the inventory has no Velero bucket for ${fromCluster} (buckets.velero)`, next);
  }
  const empty = namespaces.filter(
    (name) =>
      !source.workloads.some(({ namespace }) => namespace === name) &&
      !source.claims.some((one) => one.startsWith(`${name}/`)),
  );
  if (empty.length > 0) {
    const next = 'Check `namespaces`, and that `fromCluster` is the cluster that runs the application now.';
    return refuse('nothing-selected', `${fromCluster} has no workload or PVC in ${formatList(empty)}`, next);
  }
  const isRunning = ({ workloads }: Writers): boolean => workloads.some((one) => one.isRunning);
  // Repeating a finished move would put the source's outdated data over the target's.
  if (!isRunning(source) && isRunning(target)) {
    const message = `the workloads run in ${toCluster} and not in ${fromCluster}, whose data may be outdated`;
    return refuse(
      'precondition-unmet',
      message,
      `To move them back, swap the clusters. To overwrite ${toCluster} regardless, scale its workloads to 0 first.`,
    );
  }
  const replaced = target.claims.filter((claim) => source.claims.includes(claim));
  const toRefs = ({ workloads, reconcilers }: Writers) => ({
    workloads: workloads.map(({ kind, namespace, name, uid }) => ({ kind, namespace, name, uid })),
    reconcilers,
  });
  const { sizesGiB = [] } = source;
  const rateMiBps = chooseRate(null, initialization);
  const volumes = shareRegionalRate(sizesGiB.map((sizeGiB) => ({ sizeGiB, rateMiBps, priority: 1 })));
  const work: MovePlanData = {
    ...{ kind: 'move', cluster: toCluster, fromCluster, namespaces, store, replaced, failingBefore },
    policy: policy.name,
    claims: source.claims,
    running: source.workloads.filter((one) => one.isRunning).map(describeObject),
    source: toRefs(source),
    target: toRefs(target),
    baselines: { cluster: fromCluster, region: facts.source.region, bucket: facts.source.artefactBucket },
    ...((sizesGiB.length > 0 || facts.survey === null) && { transfer: estimateTransfer(sizesGiB, move.destination) }),
    restoreInput: Object.fromEntries(Object.entries(input).filter(([name]) => !ownFields.has(name))),
  };
  const overwrites =
    replaced.length === 0
      ? ''
      : `; the data of PVC ${formatList(replaced)} in ${toCluster} is replaced (the PVs are kept)`;
  return {
    kind: 'proceed',
    reason: `${plural(source.workloads.length, 'workload')} and ${plural(source.claims.length, 'PVC')} to move`,
    work,
    draft: {
      summary: `Move ${formatList(namespaces)} from ${fromCluster} to ${toCluster}: ${work.transfer ? 'copy the data, ' : ''}stop the workloads, take a final backup, restore it, verify and promote`,
      recoveryPoint: { seconds: 0, basis: `the workloads of ${fromCluster} stop before the final backup` },
      approvalBecause: `the application is down from the final backup until the move ends${overwrites}`,
      preconditions: listPreconditions(input, facts, move),
      ...mergeInitializations(volumes.map(describeColdVolume)),
      warnings: [
        ...(work.transfer ? warnOfFullCopies(move) : []),
        ...(isRunning(target)
          ? [`The workloads also run in ${toCluster}. Writes that it has accepted stay only on its replaced volumes`]
          : []),
        ...source.warnings.map((warning) => `${fromCluster}: ${warning}`),
        ...target.warnings.map((warning) => `${toCluster}: ${warning}`),
        ...(facts.survey?.requirements ?? []).flatMap(({ isUnmet, isUnchecked, detail }) =>
          isUnmet || isUnchecked ? [] : detail,
        ),
        `Switch DNS to ${toCluster} yourself`,
      ],
    },
  };
}

/** The move that brings the application back, with the writes that the target has accepted. Pure. */
export function reverseMove({ cluster, fromCluster, namespaces, policy, restoreInput }: MovePlanData): NextAction {
  const { zoneMapping, storageClassMapping } = restoreInput as Partial<CrossClusterRestoreInput>;
  const invert = (mapping: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(Object.entries(mapping).map(([from, to]) => [to, from]));
  const input = {
    cluster: fromCluster,
    fromCluster: cluster,
    toCluster: fromCluster,
    backup: 'latest',
    namespaces,
    move: true,
    policy,
    ...(zoneMapping && { zoneMapping: invert(zoneMapping) }),
    ...(storageClassMapping && { storageClassMapping: invert(storageClassMapping) }),
  };
  return { scenario: 'cross-cluster-restore', input };
}

function listPreconditions(input: CrossClusterRestoreInput, { survey }: CrossFacts, move: MoveFacts): Precondition[] {
  const { fromCluster, toCluster, namespaces = [] } = input;
  const { policy, copyProblem, source, target } = move;
  const check = (name: string, problem: string, problems: readonly string[], fix: string): Precondition => ({
    ...{ name, problem, fix, blocking: true, met: problems.length === 0 },
    detail: problems.slice(0, 10).join('; ') || 'no problem was found',
  });
  const uncovered = namespaces.filter((name) => policy.namespaces?.includes(name) === false);
  const otherTool = policy.kasten === undefined ? [] : [`policy ${policy.name} uses Kasten K10`];
  return [
    check(
      `the backup policy saves the namespaces for ${toCluster}`,
      `the backup policy does not save the namespaces for ${toCluster}`,
      [
        ...uncovered.map((name) => `policy ${policy.name} does not cover ${name}`),
        ...otherTool,
        ...(copyProblem === null ? [] : [copyProblem]),
      ],
      `Name another \`policy\` of ${fromCluster}, or change this one in the inventory.`,
    ),
    check(
      'every workload that uses a PVC can be stopped',
      'a workload that uses a PVC cannot be stopped',
      [
        ...source.obstacles.map((one) => `${fromCluster}: ${one}`),
        ...target.obstacles.map((one) => `${toCluster}: ${one}`),
      ],
      'Stop these workloads yourself, then re-run.',
    ),
    checkRequirements(toCluster, survey),
    ...checkPlacement(move.placement, { isRequired: true }),
  ];
}

function checkRequirements(toCluster: string, survey: CrossFacts['survey']): Precondition {
  const name = `${toCluster} has what the application needs`;
  const problem = `${toCluster} may lack what the application needs`;
  if (survey === null) {
    const detail = 'images, roles and references are unknown, because there is no backup yet';
    return {
      name,
      problem,
      blocking: false,
      met: false,
      detail,
      fix: 'The move checks them with its first backup, before it stops anything.',
    };
  }
  const { requirements = [], sharedVolumes, backup } = survey;
  const unmet = [
    ...requirements.filter(({ isUnmet }) => isUnmet),
    ...sharedVolumes.map((one) => ({ detail: `the backup has no data for PVC ${one}`, next: '' })),
  ];
  const open = unmet.length > 0 ? unmet : requirements.filter(({ isUnchecked }) => isUnchecked);
  const fixes = [...new Set(open.map(({ next }) => next))].join(' ');
  return {
    name,
    problem,
    blocking: unmet.length > 0 || open.length === 0,
    met: open.length === 0,
    detail:
      open
        .slice(0, 10)
        .map(({ detail }) => detail)
        .join('; ') || 'no problem was found',
    fix: `${fixes} If the application has changed since backup ${backup.name}, take a new one.`.trim(),
  };
}
