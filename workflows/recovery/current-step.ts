/** Modules are shared by all runs on a worker; the global object is each run's own. */
function ofThisRun(): { rekindleStep?: string } {
  return globalThis as { rekindleStep?: string };
}

/** Names what the recovery is doing; each activity that starts from now on carries it as its summary in the Temporal UI. */
export function doing(what: string): void {
  ofThisRun().rekindleStep = what;
}

export function currentStep(): string | null {
  return ofThisRun().rekindleStep ?? null;
}
