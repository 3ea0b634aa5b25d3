/** Plans each source in full, and compares the plans by data loss and duration. Pure. */

import type { SnapshotCandidate, SnapshotFetch } from '../../../../activities/aws/ec2/contract.ts';
import { unarchivedDays } from '../../../../contracts/backup-tools.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Precondition, Verdict } from '../../../../contracts/recovery/plan.ts';
import type { Code } from '../../../../errors/codes.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { decideEbs } from '../ebs/decide.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';
import { storageRoute } from '../storage.ts';
import { planToolCopy } from './copy-offer.ts';
import {
  amendPlan,
  describeInitialization,
  describeSourcePlan,
  estimateSeconds,
  type SourcePlan,
  timeOf,
} from './offer.ts';

/** Refusals that only mean no snapshot is available. Any other refusal applies to all sources. */
const noSnapshotCodes: readonly Code[] = [
  'no-snapshot',
  'snapshot-unknown',
  'snapshot-archived',
  'snapshot-not-completed',
  'snapshot-foreign-account',
  'snapshot-foreign-cluster',
  'driver-unsupported',
];

/** Without an RTO, newer data is worth waiting up to an hour. */
const defaultPatienceSeconds = 3_600;

/** `direct`: the verdict for the existing volume or an immediately usable snapshot. */
export function chooseAmongSources(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  direct: Verdict<RebindPlanData>,
  now: number,
): Verdict<RebindPlanData> {
  const { input } = admitted;
  const { backup, namespace, pvc } = input;
  const option = (['snapshotId', 'volumeId', 'zone', 'initializationRateMiBps'] as const).find(
    (name) => input[name] !== undefined,
  );
  if (backup !== undefined && option !== undefined)
    return {
      kind: 'refuse',
      code: 'invalid-input',
      message: `backup: cannot be combined with ${option}; omit one of them`,
    };
  if (direct.kind !== 'proceed') {
    const settled = backup !== undefined && direct.code === 'snapshot-ambiguous';
    if (!settled && !noSnapshotCodes.includes(direct.code)) return direct;
  } else if (direct.work.source.kind === 'ebs-volume') {
    const unused = `${backup} is not used, because the volume exists; to restore it regardless, re-run with force`;
    return amendPlan(direct, { doubts: backup === undefined ? [] : [unused] });
  }
  const atHand =
    direct.kind === 'proceed' ? [{ verdict: direct, certain: direct.draft.approvalBecause === undefined }] : [];
  const snapshots = [...atHand, ...planFetchedSnapshots(admitted, facts, now)];
  const planned = (facts.tools?.copies ?? []).map((copy) => planToolCopy(admitted, facts, copy, now));
  const copies = planned.filter((one) => 'verdict' in one);
  const allowed = [...(backup === undefined ? snapshots : []), ...(option === undefined ? copies : [])];
  const [chosen] = allowed.toSorted(bestFirst(admitted));
  if (chosen !== undefined) {
    const doubts = (backup ?? option) === undefined ? listNewerUnusableCopies(chosen, facts) : [];
    return amendPlan(chosen.verdict, {
      doubts,
      conditions: listSourceConditions(chosen, [...snapshots, ...copies], facts),
    });
  }

  const obstacle = planned.find((one) => 'code' in one);
  if (obstacle !== undefined && option === undefined) return obstacle;
  const refusal =
    backup === undefined && direct.kind !== 'proceed'
      ? direct
      : ({
          kind: 'refuse',
          code: 'no-backup',
          message: `backup: ${backup} has no usable file-system backup, moved snapshot or K10 copy of PVC ${namespace}/${pvc}; pass a snapshot as snapshotId`,
        } as const);
  const ruledOut = copies.slice(0, 1).map((one) => `without ${option}: ${describeSourcePlan(one)}`);
  return { ...refusal, message: [refusal.message, ...ruledOut, ...listUnavailableSources(facts)].join('; ') };
}

function bestFirst({ input: { prefer }, settings }: Admitted<VolumeRebindInput>) {
  const patience =
    prefer === undefined
      ? (settings.targets.recoveryTimeSeconds ?? defaultPatienceSeconds)
      : { newest: Infinity, fastest: 0 }[prefer];
  const overrun = (offer: SourcePlan) => Math.max(0, estimateSeconds(offer) - patience);
  return (one: SourcePlan, other: SourcePlan) =>
    Number(other.certain) - Number(one.certain) ||
    overrun(one) - overrun(other) ||
    timeOf(other) - timeOf(one) ||
    estimateSeconds(one) - estimateSeconds(other);
}

