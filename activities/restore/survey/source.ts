import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { BackupSummary } from '../../velero/api/contract.ts';
import { backupSummary } from '../../velero/api/translate.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import { parseVolumeInfos } from '../../velero/api/volume-infos.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SavedBackup } from '../archive/open-saved.ts';
import type { SurveyInput } from '../core/contract.ts';
import { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { getSyncSource } from '../velero/find-backup.ts';

/** What a restore into another cluster has decided before the objects are planned. */
export interface CrossClusterPlan {
  readonly leftOut: ReadonlyMap<SavedObject, string>;
  /** PVCs and PVs for which the backup promises no data. */
  readonly withoutData: ReadonlySet<SavedObject>;
  readonly isDrill?: boolean;
  readonly fromCluster?: string | undefined;
}

/** The opened backup and the live cluster, which every stage of a survey reads. */
export interface Source {
  readonly deps: RestoreDependencies;
  readonly cluster: KubernetesPort;
  readonly live: LiveKinds;
  readonly signal: AbortSignal;
  readonly backup: SavedBackup;
  readonly saved: readonly SavedObject[];
  readonly summary: BackupSummary;
  /** By PV name. */
  readonly methods: ReadonlyMap<string, BackupMethod>;
  /** Set if this cluster's Velero has the backup. */
  readonly location: string | null;
  /** The cluster whose bucket Velero has synced it from. */
  readonly syncedFrom: string | undefined;
  readonly isOwnBackup: boolean;
  readonly crossing: CrossClusterPlan | undefined;
}

export async function openSource(
  deps: RestoreDependencies,
  request: Pick<SurveyInput, 'cluster' | 'backup'>,
  backup: SavedBackup,
  location: string | null,
  crossing?: CrossClusterPlan & { readonly live: LiveKinds },
): Promise<Source> {
  const signal = deps.pace.signal();
  const cluster = deps.clusters.cluster(request.cluster);
  const syncedFrom = location === null ? undefined : getSyncSource(backup.backup);
  return {
    deps,
    cluster,
    live: crossing?.live ?? (await LiveKinds.of(cluster, signal)),
    signal,
    backup,
    saved: backup.objects,
    summary: backupSummary(backup.backup),
    methods: parseVolumeInfos(backup.infos, describeInfos(request)),
    location,
    syncedFrom,
    isOwnBackup: location !== null && syncedFrom === undefined,
    crossing,
  };
}

/** The name of the file for error messages. */
export function describeInfos({ backup }: Pick<SurveyInput, 'backup'>): string {
  return `BackupVolumeInfos of ${backup}`;
}

/** Each entry of a survey passes through the workflow history. */
export const maxErrors = 20;
export const maxFindings = 50;
