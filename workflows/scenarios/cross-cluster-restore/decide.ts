import type { NeutralisedObject, PendingRestore } from '../../../activities/restore/cross-cluster/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { PlanDraft, Precondition, Verdict } from '../../../contracts/recovery/plan.ts';
import { plural } from '../../../lib/text.ts';
import { medians } from '../../engine/eta.ts';
import { refuse } from '../../engine/scenario.ts';
import type { BaselinesOfData } from '../../shared/database-checks/baselines.ts';
import { decide as decideRestore } from '../namespace-restore/decide.ts';
import { identifyVeleroRestore } from '../namespace-restore/plan-identity.ts';
import { needsVelero } from '../namespace-restore/steps.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import { adviseRestoring, buildRestoreInput, describePending } from './held-back.ts';
import type { CrossFacts } from './model.ts';
import { type CrossPlanData, getStore, locationName, type VolumeMove } from './model.ts';
import { decideMove } from './move/plan.ts';
import { describeMove, movePreconditions, planVolumeMoves } from './move-volumes.ts';
import { describeCopy, findCopyRefusal, listSkippedCopies } from './offsite.ts';

/** Plans the restore or promotion. The objects are planned as in namespace-restore. Pure. */
export function decide(
  admitted: Admitted<CrossClusterRestoreInput>,
  facts: CrossFacts,
  now: number,
): Verdict<CrossPlanData> {
  const { input } = admitted;
  const { fromCluster, toCluster } = input;
  if (facts.neutralised !== null) return decidePromotion(input, facts.neutralised, facts.pending ?? []);
  if (facts.move !== undefined) return decideMove(input, facts, facts.move, admitted.settings);
  const { source, found, survey, target, health, sharing, offsite } = facts;
  const store = getStore(facts);
  if (health.kind === 'ill') return refuse(health.code, health.message);
  const copyRefusal = offsite && findCopyRefusal(input, offsite, facts);
  if (copyRefusal) return copyRefusal;
  if (store === null) {
    return refuse(
      'precondition-unmet',
      `the inventory has no Velero bucket for ${fromCluster} (buckets.velero)`,
      `Set \`buckets.velero\` of ${fromCluster} in the inventory to the bucket of its Velero backups.`,
    );
  }
  const name = locationName(fromCluster, offsite !== undefined);
  const from = target?.backupFrom ?? name;
  const nameTaken = `${toCluster} already has a Backup named ${found?.backup?.name}, from location ${from}; Velero would restore that one instead`;
  if (from !== name && offsite === undefined) return refuse('backup-name-taken', nameTaken);
  if (sharing?.obstacles.length) {
    const problems = sharing.obstacles.map(({ problem }) => problem).join('; ');
    const message = `${toCluster} cannot use EBS snapshots of backup ${found?.backup?.name}: ${problems}`;
    return refuse('precondition-unmet', message, sharing.obstacles.map(({ fix }) => fix).join('\n'));
  }
  const none = { backup: null, others: [] };
  const rules = survey?.rules ?? [];
  const included = input.excludeNamespaces && survey && { namespaces: survey.namespaces.map(({ from }) => from) };
  const restoring = {
    ...admitted,
    input: { ...input, ...included, modifiers: rules as NonNullable<typeof input.modifiers> },
  };
  const { snapshots: _moved, ...shared } = facts;
  const advised = survey?.hasStoppedWorkloads ? ({ ...input, existing: 'update' } as const) : input;
  const restart = { slug: 'cross-cluster-restore', input: advised } as const;
  const verdict = decideRestore(restoring, { ...shared, found: found ?? none }, now, restart);
  if (verdict.kind !== 'proceed') return verdict;
  // A standby may have synced the original backup. That matters only if Velero restores something.
  if (from !== name && needsVelero(verdict.work)) {
    const next = `Delete BackupStorageLocation ${from} and its Backup objects with kubectl, which leaves the bucket unchanged. Then re-run the restore.`;
    return refuse('backup-name-taken', nameTaken, next);
  }
  const moves = planVolumeMoves(toCluster, survey?.movedVolumes ?? [], facts.snapshots);
  // The baseline row counts were recorded in the source cluster.
  const countedIn = {
    ...{ cluster: fromCluster, region: source.region, bucket: source.artefactBucket },
    ...(offsite && { isUnavailable: true }),
  } satisfies BaselinesOfData;
  const draft = draftPlan(verdict.draft, input, facts, moves);
  const restoreInput = buildRestoreInput(input, verdict.work);
  return {
    ...verdict,
    work: {
      kind: 'restore',
      // Without Velero the backup is read directly from the source's bucket, so no sync is needed.
      restore: { ...verdict.work, countedIn, ...((offsite || !needsVelero(verdict.work)) && { store }) },
      location: {
        name,
        store,
        credential: offsite ? null : source.readCredential,
      },
      ...(offsite?.location && {
        offsite: {
          destination: offsite.location.destination,
          skippedCopies: listSkippedCopies(input, offsite, verdict.work.backup).length + offsite.unread.length,
          ...(offsite.copies.some((one) => one.backup === verdict.work.backup && one.isTampered) && {
            tamperedCopyOf: fromCluster,
          }),
        },
      }),
      moves,
      ...(sharing !== undefined &&
        sharing.toShare.length > 0 && {
          sharing: { fromCluster, accountId: sharing.accountId, snapshotIds: sharing.toShare },
        }),
      ...(survey?.needsIngressClass && { needsIngressClass: true }),
      ...(restoreInput !== undefined && { followUp: { fromCluster, restoreInput } }),
      ...(facts.drills !== undefined && { rehearsed: medians(facts.drills) }),
    },
    draft: offsite ? describeCopy(draft, input, offsite, facts) : draft,
  };
}

