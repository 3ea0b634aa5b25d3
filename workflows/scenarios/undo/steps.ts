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
import { VolumeSteps } from '../../shared/volumes/steps.ts';
import type { EbsPlanData } from '../volume-rebind/model.ts';
import { listOnlyMemberSteps } from '../volume-rebind/operator/steps.ts';
import { listOnlyMemberChecks } from '../volume-rebind/operator/verify.ts';
import { undeleteVolume } from '../volume-rebind/recycle-bin/steps.ts';
import { planSet } from '../volume-rebind/sets.ts';
import { saveObjects } from '../volume-rebind/steps.ts';
import { checks } from '../volume-rebind/verify.ts';
import { listReadySteps } from '../volume-rebind/wait-ready.ts';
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

export interface Undo {
  readonly plan: UndoPlanData;
  readonly state: UndoStepState;
  readonly context: ScenarioContext;
}

/** `afterBind` are not repeated for a late set, and neither are the objects, so with either every set is awaited. */
export function createVolumeSteps(
  undo: Undo,
  afterBind: readonly Step[],
): { machine: VolumeMachine; volumes: VolumeSteps } {
  const { plan, state, context } = undo;
  const sets = listSets(plan, state);
  const machine = new VolumeMachine(
    { cluster: plan.cluster, region: plan.region, listSets: () => sets },
    state,
    context,
  );
  const objectSteps = [...listObjectSteps(plan, context), ...listMemberSteps(undo, 'primary')];
  const volumes = new VolumeSteps(machine, context, {
    objects: { steps: objectSteps },
    afterStart: listMemberSteps(undo, 'after'),
    mayBeLate: () => objectSteps.length + afterBind.length === 0,
  });
  return { machine, volumes };
}

export function saveCurrentDefinitions({ plan, state, context }: Undo): Step[] {
  return joinSteps(listPvcs(plan).flatMap((pvc) => saveObjects(pvc, state, context)));
}

export function undeleteVolumes({ plan }: Undo): Step[] {
  return numberSteps(listPvcs(plan).map(undeleteVolume));
}

export function revertSecrets(undo: Undo): Step[] {
  const { region, bucket } = undo.plan;
  const options = { lists: { region, bucket }, hasOldVolumes: true };
  return listSecretSteps(undo, (pvc, own) => listSecretRevertSteps(pvc, options, own, undo.context));
}

export function restartSecretReaders(undo: Undo): Step[] {
  return listSecretSteps(undo, listSecretRestartSteps);
}

function listSecretSteps({ plan, state }: Undo, list: (pvc: EbsPlanData, own: SecretStepState) => Step[]): Step[] {
  return numberSteps(listSecretOwners(plan).map((pvc, index) => list(pvc, state.secrets[index] ?? {})));
}

/** A member's first PVC has its name. */
export function listMemberSteps({ plan, context }: Undo, when: 'before' | 'primary' | 'after' | 'ready'): Step[] {
  const members = listPvcs(plan).filter((pvc) => pvc.claim === pvc.onlyMember?.member);
  return numberSteps(members.map((pvc) => listOnlyMemberSteps(pvc, context)[when]));
}

export function markOffsiteCopies({ plan, state, context }: Undo): Step[] {
  const marking = listPvcs(plan).find(({ marksCopies }) => marksCopies);
  return marking === undefined ? [] : listMarkSteps(marking, state, context);
}

export function waitForPods({ plan, state, context }: Undo, machine: VolumeMachine): Step[] {
  return joinSteps(listPvcs(plan).flatMap((pvc) => listReadySteps(pvc, state, machine, context)));
}

function listSets({ sets }: UndoPlanData, state: UndoStepState): VolumeSet[] {
  return sets.map(({ pvcs, holds }) => {
    const singles = pvcs.map((pvc) => planSet(pvc, state));
    return { id: singles[0]?.id ?? '', pvcs: singles.flatMap((one) => one.pvcs), holds };
  });
}

export function snapshotPeers({ plan, state, context }: Undo): Step[] {
  const all = listPvcs(plan).flatMap((pvc) => pvc.peerVolumes ?? []);
  const peerVolumes = [...new Map(all.map((one) => [one.volumeId, one])).values()];
  return all.length === 0 ? [] : listPeerSnapshotSteps({ ...plan, peerVolumes }, state, context);
}

export function detachFromFormerNodes({ plan, context }: Undo): Step[] {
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
    return [...checks(pvc, own, context), ...listOnlyMemberChecks(pvc)];
  };
  return [
    ...listPvcs(plan).flatMap(checkPvc),
    ...listSecretOwners(plan).flatMap((pvc, index) => listSecretChecks(pvc, state.secrets[index] ?? {}, context)),
    ...listNoteChecks(plan.notes),
    ...listReplacementChecks(plan.cluster, state, context),
  ];
}
