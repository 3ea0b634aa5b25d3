import type { CopyFacts } from '../backups/facts.ts';
import { isUsablePoint } from '../backups/kasten-points.ts';
import { scenario as namespaceRestore } from '../namespace-restore/part.ts';
import { asked } from '../recovery/asked.ts';
import { foresee } from '../recovery/foresee.ts';
import type { ScenarioContext } from '../recovery/scenario.ts';
import { planned } from './answer.ts';
import type { SeenBackups, SeenKasten } from './facts.ts';

/** K10 has a restore point for each namespace, and each is a plan of its own. */
const mostPlans = 100;

/** Plans a restore by K10, into a namespace that nobody has, wherever `latest` might take that. */
export async function seeKasten(
  { cluster, kasten }: CopyFacts,
  { standing, backups }: Pick<SeenBackups, 'standing' | 'backups'>,
  critical: readonly string[],
  context: ScenarioContext,
): Promise<SeenKasten[]> {
  if (kasten.kind === 'silence') return [];
  const { points, policies = [] } = kasten.answer;
  const seen: SeenKasten[] = [];
  for (const namespace of critical) {
    const own = points.filter((point) => point.namespace === namespace && !point.imported);
    const [newest] = own;
    const byVelero = backups.find(
      ({ namespaces, plan }) => namespaces.includes(namespace) && planned(plan).outcome === 'yes',
    );
    const veleroAt = standing.backups.find(({ name }) => name === byVelero?.name)?.startedAt;
    if (newest === undefined || Date.parse(veleroAt ?? '') >= Date.parse(newest.takenAt ?? '')) continue;
    context.report(`restore points of ${namespace}`);
    const input = {
      cluster,
      backup: 'latest',
      tool: 'kasten-k10',
      namespaces: [namespace],
      namespaceMapping: { [namespace]: 'rekindle-readiness' },
      dryRun: true,
    } as const;
    let chosen = { point: newest.name, takenAt: newest.takenAt, claims: 0 };
    const plan = await asked(async () => {
      if (seen.length >= mostPlans) throw new Error(`only ${mostPlans} namespaces are planned with K10`);
      return foresee(namespaceRestore, input, context, ({ kasten: survey }) => {
        if (survey?.kind !== 'planned') return;
        for (const { name, takenAt } of survey.points)
          chosen = { point: name, takenAt, claims: survey.expected.claims };
      });
    });
    const intervals = policies.flatMap(({ name, valid, intervalSeconds }) =>
      valid && own.some(({ policy }) => policy === name) ? (intervalSeconds ?? []) : [],
    );
    const exported = own.some((point) => point.exported && isUsablePoint(point));
    seen.push({
      namespace,
      ...chosen,
      plan,
      exported,
      intervalSeconds: intervals.length === 0 ? null : Math.min(...intervals),
    });
  }
  return seen;
}
