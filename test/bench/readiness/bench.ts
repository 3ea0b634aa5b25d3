import { clusterReadiness } from '../../../workflows/services/readiness/workflow.ts';
import { withActivities } from '../../adapters/workflow-context.ts';
import { LookedAt } from '../../unit/workflows/services/readiness/looked-at.ts';
import { renderHeading } from '../sections.ts';

/** What a look at a cluster of so many critical namespaces costs, by the calls that it makes: everything it asks is in memory. */
export async function benchReadiness(sizes: readonly number[], now: Date): Promise<string> {
  const rows: string[] = [];
  // The first look loads modules.
  for (const [index, size] of [sizes[0] ?? 10, ...sizes].entries()) {
    const namespaces = Array.from({ length: size }, (_, at) => `n${at}`);
    const world = new LookedAt(namespaces);
    const began = performance.now();
    const at = now.toISOString();
    const proofs = namespaces.map((name) => ({ kind: 'namespace', name, at }) as const);
    const found = await withActivities(world, () => clusterReadiness({ cluster: 'prod', proofs }));
    const milliseconds = Math.round(performance.now() - began);
    if (found.score !== 100) throw new Error(`a cluster that lacks nothing has ${found.score} points`);
    if (index === 0) continue;
    console.log(`${size} namespaces: ${milliseconds} ms`);
    rows.push(`| ${size} | ${world.calls.length} | ${world.lists} |`);
  }
  return [
    ...renderHeading('readiness'),
    'Calls per readiness check, against in-memory fakes. A real cluster needs one list call per 500 objects.',
    '',
    '| Critical namespaces | Reads | List calls |',
    '|---|---|---|',
    ...rows,
  ].join('\n');
}
