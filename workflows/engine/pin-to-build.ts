import { setWorkflowOptions, workflowInfo } from '@temporalio/workflow';

/**
 * The workflow ends on the build of the worker that it began on, where workers have versions (docs/upgrading.md). One that began on a worker without a
 * version can only move on. Temporal refuses the option from a worker without a version, so it is given by what the worker is.
 */
export function pinToWorkerBuild(workflow: (...args: never[]) => Promise<unknown>): void {
  const isVersioned = () => Boolean(workflowInfo().currentDeploymentVersion?.deploymentName);
  setWorkflowOptions(() => (isVersioned() ? { versioningBehavior: 'PINNED' } : {}), workflow);
}
