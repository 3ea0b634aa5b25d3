/** The steps and checks of an undo. Those of a single PVC are a rebind's. */

import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { describeObject, formatList } from '../../../lib/text.ts';
import { type Check, listNoteChecks, type ScenarioContext, type Step } from '../../engine/scenario.ts';
import { nameSecret } from '../../shared/secrets/describe.ts';
import { listSecretRestartSteps, listSecretRevertSteps, type SecretStepState } from '../../shared/secrets/steps.ts';
import { listSecretChecks } from '../../shared/secrets/verify.ts';
import { createDetachStep } from '../../shared/volumes/detach-step.ts';
import { VolumeMachine } from '../../shared/volumes/machine.ts';
import { listMarkSteps } from '../../shared/volumes/mark-copies.ts';
import { listPeerSnapshotSteps } from '../../shared/volumes/peer-snapshots.ts';
import { listReplacementChecks } from '../../shared/volumes/replaced.ts';
import { listVolumeSteps } from '../../shared/volumes/steps.ts';
import type { EbsPlanData } from '../volume-rebind/part.ts';
import * as rebind from '../volume-rebind/part.ts';
import type { UndoPlanData, UndoStepState } from './model.ts';
import { returnObjects } from './proxies.ts';

export function listPvcs({ sets }: UndoPlanData): EbsPlanData[] {
  return sets.flatMap(({ pvcs }) => pvcs);
}

/** One PVC for each choice of Secrets that have changed after the recovery. The PVCs of a pod have the same. */
export function listSecretOwners(plan: UndoPlanData): EbsPlanData[] {
  const owners = listPvcs(plan).filter(({ secrets }) => secrets !== undefined);
  return [...new Map(owners.map((pvc) => [pvc.secrets?.changed.map(nameSecret).join(), pvc])).values()];
}

function numberSteps(lists: readonly (readonly Step[])[]): Step[] {
  return lists.flatMap((steps, index) => steps.map((step) => ({ ...step, id: `${step.id}-${index + 1}` })));
}

export function listSteps(plan: UndoPlanData, state: UndoStepState, context: ScenarioContext): Step[] {
  const { cluster, region, bucket } = plan;
  const pvcs = listPvcs(plan);
  const sets = listSets(plan, state);
  const machine = new VolumeMachine({ cluster, region, listSets: () => sets }, state, context);
  const listSecretSteps = (list: (pvc: EbsPlanData, own: SecretStepState) => Step[]): Step[] =>
    numberSteps(listSecretOwners(plan).map((pvc, index) => list(pvc, state.secrets[index] ?? {})));
  // A member's first PVC has its name.
  const listMemberSteps = (when: 'before' | 'primary' | 'after' | 'ready'): Step[] =>
    numberSteps(
      pvcs
        .filter((pvc) => pvc.claim === pvc.onlyMember?.member)
        .map((pvc) => rebind.listOnlyMemberSteps(pvc, context)[when]),
    );
  const secretOptions = { lists: { region, bucket }, hasOldVolumes: true };
  const afterBind = [
    ...listDetachSteps(plan, context),
    ...listSecretSteps((pvc, own) => listSecretRevertSteps(pvc, secretOptions, own, context)),
    ...listMemberSteps('before'),
  ];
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
      afterCreate: numberSteps(pvcs.map(rebind.undeleteVolume)),
      afterStop: listPeerSteps(plan, state, context),
      afterBind,
      objects: { steps: objectSteps },
      afterStart: listMemberSteps('after'),
      // These steps are not repeated for a late set.
      mayBeLate: () => objectSteps.length + afterBind.length === 0,
    }),
    ...listMarkSteps(pvcs.find(({ marksCopies }) => marksCopies) ?? { cluster }, state, context),
    ...joinSteps(pvcs.flatMap((pvc) => rebind.listReadySteps(pvc, machine, context))),
    ...listMemberSteps('ready'),
    ...listSecretSteps(listSecretRestartSteps),
  ];
}

function listSets({ sets }: UndoPlanData, state: UndoStepState): VolumeSet[] {
  return sets.map(({ pvcs, holds }) => {
    const singles = pvcs.map((pvc) => rebind.planSet(pvc, state));
    return { id: singles[0]?.id ?? '', pvcs: singles.flatMap((one) => one.pvcs), holds };
  });
}

function listPeerSteps(plan: UndoPlanData, state: UndoStepState, context: ScenarioContext): Step[] {
  const all = listPvcs(plan).flatMap((pvc) => pvc.peerVolumes ?? []);
  const peerVolumes = [...new Map(all.map((one) => [one.volumeId, one])).values()];
  return all.length === 0 ? [] : listPeerSnapshotSteps({ ...plan, peerVolumes }, state, context);
}

function listDetachSteps(plan: UndoPlanData, context: ScenarioContext): Step[] {
  const attached = listPvcs(plan).flatMap(({ attachedTo = [], volumeObject }) =>
    attachedTo.map((node) => ({ pvName: volumeObject.name, node })),
  );
  return attached.length === 0 ? [] : [createDetachStep(plan.cluster, attached, context)];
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

export function listChecks(plan: UndoPlanData, state: UndoStepState, context: ScenarioContext): Check[] {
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
    ...listSecretOwners(plan).flatMap((pvc, index) => listSecretChecks(pvc, state.secrets[index] ?? {}, context)),
    ...listNoteChecks(plan.notes),
    ...listReplacementChecks(plan.cluster, state, context),
  ];
}
