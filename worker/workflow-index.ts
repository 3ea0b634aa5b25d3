import { join } from 'node:path';
import { slugs, workflowTypeOf } from '../contracts/catalogue.ts';

/** The lease of a cluster outlives every build of the worker, and moves on with it. */
const lasting = [['services/lease', 'clusterLease']] as const;
const others = [
  ['services/readiness', 'clusterReadiness'],
  ['services/restore-points', 'clusterBackups'],
  ['services/notifications', 'recoveryNotifications'],
  ['services/runbook', 'clusterRunbook'],
  ['services/readiness-alerts', 'clusterWatch'],
] as const;

/**
 * The module of all workflows, whose folders lie in `workflows`: each export becomes a workflow type. Made from the catalogue, so that no
 * scenario is known to clients and unknown to workers. Pure.
 */
export function workflowIndex(workflows: string): string {
  const path = (...names: string[]) => JSON.stringify(join(workflows, ...names));
  const ending = [...slugs.map((slug) => [`scenarios/${slug}`, workflowTypeOf(slug)] as const), ...others];
  return [
    `import { pinToWorkerBuild } from ${path('engine', 'pin-to-build.ts')};`,
    ...[...ending, ...lasting].map(([folder, name]) => `import { ${name} } from ${path(folder, 'workflow.ts')};`),
    `for (const workflow of [${ending.map(([, name]) => name).join(', ')}]) pinToWorkerBuild(workflow);`,
    `export { ${[...ending, ...lasting].map(([, name]) => name).join(', ')} };`,
    '',
  ].join('\n');
}
