import { setCurrentDetails, type WorkflowInterceptors, workflowMetadataQuery } from '@temporalio/workflow';

/** Modules are shared by all runs on a worker; the global object is each run's own. */
function getRunState(): { rekindlePage?: () => string } {
  return globalThis as { rekindlePage?: () => string };
}

/** Registers the renderer of this run's page in the Temporal UI. It runs in a query, so it must not change state. */
export function showInTemporalUi(render: () => string): void {
  getRunState().rekindlePage = render;
}

/**
 * Renders the page only when the UI requests it; rendering on every journal change costs a quarter of the workflow's
 * CPU time. The SDK's built-in queries bypass `handleQuery`, so the activation is intercepted instead.
 */
export function interceptors(): WorkflowInterceptors {
  return {
    internals: [
      {
        activate(input, next) {
          const { rekindlePage: render } = getRunState();
          const asked = input.activation.jobs?.some(
            (job) => job.queryWorkflow?.queryType === workflowMetadataQuery.name,
          );
          if (asked && render !== undefined) setCurrentDetails(render());
          next(input);
        },
      },
    ],
  };
}
