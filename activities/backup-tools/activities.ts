import { type BackupTool, backupTools } from '../../contracts/backup-tools.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { kastenKinds } from '../kasten/kinds.ts';
import {
  type CephCluster,
  type KastenPolicy,
  type SnapshotSchedule,
  toolKinds,
} from '../kubernetes/api/backup-tool-kinds.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesClusters, KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import { isLoginFailure } from '../kubernetes/client/credentials.ts';
import { listWalArchives } from '../operators/cloudnative-pg/archive.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import type { BackupToolActivities, InstalledTool } from './contract.ts';

export type { BackupToolActivities } from './contract.ts';

import { fieldsOf } from '../../lib/objects.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import type { MirroredPool } from './contract.ts';

export interface BackupToolDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly pace?: ActivityRuntime;
}

type ToolDetector = (cluster: KubernetesPort, signal: AbortSignal) => Promise<readonly InstalledTool[]>;

/** Each detector returns an empty list if its tool is not installed. */
const detectors: Readonly<Record<BackupTool, ToolDetector>> = {
  async 'volume-snapshots'(cluster, signal) {
    if (!(await cluster.serves(kinds.volumeSnapshotClass, signal))) return [];
    return [describeVolumeSnapshots(await cluster.list<KubernetesObject>(kinds.volumeSnapshotClass, {}, signal))];
  },
  async snapscheduler(cluster, signal) {
    if (!(await cluster.serves(toolKinds.snapshotSchedule, signal))) return [];
    return [describeSnapscheduler(await cluster.list<SnapshotSchedule>(toolKinds.snapshotSchedule, {}, signal))];
  },
  'rook-ceph': async (cluster, signal) =>
    (await cluster.list<CephCluster>(toolKinds.cephCluster, {}, signal)).map(describeRookCeph),
  async 'kasten-k10'(cluster, signal) {
    if (!(await cluster.serves(toolKinds.kastenPolicy, signal))) return [];
    const policies = await cluster.list<KastenPolicy>(toolKinds.kastenPolicy, {}, signal);
    return [describeKastenK10(policies, await findKastenProblem(cluster, signal))];
  },
};

/** K10 serves restore points from its own API server, which can be down while the CRDs exist. */
async function findKastenProblem(cluster: KubernetesPort, signal: AbortSignal): Promise<string | null> {
  try {
    return (await cluster.serves(kastenKinds.restorePoint, signal)) ? null : 'its API is not registered';
  } catch (error) {
    if (!(error instanceof RekindleError) || error.code === 'forbidden' || isLoginFailure(error)) throw error;
    return `its API is unavailable (${error.code})`;
  }
}

export function createBackupToolActivities({
  clusters,
  pace = activityRuntime,
}: BackupToolDependencies): BackupToolActivities {
  return {
    /** Safe to retry: reads only. */
    findMirroredPools: async ({ cluster }) =>
      (await clusters.cluster(cluster).list(toolKinds.cephBlockPool, {}, pace.signal())).flatMap(describeMirroredPool),

    /** Safe to retry: reads only. A permission error for one tool is reported and does not hide the others. */
    async findBackupTools(input) {
      const cluster = clusters.cluster(input.cluster);
      const tools: InstalledTool[] = [];
      const unread: string[] = [];
      const detect = async <T>(name: string, read: Promise<readonly T[]>): Promise<readonly T[]> => {
        try {
          return await read;
        } catch (error) {
          if (!(error instanceof RekindleError && error.code === 'forbidden')) throw error;
          unread.push(`${name}: the worker lacks permission to detect it (${error.message.slice(0, 200)})`);
          return [];
        }
      };
      for (const tool of Object.keys(detectors) as BackupTool[])
        tools.push(...(await detect(backupTools[tool], detectors[tool](cluster, pace.signal()))));
      const archives = await detect('CloudNativePG', listWalArchives(cluster, pace.signal()));
      return { tools, unread, ...(archives.length > 0 && { archives }) };
    },
  };
}

type SnapshotClass = KubernetesObject & { readonly driver?: string };

const maxNamed = 5;

function describeVolumeSnapshots(classes: readonly SnapshotClass[]): InstalledTool {
  const drivers = [...new Set(classes.flatMap(({ driver }) => driver ?? []))].sort();
  const detail =
    drivers.length === 0
      ? 'no VolumeSnapshotClass exists, so no driver can take snapshots'
      : `VolumeSnapshotClasses for ${drivers.slice(0, maxNamed).join(', ')}`;
  return { tool: 'volume-snapshots', version: null, healthy: drivers.length === 0 ? false : null, detail };
}

function describeSnapscheduler(schedules: readonly SnapshotSchedule[]): InstalledTool {
  const active = schedules.filter(({ spec }) => spec?.disabled !== true);
  const detail = `active schedules: ${active.length} of ${schedules.length}`;
  return { tool: 'snapscheduler', version: null, healthy: null, detail };
}

function describeRookCeph({ metadata, status = {} }: CephCluster): InstalledTool {
  const health = status.ceph?.health ?? null;
  const said = status.message === undefined ? '' : `: ${vendorMessage(status.message, 200)}`;
  return {
    tool: 'rook-ceph',
    version: status.version?.version ?? null,
    healthy: health === null ? null : health === 'HEALTH_OK',
    detail: `${metadata.namespace}/${metadata.name} is ${vendorMessage(health ?? 'not reporting its health', 100)}${said}`,
  };
}

/** Empty for a pool without mirroring. */
export function describeMirroredPool({ metadata, spec, status }: KubernetesObject): MirroredPool[] {
  const { name = metadata.name, mirroring } = fieldsOf(spec);
  const { enabled, mode = 'unknown' } = fieldsOf(mirroring);
  if (enabled !== true) return [];
  const { summary, lastChecked = 'never' } = fieldsOf(fieldsOf(status).mirroringStatus);
  const { health = 'unknown', states } = fieldsOf(summary);
  const images = Object.entries(fieldsOf(states))
    .map(([state, count]) => `${count} ${state}`)
    .join(', ');
  const detail = `mode ${mode}, health ${health}, images: ${images || 'none reported'}; last checked: ${lastChecked}`;
  return [{ pool: `${metadata.namespace}/${name}`, healthy: health === 'OK', detail: vendorMessage(detail) }];
}

/** `trouble` is the error of K10's API server, or null if it responded. */
function describeKastenK10(policies: readonly KastenPolicy[], trouble: string | null): InstalledTool {
  const active = policies.filter(({ spec }) => spec?.paused !== true);
  const detail = trouble ?? `active policies: ${active.length} of ${policies.length}`;
  return { tool: 'kasten-k10', version: null, healthy: trouble === null, detail };
}
