import { restoredWhole } from '../../contracts/restore-point-key.ts';
import type { Proof } from '../../workflows/services/readiness/contract.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import type { HistorySource } from '../recoveries/recovery-source.ts';

/** Far more than a quarter has; the newest come first. */
const mostOfScenario = 1_000;

/** Read from the bucket for each scenario, when Temporal has deleted them. */
const mostStored = 100;

export interface RestoreSources {
  readonly recoveries: Pick<Recoveries, 'list'>;
  readonly history: Pick<HistorySource, 'page'>;
}

/** What past recoveries show of a cluster's namespaces and claims. Needs no worker. */
export async function findProofs(sources: RestoreSources, cluster: string): Promise<readonly Proof[]> {
  return proofsOf(cluster, await listRestores(sources, cluster));
}

/** Recoveries that restored something of a cluster, however they ended. A report that cannot be verified is left out. */
export async function listRestores(
  { recoveries, history }: RestoreSources,
  cluster: string,
): Promise<readonly ListedRecovery[]> {
  const filters = [
    { cluster, scenario: 'namespace-restore' },
    { cluster, scenario: 'volume-rebind' },
    { cluster, scenario: 'recovery-drill' },
    // Of these the cluster is the one that was restored into.
    { scenario: 'cross-cluster-restore' },
  ];
  const listed = await Promise.all(
    filters.flatMap((filter) => [
      history
        .page({ ...filter, limit: mostStored, bucketTimeoutMs: 5_000, checkReplay: false })
        .then(({ runs }) => runs),
      recoveries.list({ ...filter, limit: mostOfScenario, checkReplay: false }),
    ]),
  );
  const verified = listed.flat().filter(({ unverified }) => unverified === undefined);
  return [...new Map(verified.map((run) => [run.runId, run])).values()];
}

/** Those that ended well and restored something of that very cluster, with when they did. Pure. */
export function restored(cluster: string, recoveries: readonly ListedRecovery[]) {
  return recoveries.flatMap(({ scenario, target, result, closedAt, runId, restoredFrom }) =>
    result !== 'recovered' ||
    closedAt === null ||
    (scenario === 'cross-cluster-restore' && !target.endsWith(` of ${cluster}`))
      ? []
      : [{ scenario, target, runId, restoredFrom, at: closedAt.toISOString() }],
  );
}

/** The newest of each namespace and claim. Pure. */
export function proofsOf(cluster: string, recoveries: readonly ListedRecovery[]): readonly Proof[] {
  const newest = new Map<string, Proof>();
  for (const { at, ...recovery } of restored(cluster, recoveries)) {
    for (const of of shownBy(recovery)) {
      const key = `${of.kind} ${of.name}`;
      if ((newest.get(key)?.at ?? '') < at) newest.set(key, { ...of, at });
    }
  }
  return [...newest.values()];
}

function shownBy({
  scenario,
  target,
}: Pick<ListedRecovery, 'scenario' | 'target'>): readonly Pick<Proof, 'kind' | 'name'>[] {
  if (scenario === 'volume-rebind') {
    const name = /^claim (\S+)$/.exec(target)?.[1];
    return name === undefined ? [] : [{ kind: 'claim', name }];
  }
  return restoredWhole(target).map((name) => ({ kind: 'namespace', name }));
}
