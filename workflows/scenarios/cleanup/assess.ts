import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { readPvcCopies } from '../../shared/restore-points/list-restore-points.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import type { CleanupInput } from './contract.ts';
import { type CleanupFacts, getPlace, getPvcPath } from './decide.ts';
import { findLeftovers } from './proxies.ts';

export async function assess(admitted: Admitted<CleanupInput>, context: ScenarioContext): Promise<CleanupFacts> {
  const { cluster, namespaces } = admitted.input;
  const survey = await findLeftovers({ ...getPlace(admitted), namespaces });
  if (survey.leftovers.length === 0) return { ...survey, points: [] };
  return { ...survey, points: pointsOf(await readPvcCopies(cluster, survey.leftovers.map(getPvcPath), context), []) };
}
