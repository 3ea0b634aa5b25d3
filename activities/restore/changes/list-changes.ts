/** `rekindle backups --changes`: compares each backup of a namespace with the one before it. */

import type { BackupChanges, BackupInterval, DatedBackup } from '../../../contracts/restore-points/changes.ts';
import { searchBounds } from '../../../contracts/restore-points/changes.ts';
import { rankRestorePoints } from '../../../contracts/restore-points/select.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import { openSaved } from '../archive/open-saved.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { getSyncSource, listBackupPoints, listBackups } from '../velero/find-backup.ts';
import { compareBackups } from './compare-backups.ts';
import type { ListChangesInput } from './contract.ts';

export async function listBackupChanges(deps: RestoreDependencies, input: ListChangesInput): Promise<BackupChanges> {
  const { pace } = deps;
  const { namespace } = input;
  const { backups, policies } = await listBackups(deps, input);
  const own = backups.filter((one) => getSyncSource(one) === undefined);
  const points = listBackupPoints(own, { backup: 'latest', namespaces: [namespace], flawed: [], policies });
  const related = points.filter(({ isUnrelated }) => !isUnrelated);
  const deadline = pace.now() + searchBounds.seconds * 1000;
  const intervals: BackupInterval[] = [];
  const scope = rankRestorePoints({ candidates: related })[0]?.lacks ?? null;
  const warnings = scope === null ? [] : [`The backups are filtered: ${scope}`];
  let newer: { readonly backup: DatedBackup; readonly objects: readonly SavedObject[] } | undefined;
  for (const [index, { id: name, time: startedAt, obstacle, lacks }] of related.entries()) {
    if (index >= searchBounds.backups || (intervals.length > 0 && pace.now() >= deadline))
      return { intervals, warnings, hasOlder: true };
    pace.report(`reading backup ${name}`);
    // An object that another filter leaves out would pass for a removed one.
    const saved =
      obstacle ?? (lacks === scope ? null : lacks) ?? (await catchFailure(openSaved(deps, { ...input, backup: name })));
    if (typeof saved === 'string' || saved instanceof RekindleError) {
      warnings.push(`Backup ${name} was not compared: ${typeof saved === 'string' ? saved : saved.message}`);
      continue;
    }
    if (saved.backup.status?.phase === 'PartiallyFailed' || saved.damaged.length > 0)
      warnings.push(`Backup ${name} has errors, so an object that it lacks may have existed`);
    const backup = { name, startedAt };
    if (newer !== undefined)
      intervals.push({
        from: backup,
        to: newer.backup,
        ...(await compareBackups(saved.objects, newer.objects, namespace)),
      });
    newer = { backup, objects: saved.objects };
  }
  return { intervals, warnings, hasOlder: false };
}
