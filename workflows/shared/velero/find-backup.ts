import type { FindBackupInput, FoundBackup, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import { normalizeAsOf } from '../../../contracts/restore-points/as-of.ts';
import { failureFacts } from '../../engine/failure.ts';
import { flags } from '../../engine/flags.ts';
import { tryRead } from '../../engine/retries.ts';
import { isSelectedByAsOf } from './as-of.ts';

/** Maximum number of backups to search, because each is read in full. */
export const maxBackupsSearched = 5;

export interface SurveyedBackup<Found, Survey> {
  readonly found: Found;
  readonly survey: Survey | null;
  /** The newer backups that `latest` skipped because they cannot be read, or have errors in the selection. */
  readonly unreadable?: readonly string[];
  readonly flawed?: readonly string[];
}

/** The backups that a survey has ruled out. */
export type Skipped = Required<Pick<FindBackupInput, 'empty' | 'flawed' | 'unreadable' | 'tooNew'>>;

/**
 * Surveys the named backup, or else the newest one that is readable and whole for the selection. Only its content shows
 * that: a namespace that was deleted is missing from a backup that names it, and a PartiallyFailed backup may have
 * failed elsewhere. If no backup is whole, the newest that has the selection is used.
 */
export async function surveyBestBackup<Found extends FoundBackup, Survey extends RestoreSurvey>(
  { backup = 'latest', asOf }: { readonly backup?: string | undefined; readonly asOf?: string | undefined },
  find: (skipped: Skipped & Pick<FindBackupInput, 'asOf'>) => Promise<Found>,
  surveyBackup: (found: Found) => Promise<Survey | null>,
): Promise<SurveyedBackup<Found, Survey>> {
  const skipped = {
    empty: [] as string[],
    flawed: [] as string[],
    unreadable: {} as Record<string, string>,
    tooNew: {} as Record<string, string>,
  };
  const fallbacks = new Map<keyof Skipped, SurveyedBackup<Found, Survey>>();
  let firstError: unknown;
  let found: Found;
  do {
    found = await find({
      ...(JSON.parse(JSON.stringify(skipped)) as Skipped),
      ...(asOf !== undefined && { asOf: normalizeAsOf(asOf) }),
    });
    const name = found.backup?.name ?? '';
    let survey: Survey | null;
    try {
      survey = await surveyBackup(found);
    } catch (error) {
      const { code, message } = failureFacts(error);
      if (backup !== 'latest' || code !== 'backup-unreadable') throw error;
      skipped.unreadable[name] = message;
      firstError ??= error;
      continue;
    }
    const unreadable = Object.keys(skipped.unreadable);
    const result = {
      ...{ found, survey },
      ...(unreadable.length > 0 && { unreadable }),
      ...(skipped.flawed.length > 0 && { flawed: [...skipped.flawed] }),
    };
    if (survey === null && (fallbacks.has('flawed') || fallbacks.has('empty') || firstError !== undefined)) break;
    if (survey === null && found.backup === null && asOf !== undefined && flags.confirmsBackupAfterAsOf.isOn())
      return { ...result, found: await confirmNextBackup(found, skipped, normalizeAsOf(asOf), find, surveyBackup) };
    const defect = survey === null || backup !== 'latest' ? null : findDefect(survey, asOf);
    if (defect === null) return result;
    if (!fallbacks.has(defect)) fallbacks.set(defect, result);
    if (defect === 'tooNew') skipped.tooNew[name] = survey?.dataAt ?? '';
    else skipped[defect].push(name);
  } while (Object.values(skipped).every((names) => Object.keys(names).length < maxBackupsSearched));
  const empty = fallbacks.get('empty');
  const others = found.backup === null ? found.others : (empty?.found.others ?? []);
  const fallback = fallbacks.get('flawed') ?? (empty && { ...empty, found: { ...empty.found, others } });
  if (fallback === undefined && firstError !== undefined) throw firstError;
  return fallback ?? fallbacks.get('tooNew') ?? { found, survey: null };
}

function findDefect(survey: RestoreSurvey, asOf: string | undefined): 'tooNew' | 'empty' | 'flawed' | null {
  if (asOf !== undefined && survey.dataAt && !isSelectedByAsOf(survey, asOf)) return 'tooNew';
  if (survey.emptyNamespaces.length > 0) return 'empty';
  return survey.backup.phase === 'PartiallyFailed' && survey.backupErrors.length > 0 ? 'flawed' : null;
}

/** Whether a backup was found and has finished. */
export function isUsable<Found extends FoundBackup>(
  found: Found,
): found is Found & { readonly backup: NonNullable<Found['backup']> } {
  return found.backup !== null && /^(Completed|PartiallyFailed)$/.test(found.backup.phase);
}

/** A refusal advises the first backup after `asOf`. One of the whole cluster may predate the namespace, so its content is checked. */
async function confirmNextBackup<Found extends FoundBackup>(
  found: Found,
  skipped: Skipped,
  asOf: string,
  find: (skipped: Skipped & Pick<FindBackupInput, 'asOf'>) => Promise<Found>,
  surveyBackup: (found: Found) => Promise<RestoreSurvey | null>,
): Promise<Found> {
  const [next] = found.neighbours ?? [];
  if (!next?.dataAt || Object.hasOwn(skipped.tooNew, next.name)) return found;
  if (skipped.empty.length >= maxBackupsSearched) return { ...found, neighbours: [] };
  const read = await tryRead(async () => surveyBackup(await find({ ...skipped, asOf: next.dataAt })));
  if (read.kind === 'silence' || read.answer === null || findDefect(read.answer, undefined) !== 'empty') return found;
  const without = { ...skipped, empty: [...skipped.empty, read.answer.backup.name] };
  return confirmNextBackup(await find({ ...without, asOf }), without, asOf, find, surveyBackup);
}
