import type { CheckpointActivities } from './contract.ts';
import { type CheckpointDependencies, CheckpointFolder } from './folder.ts';

export function createCheckpointActivities(dependencies: CheckpointDependencies): CheckpointActivities {
  return {
    async findLostRun(place) {
      const [found = null] = await new CheckpointFolder(dependencies, place).lostRuns(place.workflowId);
      return found;
    },
    saveCheckpoint: (input) => new CheckpointFolder(dependencies, input).save(input),
  };
}
