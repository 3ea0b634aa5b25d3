import type { WorkflowInterceptors } from '@temporalio/workflow';
import { currentStep } from '../journal.ts';

/**
 * Sets the running step's title as the summary of every activity, so that the Temporal UI's event list follows the
 * plan.
 */
export function interceptors(): WorkflowInterceptors {
  return {
    outbound: [
      {
        async scheduleActivity(input, next) {
          const summary = input.options.summary ?? currentStep();
          return next(summary === null ? input : { ...input, options: { ...input.options, summary } });
        },
      },
    ],
  };
}
