import type { Outcome } from '../../activities/kubernetes/outcome/contract.ts';

/** For workflow tests without a cluster: the answer of the outcome check when every application works. */
export async function checkOutcome(): Promise<Outcome> {
  return { problems: [], problemCount: 0, ignored: [], checked: { workloads: 1, pods: 1, pvcs: 1, services: 0 } };
}

export async function findFailingWorkloads() {
  return [];
}
