/** How a plan shows each transition. Pure. */

import type { SetHold, VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { typicalSeconds } from '../../../contracts/ebs-timing.ts';
import { getPvcKey } from '../../../contracts/volume-sets.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { Step } from '../../engine/scenario.ts';
import type { Transition } from './machine.ts';
import { describePvcs } from './machine.ts';

type Line = Pick<Step, 'title' | 'target' | 'effect' | 'expectedSeconds' | 'timedAs'> & {
  readonly undoTitle: string | null;
};

export function describeTransition(transition: Transition, sets: readonly VolumeSet[]): Line {
  const holds = sets.flatMap((set) => set.holds);
  switch (transition) {
    case 'created':
      return describeCreation(sets);
    case 'stopped':
      return sets[0]?.zone === undefined ? describeStop(sets, holds) : describePvHold(sets);
    case 'bound':
      return describeBind(sets);
    case 'committed':
      return {
        title: 'Record the new volumes as current',
        target: describePvcs(sets),
        effect: 'create',
        expectedSeconds: 1,
        undoTitle: null,
      };
    case 'started':
      return {
        title:
          holds.length === 1 ? 'Start the workload on the recovered volume' : 'Start the workloads on the new volumes',
        target: formatList(holds.map(describeHeld)),
        effect: 'change',
        expectedSeconds: 2,
        undoTitle: null,
      };
  }
}

export function describeHeld({ workload, pod }: Pick<SetHold, 'workload' | 'pod'>): string {
  return pod === undefined
    ? `${workload.kind} ${workload.namespace}/${workload.name}`
    : `Pod ${workload.namespace}/${pod.name}`;
}

function describeCreation(sets: readonly VolumeSet[]): Line {
  const pvcs = sets.flatMap((set) => set.pvcs);
  const sources = pvcs.map(({ source }) => source).filter(({ kind }) => kind === 'ebs-snapshot' || kind === 'pending');
  const [first] = sources;
  if (first === undefined) {
    const retained = pvcs.flatMap(({ oldPv }) => oldPv?.name ?? []);
    return retained.length > 0
      ? {
          title: 'Set the reclaim policy of the PV to Retain',
          target: `PV ${formatList(retained)}`,
          effect: 'change',
          expectedSeconds: 1,
          undoTitle: 'Restore the reclaim policy',
        }
      : {
          title: 'Create a PV for each EBS volume',
          target: describePvcs(sets),
          effect: 'create',
          expectedSeconds: 1,
          undoTitle: 'Delete the unused PVs',
        };
  }
  const only =
    sources.length === 1 && first.kind === 'ebs-snapshot' && sets[0]?.zone === undefined ? first.request : null;
  return {
    title: only ? 'Create an EBS volume from the snapshot' : 'Create EBS volumes from the snapshots',
    target: only ? `volume from ${only.snapshotId} in ${only.zone}` : plural(sources.length, 'EBS volume'),
    effect: 'create',
    expectedSeconds: typicalSeconds.createVolume + Math.floor(sources.length / 5),
    timedAs: 'create-volumes',
    undoTitle: only ? 'Delete the new EBS volume' : 'Delete the new EBS volumes',
  };
}

function describeStop(sets: readonly VolumeSet[], holds: readonly SetHold[]): Line {
  const target = holds.length === 0 ? describePvcs(sets) : formatList(holds.map(describeHeld));
  const [action = 'Wait until no pod uses the PVC', ...others] = new Set(holds.map(describeStopMethod));
  return {
    title: `${others.length === 0 ? action : 'Stop the workloads'}; on a terminated instance, delete its pod and attachment`,
    target,
    effect: holds.length === 0 ? 'read' : 'change',
    expectedSeconds: typicalSeconds.stopPod,
    undoTitle: holds.length === 0 ? null : `Restart ${target}`,
  };
}

function describeStopMethod({ workload, pod }: SetHold): string {
  if (pod !== undefined) return 'Evict or delete the pod, and delay its replacement';
  if (workload.operator) return 'Pause the operator, and delete its pods';
  return workload.kind.endsWith('Job') ? 'Suspend the workload' : 'Scale the workload to 0';
}

function describePvHold(sets: readonly VolumeSet[]): Line {
  const { length } = sets.flatMap(({ pvcs }) => pvcs);
  return {
    title: 'Recreate the PVs of reachable pods with a node affinity that keeps new pods off them',
    target: plural(length, 'PV'),
    effect: 'delete',
    expectedSeconds: Math.ceil(length / 10),
    undoTitle: 'Recreate the original PVs of the PVCs that have not moved',
  };
}

function describeBind(sets: readonly VolumeSet[]): Line {
  const pvcs = sets.flatMap((set) => set.pvcs).filter(({ bind }) => bind === 'swap-pv' || bind === 'replace-pvc');
  const swapped = pvcs.flatMap(({ bind, oldPv }) => (bind === 'swap-pv' && oldPv ? oldPv.name : []));
  const recreates = pvcs.some(({ newPvc }) => newPvc !== undefined);
  const line = {
    target: `PVC ${formatList(pvcs.map(getPvcKey))}`,
    effect: 'delete',
    expectedSeconds: Math.ceil(pvcs.length / 10),
  } as const;
  if (sets[0]?.zone !== undefined) {
    const title =
      'Force-delete the old pods, and delete and recreate the PVs for the new volumes (no EBS volume is deleted)';
    return { ...line, title, target: plural(pvcs.length, 'PV'), undoTitle: null };
  }
  if (swapped.length > 0) {
    const title = `Delete the PV object and recreate it${recreates ? ' and the PVC' : ''} for the recovered volume (no EBS volume is deleted)`;
    return { ...line, title, target: `PV ${formatList(swapped)}`, undoTitle: 'Restore the old PV' };
  }
  if (pvcs.some(({ newPvc }) => newPvc?.replaceUid)) {
    const undoTitle = pvcs.some(({ newPvc }) => newPvc?.original)
      ? 'Recreate the old PVC on its old PV'
      : 'Delete the new PVC';
    return { ...line, title: 'Delete the PVC and recreate it for the restored volume (the old PV is kept)', undoTitle };
  }
  const created = recreates ? 'PVC' : 'PV';
  return {
    ...line,
    title: `Create the ${created} for the restored volume`,
    effect: 'create',
    undoTitle: `Delete the new ${created}`,
  };
}
