/** Puts a PVC's restore points, its options and the pod's other PVCs to the selector. Pure. */

import { timeOf } from '../../../../contracts/restore-points/lineage.ts';
import type { Candidate, SelectionPolicy } from '../../../../contracts/restore-points/select.ts';
import { listEligible, rankRestorePoints } from '../../../../contracts/restore-points/select.ts';
import type { RebindFacts, RebindPoint, RebindRequest } from '../model.ts';
import type { PvcLineage } from './list.ts';
import { findLineage } from './list.ts';
import type { Round, Sibling } from './siblings.ts';
import { findRounds, listReadySnapshots, listSiblings } from './siblings.ts';

/** Without an RTO, newer data is worth waiting up to an hour. */
const defaultPatienceSeconds = 3_600;

export interface PointChoice extends PvcLineage {
  readonly policy: SelectionPolicy;
  readonly siblings: readonly Sibling[];
  /** Best first. */
  readonly rounds: readonly Round[];
  /** The points that are named, or else in time, not abandoned and not newer than the best round. */
  readonly eligible: readonly RebindPoint[];
  readonly best: RebindPoint | null;
}

export function choosePoint(request: RebindRequest, facts: RebindFacts): PointChoice {
  const { asOf, prefer, snapshotId, backup } = request.input;
  const patience = { newest: Infinity, fastest: 0, rto: request.settings.targets.recoveryTimeSeconds };
  const policy = { asOf, patienceSeconds: patience[prefer ?? 'rto'] ?? defaultPatienceSeconds };
  const lineage = findLineage(request, facts);
  const own = listReadySnapshots(lineage, asOf);
  const siblings = listSiblings(request, facts, own);
  const rounds = findRounds(own, siblings);
  const isNamed = (snapshotId ?? backup) !== undefined;
  const until = isNamed || rounds[0] === undefined ? Infinity : timeOf(rounds[0].own);
  const current = new Set(listEligible(lineage, policy));
  const eligible = lineage.candidates.filter((one) => one.isNamed || (current.has(one) && timeOf(one) <= until));
  const candidates = eligible.filter((one) => one.isNamed === isNamed);
  return { ...lineage, policy, siblings, rounds, eligible, best: rankRestorePoints({ candidates }, policy)[0] ?? null };
}

/** The pod's other PVCs must match the time at which the volume left service. Those of the same undo do. */
export function pairFormerVolume(
  request: RebindRequest,
  facts: RebindFacts,
  choice: PointChoice,
  former: Candidate,
): PointChoice {
  const siblings = listSiblings(request, facts, [former]).filter(({ claim }) => !request.returnsWith?.includes(claim));
  return { ...choice, siblings, rounds: findRounds(former.isUndated ? [] : [former], siblings) };
}
