/** Reads the local PVs of the nodes that a plan terminates, and the last backup of each. */

import type { LocalVolume } from '../../../activities/kubernetes/nodes/contract.ts';
import { rankRestorePoints } from '../../../contracts/restore-points/select.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { listUnreadSources } from '../../shared/restore-points/exposed-claims.ts';
import { type FoundPoint, pathOf, toCandidate } from '../../shared/restore-points/found-point.ts';
import { readPvcCopies } from '../../shared/restore-points/list-restore-points.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import type { LastBackup, LocalData } from './model.ts';
import { readLocalVolumes } from './proxies.ts';

interface Backups {
  readonly points: readonly FoundPoint[];
  /** Why there may be others. */
  readonly doubt: string | null;
}

/** Null while the plan of an earlier release is reproduced, which read no PV. */
export async function readLocalData(
  cluster: string,
  nodes: readonly string[],
  context: ScenarioContext,
): Promise<LocalData | null> {
  const found = await readLocalVolumes({ cluster, nodes });
  if (found === null) return null;
  const paths = found.volumes.flatMap(({ pvc }) => (pvc === null ? [] : pathOf(pvc)));
  const backups = await readBackups(cluster, paths, context);
  return { ...found, volumes: found.volumes.map((one) => ({ ...one, backup: findLastBackup(one, backups) })) };
}

/** The backup tool may have been on a dead node, so a failure does not stop the plan. */
async function readBackups(cluster: string, paths: readonly string[], context: ScenarioContext): Promise<Backups> {
  if (paths.length === 0) return { points: [], doubt: null };
  const result = await tryRead(() => readPvcCopies(cluster, paths, context));
  if (result.kind === 'silence') return { points: [], doubt: result.because };
  const unread = listUnreadSources(result.answer).map(({ source }) => source);
  return { points: pointsOf(result.answer, []), doubt: unread.length === 0 ? null : `not read: ${unread.join(', ')}` };
}

/** A snapshot in the volume's own storage ends with the node. Pure. */
export function findLastBackup(volume: LocalVolume, { points, doubt }: Backups): LastBackup {
  const own = points.filter((point) => point.domain !== 'storage' && isCopyOf(volume, point));
  const ranked = rankRestorePoints({ candidates: own.map(toCandidate) });
  const last = ranked.find((one) => !one.doubt && !one.isUndated);
  if (last !== undefined) return { kind: 'found', name: last.id, takenAt: last.time };
  const [newest] = own;
  const because = newest?.because ? `${newest.name}: ${newest.because}` : doubt;
  return because === null ? { kind: 'none' } : { kind: 'unknown', because };
}

/** Before and after a released PV, other volumes may have had a PVC of the same name. */
function isCopyOf({ pvc, isBound, createdAt, replacedAt }: LocalVolume, { claim, takenAt }: FoundPoint): boolean {
  if (pvc === null || claim !== pathOf(pvc)) return false;
  const time = Date.parse(takenAt ?? '');
  const isEarlier = createdAt !== null && time < Date.parse(createdAt);
  const isLater = replacedAt !== null && time >= Date.parse(replacedAt);
  return isBound || !(isEarlier || isLater);
}
