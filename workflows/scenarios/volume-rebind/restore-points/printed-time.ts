/** A backup is listed under its start, and its snapshots are later. That time selects them here as it does in a namespace restore. */

import type { RecoveryIdentity } from '../../../../contracts/recovery/identity.ts';
import { isPrintedAs } from '../../../../contracts/restore-points/as-of.ts';
import { listLater, listNextPoints, listRestOfRound } from '../../../../contracts/restore-points/select.ts';
import { flags } from '../../../engine/flags.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts, RebindPoint, RebindRequest } from '../model.ts';
import { readOptional } from '../sources/assess.ts';
import { findVeleroBackup, getBackupName, listSnapshotHandles } from '../sources/velero.ts';
import { findLineage } from './list.ts';
import { listReadySnapshots, toSiblingRequest } from './siblings.ts';

/** Sets `namedByTime` for the PVC and its siblings. */
export async function withPrintedTime(
  request: RebindRequest,
  facts: RebindFacts,
  identity: RecoveryIdentity,
): Promise<RebindFacts> {
  const { input } = request;
  const { asOf } = input;
  if (asOf === undefined || !flags.acceptsPrintedTime.isOn()) return facts;
  const { siblings = [] } = facts;
  const histories = [
    findLineage(request, facts),
    ...siblings.map((one) => findLineage(toSiblingRequest(request, one.claim), one.facts)),
  ];
  const later = listLater(
    histories.flatMap(({ points }) => points),
    asOf,
  );
  if (later.length === 0) return facts;

  const unread = [...(facts.unread ?? [])];
  const ofBackup = await readOptional(
    'the snapshots of the backup that started at asOf',
    () => listPointsOfBackup(input, asOf, later, identity),
    [],
    unread,
  );
  const lists = histories.map((history) => [
    ...listNextPoints({ ...history, candidates: history.points }, asOf).slice(0, 1),
    ...listReadySnapshots(history, asOf),
  ]);
  const namedByTime = [...ofBackup, ...listRestOfRound(lists, asOf)].map(({ id }) => id);
  return {
    ...facts,
    unread,
    namedByTime,
    siblings: siblings.map((one) => ({ ...one, facts: { ...one.facts, namedByTime } })),
  };
}

/** Those of `points`, which are oldest first, that belong to a backup that started at `asOf`. */
async function listPointsOfBackup(
  input: VolumeRebindInput,
  asOf: string,
  points: readonly RebindPoint[],
  identity: RecoveryIdentity,
): Promise<RebindPoint[]> {
  const next = points.flatMap((one) => getBackupName(one) ?? []).slice(0, 1);
  for (const name of [...next, 'latest']) {
    const backup = await findVeleroBackup(input, name, asOf);
    if (backup === null || !isPrintedAs(backup.startedAt, asOf)) continue;
    const tagged = points.filter((one) => getBackupName(one) === backup.name);
    if (tagged.length > 0) return tagged;
    const handles = new Set(await listSnapshotHandles(input, backup.name, identity));
    return points.filter(({ id }) => handles.has(id));
  }
  return [];
}
