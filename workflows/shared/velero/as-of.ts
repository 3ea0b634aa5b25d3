/** Selects the Velero backup for `asOf` by the time of its data, and describes the choice. */
import type { FoundBackup, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import {
  describeAsOf,
  isAtOrBefore,
  isPrintedAs,
  offerNextPoint,
  selectAsOf,
  type TimedPoint,
} from '../../../contracts/restore-points/as-of.ts';

/**
 * Whether the backup's data is from `asOf` or earlier. A backup is listed under the second in which it started, so that
 * second selects it too, although it saved its volumes later. Pure.
 */
export function isSelectedByAsOf(
  { backup, dataAt = null }: Pick<RestoreSurvey, 'backup' | 'dataAt'>,
  asOf: string,
): boolean {
  return isAtOrBefore(dataAt, asOf) || isPrintedAs(backup.startedAt, asOf);
}

/** The backups on either side of the one that was found. Pure. */
export function listNeighbours({ neighbours = [] }: FoundBackup): TimedPoint[] {
  return neighbours.map(({ name, dataAt }) => ({ label: `Velero backup ${name}`, dataAt }));
}

/** The plan's line for a restore point that is already chosen. Other notes explain any newer one that was skipped. Pure. */
export function describeChosen(chosen: TimedPoint, others: readonly TimedPoint[], asOf: string): string {
  const isSkipped = ({ dataAt }: TimedPoint) =>
    isAtOrBefore(dataAt, asOf) && Date.parse(dataAt ?? '') > Date.parse(chosen.dataAt ?? '');
  return describeAsOf(selectAsOf([chosen, ...others.filter((one) => !isSkipped(one))], asOf), asOf);
}

/** Offers the first of the others after `asOf`, if that time narrowly misses it. Pure. */
export function offerNextBackup(chosen: TimedPoint, others: readonly TimedPoint[], asOf: string): string[] {
  return offerNextPoint({ chosen: selectAsOf([chosen], asOf).chosen, next: selectAsOf(others, asOf).next }, asOf);
}
