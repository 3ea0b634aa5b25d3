import { inWorkflowContext, patched } from '@temporalio/workflow';
import { findMigration } from './migration.ts';

/**
 * Up to release 0.3.0, hashes also covered routine changes, such as other backups and pod names. A run that proposed such a plan
 * must arrive at the same hash whenever its workflow computes it again.
 */
export function keepsEarlierHash(): boolean {
  if (!inWorkflowContext()) return false;
  // The global object belongs to one run.
  const run = globalThis as { rekindleKeepsEarlierHash?: boolean };
  run.rekindleKeepsEarlierHash ??=
    findMigration()?.recording.milestones.some(({ kind }) => kind !== 'ended') ??
    !patched('hash-omits-routine-changes');
  return run.rekindleKeepsEarlierHash;
}
