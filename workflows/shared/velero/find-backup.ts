import type { FindBackupInput, FoundBackup, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import { failureFacts } from '../../engine/failure.ts';

/** Maximum number of backups to search, because each is read in full. */
const maxBackupsSearched = 5;

export interface SurveyedBackup<Found, Survey> {
  readonly found: Found;
  readonly survey: Survey | null;
}

/**
 * Finds the newest backup that actually contains the namespaces. A namespace that was deleted before a backup is
 * missing from it, even if the backup includes it by name. Falls back to the newest backup. A named backup is used as
 * is.
 */
export async function findNewestContaining<Found extends FoundBackup, Survey extends RestoreSurvey>(
  backup: string,
  find: (empty: readonly string[]) => Promise<Found>,
  surveyBackup: (found: Found) => Promise<Survey | null>,
): Promise<SurveyedBackup<Found, Survey>> {
  const first = await findAndSurvey(find, surveyBackup, []);
  let last = first;
  const empty: string[] = [];
  while (backup === 'latest' && last.survey !== null && last.survey.emptyNamespaces.length > 0) {
    empty.push(last.survey.backup.name);
    if (empty.length === maxBackupsSearched) return first;
    last = await findAndSurvey(find, surveyBackup, empty);
  }
  return last.survey === null && empty.length > 0
    ? { ...first, found: { ...first.found, others: last.found.others } }
    : last;
}

/** Also skips unreadable backups for `latest`. If no older one is readable, throws the error of the newest. */
export async function findNewestReadable(
  backup: string,
  find: (passed: Pick<FindBackupInput, 'empty' | 'unreadable'>) => Promise<FoundBackup>,
  surveyBackup: (found: FoundBackup) => Promise<RestoreSurvey | null>,
): Promise<SurveyedBackup<FoundBackup, RestoreSurvey> & { readonly unreadable?: readonly string[] }> {
  const unreadable: Record<string, string> = {};
  const refusals: unknown[] = [];
  let last = '';
  const next = async (empty: readonly string[]) => {
    const found = await find({ empty, ...(refusals.length > 0 && { unreadable }) });
    last = found.backup?.name ?? '';
    return found;
  };
  while (refusals.length < maxBackupsSearched) {
    try {
      const surveyed = await findNewestContaining(backup, next, surveyBackup);
      if (refusals.length === 0) return surveyed;
      if (surveyed.survey === null) break;
      return { ...surveyed, unreadable: Object.keys(unreadable) };
    } catch (error) {
      const { code, message } = failureFacts(error);
      if (backup !== 'latest' || code !== 'backup-unreadable') throw error;
      unreadable[last] = message;
      refusals.push(error);
    }
  }
  throw refusals[0];
}

async function findAndSurvey<Found, Survey>(
  find: (empty: readonly string[]) => Promise<Found>,
  surveyBackup: (found: Found) => Promise<Survey | null>,
  empty: readonly string[],
): Promise<SurveyedBackup<Found, Survey>> {
  const found = await find([...empty]);
  return { found, survey: await surveyBackup(found) };
}

/** Whether a backup was found and has finished. */
export function isUsable<Found extends FoundBackup>(
  found: Found,
): found is Found & { readonly backup: NonNullable<Found['backup']> } {
  return found.backup !== null && /^(Completed|PartiallyFailed)$/.test(found.backup.phase);
}
