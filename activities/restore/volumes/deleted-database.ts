import { findMemberName, nameArchive, nameArchiveRecord } from '../../../contracts/operators/wal-archive.ts';
import { readMemberRemoval } from '../../../contracts/restore-points/lineage-record.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import { getReleaseTime } from '../../kubernetes/volumes/volume-state.ts';
import { SavedHistory } from '../../storage/reports/saved-history.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SurveyInput } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import type { SinceBackup } from '../plan/cloudnative-pg.ts';
import { isRetained } from './lineage.ts';
import { findLoss } from './retained.ts';
import { readStorage } from './wanted-claims.ts';

/** What is left of a deleted CloudNativePG Cluster. `savedAt`: when the backup started. */
export async function readSinceBackup(
  deps: RestoreDependencies,
  input: SurveyInput,
  { namespace, name }: SavedObject,
  savedAt: string | null,
): Promise<SinceBackup> {
  const storage = await readStorage(deps, input, { savedAt, isOwnBackup: true });
  const retained = new Map<string, string>();
  for (const [pvName, pv] of storage.volumes) {
    const { claimRef } = pv.spec;
    if (claimRef?.namespace !== namespace || findMemberName(name, claimRef.name ?? '') === null || !isRetained(pv))
      continue;
    const isOutdated = pv.status?.phase === 'Released' && Date.parse(getReleaseTime(pv)) < Date.parse(savedAt ?? '');
    if (!isOutdated && readMemberRemoval(pv, claimRef.uid).length === 0 && (await findLoss(pv, storage)) === null)
      retained.set(pvName, pv.status?.phase === 'Released' ? getReleaseTime(pv) : '');
  }
  const history = new SavedHistory(
    deps.regions,
    deps.sealing(),
    { ...input.lists, cluster: input.cluster },
    deps.pace.signal(),
  );
  const found = await catchFailure(history.listSaves({ namespace: namespace ?? '', name: nameArchiveRecord(name) }));
  if (found instanceof RekindleError || found.problem !== undefined) return { retained, isBucketUnread: true };
  const last = found.saves.find(({ recoveryId }) => recoveryId !== input.recoveryId);
  if (last === undefined || Date.parse(last.savedAt) < Date.parse(savedAt ?? '')) return { retained };
  return { retained, laterArchive: { serverName: nameArchive(name, last.recoveryId), since: last.savedAt } };
}
