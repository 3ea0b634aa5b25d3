/**
 * Runs read-only integrity checks on the databases and services of a cluster. It can record row counts as a baseline,
 * or compare them with one.
 */
export { type ConsistencyCheckInput, workflowId, workflowType } from '../../../contracts/consistency-check.ts';
