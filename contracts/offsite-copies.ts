/** Whether an off-site copy has everything of a backup that Velero completed. */
export function isCompleteCopy(copy: {
  readonly isIntact: boolean;
  readonly phase: string;
  readonly omittedCount: number;
}): boolean {
  return copy.isIntact && copy.phase === 'Completed' && copy.omittedCount === 0;
}
