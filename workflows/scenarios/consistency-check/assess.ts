import type { Admitted } from '../../../contracts/recovery/input.ts';
import { findBaseline, locateChecks } from '../../shared/database-checks/proxies.ts';
import type { ConsistencyCheckInput } from './contract.ts';
import type { CheckFacts } from './model.ts';

/** Locates each check and finds the baseline to compare with. */
export async function assess({ input, settings }: Admitted<ConsistencyCheckInput>): Promise<CheckFacts> {
  const { cluster, namespace, checks = null, baseline } = input;
  const { region, artefactBucket: bucket } = settings;
  const located = await locateChecks({ cluster, namespaces: namespace === undefined ? null : [namespace], checks });
  const place = { cluster, region, bucket, before: null };
  const wanted = located.checks.map(({ namespace: of, name }) => ({ namespace: of, name }));
  const found = baseline === 'compare' ? await findBaseline({ ...place, checks: wanted }) : null;
  return { located, found };
}
