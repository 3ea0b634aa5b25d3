import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import type { RestorePlanData, RestoreStepState } from './model.ts';
import { replaceSteps } from './replace-members/steps.ts';
import { restoreAllSteps } from './restore-all/steps.ts';
import { veleroSteps } from './velero/steps.ts';

export function steps(work: RestorePlanData, memory: RestoreStepState, context: ScenarioContext): readonly Step[] {
  switch (work.remedy) {
    case 'restore-all':
      return restoreAllSteps(work, memory, context);
    case 'replace-members':
      return replaceSteps(work, memory, context);
    case 'velero':
      return veleroSteps(work, memory, context);
  }
}
