/** The steps and checks of an undo. Those of a single PVC are a rebind's. */

import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { describeObject, formatList } from '../../../lib/text.ts';
import { type Check, listNoteChecks, type ScenarioContext, type Step } from '../../engine/scenario.ts';
import { createDetachStep } from '../../shared/volumes/detach-step.ts';
import { VolumeMachine } from '../../shared/volumes/machine.ts';
import { listMarkSteps } from '../../shared/volumes/mark-copies.ts';
import { listPeerSnapshotSteps } from '../../shared/volumes/peer-snapshots.ts';
import { listReplacementChecks } from '../../shared/volumes/replaced.ts';
import { listVolumeSteps } from '../../shared/volumes/steps.ts';
import type { EbsPlanData, RebindStepState } from '../volume-rebind/part.ts';
import * as rebind from '../volume-rebind/part.ts';
import type { UndoPlanData } from './model.ts';
import { returnObjects } from './proxies.ts';

export function listPvcs({ sets }: UndoPlanData): EbsPlanData[] {
  return sets.flatMap(({ pvcs }) => pvcs);
}

export function listSteps(plan: UndoPlanData, state: RebindStepState, context: ScenarioContext): Step[] {
  const { cluster, region } = plan;
  const pvcs = listPvcs(plan);
  const sets = listSets(plan, state);
  const machine = new VolumeMachine({ cluster, region, listSets: () => sets }, state, context);
  const forEachPvc = (list: (pvc: EbsPlanData) => readonly Step[]): Step[] =>
    pvcs.flatMap((pvc, index) => list(pvc).map((step) => ({ ...step, id: `${step.id}-${index + 1}` })));
  // A member's first PVC has its name.
  const listMemberSteps = (when: 'before' | 'primary' | 'after' | 'ready'): Step[] =>
    forEachPvc((pvc) => (pvc.claim === pvc.onlyMember?.member ? rebind.listOnlyMemberSteps(pvc, context)[when] : []));
  const peerVolumes = [
    ...new Map(pvcs.flatMap((pvc) => pvc.peerVolumes ?? []).map((one) => [one.volumeId, one])).values(),
  ];
  const attached = pvcs.flatMap(({ attachedTo = [], volumeObject }) =>
    attachedTo.map((node) => ({ pvName: volumeObject.name, node })),
  );
  const objectSteps = [...listObjectSteps(plan, context), ...listMemberSteps('primary')];
  return [
    ...joinSteps(pvcs.flatMap((pvc) => rebind.saveObjects(pvc, state, context))),
    ...listVolumeSteps(machine, context, {
      ids: {
        created: 'retain-old-volume',
        stopped: 'stop-workload',
        bound: 'swap-volume-object',
        started: 'start-workloads',
      },
      afterCreate: forEachPvc(rebind.undeleteVolume),
      afterStop:
        peerVolumes.length === 0 ? [] : listPeerSnapshotSteps({ cluster, region, peerVolumes }, state, context),
      afterBind: [
        ...(attached.length === 0 ? [] : [createDetachStep(cluster, attached, context)]),
        ...listMemberSteps('before'),
      ],
      objects: { steps: objectSteps },
      afterStart: listMemberSteps('after'),
      // These steps are not repeated for a late set.
      mayBeLate: () => objectSteps.length + attached.length === 0,
    }),
    ...listMarkSteps(pvcs.find(({ marksCopies }) => marksCopies) ?? { cluster }, state, context),
    ...joinSteps(pvcs.flatMap((pvc) => rebind.listReadySteps(pvc, machine, context))),
    ...listMemberSteps('ready'),
  ];
}

function listSets({ sets }: UndoPlanData, state: RebindStepState): VolumeSet[] {
  return sets.map(({ pvcs, holds }) => {
    const singles = pvcs.map((pvc) => rebind.planSet(pvc, state));
    return { id: singles[0]?.id ?? '', pvcs: singles.flatMap((one) => one.pvcs), holds };
  });
}

/** One line of the plan for the same step of all PVCs. The steps must have no rollback. */
function joinSteps(steps: readonly Step[]): Step[] {
  const run = async (): Promise<string> => {
    const details = new Set<string>();
    for (const step of steps) details.add(await step.run());
    return formatList([...details]);
  };
  const target = formatList([...new Set(steps.map((step) => step.target))]);
  return steps.slice(0, 1).map((first) => ({ ...first, target, run }));
}

/** It follows the commit, so a cancel finishes it before any pod starts. */
function listObjectSteps(
  { sets: _sets, notes: _notes, ...input }: UndoPlanData,
  { recoveryId, workflowId }: ScenarioContext,
): Step[] {
  const step: Step = {
    id: 'return-objects',
    title: 'Restore the overwritten objects',
    target: formatList(input.objects.map(describeObject)),
    effect: 'change',
    expectedSeconds: 1 + Math.ceil(input.objects.length / 10),
    skippable: false,
    undo: null,
    run: () => returnObjects({ ...input, recoveryId, workflowId }),
  };
  return input.objects.length === 0 ? [] : [step];
}

export function listChecks(plan: UndoPlanData, state: RebindStepState, context: ScenarioContext): Check[] {
  const checkPvc = (pvc: EbsPlanData, index: number): Check[] => {
    // A reverted hold is reported once.
    const own = {
      ...state,
      ...(index > 0 && { reverted: [] }),
      ...state.newVolumes?.[`${pvc.namespace}/${pvc.claim}`],
    };
    return [...rebind.checks(pvc, own, context), ...rebind.listDatabaseChecks(pvc, state, context)];
  };
  return [
    ...listPvcs(plan).flatMap(checkPvc),
    ...listNoteChecks(plan.notes),
    ...listReplacementChecks(plan.cluster, state, context),
  ];
}
