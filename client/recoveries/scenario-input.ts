import { unknownCluster } from '../../config/closest-name.ts';
import { catalogue, type Slug } from '../../contracts/catalogue.ts';
import { label } from '../../contracts/names.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { parseWorkflowId } from '../../contracts/recovery/stored-report.ts';
import type { CleanupInput } from '../../workflows/scenarios/cleanup/contract.ts';
import type { ClusterBackupInput } from '../../workflows/scenarios/cluster-backup/contract.ts';
import type { ClusterRecoveryInput } from '../../workflows/scenarios/cluster-recovery/contract.ts';
import type { ConfigBackupInput } from '../../workflows/scenarios/config-backup/contract.ts';
import type { ConsistencyCheckInput } from '../../workflows/scenarios/consistency-check/contract.ts';
import type { CrossClusterRestoreInput } from '../../workflows/scenarios/cross-cluster-restore/contract.ts';
import type { EtcdBackupInput } from '../../workflows/scenarios/etcd-backup/contract.ts';
import type { EtcdRestoreInput } from '../../workflows/scenarios/etcd-restore/contract.ts';
import type { NamespaceRestoreInput } from '../../workflows/scenarios/namespace-restore/contract.ts';
import type { NodeReplacementInput } from '../../workflows/scenarios/node-replacement/contract.ts';
import type { RecoveryDrillInput } from '../../workflows/scenarios/recovery-drill/contract.ts';
import type { RestoreTestInput } from '../../workflows/scenarios/restore-test/contract.ts';
import type { UndoInput } from '../../workflows/scenarios/undo/contract.ts';
import type { VolumeRebindInput } from '../../workflows/scenarios/volume-rebind/contract.ts';
import type { ZoneEvacuationInput } from '../../workflows/scenarios/zone-evacuation/contract.ts';

/** The input of each scenario with exact types: `{ ... } satisfies ScenarioInputs['volume-rebind']`. */
export interface ScenarioInputs {
  readonly cleanup: CleanupInput;
  readonly 'cluster-backup': ClusterBackupInput;
  readonly 'cluster-recovery': ClusterRecoveryInput;
  readonly 'config-backup': ConfigBackupInput;
  readonly 'consistency-check': ConsistencyCheckInput;
  readonly 'cross-cluster-restore': CrossClusterRestoreInput;
  readonly 'etcd-backup': EtcdBackupInput;
  readonly 'etcd-restore': EtcdRestoreInput;
  readonly 'namespace-restore': NamespaceRestoreInput;
  readonly 'node-replacement': NodeReplacementInput;
  readonly 'recovery-drill': RecoveryDrillInput;
  readonly 'restore-test': RestoreTestInput;
  readonly undo: UndoInput;
  readonly 'volume-rebind': VolumeRebindInput;
  readonly 'zone-evacuation': ZoneEvacuationInput;
}

/**
 * What `start` accepts. The compiler rejects an unknown field in an object literal. Values are checked at run time, so an input that is
 * built dynamically, such as a `Record<string, unknown>`, also compiles.
 */
export type StartInputs = {
  readonly [S in Slug]: RecoveryInput & { readonly [Field in keyof ScenarioInputs[S]]?: unknown };
};

/** Fields of any scenario that name a cluster of the inventory. */
export const clusterFields: readonly string[] = ['cluster', 'fromCluster', 'toCluster', 'drillCluster'];

export function unknownClusters(input: Record<string, unknown>, known: readonly string[] | undefined): string[] {
  if (known === undefined) return [];
  return clusterFields.flatMap((field) => {
    const cluster = input[field];
    if (typeof cluster !== 'string' || !label.accepts(cluster) || known.includes(cluster)) return [];
    return [unknownCluster(cluster, known, field)];
  });
}

/** The scenario and clusters that a request concerns. A null scenario means everything in those clusters. */
export interface Subject {
  readonly scenario: string | null;
  readonly clusters: readonly string[];
}

/**
 * The subject of a workflow or schedule id. Reading needs a role on its `own` cluster; changing it needs one on `all`
 * its clusters. An unrecognised id has no cluster, so only unscoped roles can access it.
 */
export function subjectOf(id: string, reach: 'own' | 'all'): Subject {
  const parsed = parseWorkflowId(id);
  if (parsed === null) return { scenario: null, clusters: [] };
  const { scenario, cluster, next: other } = parsed;
  const both = reach === 'all' && other !== undefined && catalogue[scenario].secondCluster !== undefined;
  return { scenario, clusters: both ? [cluster, other] : [cluster] };
}

export function subjectOfInput(scenario: Slug, input: object): Subject {
  const named = Object.entries(input).flatMap(([field, value]) =>
    clusterFields.includes(field) && typeof value === 'string' ? [value] : [],
  );
  return { scenario, clusters: [...new Set(named)] };
}
