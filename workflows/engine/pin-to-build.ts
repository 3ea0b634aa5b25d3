import { setWorkflowOptions, workflowInfo } from '@temporalio/workflow';

/**
 * Pins the workflow to the worker build that it started on, if workers are versioned (docs/upgrading.md). Temporal
 * rejects the option from an unversioned worker, so a run that started on one is not pinned.
 */
export function pinToWorkerBuild(workflow: (...args: never[]) => Promise<unknown>): void {
  const isVersioned = () => Boolean(workflowInfo().currentDeploymentVersion?.deploymentName);
  setWorkflowOptions(() => (isVersioned() ? { versioningBehavior: 'PINNED' } : {}), workflow);
}