/** Preconditions, not warnings, because ages grow while the plan waits for approval. */
function listSourceConditions(chosen: SourcePlan, all: readonly SourcePlan[], facts: RebindFacts): Precondition[] {
  const { source } = chosen.verdict.work;
  const others = all.filter((one) => one !== chosen);
  const newer = others.some((one) => one.certain && timeOf(one) > timeOf(chosen));
  const lines = [
    `chosen: ${describeSourcePlan(chosen)}`,
    ...others.map(describeSourcePlan),
    ...listUnavailableSources(facts),
  ];
  const hint = others.length === 0 ? '' : '. Choose another with prefer, snapshotId or backup';
  return [
    {
      name: 'no other source has newer data',
      blocking: false,
      fix: 'To restore the newer data, repair that source or select it with `prefer`, `snapshotId` or `backup`.',
      met: !newer && listNewerUnusableCopies(chosen, facts).length === 0,
      detail: `${lines.join('; ')}${hint}`,
    },
    ...(source.kind === 'ebs-snapshot'
      ? [
          {
            name: 'time until the volume is fully initialized',
            blocking: false,
            met: true,
            detail: describeInitialization(source, facts.fastZones),
          },
        ]
      : []),
  ];
}

/** A newer unusable copy might be repaired, so skipping it requires approval. */
function listNewerUnusableCopies(chosen: SourcePlan, { tools }: RebindFacts): string[] {
  const newer = (tools?.unusable ?? []).filter(({ takenAt }) => Date.parse(takenAt ?? '') > timeOf(chosen));
  return newer.slice(0, 1).map(({ name, why }) => `${name} is newer, but currently unusable: ${why}`);
}

function listUnavailableSources({ tools }: RebindFacts): string[] {
  return [
    ...(tools?.unusable ?? []).map(({ name, why }) => `${name} cannot be used: ${why}`),
    ...(tools?.unread ?? []).map((tool) => `could not be read: ${tool}`),
  ];
}

/**
 * The best archived snapshot and the best one to copy. Both are planned as if already fetched, so that the same
 * ownership rules apply.
 */
function planFetchedSnapshots(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts, now: number): SourcePlan[] {
  const { ec2Snapshots, copies = [] } = facts;
  const route = storageRoute(facts.cluster, facts.saved);
  if (ec2Snapshots === null || route.kind !== 'ebs') return [];
  const { vantage, candidates } = ec2Snapshots;
  const isOwn = ({ ownerAccountId }: SnapshotCandidate) => ownerAccountId === vantage.accountId;
  // Any account can share a snapshot with this one.
  const isTrusted = (one: SnapshotCandidate) =>
    isOwn(one) || admitted.settings.snapshotCopies?.accounts.includes(one.ownerAccountId);
  const archived = candidates.filter((one) => isOwn(one) && one.storageTier === 'archive');
  const distant = [...candidates.filter((one) => !isOwn(one)), ...copies.flatMap((one) => one.candidates)]
    .filter((one) => isTrusted(one) && one.storageTier === 'standard')
    // Its KMS key belongs to the source account or region.
    .map((one) => ({ ...one, kmsKeyId: null }));
  return [archived, distant].flatMap((group) => {
    const asFetched = group.map((one) => ({
      ...one,
      ownerAccountId: vantage.accountId,
      storageTier: 'standard' as const,
    }));
    const verdict = decideEbs(
      admitted,
      { ...facts, fetched: { vantage, candidates: asFetched, missing: [] } },
      route,
      now,
    );
    if (verdict.kind !== 'proceed') return [];
    const { work } = verdict;
    if (work.volumeObject === null || work.source.kind !== 'ebs-snapshot') return [];
    const { snapshotId, encrypted, kmsKeyId = null } = work.source.volume;
    const { region: fromRegion, ownerAccountId } = group.find(
      (one) => one.snapshotId === snapshotId,
    ) as SnapshotCandidate;
    const fetch: SnapshotFetch =
      group === archived
        ? { kind: 'unarchive', snapshotId }
        : { kind: 'copy', snapshotId, fromRegion, encrypted, kmsKeyId };
    const doubt =
      fetch.kind === 'copy'
        ? `${snapshotId} is first copied from account ${ownerAccountId} in ${fromRegion}, which may take hours; the copy is kept and incurs charges`
        : `${snapshotId} is first restored from the archive tier for ${unarchivedDays} days, which takes up to 72 hours and incurs charges`;
    return {
      verdict: amendPlan({ ...verdict, work: { ...work, source: { ...work.source, fetch } } }, { doubts: [doubt] }),
      certain: verdict.draft.approvalBecause === undefined,
    };
  });
}
