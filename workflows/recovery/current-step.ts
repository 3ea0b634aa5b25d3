interface CurrentStep {
  rekindleStep?: string;
  rekindleWait?: string | null;
  rekindleCluster?: string;
}

/** Modules are shared by all runs on a worker; the global object is each run's own. */
function ofThisRun(): CurrentStep {
  return globalThis as CurrentStep;
}

/** Names what the recovery is doing; each activity that starts from now on carries it as its summary in the Temporal UI. */
export function doing(what: string): void {
  ofThisRun().rekindleStep = what;
  reportWait(null);
}

export function currentStep(): string | null {
  return ofThisRun().rekindleStep ?? null;
}

/** Names the cluster that the workflow acts on. Activities whose input names no cluster call AWS with its role. */
export function setCurrentCluster(cluster: string): void {
  ofThisRun().rekindleCluster = cluster;
}

export function getCurrentCluster(): string | undefined {
  return ofThisRun().rekindleCluster;
}

/** What workflow code is waiting for. Shown until the next report or step. */
export function reportWait(detail: string | null): void {
  ofThisRun().rekindleWait = detail;
}

export function currentWait(): string | null {
  return ofThisRun().rekindleWait ?? null;
}
