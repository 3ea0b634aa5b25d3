/** The workflows that need Velero, in one bundle. */
export { clusterBackup } from '../../../workflows/scenarios/cluster-backup/workflow.ts';
export { namespaceRestore } from '../../../workflows/scenarios/namespace-restore/workflow.ts';
