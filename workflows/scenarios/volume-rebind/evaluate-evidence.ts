import type { VolumeFacts } from '../../../activities/aws/ec2/contract.ts';
import type { ClaimBinding, WorkloadReadiness } from '../../../activities/kubernetes/volumes/contract.ts';
import { isStillLost } from '../../../contracts/ebs-driver.ts';
import { checkAttributes, takesThroughput, type VolumeAttributes } from '../../../contracts/ebs-volume-types.ts';
import type { Advice } from '../../../contracts/recovery/advice.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { parseLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { describeHealth } from './ebs/impaired.ts';
import type { DataSource, EbsPlanData, RebindPlanData, RebindStepState } from './model.ts';
import { adviseRebind } from './options.ts';

/** The result of a check, which passes only on positive evidence. */
type CheckResult = Pick<Evidence, 'outcome' | 'detail'> & Partial<Advice>;

const notCompared = 'contents not compared';

/** Checks that the volume exists, comes from the chosen snapshot, and matches the plan and the PVC's request. Pure. */
export function evaluateEbsRestore(
  from: EbsPlanData['source'],
  volume: VolumeFacts,
  fetchedId?: string,
  attributes?: VolumeAttributes,
): CheckResult {
  const { volumeId, vantage, health, state, shape, zone, sourceSnapshotId, initialization } = volume;
  const there = state === 'available' || state === 'in-use';
  const observed = `${state}, ${shape?.type ?? '?'}, ${shape?.sizeGiB ?? '?'} GiB in ${zone}`;
  if (health?.status === 'impaired') {
    const next = 'Re-run volume-rebind for this PVC: it lists the commands for an impaired volume.';
    return { outcome: 'disproved', detail: `${observed}; ${describeHealth(volume)}`, next };
  }
  if (from.kind === 'ebs-volume') {
    return { outcome: there ? 'proved' : 'disproved', detail: `${observed}: the original volume, not a restored copy` };
  }
  const origin = `from ${sourceSnapshotId}; blocks ${initialization.state}; ${notCompared}`;
  const differs = there ? listDifferences(from.volume, volume) : [];
  const right = there && sourceSnapshotId === (fetchedId ?? from.volume.snapshotId) && differs.length === 0;
  const detail = `${observed}, ${origin}${differs.length === 0 ? '' : `; not as planned: ${differs.join(', ')}`}`;
  if (!right || attributes === undefined || shape === null) return { outcome: right ? 'proved' : 'disproved', detail };
  const requested = checkAttributes(attributes, shape, { volumeId, region: vantage.region });
  return { ...requested, detail: `${detail}; ${requested.detail}` };
}

/** Differences from the requested properties. Properties left to EC2 are not compared. */
function listDifferences(
  planned: Extract<DataSource, { kind: 'ebs-snapshot' }>['volume'],
  { shape, zone }: VolumeFacts,
): readonly string[] {
  if (shape === null) return [];
  const pairs: readonly (readonly [string, unknown, unknown])[] = [
    ['zone', planned.zone, zone],
    ['type', planned.type, shape.type],
    ['GiB', planned.sizeGiB, shape.sizeGiB],
    ['IOPS', planned.iops ?? shape.iops, shape.iops],
    [
      'throughput',
      takesThroughput(shape.type) ? (planned.throughputMiBps ?? shape.throughputMiBps) : null,
      takesThroughput(shape.type) ? shape.throughputMiBps : null,
    ],
    ['encrypted', planned.encrypted || shape.encrypted, shape.encrypted],
    ['multi-attach', planned.multiAttach ?? false, shape.multiAttach ?? planned.multiAttach ?? false],
  ];
  return pairs.flatMap(([name, wanted, is]) => (wanted === is ? [] : [`${name} ${is} instead of ${wanted}`]));
}

/** No API shows the origin of a CSI volume, so this checks the data source of the bound PVC. Pure. */
export function evaluateCsiRestore(
  { snapshot }: Extract<DataSource, { kind: 'csi-snapshot' }>,
  { snapshotName, volumeId }: RebindStepState,
  binding: ClaimBinding | null,
): CheckResult {
  const { driver, snapshotHandle } = snapshot;
  const filled =
    binding !== null &&
    binding.phase === 'Bound' &&
    binding.handle === volumeId &&
    snapshotName !== null &&
    binding.snapshotName === snapshotName;
  if (filled) {
    const detail = `driver ${driver} restored ${volumeId} from ${snapshotHandle} (VolumeSnapshot ${snapshotName}); ${notCompared}`;
    return { outcome: 'proved', detail };
  }
  const detail = `cannot confirm that ${binding?.handle ?? 'the volume'} was restored from ${snapshotHandle}`;
  return { outcome: 'unknown', detail };
}

