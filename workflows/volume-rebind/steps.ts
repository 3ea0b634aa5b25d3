import type { ScenarioContext, Step } from '../recovery/scenario.ts';
import { importSnapshot, replaceClaim } from './csi/steps.ts';
import { claimSteps, createVolume, swapVolumeObject } from './ebs/steps.ts';
import { fetchSnapshot, stageStep, takeOverVolume } from './sources/steps.ts';
import { retainOldVolume, saveObjects, waitBound } from './steps-objects.ts';
import { holdSteps, startWorkloads, waitQuiet, waitReady } from './steps-workload.ts';
import { isCopyWork, type RebindMemory, type RebindWork } from './work.ts';

/**
 * The steps in order. Nothing of the workload is touched before the new volume is there, and nothing is deleted before its
 * definition is saved and its PersistentVolume is Retain. The point of no return is the start of the workload: from then on the new
 * volume holds writes that exist nowhere else.
 */
export function steps(work: RebindWork, memory: RebindMemory, context: ScenarioContext): readonly Step[] {
  const before = [...saveObjects(work, memory, context), ...retainOldVolume(work, context)];
  const stop = [...holdSteps(work, context), waitQuiet(work)];
  const start = startWorkloads(work, context);
  const ready = waitReady(work, context);
  const bound = waitBound(work, memory);
  if (isCopyWork(work)) {
    return [
      stageStep(work, memory, context),
      ...before,
      ...stop,
      ...takeOverVolume(work, memory, context),
      bound,
      ...start,
      ...ready,
    ];
  }
  if (work.volumeObject === null) {
    const exchange = [...importSnapshot(work, memory, context), replaceClaim(work, memory, context)];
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
    ...claimSteps(work, memory, context),
    swapVolumeObject(work, memory, context),
    bound,
    ...start,
    ...ready,
  ];
}
