/** What the result and the report say about the PVs that ended with their nodes. */

import { type Advice, adviseRecovery } from '../../../contracts/recovery/advice.ts';
import type { Finding } from '../../../contracts/recovery/result.ts';
import type { Check, ReportAddition } from '../../engine/scenario.ts';
import { describeVolume, measureLoss, nameVolume } from './local-plan.ts';
import { type LostVolume, listKeptNodes, type ReplacementPlanData, type ReplacementStepState } from './model.ts';
import { findBoundVolumes } from './proxies.ts';

/** A pod on a hostPath PV becomes Ready on an empty directory, so its health says nothing. The checks share one read. */
export function createLostVolumeChecks(work: ReplacementPlanData, memory: ReplacementStepState): readonly Check[] {
  const { cluster } = work;
  const volumes = listLostVolumes(work, memory);
  let bound: Promise<readonly string[]> | null = null;
  return volumes.map((volume): Check => {
    const about = { claim: 'restored', target: nameVolume(volume), source: 'GET persistentvolumeclaims' } as const;
    const run: Check['run'] = async () => {
      bound ??= findBoundVolumes({ cluster, pvs: volumes.map(({ pv }) => pv) });
      return { ...about, ...checkLostVolume(cluster, volume, (await bound).includes(volume.pv)) };
    };
    return { ...about, run };
  });
}

/** The plan's estimate leaves out what was already lost, and counts the PVs of nodes that were then kept. Pure. */
export function reportLoss(work: ReplacementPlanData, memory: ReplacementStepState, startedAt: number): ReportAddition {
  if (!work.lostVolumes?.length) return {};
  const lost = listLostVolumes(work, memory);
  if (lost.length === 0) return { recoveryPoint: { seconds: 0, basis: 'the nodes with local PVs were kept' } };
  const isAsPlanned = lost.length === work.lostVolumes.length && !lost.some(({ isAlreadyLost }) => isAlreadyLost);
  return isAsPlanned ? {} : { recoveryPoint: measureLoss(lost, startedAt) };
}

function listLostVolumes({ lostVolumes = [] }: ReplacementPlanData, memory: ReplacementStepState): LostVolume[] {
  const kept = new Set(listKeptNodes(memory).map(({ node }) => node));
  return lostVolumes.filter(({ nodes }) => !nodes.some((node) => kept.has(node)));
}

function checkLostVolume(cluster: string, volume: LostVolume, isBound: boolean): Finding {
  const note = `Lost with its node: ${describeVolume(volume)}.`;
  if (!isBound || volume.pvc === null) return { notes: [note] };
  const { next, ...actions } = adviseRestore(cluster, volume.pvc, volume);
  if (volume.pods.length === 0) return { notes: [`${note} ${next}`], ...actions };
  return {
    outcome: 'disproved',
    detail: 'the PVC is still bound to the PV, whose data was lost with its node',
    next,
    ...actions,
  };
}

function adviseRestore(
  cluster: string,
  { namespace, name }: NonNullable<LostVolume['pvc']>,
  { backup, pods }: LostVolume,
): Advice {
  const objects = [`pvc/${name}`, ...pods.map((pod) => `pod/${pod}`)].join(' ');
  const recreate = `To start with an empty volume, run \`kubectl -n ${namespace} delete ${objects}\`, and create the PVC again unless a StatefulSet does.`;
  if (backup.kind === 'none') return { next: `The PVC has no backup. ${recreate}` };
  const restore = backup.kind === 'found' ? 'Restore the PVC' : 'If the PVC has a backup, restore it';
  return adviseRecovery(
    'volume-rebind',
    { cluster, namespace, pvc: name, force: true },
    (command) => `${restore} with \`${command}\`. ${recreate}`,
  );
}
