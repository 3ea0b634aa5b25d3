import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import type { Badge } from './page.ts';
import { duration } from './words.ts';

/** A measured time beside what was promised. */
export interface JudgedTime {
  readonly name: string;
  readonly measured: string;
  readonly target: string;
  readonly verdict: Badge;
  readonly basis: string;
}

/** As much of a report as that takes. */
export interface TimedReport extends Pick<Report, 'times' | 'result' | 'drill'> {
  readonly plan: Pick<Plan, 'recoveryPoint'> | null;
}

/**
 * Recovery time and data loss against their targets. Only a recovery that was proved can have met one: the minutes until something gave up
 * are no recovery time. A target that was missed is missed however it ended.
 */
export function judgedTimes(report: TimedReport): readonly JudgedTime[] {
  const { times, plan, result } = report;
  const recovered = result?.status === 'recovered';
  const { recoveryTimePredictedSeconds: predicted } = times;
  const ifLostNow = report.drill === undefined && plan?.recoveryPoint.ifLostNow === true;
  return [
    {
      name: 'Recovery time (RTO)',
      measured: told(times.recoveryTimeSeconds),
      target: target(times.recoveryTimeTargetSeconds),
      verdict: verdict(times.recoveryTimeSeconds, times.recoveryTimeTargetSeconds, recovered),
      basis: `${report.drill === undefined ? 'from the start to the end of the verification' : 'from the assumed disaster to the last answer about the data'}${predicted === null ? '' : `; the plan expected ${duration(predicted)}`}`,
    },
    {
      name: ifLostNow ? 'Data loss if the cluster were lost now (RPO)' : 'Data loss (RPO)',
      measured: told(times.recoveryPointSeconds),
      target: target(times.recoveryPointTargetSeconds),
      verdict: verdict(times.recoveryPointSeconds, times.recoveryPointTargetSeconds, recovered),
      basis:
        times.recoveryPointBasis === null
          ? 'there was no plan'
          : `${report.drill === undefined ? 'by the plan: ' : ''}${times.recoveryPointBasis}`,
    },
  ];
}

function verdict(measured: number | null, wanted: number | null, recovered: boolean): Badge {
  if (wanted === null) return { mark: '–', word: 'no target set', tone: 'plain' };
  if (measured === null) return { mark: '?', word: 'unknown', tone: 'warn' };
  if (measured > wanted) return { mark: '✗', word: 'target missed', tone: 'bad' };
  return recovered
    ? { mark: '✓', word: 'within the target', tone: 'good' }
    : { mark: '?', word: 'not recovered in full', tone: 'warn' };
}

function told(seconds: number | null): string {
  return seconds === null ? 'unknown' : duration(seconds);
}

function target(seconds: number | null): string {
  return seconds === null ? 'none in the inventory' : `at most ${duration(seconds)}`;
}
