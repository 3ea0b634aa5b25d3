/**
 * The scenarios in display order, with everything that code outside their folders must know about them. The slug is also
 * the folder below `workflows/scenarios/`, the command, route and schedule name, and the prefix of workflow ids.
 */

import { ownValue } from '../lib/objects.ts';
import { quote } from '../lib/shell-quote.ts';
import type { Feature } from './features.ts';
import type { NextAction } from './recovery/advice.ts';
import { formatEndCommand } from './recovery/wording/outline.ts';

/** The labels of the statuses `recovered` and `partial`. */
export interface ResultWords {
  readonly recovered: string;
  readonly partial: string;
}

/** What all plans of a scenario have in common, and no step says. */
interface PlanWords {
  /** Says that nothing is broken. */
  readonly noProblem?: string;
  /** Says that nothing is stopped. */
  readonly noDowntime?: string;
  readonly alwaysDeletes?: string;
  /** Completes "may", for work that is planned later. Default: `delete resources`. */
  readonly mayDelete?: string;
  readonly leftAfterCancel?: string;
}

/**
 * What a recovery does with a run whose scopes overlap its own:
 * - `ignore`: the run changes nothing that a recovery needs, so both continue.
 * - `cancel`: the run is cancelled. It cleans up only its own namespaces, so the recovery does not wait for that.
 * - `cancel-and-wait`: the run deletes what the recovery may need.
 */
export type GivingWay = 'ignore' | 'cancel' | 'cancel-and-wait';

export interface CatalogueEntry {
  readonly summary: string;
  /** Only the times of recoveries and drills show how long a recovery takes. A drill acts on its second cluster. */
  readonly kind: 'recovery' | 'drill' | 'backup' | 'check' | 'cleanup';
  /** Temporal serves 1 first. Lower layers of the cluster come first. */
  readonly priority: 1 | 2 | 3 | 4 | 5;
  /** Absent if it keeps its scopes until it ends. */
  readonly givesWay?: GivingWay;
  /** The manifests in `deploy/rbac` that it needs with all its options and child recoveries. */
  readonly permissions: readonly Feature[];
  readonly result: ResultWords & {
    /** The label says what was done, so the target follows it instead of the plan's summary. */
    readonly namesTarget?: true;
    /** It takes backups and restores them. Once the plan shows which, the result gets the words of that kind. */
    readonly dependsOnPlan?: true;
  };
  readonly plan?: PlanWords;

  /** Its workflow id names a second cluster, in this role. */
  readonly secondCluster?: 'source' | 'destination';
  /** It needs the agents on the control-plane hosts: always, or unless its input excludes that layer. */
  readonly needsHostAgents?: 'always' | 'for-control-plane';
  /** Without a selection it replaces the data of every application, so all their objectives apply. */
  readonly defaultsToAllNamespaces?: true;
  /** Its reports list the volumes that it has replaced, for a cleanup. */
  readonly leavesOldVolumes?: true;
  /** A successful run shows that the backups of its target can be restored. */
  readonly provesRestoreOf?: 'namespaces' | 'pvc';
  /** On the command line: `backup` defaults to `latest`, and `clusterField` and `cluster` default to each other. */
  readonly defaults?: { readonly latestBackup?: true; readonly clusterField?: string };
  /** Audit evidence lists its last pass for each target. */
  readonly isRestoreTest?: true;
  /** With this input it leaves production's data readable, so only an `admin` may start it through the server. */
  exposesData?(input: object): boolean;
  /** The command that starts it as an undo, if that is not `rekindle start`. */
  formatUndoCommand?(input: NextAction['input']): string;
}

export const recoveryWords: ResultWords = { recovered: 'Recovered', partial: 'Partly recovered' };
export const backupWords: ResultWords = { recovered: 'Backed up', partial: 'Backup has problems' };
const checkWords: ResultWords = { recovered: 'Passed', partial: 'Failed' };

export const restoredObjectsStay = 'A cancel may leave restored objects and volumes in place';

const layerPermissions = [
  'etcd-restore',
  'node-replacement',
  'zone-evacuation',
  'volume-rebind',
  'namespace-restore',
] as const;