/** Checks that the tool finished and that the PVC is bound to the volume it filled. Pure. */
export function evaluateToolRestore(
  label: string,
  { staged }: RebindStepState,
  binding: ClaimBinding | null,
): CheckResult {
  if (staged?.outcome === 'filled' && binding?.phase === 'Bound' && binding.volumeName === staged.volumeName)
    return { outcome: 'proved', detail: `${staged.volumeName} was restored from ${label}: ${staged.detail}` };
  return { outcome: 'disproved', detail: `the PVC is not bound to a volume restored from ${label}` };
}

/** Another lost PVC of the pod has a new volume, from the expected snapshot if the plan had one. Pure. */
export function evaluateSibling(
  { cluster, namespace }: Pick<RebindPlanData, 'cluster' | 'namespace'>,
  { claim, volume, snapshot }: NonNullable<RebindPlanData['lostSiblings']>[number],
  binding: ClaimBinding | null,
): CheckResult {
  const input = { cluster, namespace, pvc: claim };
  if (isStillLost(binding, volume) || binding?.phase !== 'Bound') {
    return {
      outcome: 'disproved',
      detail: 'this PVC of the same pod is still lost',
      ...adviseRebind('Run', input),
    };
  }
  if (snapshot === null) return { outcome: 'proved', detail: `bound to the new volume ${binding.handle}` };
  const source = parseLineage(binding.lineage, `PVC ${claim}`).lineage?.restoredFrom?.id;
  if (source === snapshot)
    return { outcome: 'proved', detail: `restored from ${snapshot}, in the same round of snapshots` };
  return {
    outcome: source === undefined ? 'unknown' : 'disproved',
    detail: `restored from ${source ?? 'an unknown source'}; the snapshot of the same round is ${snapshot}`,
    ...adviseRebind('Check the data. To restore the matching snapshot, run', {
      ...input,
      snapshotId: snapshot,
      force: true,
    }),
  };
}

/** Checks that the PVC is bound to the recovered volume. `recreated`: the PVC has a new uid. Pure. */
export function evaluateBinding(
  binding: ClaimBinding | null,
  volumeId: string | null,
  recreated: boolean,
): CheckResult {
  if (binding === null) return { outcome: 'disproved', detail: 'the PVC no longer exists' };
  const { phase, volumeName, volumePhase, handle, claimUid } = binding;
  const right = phase === 'Bound' && volumePhase === 'Bound' && sameVolume(handle ?? volumeName, volumeId);
  const observed = `PVC ${claimUid} is ${phase} to ${volumeName} (${volumePhase}), volume ${handle ?? 'without a handle'}`;
  const detail = recreated
    ? `${observed}; the PVC was recreated, and references to its old uid were not checked`
    : observed;
  return { outcome: right ? 'proved' : 'disproved', detail };
}

/** In-tree handles carry the zone before the id. */
function sameVolume(handle: string | null, volumeId: string | null): boolean {
  return handle !== null && volumeId !== null && (handle === volumeId || handle.endsWith(`/${volumeId}`));
}

/** A Ready pod has mounted the volume. Null if the workloads want no pod for the PVC. Pure. */
export function evaluateReadiness(
  { missing, pods, detail, unreadyReplicas }: Omit<WorkloadReadiness, 'heldBy'> & { readonly missing: string | null },
  workloads: number,
): CheckResult | null {
  if (missing !== null) return { outcome: 'disproved', detail: missing };
  if (unreadyReplicas !== undefined) {
    const next =
      'Run `kubectl describe pod` on the pods that are not ready. If one lost its volume, run `rekindle recover pvc` for its PVC.';
    return { outcome: 'disproved', detail: `${detail}, but ${unreadyReplicas}`, next };
  }
  if (pods.length > 0) return { outcome: 'proved', detail };
  if (workloads > 0) return null;
  return {
    outcome: 'unknown',
    detail: 'not checked: no workload uses the PVC, so the volume was not mounted',
    next: 'Start a pod that uses the PVC, and check that it becomes Ready and has its data.',
  };
}
