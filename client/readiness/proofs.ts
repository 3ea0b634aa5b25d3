import { restoredWhole } from '../../contracts/restore-target.ts';
import type { Proof } from '../../workflows/readiness/contract.ts';
import type { ListedRecovery } from '../listed-recovery.ts';
import type { Recoveries } from '../recoveries.ts';

/** Far more than a quarter has; the newest come first. */
const mostOfScenario = 1_000;

/** What past recoveries show of a cluster's namespaces and claims, as long as Temporal remembers them. Needs no worker. */
export async function findProofs(recoveries: Recoveries, cluster: string): Promise<readonly Proof[]> {
  return proofsOf(cluster, await listRestores(recoveries, cluster));
}

/** Recoveries that restored something of a cluster, however they ended. */
export async function listRestores(recoveries: Recoveries, cluster: string): Promise<readonly ListedRecovery[]> {
  const limit = mostOfScenario;
  const listed = await Promise.all([
    recoveries.list({ cluster, scenario: 'namespace-restore', limit }),
    recoveries.list({ cluster, scenario: 'volume-rebind', limit }),
    recoveries.list({ cluster, scenario: 'recovery-drill', limit }),
    // Of these the cluster is the one that was restored into.
    recoveries.list({ scenario: 'cross-cluster-restore', limit }),
  ]);
  return listed.flat();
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
