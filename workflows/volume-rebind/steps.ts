import type { ScenarioContext, Step } from '../recovery/scenario.ts';
import { importSnapshot, replaceClaim } from './csi/steps.ts';
import { claimSteps, createVolume, swapVolumeObject } from './ebs/steps.ts';
import { withLineage } from './lineage/record.ts';
import { fetchSnapshot, stageStep, takeOverVolume } from './sources/steps.ts';
import { retainOldVolume, saveObjects, waitBound } from './steps-objects.ts';
import { holdSteps, startWorkloads, waitQuiet, waitReady, whileStopped } from './steps-workload.ts';
import { isCopyWork, type RebindMemory, type RebindWork } from './work.ts';

/**
 * The steps in order. Nothing of the workload is touched before the new volume is there, and nothing is deleted before its
 * definition is saved and its PersistentVolume is Retain. The point of no return is the start of the workload: from then on the new
 * volume holds writes that exist nowhere else.
 */
export function steps(work: RebindWork, memory: RebindMemory, context: ScenarioContext): readonly Step[] {
  // The saved copy of the lineage outlives the PVC, the PV and the new volume.
  const save = work.save.map((definition) => withLineage(definition, work.lineage));
  const before = [...saveObjects({ ...work, save }, memory, context), ...retainOldVolume(work, context)];
  const stop = [...holdSteps(work, memory, context), waitQuiet(work, memory, context)];
  const guard = (step: Step) => whileStopped(step, work, memory, context);
  const start = startWorkloads(work, memory, context);
  const ready = waitReady(work, context);
  const bound = waitBound(work, memory);
  if (isCopyWork(work)) {
    return [
      stageStep(work, memory, context),
      ...before,
      ...stop,
      ...takeOverVolume(work, memory, context).map(guard),
      bound,
      ...start,
      ...ready,
    ];
  }
  if (work.volumeObject === null) {
    const exchange = [...importSnapshot(work, memory, context), guard(replaceClaim(work, memory, context))];
    // A claim that waits for its first consumer is bound only once there is one.
    return work.source.boundBeforeStart
      ? [...before, ...stop, ...exchange, bound, ...start, ...ready]
      : [...before, ...stop, ...exchange, ...start, bound, ...ready];
  }
  const { source } = work;
  return [
    ...before,
    ...fetchSnapshot(work, memory, context),
    ...(source.kind === 'ebs-snapshot' ? [createVolume(work, memory, context, source)] : []),
    ...stop,
    ...claimSteps(work, memory, context).map(guard),
    guard(swapVolumeObject(work, memory, context)),
    bound,
    ...start,
    ...ready,
  ];
}
