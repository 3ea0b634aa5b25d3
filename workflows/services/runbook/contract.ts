/** Stores a cluster's runbook in the artefact bucket. It is a workflow because only workers may write there. */

/** Takes `RunbookFiles`, and returns the state of the stored runbook. */
export const workflowType = 'clusterRunbook';

/** One run per cluster at a time. */
export function workflowId({ cluster }: { readonly cluster: string }): string {
  return `runbook/${cluster}`;
}
