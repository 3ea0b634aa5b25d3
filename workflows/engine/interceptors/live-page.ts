import { setCurrentDetails, type WorkflowInterceptors, workflowMetadataQuery } from '@temporalio/workflow';

/** Modules are shared by all runs on a worker; the global object is each run's own. */
function ofThisRun(): { rekindlePage?: () => string } {
  return globalThis as { rekindlePage?: () => string };
}

/** Names the function that renders this run's page in the Temporal UI. It must change nothing: it runs within a query. */
export function showInTemporalUi(render: () => string): void {
  ofThisRun().rekindlePage = render;
}

/**
 * Renders the page when the UI asks for it. Rendering it at each change of the journal took a quarter of a workflow's processor time. The SDK's
 * own queries bypass `handleQuery`, so the activation that brings the query is intercepted instead.
 */
export function interceptors(): WorkflowInterceptors {
  return {
    internals: [
      {
        activate(input, next) {
          const { rekindlePage: render } = ofThisRun();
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
