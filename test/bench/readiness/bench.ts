import { clusterReadiness } from '../../../workflows/services/readiness/workflow.ts';
import { withActivities } from '../../adapters/workflow-context.ts';
import { LookedAt } from '../../unit/workflows/services/readiness/looked-at.ts';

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
    if (index > 0) rows.push(`| ${size} | ${world.calls.length} | ${world.lists} | ${milliseconds} ms |`);
  }
  return `## readiness

${now.toISOString().slice(0, 10)}, \`npm run bench -- readiness\`. Clusters, EC2 and agents in memory: what is counted is what a look asks, and how long it thinks. Lists of a
real cluster come in pages of 500 objects, so these calls grow with the pages.

| critical namespaces | activities | lists of the API | time |
|---|---|---|---|
${rows.join('\n')}`;
}
