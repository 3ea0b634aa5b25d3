/** Which Schedules and backups a namespace relies on, and whether their work is within its deadline. Pure. */

import { deadlines } from '../../../contracts/protection/deadlines.ts';
import { epoch } from '../../../contracts/restore-points/lineage.ts';
import { backupObstacle } from '../../shared/velero/coverage.ts';
import { secondsSince } from './answer.ts';
import type { CheckedBackup, CheckedClaim, CheckedSchedule, VeleroState } from './facts.ts';

/** When it started, or was created if it never did. In milliseconds since the epoch. */
export function getBackupTime({ startedAt, createdAt }: CheckedBackup): number {
  return Date.parse(startedAt ?? createdAt ?? epoch);
}

export function isFinished(backup: CheckedBackup): boolean {
  return backupObstacle(backup) === null;
}

export function isScheduled({ schedule, policy }: CheckedBackup): boolean {
  return schedule !== undefined || policy !== undefined;
}

/** When it began to hold data. */
export function getDataStart({ createdAt = null, boundAt = null }: CheckedClaim): string | null {
  return (boundAt ?? '') > (createdAt ?? '') ? boundAt : createdAt;
}

/** Those for whole namespaces. One for objects only counts unless the namespace has PVCs and another includes them. */
export function selectRelied<Item extends CheckedSchedule | CheckedBackup>(
  all: readonly Item[],
  hasPvcs: boolean,
): Item[] {
  const whole = all.filter(({ narrowedTo }) => narrowedTo === null);
  const withVolumes = hasPvcs ? whole.filter(({ withoutVolumes }) => !withoutVolumes) : [];
  return withVolumes.length > 0 ? withVolumes : whole;
}

export function isWorking({ paused, phase }: CheckedSchedule): boolean {
  return !paused && phase !== 'FailedValidation';
}

/** The longest time between two runs of any of these Schedules, in seconds. Null if it is unknown. */
export function findLongestGap(schedules: readonly CheckedSchedule[], runs: VeleroState['runs']): number | null {
  const samples = [...new Set(schedules.map(({ cron }) => cron))].flatMap((cron) => (runs[cron] ? [runs[cron]] : []));
  const end = Math.min(...samples.map((sample) => sample.at(-1) ?? Infinity));
  const merged = samples.flat().filter((run) => run <= end);
  merged.sort((one, other) => one - other);
  return merged.slice(1).reduce((most, run, index) => Math.max(most, run - (merged[index] ?? run)), 0) || null;
}

export function isWaiting({ phase }: CheckedBackup): boolean {
  return ['', 'New', 'Queued', 'ReadyToStart'].includes(phase);
}

/** The oldest backup that Velero is working on. `backups` are newest first. */
export function findActive(backups: readonly CheckedBackup[]): CheckedBackup | undefined {
  return backups.findLast((one) => one.isRunning && !isWaiting(one));
}

/** Whether a backup that has not ended is past its deadline. `isBusy`: Velero is working on another. */
export function isStuck(backup: CheckedBackup, isBusy: boolean, now: number): boolean {
  const limit = isWaiting(backup) && !isBusy ? deadlines.start : deadlines.backup;
  return secondsSince(backup.createdAt ?? backup.startedAt ?? epoch, now) > limit;
}

export interface Cadence {
  /** The Schedules that take its backups. */
  readonly working: readonly CheckedSchedule[];
  readonly gapSeconds: number | null;
  /** Its newest backup that Velero has finished, however well. */
  readonly lastFinished: CheckedBackup | undefined;
  /** Its oldest backup that is queued or running, and within its deadline. */
  readonly inProgress: CheckedBackup | undefined;
}

/** Whether something that exists since this time is still waiting for its first scheduled backup. */
export function awaitsFirstBackup(since: string | null | undefined, cadence: Cadence, now: number): boolean {
  const { working, gapSeconds, lastFinished, inProgress } = cadence;
  if (!since || working.length === 0) return false;
  const awaitsVolumes = lastFinished?.withoutVolumes && working.some(({ withoutVolumes }) => !withoutVolumes);
  // Velero lists the objects at the start. An earlier backup cannot have it, and a later one must.
  if (lastFinished !== undefined && !awaitsVolumes && getBackupTime(lastFinished) > Date.parse(since)) return false;
  const allowed = (gapSeconds ?? 0) + (inProgress ? deadlines.backup : 0) + deadlines.start;
  return secondsSince(since, now) <= allowed;
}
