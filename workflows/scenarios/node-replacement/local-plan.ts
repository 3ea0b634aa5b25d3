/** What a plan says about the PVs that end with its nodes. Pure. */

import type { NodeWorkloads } from '../../../activities/kubernetes/nodes/contract.ts';
import type { RecoveryPoint } from '../../../contracts/recovery/plan.ts';
import { formatList, formatTime, plural } from '../../../lib/text.ts';
import { pathOf } from '../../shared/restore-points/found-point.ts';
import type { LastBackup, LocalData, LostVolume, NodeFacts } from './model.ts';

/** The reason for an approval is also a notification. The data loss lists all PVs. */
const maxNamed = 20;

export function planLostVolumes({ cluster, cloud }: NodeFacts, { volumes }: LocalData): readonly LostVolume[] {
  const terminated = new Set(cloud.machines.flatMap((one) => (one.state === 'terminated' ? one.instanceId : [])));
  const nodes = [
    ...cluster.nodes.map(({ name, instanceId }) => ({ node: name, instanceId })),
    ...(cluster.deleted ?? []),
  ];
  const ended = new Set(nodes.flatMap(({ node, instanceId }) => (terminated.has(instanceId ?? '') ? node : [])));
  return volumes.map((one) => ({ ...one, isAlreadyLost: one.nodes.every((node) => ended.has(node)) }));
}

/** For the plan hash. A newer backup needs no new approval. Undefined without such PVs, as in earlier releases. */
export function identifyLostVolumes(volumes: readonly LostVolume[] = []): unknown {
  if (volumes.length === 0) return undefined;
  return volumes.map(({ pv, uid, pvc, nodes, backup }) => ({
    pv,
    uid,
    pvc,
    nodes,
    hasBackup: backup.kind === 'found',
  }));
}

export function listDestroyed(volumes: readonly LostVolume[] = []): readonly LostVolume[] {
  return volumes.filter(({ isAlreadyLost }) => !isAlreadyLost);
}

export function nameVolume({ pv, pvc, isBound }: LostVolume): string {
  if (pvc === null) return `PV ${pv}`;
  return `PV ${pv} (${isBound ? '' : 'released by '}PVC ${pathOf(pvc)})`;
}

export function describeVolume(volume: LostVolume): string {
  return `${nameVolume(volume)} on ${formatList(volume.nodes)}, ${describeBackup(volume.backup)}`;
}

function describeBackup(backup: LastBackup): string {
  if (backup.kind === 'found') return `last backup ${backup.name} of ${formatTime(backup.takenAt)}`;
  return backup.kind === 'none' ? 'no backup' : `last backup unknown (${backup.because})`;
}

/** An operator can no longer save the PV of a terminated instance, so it needs no approval. */
export function listLocalApprovalReasons(volumes: readonly LostVolume[] | undefined): string[] {
  const destroyed = listDestroyed(volumes);
  if (destroyed.length === 0) return [];
  return [`terminating the instances destroys local ${formatList(destroyed.map(nameVolume), maxNamed)}`];
}

/** The loss of these PVs, of which there is at least one. */
export function measureLoss(volumes: readonly LostVolume[], now: number): RecoveryPoint {
  const times = volumes.flatMap(({ backup }) => (backup.kind === 'found' ? Date.parse(backup.takenAt) : []));
  const unsaved = volumes.length - times.length;
  const losses = volumes.map(describeVolume);
  if (unsaved > 0)
    return { seconds: null, basis: `all data of ${plural(unsaved, 'local PV')} without a known backup`, losses };
  const seconds = Math.max(0, Math.round((now - Math.min(...times)) / 1000));
  return { seconds, basis: `the writes to ${plural(volumes.length, 'local PV')} since the last backup`, losses };
}

/** What the plan itself destroys. */
export function estimateDataLoss(
  volumes: readonly LostVolume[] | undefined,
  local: LocalData | undefined,
  now: number,
): RecoveryPoint {
  const destroyed = listDestroyed(volumes);
  if (destroyed.length > 0) return measureLoss(destroyed, now);
  if (volumes?.length) return { seconds: 0, basis: `apart from ${plural(volumes.length, 'local PV')} already lost` };
  const kept = keepsEveryPv(local) ? 'persistent volumes' : 'network volumes';
  return { seconds: 0, basis: `${kept} are kept; data in memory or on the local disks of the affected nodes is lost` };
}

export function keepsEveryPv(local: LocalData | undefined): boolean {
  return local === undefined || (local.volumes.length + local.unlocated.length === 0 && !local.isInferred);
}

export function listLocalWarnings(volumes: readonly LostVolume[] = [], local?: LocalData): string[] {
  const warnings = volumes
    .filter(({ isAlreadyLost }) => isAlreadyLost)
    .slice(0, maxNamed)
    .map((one) => `already lost with its instance: ${describeVolume(one)}`);
  const pods = [...listPodsWithoutData(volumes)];
  if (pods.length > 0)
    warnings.push(
      `these pods have no data until you restore or recreate their PVCs, so the result will be partial: ${formatList(pods)}`,
    );
  if (local?.unlocated.length)
    warnings.push(
      `these hostPath PVs have neither a node affinity nor a pod, so their data may be on a terminated node: ${formatList(local.unlocated)}`,
    );
  if (local?.isInferred)
    warnings.push(
      'the worker may not list PVs, so local PVs are inferred from PVCs, and unused ones may be missed. `rekindle doctor` prints the fix',
    );
  return warnings;
}

/** As `namespace/name`. */
function listPodsWithoutData(volumes: LocalData['volumes']): ReadonlySet<string> {
  return new Set(volumes.flatMap(({ pvc, pods }) => pods.map((pod) => `${pvc?.namespace}/${pod}`)));
}

/** A wait for a pod whose PV is lost cannot succeed. */
export function omitPodsWithoutData(displaced: NodeWorkloads, local: LocalData | undefined): NodeWorkloads {
  const stranded = listPodsWithoutData(local?.volumes ?? []);
  const workloads = displaced.workloads.flatMap((workload) => {
    const pods = workload.pods.filter((pod) => !stranded.has(`${workload.namespace}/${pod}`));
    return pods.length === 0 ? [] : { ...workload, pods };
  });
  return { ...displaced, workloads };
}