function draftPlan(
  base: PlanDraft,
  input: CrossClusterRestoreInput,
  { found, survey, target, source, snapshots, sharing, offsite }: CrossFacts,
  moves: readonly VolumeMove[],
): PlanDraft {
  const { fromCluster, toCluster, neutralise = true } = input;
  const shared = survey?.sharedVolumes ?? [];
  const count = survey?.neutralisedCount ?? 0;
  const named = survey?.neutralised ?? [];
  const movedWorkloads = survey?.movedWorkloads ?? [];
  return {
    ...base,
    summary: offsite
      ? base.summary
      : `${base.summary}. The backup is from ${fromCluster}, and its bucket ${source.bucket} is used read-only`,
    preconditions: [
      ...base.preconditions,
      ...(survey?.unplacedWorkloads ? [describeRecordedZones(survey.unplacedWorkloads)] : []),
      ...movePreconditions({
        moved: survey?.movedVolumes ?? [],
        count: survey?.movedVolumeCount ?? 0,
        snapshots,
        remapped: Object.keys(input.namespaceMapping ?? {}).length > 0,
      }),
      checkVersions(found?.sourceVersion ?? null, target?.version ?? null),
      checkVolumesNotShared(shared),
    ],
    warnings: [
      ...base.warnings,
      ...listSharingWarnings(sharing),
      ...(survey?.translatedCount
        ? [
            `The inventory’s mapping changes references to ${fromCluster} in ${plural(survey.translatedCount, 'object')}`,
          ]
        : []),
      ...(count === 0
        ? []
        : [
            `${plural(count, 'object')} will be neutralised (suspended or disconnected from traffic) until promoted: ${named.join('; ')}${count > named.length ? '; ...' : ''}`,
          ]),
      ...(moves.length === 0
        ? []
        : [
            `EBS volumes created in another zone, with the reclaim policy Retain: ${moves.map(describeMove).join('; ')}`,
          ]),
      ...(movedWorkloads.length === 0 ? [] : [`Workloads moved to another zone: ${movedWorkloads.join(', ')}`]),
      ...(neutralise
        ? []
        : [
            `Nothing is neutralised: the CronJobs, load balancers, Ingresses and custom resources of ${fromCluster} become active in ${toCluster} too.`,
          ]),
    ],
  };
}

function listSharingWarnings(sharing: CrossFacts['sharing']): string[] {
  if (sharing === undefined || sharing.kmsKeyIds.length === 0) return [];
  return [
    `The volumes can be created only if account ${sharing.accountId} may use the KMS key of the snapshots, which was not checked: ${sharing.kmsKeyIds.join(', ')}`,
  ];
}

/** Not blocking: an older target usually works, and the survey reports the kinds that it does not serve. */
function checkVersions(source: string | null, target: string | null): Precondition {
  const [from, to] = [parseMinorVersion(source), parseMinorVersion(target)];
  const met = from !== null && to !== null && to >= from;
  const detail = `source version ${source ?? 'unknown'}, target version ${target ?? 'unknown'}`;
  return {
    name: 'the target Kubernetes version is not older than the source',
    problem: 'the target Kubernetes version may be older than the source',
    blocking: false,
    fix: 'Upgrade the target cluster, or check that it serves every API version in the backup.',
    met,
    detail,
  };
}

function parseMinorVersion(version: string | null): number | null {
  const [, found] = /^v?1\.(\d+)/.exec(version ?? '') ?? [];
  return found === undefined ? null : Number(found);
}

