/** Takes `RunbookFiles`, and ends with the `RunbookStanding` that was read back. */
export const workflowType = 'clusterRunbook';

/** One at a time for a cluster. */
export function workflowId({ cluster }: { readonly cluster: string }): string {
  return `runbook/${cluster}`;
}
