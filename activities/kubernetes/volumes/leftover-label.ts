/** Keeps the Released PV of a replaced volume out of backups, for as long as nothing uses it. */

import { excludeFromBackupLabel, marks } from '../../../contracts/marks.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume } from '../api/objects.ts';
import type { KubernetesObject, KubernetesPort, MergePatch } from '../api/port.ts';

/** An exclusion that the user has set stays the user's. */
export async function excludeFromBackups(port: KubernetesPort, { metadata, status }: PersistentVolume): Promise<void> {
  if (status?.phase !== 'Released' || metadata.labels?.[excludeFromBackupLabel] !== undefined) return;
  const labels = { [marks.leftover]: 'true', [excludeFromBackupLabel]: 'true' };
  await port.patch(kinds.volume, metadata, { metadata: { labels } }, { uid: metadata.uid ?? '' });
}

export function isExcludedLeftover({ metadata }: KubernetesObject): boolean {
  return metadata.labels?.[marks.leftover] !== undefined;
}

export const inclusionPatch: MergePatch = {
  metadata: { labels: { [marks.leftover]: null, [excludeFromBackupLabel]: null } },
};

export async function includeInBackups(port: KubernetesPort, pv: KubernetesObject): Promise<void> {
  if (isExcludedLeftover(pv)) await port.patch(kinds.volume, pv.metadata, inclusionPatch);
}