const entries = {
  'cluster-recovery': {
    summary: 'Recover a whole cluster: its control plane, nodes, data and applications',
    kind: 'recovery',
    priority: 2,
    permissions: ['cluster-recovery', ...layerPermissions],
    result: recoveryWords,
    plan: { mayDelete: 'terminate instances and replace PVCs and PVs' },
    needsHostAgents: 'for-control-plane',
  },
  'volume-rebind': {
    summary: 'Restore a lost volume from a snapshot and bind it to the same PVC',
    kind: 'recovery',
    priority: 3,
    permissions: ['volume-rebind', 'claim-staging'],
    result: recoveryWords,
    leavesOldVolumes: true,
    provesRestoreOf: 'pvc',
  },
  'etcd-backup': {
    summary: 'Snapshot a healthy etcd member, test-restore the snapshot and upload it to S3',
    kind: 'backup',
    priority: 3,
    givesWay: 'ignore',
    permissions: [],
    result: backupWords,
    needsHostAgents: 'always',
  },
  'etcd-restore': {
    summary: 'Repair etcd, or restore it from a snapshot on every control-plane host',
    kind: 'recovery',
    priority: 1,
    permissions: ['etcd-restore'],
    result: recoveryWords,
    needsHostAgents: 'always',
  },
  'node-replacement': {
    summary: 'Replace dead nodes in waves, adding capacity first, or scale up',
    kind: 'recovery',
    priority: 2,
    permissions: ['node-replacement'],
    result: recoveryWords,
  },
  'zone-evacuation': {
    summary: 'Move workloads and volumes out of an impaired Availability Zone, or end that evacuation',
    kind: 'recovery',
    priority: 2,
    permissions: ['zone-evacuation'],
    result: recoveryWords,
    defaultsToAllNamespaces: true,
    leavesOldVolumes: true,
    formatUndoCommand: ({ cluster, zone }) => formatEndCommand(cluster, String(zone)),
  },
  'cluster-backup': {
    summary: 'Back up the cluster with Velero or Kasten K10, and report unprotected PVCs',
    kind: 'backup',
    priority: 4,
    givesWay: 'ignore',
    permissions: ['cluster-backup', 'claim-staging', 'cluster-backup-kasten'],
    result: backupWords,
  },
  'config-backup': {
    summary: 'Back up or restore RBAC, NetworkPolicies and kube-system, encrypted',
    kind: 'backup',
    priority: 4,
    permissions: ['config-backup', 'config-restore'],
    result: { recovered: 'Completed', partial: 'Completed with problems', dependsOnPlan: true },
  },
  'namespace-restore': {
    summary: 'Restore namespaces from a Velero or Kasten K10 backup, and verify each object',
    kind: 'recovery',
    priority: 3,
    permissions: ['namespace-restore', 'namespace-restore-existing', 'namespace-restore-kasten', 'claim-staging'],
    result: recoveryWords,
    plan: { leftAfterCancel: restoredObjectsStay },
    defaultsToAllNamespaces: true,
    leavesOldVolumes: true,
    provesRestoreOf: 'namespaces',
    defaults: { latestBackup: true },
  },
  'cross-cluster-restore': {
    summary: 'Restore a backup into another cluster, with side effects disabled until promotion',
    kind: 'recovery',
    priority: 3,
    // A planned move stops workloads and takes a backup.
    permissions: ['cross-cluster-restore', 'namespace-restore-existing', 'volume-rebind', 'cluster-backup'],
    result: recoveryWords,
    plan: { leftAfterCancel: restoredObjectsStay },
    secondCluster: 'source',
    defaultsToAllNamespaces: true,
    leavesOldVolumes: true,
    provesRestoreOf: 'namespaces',
    defaults: { latestBackup: true, clusterField: 'toCluster' },
  },
  'recovery-drill': {
    summary: 'Simulate the loss of a cluster in another one, measure RTO and RPO, and clean up',
    kind: 'drill',
    priority: 5,
    givesWay: 'cancel',
    permissions: [
      'recovery-drill',
      'recovery-drill-source',
      'cross-cluster-restore',
      'namespace-restore-existing',
      ...layerPermissions,
    ],
    result: checkWords,
    plan: {
      noProblem: 'Nothing: this is a drill',
      noDowntime: 'None in the source cluster',
      // The cleanup is the rollback of the first step, and always runs.
      alwaysDeletes: 'Delete the namespaces and volumes of this drill and of earlier drills',
    },
    secondCluster: 'destination',
    defaultsToAllNamespaces: true,
    provesRestoreOf: 'namespaces',
  },
  'restore-test': {
    summary: 'Restore snapshots into a scratch namespace, start only the database, check it, and delete it',
    kind: 'check',
    priority: 5,
    givesWay: 'cancel',
    permissions: ['restore-test', 'claim-staging', 'consistency-check', 'cluster-backup'],
    result: { ...checkWords, namesTarget: true },
    plan: { noProblem: 'No known failure: this is a test', noDowntime: 'None' },
    provesRestoreOf: 'pvc',
    isRestoreTest: true,
    exposesData: (input) => 'keepSeconds' in input,
  },
  'consistency-check': {
    summary: 'Check the integrity of databases and services, optionally against a baseline',
    kind: 'check',
    priority: 4,
    givesWay: 'ignore',
    permissions: ['consistency-check'],
    result: { ...checkWords, namesTarget: true },
    plan: { noProblem: 'No known failure: this is a check', noDowntime: 'None' },
  },
  undo: {
    summary: 'Return to the volumes and objects that a recovery replaced',
    kind: 'recovery',
    priority: 3,
    permissions: ['volume-rebind', 'namespace-restore', 'namespace-restore-existing'],
    result: { recovered: 'Undone', partial: 'Undone with problems', namesTarget: true },
    leavesOldVolumes: true,
    formatUndoCommand: ({ recovery, run }) =>
      `rekindle undo ${quote(String(recovery))}${run ? ` --run ${quote(String(run))}` : ''}`,
  },
  cleanup: {
    summary: 'Delete the old volumes and snapshots that finished recoveries have left',
    kind: 'cleanup',
    priority: 5,
    givesWay: 'cancel-and-wait',
    permissions: ['cleanup', 'cluster-backup'],
    result: { recovered: 'Cleaned up', partial: 'Partly cleaned up', namesTarget: true },
    plan: { noDowntime: 'None' },
  },
} as const satisfies Readonly<Record<string, CatalogueEntry>>;

export type Slug = keyof typeof entries;

export const catalogue: Readonly<Record<Slug, CatalogueEntry>> = entries;

export const slugs = Object.keys(entries) as [Slug, ...Slug[]];

/** Undefined for a name that this release does not know, such as that of a service or of a later release's scenario. */
export function findScenario(name: string | undefined): CatalogueEntry | undefined {
  return ownValue(catalogue, name ?? '');
}

/** A backup, check, drill or cleanup never blocks a recovery. Null for a recovery. A workflow id begins with its scenario. */
export function findGivingWay(workflowId: string): GivingWay | null {
  return findScenario(workflowId.split('/')[0])?.givesWay ?? null;
}

/** The Temporal workflow type, which is also the function that `workflow.ts` exports: `volumeRebind`. */
export function workflowTypeOf(slug: Slug): string {
  return slug.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
