/** Moves an intact volume to another zone with a fresh snapshot, which is taken while its pods are stopped. */

import type { SnapshotCandidate, VolumeFacts, VolumeShape } from '../../../../activities/aws/ec2/contract.ts';
import { estimateChangesSeconds, estimateTransferSeconds } from '../../../../contracts/ebs-timing.ts';
import { formatTime } from '../../../../lib/text.ts';
import { EndedByStep } from '../../../engine/failure.ts';
import { flags } from '../../../engine/flags.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { createEarlySnapshotStep, takeSnapshots } from '../../../shared/volumes/fresh-snapshots.ts';
import { limits } from '../../../shared/volumes/proxies.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindRequest } from '../model.ts';
import { claimTarget, type EbsPlanData, type FreshSnapshot, type RebindFacts, type RebindStepState } from '../model.ts';
import type { FoundSource } from './source-choice.ts';
import { classifyLoss, describeFutureSnapshot } from './source-choice.ts';

/** The plan's placeholder for the snapshot that the step takes. */
export const freshSnapshotId = 'snap-fresh';

/** Whether `zone` moves a readable volume, and no option asks for other data. Pure. */
export function movesIntactVolume(
  { zone, snapshotId, volumeId, backup, asOf, fromReplica }: VolumeRebindInput,
  facts: RebindFacts,
): boolean {
  const { ec2Volume, cluster } = facts;
  if (zone === undefined || !flags.readsPvCreationTime.isOn(cluster.volume)) return false;
  if (
    (snapshotId ?? volumeId ?? backup ?? asOf ?? fromReplica) !== undefined ||
    ec2Volume?.health?.status === 'impaired'
  )
    return false;
  return classifyLoss(ec2Volume, null).kind === 'alive' && ec2Volume?.zone !== zone;
}

/** Null unless an intact volume changes its zone. Pure. */
export function chooseFreshSnapshot({ input, settings }: RebindRequest, facts: RebindFacts): FoundSource | null {
  const { ec2Volume: own, cluster } = facts;
  if (!own?.shape || !movesIntactVolume(input, facts)) return null;
  const { volumeId } = own;
  return {
    ...{ kind: 'snapshot', own, loss: classifyLoss(own, null), doubts: [] },
    snapshot: describeFreshSnapshot(own, own.shape),
    fresh: { volumeId, clusterName: settings.awsClusterName ?? input.cluster },
    reason: `${volumeId} is intact, and is to move to ${input.zone}`,
    warnings: [
      `the pods run during a first snapshot, and stay stopped until a second, incremental one completes; ${volumeId} is kept`,
      ...(cluster.siblings ?? []).map((name) => `PVC ${name} of the same pod must move too before the pod can start`),
    ],
  };
}

export function describeFreshSnapshot(
  { volumeId, vantage, tags }: VolumeFacts,
  { sizeGiB, encrypted, kmsKeyId }: VolumeShape,
): SnapshotCandidate {
  return describeFutureSnapshot(vantage, { snapshotId: freshSnapshotId, volumeId, sizeGiB, encrypted, kmsKeyId, tags });
}

/** The early snapshot, and the one to restore. */
export function listFreshSnapshotSteps(
  work: EbsPlanData,
  memory: RebindStepState,
  context: ScenarioContext,
  { volumeId, clusterName, replica }: FreshSnapshot,
): readonly [Step, Step] {
  const { region, namespace, claim: name, volumeObject } = work;
  const { recoveryId, workflowId } = context;
  const volumes = [replica ?? { namespace, name, volumeId, pvName: volumeObject.name }];
  const input = { region, recoveryId, workflowId, clusterName, volumes, limitSeconds: limits.freshSnapshot };
  const largestGiB = work.source.kind === 'ebs-snapshot' ? work.source.volume.sizeGiB : 0;
  const final: Step = {
    id: 'snapshot-volume',
    title: 'Take a fresh snapshot of the EBS volume',
    target: `volume ${volumeId}`,
    effect: 'create',
    // A replica has had no early snapshot.
    expectedSeconds: replica ? estimateTransferSeconds(largestGiB) : estimateChangesSeconds(largestGiB),
    skippable: false,
    undo: null,
    run: async () => {
      const { completed, error } = await takeSnapshots(input, context);
      const fresh = completed[volumeId];
      if (fresh === undefined) {
        const message = `the snapshot of ${volumeId} did not complete${error === null ? '' : `: ${error}`}`;
        const next = 'Re-run to take another one, or pass an existing snapshot as `snapshotId`.';
        throw new EndedByStep({ code: 'snapshot-not-completed', target: claimTarget(work), message, next });
      }
      // A replica's volume must not become part of this PVC's lineage.
      const point = { id: fresh.snapshotId, volume: replica ? null : volumeId, time: fresh.startedAt, backup: null };
      memory.undeleted = { point, sizeGiB: fresh.sizeGiB };
      return `${point.id}, started at ${formatTime(point.time)}`;
    },
  };
  return [createEarlySnapshotStep(input, context, { largestGiB }), final];
}
