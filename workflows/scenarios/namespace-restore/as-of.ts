/** What `asOf` adds to the verdict on a Velero backup. Pure. */
import type { RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import { isAtOrBefore, refuseAsOf, selectAsOf, warnOfFutureAsOf } from '../../../contracts/restore-points/as-of.ts';
import { formatTime } from '../../../lib/text.ts';
import { refuse } from '../../engine/scenario.ts';
import { describeChosen, isSelectedByAsOf, listNeighbours, offerNextBackup } from '../../shared/velero/as-of.ts';
import type { RestoringInput } from './assess.ts';
import type { RestoreFacts } from './model.ts';

export function describeSubject({ cluster, namespaces }: Pick<RestoringInput, 'cluster' | 'namespaces'>): string {
  return namespaces === undefined ? `cluster ${cluster}` : `namespace ${namespaces.join(', ')}`;
}

/** Null if the backup's data is known to be from that time or earlier, or if there is no backup at all. */
export function findAsOfRefusal(input: RestoringInput, { found, survey, otherPoints = [] }: RestoreFacts) {
  const { asOf } = input;
  if (asOf === undefined) return null;
  if (found.backup === null) {
    const selection = selectAsOf([...listNeighbours(found), ...otherPoints], asOf);
    if (selection.chosen !== null || selection.next === null) return null;
    const refusal = refuseAsOf(selection, asOf, describeSubject(input));
    const skipped = found.others.length === 0 ? '' : `; skipped: ${found.others.join('; ')}`;
    return { ...refusal, message: `${refusal.message}${skipped}` };
  }
  if (survey === null || isSelectedByAsOf(survey, asOf)) return null;
  const time = survey.dataAt ? `has data from ${formatTime(survey.dataAt)}` : 'does not record the time of its data';
  return refuse(
    'backup-not-usable',
    `backup ${survey.backup.name} ${time}, so it cannot be used for asOf ${asOf}`,
    'Re-run with an earlier `asOf`, or with the name of a `backup` instead.',
  );
}

export function describeAsOfChoice(
  { asOf }: RestoringInput,
  { found, otherPoints = [] }: RestoreFacts,
  { backup, dataAt = null }: RestoreSurvey,
  now: number,
): { readonly warnings: readonly string[]; readonly approvalReasons: readonly string[] } {
  if (asOf === undefined) return { warnings: [], approvalReasons: [] };
  const isInTime = isAtOrBefore(dataAt, asOf);
  const chosen = { label: `Velero backup ${backup.name}`, dataAt: isInTime ? dataAt : backup.startedAt };
  const others = [...listNeighbours(found), ...otherPoints];
  const newer = isInTime
    ? 'its volume data is older, but its objects may be newer'
    : `its data is from up to ${formatTime(dataAt ?? 'an unknown time')}`;
  return {
    warnings: [
      describeChosen(chosen, others, asOf),
      ...offerNextBackup(chosen, others, asOf),
      ...warnOfFutureAsOf(asOf, now),
    ],
    approvalReasons: isAtOrBefore(backup.completedAt, asOf)
      ? []
      : [`backup ${backup.name} was still running at asOf: ${newer}`],
  };
}
