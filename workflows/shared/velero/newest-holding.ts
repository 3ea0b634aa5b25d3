import { patched } from '@temporalio/workflow';
import type { FindBackupInput, FoundBackup, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import { failureFacts } from '../../engine/failure.ts';

/** Backups that are looked into for a namespace that was gone for days: each is read whole. */
const mostLooks = 5;

export interface Looked<Found, Survey> {
  readonly found: Found;
  readonly survey: Survey | null;
}

/**
 * The newest backup by what it holds, not by what it was configured to hold: a namespace that was deleted before the last backup is in none of
 * its files. Where none of the newest has it, the first is the answer. A backup that was named is taken as it is.
 */
export async function newestHolding<Found extends FoundBackup, Survey extends RestoreSurvey>(
  backup: string,
  find: (empty: readonly string[]) => Promise<Found>,
  look: (found: Found) => Promise<Survey | null>,
): Promise<Looked<Found, Survey>> {
  const first = await lookAt(find, look, []);
  let last = first;
  const empty: string[] = [];
  while (backup === 'latest' && last.survey !== null && last.survey.emptyNamespaces.length > 0) {
    empty.push(last.survey.backup.name);
    if (empty.length === mostLooks) return first;
    last = await lookAt(find, look, empty);
  }
  return last.survey === null && empty.length > 0
    ? { ...first, found: { ...first.found, others: last.found.others } }
    : last;
}

/** The same, and `latest` also passes over backups that cannot be read. Where no older one can be, the refusal of the newest stands. */
export async function newestReadable(
  backup: string,
  find: (passed: Pick<FindBackupInput, 'empty' | 'unreadable'>) => Promise<FoundBackup>,
  look: (found: FoundBackup) => Promise<RestoreSurvey | null>,
): Promise<Looked<FoundBackup, RestoreSurvey> & { readonly unreadable?: readonly string[] }> {
  const unreadable: Record<string, string> = {};
  const refusals: unknown[] = [];
  let last = '';
  const next = async (empty: readonly string[]) => {
    const found = await find({ empty, ...(refusals.length > 0 && { unreadable }) });
    last = found.backup?.name ?? '';
    return found;
  };
  while (refusals.length < mostLooks) {
    try {
      const looked = await newestHolding(backup, next, look);
      if (refusals.length === 0) return looked;
      if (looked.survey === null) break;
      return { ...looked, unreadable: Object.keys(unreadable) };
    } catch (error) {
      const { code, message } = failureFacts(error);
      if (backup !== 'latest' || code !== 'backup-unreadable' || !patched('latest-readable')) throw error;
      unreadable[last] = message;
      refusals.push(error);
    }
  }
  throw refusals[0];
}

async function lookAt<Found, Survey>(
  find: (empty: readonly string[]) => Promise<Found>,
  look: (found: Found) => Promise<Survey | null>,
  empty: readonly string[],
): Promise<Looked<Found, Survey>> {
  const found = await find([...empty]);
  return { found, survey: await look(found) };
}

/** Whether there is one, and its files are complete. */
export function isUsable<Found extends FoundBackup>(
  found: Found,
): found is Found & { readonly backup: NonNullable<Found['backup']> } {
  return found.backup !== null && /^(Completed|PartiallyFailed)$/.test(found.backup.phase);
}
