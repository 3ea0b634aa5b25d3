import { getFormerPolicy } from '../../../contracts/pv-rules.ts';
import type { PersistentVolume } from '../../kubernetes/api/objects.ts';
import type { WantedClaim } from './choose-data.ts';

/**
 * The reclaim policy that a user has chosen since the backup, if any. A PV from a reinstall has only the default of its StorageClass,
 * which does not override a saved Retain. Pure.
 */
export function findChangedPolicy(
  { claim, saved, current }: Pick<WantedClaim, 'claim' | 'saved' | 'current'>,
  volumes: ReadonlyMap<string, PersistentVolume>,
): { readonly formerPolicy?: string } {
  const live = volumes.get(current?.spec.volumeName ?? '') ?? findLastPv(claim, volumes);
  if (live === undefined || saved.volume === undefined) return {};
  const formerPolicy = getFormerPolicy(live);
  const isChosen = formerPolicy === 'Retain' || live.metadata.name === saved.volume.metadata.name;
  return isChosen && formerPolicy !== getFormerPolicy(saved.volume) ? { formerPolicy } : {};
}

function findLastPv(pvc: string, volumes: ReadonlyMap<string, PersistentVolume>): PersistentVolume | undefined {
  const [namespace, name] = pvc.split('/');
  return [...volumes.values()]
    .filter(({ spec: { claimRef } }) => claimRef?.name === name && claimRef?.namespace === namespace)
    .sort((one, other) => (one.metadata.creationTimestamp ?? '').localeCompare(other.metadata.creationTimestamp ?? ''))
    .at(-1);
}
