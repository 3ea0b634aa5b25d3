import { join } from 'node:path';
import { slugs, workflowTypeOf } from '../contracts/catalogue.ts';

/** A cluster's lease and findings, and a copy that a restore test keeps, outlive worker builds, so they are not pinned to one. */
const lasting = [
  ['services/lease', 'clusterLease'],
  ['services/findings', 'clusterFindings'],
  ['scenarios/restore-test/expiry', 'restoreTestExpiry'],
] as const;
const others = [
  ['services/readiness', 'clusterReadiness'],
  ['services/restore-points', 'clusterBackups'],
  ['services/notifications', 'recoveryNotifications'],
  ['services/runbook', 'clusterRunbook'],
  ['services/readiness-alerts', 'clusterWatch'],
  ['services/lost-volumes', 'clusterLostVolumes'],
  ['scenarios/cluster-backup/follow-up', 'clusterBackupFollowUp'],
  ['services/backup-schedules', 'clusterBackupSchedules'],
] as const;

/**
 * Generates the module that exports every workflow. It uses the catalogue, so clients and workers know the same
 * scenarios.
 */
export function workflowIndex(workflows: string): string {
  const path = (...names: string[]) => JSON.stringify(join(workflows, ...names));
  const ending = [...slugs.map((slug) => [`scenarios/${slug}`, workflowTypeOf(slug)] as const), ...others];
  return [
    `import { pinToWorkerBuild } from ${path('engine', 'pin-to-build.ts')};`,
    ...[...ending, ...lasting].map(([folder, name]) => `import { ${name} } from ${path(folder, 'workflow.ts')};`),
    `for (const workflow of [${ending.map(([, name]) => name).join(', ')}]) pinToWorkerBuild(workflow);`,
    `export { ${[...ending, ...lasting].map(([, name]) => name).join(', ')} };`,
    `export { runUnknownType as default } from ${path('engine', 'unknown-type.ts')};`,
    '',
  ].join('\n');
}
