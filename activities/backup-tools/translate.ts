import { fieldsOf } from '../../contracts/plain-objects.ts';
import { vendorWords } from '../../contracts/vendor-words.ts';
import type { KubernetesObject } from '../kubernetes/port.ts';
import type { InstalledTool, MirroredPool } from './contract.ts';
import type { CephCluster, KastenPolicy, SnapshotSchedule } from './kinds.ts';

type SnapshotClass = KubernetesObject & { readonly driver?: string };

const mostNamed = 5;

/** Pure, as all of these. */
export function volumeSnapshots(classes: readonly SnapshotClass[]): InstalledTool {
  const drivers = [...new Set(classes.flatMap(({ driver }) => driver ?? []))].sort();
  const detail =
    drivers.length === 0
      ? 'there is no VolumeSnapshotClass, so no driver takes any'
      : `classes for ${drivers.slice(0, mostNamed).join(', ')}`;
  return { tool: 'volume-snapshots', version: null, healthy: drivers.length === 0 ? false : null, detail };
}

export function snapscheduler(schedules: readonly SnapshotSchedule[]): InstalledTool {
  const active = schedules.filter(({ spec }) => spec?.disabled !== true);
  const detail = `${active.length} of ${schedules.length} schedules take snapshots`;
  return { tool: 'snapscheduler', version: null, healthy: null, detail };
}

export function rookCeph({ metadata, status = {} }: CephCluster): InstalledTool {
  const health = status.ceph?.health ?? null;
  const said = status.message === undefined ? '' : `: ${vendorWords(status.message, 200)}`;
  return {
    tool: 'rook-ceph',
    version: status.version?.version ?? null,
    healthy: health === null ? null : health === 'HEALTH_OK',
    detail: `${metadata.namespace}/${metadata.name} is ${vendorWords(health ?? 'without a word on its health', 100)}${said}`,
  };
}

/** None for a pool without mirroring. */
export function mirroredPool({ metadata, spec, status }: KubernetesObject): MirroredPool[] {
  const { name = metadata.name, mirroring } = fieldsOf(spec);
  const { enabled, mode = 'unknown' } = fieldsOf(mirroring);
  if (enabled !== true) return [];
  const { summary, lastChecked = 'never' } = fieldsOf(fieldsOf(status).mirroringStatus);
  const { health = 'unknown', states } = fieldsOf(summary);
  const images = Object.entries(fieldsOf(states))
    .map(([state, count]) => `${count} ${state}`)
    .join(', ');
  const detail = `mode ${mode}, health ${health}, images: ${images || 'none reported'}; last checked: ${lastChecked}`;
  return [{ pool: `${metadata.namespace}/${name}`, healthy: health === 'OK', detail: vendorWords(detail) }];
}

/** `trouble`: what its own API server answered instead of restore points; null where it answered. */
export function kastenK10(policies: readonly KastenPolicy[], trouble: string | null): InstalledTool {
  const active = policies.filter(({ spec }) => spec?.paused !== true);
  const detail = trouble ?? `${active.length} of ${policies.length} policies are active`;
  return { tool: 'kasten-k10', version: null, healthy: trouble === null, detail };
}
