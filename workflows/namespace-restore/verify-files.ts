import type { ScenarioContext, Step } from '../recovery/scenario.ts';
import { removeStaging } from '../volumes/proxies.ts';
import { stageOrRefuse, stagingSeconds, stagingUndo } from '../volumes/stage-copy.ts';
import type { RestoreWork } from './work.ts';

/** kopia notices altered data only when it reads it. One claim at a time, into an emptyDir that is thrown away. */
export function verifyFileSteps({ cluster, files = [] }: RestoreWork, context: ScenarioContext): readonly Step[] {
  const place = { cluster, recoveryId: context.recoveryId, workflowId: context.workflowId };
  return files.map(({ claim, from }, index) => {
    const target = `files of claim ${from.namespace}/${claim}`;
    return {
      id: `verify-files-${index + 1}`,
      title: 'Read the files into a scratch namespace',
      ...{ target, effect: 'create', expectedSeconds: stagingSeconds(from.sizeBytes), skippable: false },
      undo: stagingUndo(place),
      run: async () => {
        const { detail } = await stageOrRefuse(
          { ...place, claim, from, volume: null, like: null, zones: [] },
          target,
          context,
        );
        await removeStaging(place);
        return detail;
      },
    };
  });
}
