import { catalogue, findScenario, slugs } from '../../contracts/catalogue.ts';
import {
  findRestoredPvc,
  isRestoredFrom,
  listFullyRestoredNamespaces,
} from '../../contracts/recovery/earlier-releases.ts';
import type { Proof } from '../../workflows/services/readiness/contract.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import type { HistorySource } from '../recoveries/recovery-source.ts';

/** Far more than a quarter's runs. The newest come first. */
const maxRunsPerScenario = 1_000;

/** Reports read from the bucket per scenario, for runs that Temporal has deleted. */
const maxStoredRuns = 100;

export interface RestoreSources {
  readonly recoveries: Pick<Recoveries, 'list'>;
  readonly history: Pick<HistorySource, 'page'>;
}

/** When each namespace and PVC of a cluster was last restored successfully. Needs no worker. */
export async function findProofs(sources: RestoreSources, cluster: string): Promise<readonly Proof[]> {
  return collectProofs(cluster, await listRestores(sources, cluster));
}

/** Restores of a cluster's data, whatever their result. Runs with an unverifiable report are omitted. */
export async function listRestores(
  { recoveries, history }: RestoreSources,
  cluster: string,
): Promise<readonly ListedRecovery[]> {
  const filters = slugs
    .filter((scenario) => catalogue[scenario].provesRestoreOf !== undefined)
    // The cluster attribute of a restore from another cluster is its destination.
    .map((scenario) => (catalogue[scenario].secondCluster === 'source' ? { scenario } : { cluster, scenario }));
  const listed = await Promise.all(
    filters.flatMap((filter) => [
      history
        .page({ ...filter, limit: maxStoredRuns, bucketTimeoutMs: 5_000, checkReplay: false })
        .then(({ runs }) => runs),
      recoveries.list({ ...filter, limit: maxRunsPerScenario, checkReplay: false }),
    ]),
  );
  const verified = listed.flat().filter(({ unverified }) => unverified === undefined);
  return [...new Map(verified.map((run) => [run.runId, run])).values()];
}

/** The successful restores whose source is `cluster`, with their end time. */
export function listSuccessfulRestores(cluster: string, recoveries: readonly ListedRecovery[]) {
  return recoveries.flatMap(({ scenario, target, result, closedAt, runId, restoredFrom }) =>
    result !== 'recovered' ||
    closedAt === null ||
    (findScenario(scenario)?.secondCluster === 'source' && !isRestoredFrom(target, cluster))
      ? []
      : [{ scenario, target, runId, restoredFrom, at: closedAt.toISOString() }],
  );
}

/** The newest proof for each namespace and PVC. */
export function collectProofs(cluster: string, recoveries: readonly ListedRecovery[]): readonly Proof[] {
  const newest = new Map<string, Proof>();
  for (const { at, ...recovery } of listSuccessfulRestores(cluster, recoveries)) {
    for (const of of listRestoredTargets(recovery)) {
      const key = `${of.kind} ${of.name}`;
      if ((newest.get(key)?.at ?? '') < at) newest.set(key, { ...of, at });
    }
  }
  return [...newest.values()];
}

function listRestoredTargets({
  scenario,
  target,
}: Pick<ListedRecovery, 'scenario' | 'target'>): readonly Pick<Proof, 'kind' | 'name'>[] {
  if (findScenario(scenario)?.provesRestoreOf === 'pvc') {
    const name = findRestoredPvc(target);
    return name === undefined ? [] : [{ kind: 'claim', name }];
  }
  return listFullyRestoredNamespaces(target).map((name) => ({ kind: 'namespace', name }));
}
