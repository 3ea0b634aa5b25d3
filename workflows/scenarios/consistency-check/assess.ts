import type { Admitted } from '../../../contracts/recovery/input.ts';
import { findFollowUpDetails } from '../../engine/child-recovery.ts';
import { type BaselineRequest, baselineOf } from '../../shared/database-checks/baselines.ts';
import { findBaseline, locateChecks } from '../../shared/database-checks/proxies.ts';
import type { ConsistencyCheckInput } from './contract.ts';
import type { CheckFacts } from './model.ts';

/** Locates each check and finds the baseline to compare with. */
export async function assess({ input, settings }: Admitted<ConsistencyCheckInput>): Promise<CheckFacts> {
  const { cluster, namespace, checks = null, baseline, pvc } = input;
  const { region, artefactBucket: bucket } = settings;
  const all = await locateChecks({ cluster, namespaces: namespace === undefined ? null : [namespace], checks });
  const located =
    pvc === undefined ? all : { checks: all.checks.filter(({ claims }) => claims.includes(pvc)), unchecked: [] };
  const place = { cluster, region, bucket, before: null };
  const wanted = located.checks.map(({ namespace: of, name }) => ({ namespace: of, name }));
  const found = baseline === 'compare' ? await findBaseline({ ...place, checks: wanted }) : null;
  const request = findFollowUpDetails<BaselineRequest>();
  return { located, found, ...(request && { restored: await baselineOf(located.checks, request) }) };
}