function checkVolumesNotShared(claims: readonly string[]): Precondition {
  const detail = `the backup has no data for ${claims.join(', ')}, so Velero would bind the volume that the source cluster uses`;
  return {
    name: 'no volume of the source cluster is bound twice',
    problem: 'a volume of the source cluster would be bound twice',
    blocking: true,
    fix: 'Exclude these PVCs with `selector` or `resources`, or choose a backup that contains their data.',
    met: claims.length === 0,
    detail: claims.length === 0 ? 'the backup has data for every retained volume' : detail,
  };
}

/** A migrated run keeps the plan that was approved. */
function describeRecordedZones(unplaced: readonly string[]): Precondition {
  return {
    name: 'nodes exist in the zones that workloads require',
    problem: 'a zone that workloads require has no node',
    blocking: false,
    fix: 'Add nodes in these zones, or map them with `zoneMapping`.',
    met: unplaced.length === 0,
    detail:
      unplaced.length === 0
        ? 'no workload requires a zone without nodes'
        : `${unplaced.join('; ')}, which has no nodes`,
  };
}

/** A promotion reads only `namespaces` and `namespaceMapping`. */
const restoreOnlyOptions = [
  ...['resources', 'selector', 'existing', 'modifiers', 'restoreStatus', 'engine', 'validate', 'onCancel'],
  ...['volumeSource', 'replaceVolumes', 'neutralise', 'replicas', 'storageClassMapping', 'zoneMapping'],
  ...['asOf', 'snapshotsUntil', 'changedSecrets', 'backupSource'],
];

function listIgnoredByPromotion(input: CrossClusterRestoreInput): string[] {
  const ignored = Object.keys(input).filter(
    (name) =>
      restoreOnlyOptions.includes(name) ||
      (name === 'backup' && (input.backup ?? 'latest') !== 'latest') ||
      (name === 'namespaceMapping' && input.namespaces === undefined),
  );
  const scope = `all neutralised objects ${input.namespaces === undefined ? 'in the cluster' : 'in the named namespaces'}`;
  return ignored.length === 0 ? [] : [`\`promote\` ignores ${ignored.join(', ')}: it applies to ${scope}`];
}

function decidePromotion(
  input: CrossClusterRestoreInput,
  objects: readonly NeutralisedObject[],
  pending: readonly PendingRestore[],
): Verdict<CrossPlanData> {
  const { toCluster: cluster } = input;
  if (objects.length === 0 && pending.length > 0) {
    return {
      kind: 'refuse',
      code: 'precondition-unmet',
      message: `${cluster} has no neutralised objects, but ${pending.map(describePending).join('; ')}`,
      next: pending.map((one) => adviseRestoring(cluster, one)).join('\n'),
    };
  }
  if (objects.length === 0) {
    return {
      kind: 'nothing-to-do',
      code: 'nothing-to-promote',
      message: `${cluster} has no neutralised objects in the selected namespaces`,
    };
  }
  const shown = objects.slice(0, 20).map(({ kind, namespace, name }) => `${kind} ${namespace}/${name}`);
  return {
    kind: 'proceed',
    reason: `found ${plural(objects.length, 'neutralised object')}`,
    work: { kind: 'promote', cluster, fromCluster: input.fromCluster, objects, ...(pending.length > 0 && { pending }) },
    draft: {
      summary: `Re-enable ${plural(objects.length, 'neutralised object')} in ${cluster}`,
      recoveryPoint: { seconds: 0, basis: 'no data is restored or deleted' },
      preconditions: [],
      warnings: [
        `These objects become active: ${shown.join(', ')}${objects.length > shown.length ? ', ...' : ''}`,
        ...listIgnoredByPromotion(input),
        'Stop the source cluster’s workloads first. Otherwise both clusters run jobs, serve traffic and write to external systems.',
        ...pending.map((one) => `${describePending(one)}. ${adviseRestoring(cluster, one)}`),
      ],
    },
  };
}

/** What the plan hash covers. Neutralised and moved workloads are covered by the modifier rules of the restore. Pure. */
export function identifyPlan(work: CrossPlanData, { found, survey }: CrossFacts): unknown {
  if (work.kind === 'promote') return { ...work, fromCluster: undefined };
  if (work.kind === 'move')
    return { ...work, failingBefore: undefined, running: undefined, transfer: work.transfer?.isFull };
  const { rehearsed: _estimates, restore, ...rest } = work;
  return { ...rest, restore: identifyVeleroRestore(restore, found, survey), neutralised: survey?.neutralisedCount };
}
