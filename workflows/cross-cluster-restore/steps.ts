import { needsVelero, steps as restoreSteps } from '../namespace-restore/part.ts';
import { asRehearsed } from '../recovery/rehearsed-times.ts';
import type { ScenarioContext, Step } from '../recovery/scenario.ts';
import {
  ensureIngressClass,
  ensureReadOnlyLocation,
  limits,
  promoteNeutralised,
  recordHeldBack,
  removeReadOnlyLocation,
  waitBackupSynced,
} from './proxies.ts';
import { sharingSteps } from './share-snapshots.ts';
import { volumeSteps } from './volume-steps.ts';
import type { CrossMemory, CrossWork } from './work.ts';

/** The source's bucket becomes a location that the target's Velero only reads; then everything goes as in a namespace-restore. */
export function steps(work: CrossWork, memory: CrossMemory, context: ScenarioContext): readonly Step[] {
  if (work.kind === 'promote') return [promoteStep(work, memory, context)];
  return [
    ...(needsVelero(work.restore) ? locationSteps(work, context) : []),
    ...neutralisationSteps(work, context),
    ...sharingSteps(work, context),
    ...volumeSteps(work, memory, context),
    ...restoreSteps(work.restore, memory, context),
  ].map((step) => asRehearsed(step, work.rehearsed));
}

/** Neither step is undone: restored objects can outlive a cancel, and then still need both. */
function neutralisationSteps(
  { restore, needsIngressClass, followUp }: CrossWork & { kind: 'restore' },
  { recoveryId, workflowId }: ScenarioContext,
): readonly Step[] {
  const { cluster, veleroNamespace, list, region, artefactBucket: bucket } = restore;
  const common = { effect: 'create', expectedSeconds: 1, skippable: false, undo: null } as const;
  const holder = { cluster, recoveryId, workflowId };
  const result: Step[] = [];
  if (needsIngressClass) {
    result.push({
      ...common,
      id: 'ingress-class',
      title: 'Create the placeholder IngressClass for neutralised Ingresses',
      target: `IngressClass rekindle-neutralised of ${cluster}`,
      run: () => ensureIngressClass(holder),
    });
  }
  if (followUp !== undefined) {
    result.push({
      ...common,
      id: 'record-held-back',
      title: 'Record the held-back custom resources for the promotion',
      target: `a ConfigMap in ${veleroNamespace} of ${cluster}`,
      run: () => recordHeldBack({ ...holder, ...followUp, veleroNamespace, list, lists: { region, bucket } }),
    });
  }
  return result;
}

/** After them the target has the backup as it has its own. */
export function locationSteps(
  { restore, location }: CrossWork & { kind: 'restore' },
  { recoveryId, workflowId }: ScenarioContext,
): readonly Step[] {
  const { cluster, veleroNamespace, backup } = restore;
  const { name, store } = location;
  const input = { cluster, veleroNamespace, recoveryId, workflowId, ...location };
  return [
    {
      id: 'location',
      title: 'Make the source’s bucket known, to be read only',
      target: `BackupStorageLocation ${veleroNamespace}/${name} of s3://${store.bucket}`,
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: { kind: 'revert', title: 'Forget the location', run: () => removeReadOnlyLocation(input) },
      run: () => ensureReadOnlyLocation(input),
    },
    {
      id: 'sync',
      title: 'Wait until Velero knows the backup',
      target: `Backup ${veleroNamespace}/${backup}`,
      effect: 'read',
      expectedSeconds: 60,
      skippable: false,
      undo: null,
      run: async () => {
        await waitBackupSynced({ cluster, veleroNamespace, name, backup, limitSeconds: limits.sync });
        return `${backup} is known from ${name}`;
      },
    },
  ];
}

function promoteStep(
  { cluster, objects }: CrossWork & { kind: 'promote' },
  memory: CrossMemory,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  return {
    id: 'promote',
    title: 'Let what was neutralised act',
    target: `${objects.length} objects of ${cluster}`,
    effect: 'change',
    expectedSeconds: 5,
    skippable: false,
    undo: null,
    run: async () => {
      const { promoted, gone } = await promoteNeutralised({ cluster, objects, recoveryId, workflowId });
      memory.gone = gone;
      return `${promoted} act${gone.length === 0 ? '' : `; gone meanwhile: ${gone.slice(0, 10).join(', ')}`}`;
    },
  };
}
