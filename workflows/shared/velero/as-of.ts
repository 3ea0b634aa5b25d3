/** Selects the Velero backup for `asOf` by the time of its data, and describes the choice. */
import type { FindBackupInput, FoundBackup, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import { describeAsOf, isAtOrBefore, parseAsOf, selectAsOf, type TimedPoint } from '../restore-points/as-of.ts';
import type { SurveyedBackup } from './find-backup.ts';

/** Maximum number of backups that were running at the time to search, because each is read in full. */
const maxRunningBackups = 5;

/** The form of `asOf` that activities accept. */
export function normalizeAsOf(asOf: string): string {
  return new Date(parseAsOf(asOf)).toISOString();
}

/**
 * Runs `search` once without `asOf`. With it, repeats the search while the survey shows that a backup which started
 * in time saved its volumes too late. `search` passes `limit` on to `findBackup` or `findStoredBackup`.
 */
export async function findNewestAsOf<Surveyed extends SurveyedBackup<FoundBackup, RestoreSurvey>>(
  asOf: string | undefined,
  search: (limit: Pick<FindBackupInput, 'asOf' | 'tooNew'>) => Promise<Surveyed>,
): Promise<Surveyed> {
  if (asOf === undefined) return search({});
  let tooNew: Record<string, string> = {};
  for (;;) {
    const surveyed = await search({ asOf: normalizeAsOf(asOf), tooNew });
    const { dataAt, backup } = surveyed.survey ?? {};
    if (!dataAt || backup === undefined || isAtOrBefore(dataAt, asOf)) return surveyed;
    if (Object.keys(tooNew).length === maxRunningBackups) return surveyed;
    tooNew = { ...tooNew, [backup.name]: dataAt };
  }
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
