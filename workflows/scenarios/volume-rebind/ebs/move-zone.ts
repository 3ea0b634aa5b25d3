/** Moves an intact volume to another zone with a fresh snapshot, which is taken while its pods are stopped. */
import type { SnapshotCandidate, SnapshotSearchResult } from '../../../../activities/aws/ec2/contract.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { formatTime } from '../../../../lib/text.ts';
import { EndedByStep } from '../../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../../engine/scenario.ts';
import { limits, proxySnapshots } from '../../../shared/volumes/proxies.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { claimTarget, type EbsPlanData, type FreshSnapshot, type RebindFacts, type RebindStepState } from '../model.ts';
import { classifyLoss } from './source-choice.ts';

/** The plan's placeholder for the snapshot that the step takes. */
export const freshSnapshotId = 'snap-fresh';

/** Whether `zone` moves a readable volume, and no option asks for other data. Pure. */
export function movesIntactVolume(
  { zone, snapshotId, volumeId, backup, asOf }: VolumeRebindInput,
  facts: RebindFacts,
): boolean {
  const { ec2Volume, cluster } = facts;
  // Reads that earlier releases recorded lack the time of the PV. Their half-done runs keep their snapshot.
  if (zone === undefined || cluster.volume?.createdAt === undefined) return false;
  if ((snapshotId ?? volumeId ?? backup ?? asOf) !== undefined || ec2Volume?.health?.status === 'impaired')
    return false;
  return classifyLoss(ec2Volume, null).kind === 'alive' && ec2Volume?.zone !== zone;
}

/** The fresh snapshot as EC2 will describe it. Pure. */
export function describeFreshSnapshot(
  { input, settings }: Admitted<VolumeRebindInput>,
  { ec2Volume }: RebindFacts,
  now: number,
): { readonly search: SnapshotSearchResult; readonly fresh: FreshSnapshot } | null {
  if (!ec2Volume?.shape) return null;
  const { volumeId, vantage, tags, shape } = ec2Volume;
  const candidate: SnapshotCandidate = {
    ...{ snapshotId: freshSnapshotId, volumeId, description: '', state: 'completed', progressPercent: 100 },
    ...{ ownerAccountId: vantage.accountId, region: vantage.region, storageTier: 'standard' },
    ...{ startedAt: new Date(now).toISOString(), completedAt: null, matches: ['volume-id'], clusters: [] },
    ...{ sizeGiB: shape.sizeGiB, encrypted: shape.encrypted, kmsKeyId: shape.kmsKeyId, tags, veleroBackup: null },
  };
  const clusterName = settings.awsClusterName ?? input.cluster;
  return { search: { vantage, candidates: [candidate], missing: [] }, fresh: { volumeId, clusterName } };
}

export function takeFreshSnapshot(
  work: EbsPlanData,
  memory: RebindStepState,
  { recoveryId, workflowId }: ScenarioContext,
  { volumeId, clusterName }: FreshSnapshot,
): Step {
  const { region, namespace, claim: name, volumeObject } = work;
  return {
    id: 'snapshot-volume',
    title: 'Take a fresh snapshot of the EBS volume',
    target: `volume ${volumeId}`,
    effect: 'create',
    expectedSeconds: 120,
    skippable: false,
    undo: null,
    run: async () => {
      const volumes = [{ namespace, name, volumeId, pvName: volumeObject.name }];
      const limitSeconds = limits.freshSnapshot;
      const input = { region, recoveryId, workflowId, clusterName, volumes, limitSeconds };
      const { completed, error } = await proxySnapshots(limitSeconds).snapshotZoneVolumes(input);
      const fresh = completed[volumeId];
      if (fresh === undefined) {
        const message = `the snapshot of ${volumeId} did not complete${error === null ? '' : `: ${error}`}`;
        const next = 'Re-run to take another one, or pass an existing snapshot as `snapshotId`.';
        throw new EndedByStep({ code: 'snapshot-not-completed', target: claimTarget(work), message, next });
      }
      const point = { id: fresh.snapshotId, volume: volumeId, time: fresh.startedAt, backup: null };
      memory.undeleted = { point, sizeGiB: fresh.sizeGiB };
      return `${point.id}, started at ${formatTime(point.time)}`;
    },
  };
}

/** A pod that has run since the snapshot may have written to the old volume, so the recovery rolls back. */
export function unlessRestarted(step: Step, work: EbsPlanData, memory: RebindStepState): Step {
  const run = async (): Promise<string> => {
    if (!memory.isStopUnsure) return step.run();
    const message = `a pod may have written to ${claimTarget(work)} since its fresh snapshot`;
    const next = 'Find out what started the pod, and re-run. The PVC keeps its volume.';
    throw new EndedByStep({ code: 'drifted', target: claimTarget(work), message, next });
  };
  return { ...step, run };
}
