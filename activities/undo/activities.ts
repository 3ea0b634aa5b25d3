import type { RestoreDependencies } from '../restore/archive/dependencies.ts';
import { activityRuntime } from '../runtime/activity-runtime.ts';
import type { UndoActivities } from './contract.ts';
import { findOverwrittenObjects } from './plan-objects.ts';
import { findUndoRecord } from './record.ts';
import { returnObjects } from './return-objects.ts';
import type { UndoDependencies } from './saved-objects.ts';

export function createUndoActivities({
  pace = activityRuntime,
  ...rest
}: Omit<UndoDependencies, 'pace'> & Partial<Pick<RestoreDependencies, 'pace'>>): UndoActivities {
  const deps = { ...rest, pace };
  return {
    findUndoRecord: (input) =>
      findUndoRecord({ s3: deps.regions.region(input.region), bucket: input.bucket, keys: deps.sealing() }, input),
    findOverwrittenObjects: (input) => findOverwrittenObjects(deps, input),
    returnObjects: (input) => returnObjects(deps, input),
  };
}
