/** Jobs that come back as completed. */

import { proxyActivities } from '@temporalio/workflow';
import type { CompletedJob, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import type { FinishActivities } from '../../../activities/restore/finish/contract.ts';
import { formatList } from '../../../lib/text.ts';
import { surveying } from '../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { directInput } from './direct-steps.ts';
import type { RestorePlanData } from './model.ts';

const { restoreCompletedJobs } = proxyActivities<FinishActivities>(surveying);

function nameJob({ namespace, name }: CompletedJob): string {
  return `Job ${namespace}/${name}`;
}

export function listCompletedJobSteps(work: RestorePlanData, context: ScenarioContext): Step[] {
  const { completedJobs } = work;
  if (completedJobs === undefined) return [];
  const jobs = completedJobs.map(({ from, name }) => ({ from, name }));
  return [
    {
      id: 'restore-completed-jobs',
      label: 'Restore the completed Jobs',
      title: 'Restore Jobs that had succeeded as completed, without running them',
      target: formatList(completedJobs.map(nameJob)),
      effect: 'create',
      expectedSeconds: 2,
      skippable: true,
      undo: null,
      run: () => restoreCompletedJobs({ ...directInput(work, { priorities: [] }, context), jobs }),
    },
  ];
}

/** Pure. */
export function listJobWarnings({ completedJobs = [], awaitedJobs = [] }: RestoreSurvey): string[] {
  const awaited = completedJobs.flatMap((job) => (job.awaitedBy ? `${nameJob(job)} (for ${job.awaitedBy})` : []));
  return [
    ...awaitedJobs,
    ...(awaited.length === 0
      ? []
      : [`Restored as completed and not run again, because an init container waits for it: ${formatList(awaited)}`]),
  ];
}
