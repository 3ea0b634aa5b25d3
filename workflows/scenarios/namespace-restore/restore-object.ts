import type { RestoreWave, RestoreWork } from './model.ts';

/**
 * Name of the Restore of a wave and attempt, counted from 1: the same for every repeat, so that a repeat finds its own, and another
 * one for another attempt. At most 63 characters, since Velero writes it into a label.
 */
export function restoreName(recoveryId: string, wave: number, attempt: number): string {
  return `rekindle-${recoveryId}-${wave}-${attempt}`.slice(0, 63);
}

/** In the label of what is created directly, as of a Restore. */
export function directName(recoveryId: string): string {
  return `rekindle-${recoveryId}-direct`.slice(0, 63);
}

export function modifiersName(recoveryId: string): string {
  return `rekindle-${recoveryId}`;
}

/** The rules in the ConfigMap that Velero reads. */
export function listVeleroModifiers({ modifiers, veleroExclusions = [] }: RestoreWork): RestoreWork['modifiers'] {
  return [...modifiers, ...veleroExclusions];
}

/** Kinds that are created where they are missing, and never changed. */
export const volumeKinds: readonly string[] = ['persistentvolumeclaims', 'persistentvolumes'];

/** The definitions of custom kinds: a Restore takes all of a kind that are missing. */
export const definitionKind = 'customresourcedefinitions.apiextensions.k8s.io';

/** The specification of a Velero Restore. Pure. */
export function restoreSpec(
  work: RestoreWork,
  wave: RestoreWave,
  recoveryId: string,
): Readonly<Record<string, unknown>> {
  const { backup, labelSelector, namespaceMapping, existing, restoreStatus, keepNodePorts = false } = work;
  if (wave.part === 'definitions') {
    const definitions = { includedResources: [definitionKind], includeClusterResources: true };
    return { backupName: backup, existingResourcePolicy: 'none', ...definitions };
  }
  return {
    backupName: backup,
    restorePVs: true,
    existingResourcePolicy:
      existing === 'keep' || wave.part === 'volumes' || wave.part === 'cluster-scoped' ? 'none' : 'update',
    ...(keepNodePorts && { preserveNodePorts: true }),
    ...(wave.namespaces !== null && { includedNamespaces: wave.namespaces }),
    ...kindsOf(work, wave),
    ...(restoreStatus !== undefined && { restoreStatus: { includedResources: restoreStatus } }),
    ...(labelSelector !== null && { labelSelector }),
    ...(Object.keys(namespaceMapping).length > 0 && { namespaceMapping }),
    ...(listVeleroModifiers(work).length > 0 && {
      resourceModifier: { kind: 'ConfigMap', name: modifiersName(recoveryId) },
    }),
  };
}

/** Velero refuses a kind that is named on both sides. */
function kindsOf(
  { includedResources, excludedResources, createOnlyResources = [] }: RestoreWork,
  { part, resources }: RestoreWave,
) {
  const only = resources ?? (part === 'volumes' ? volumeKinds : null);
  if (only !== null) {
    const skipsVolumes = excludedResources.includes('persistentvolumes') && only.length > 1;
    return { includedResources: only.filter((kind) => !skipsVolumes || kind !== 'persistentvolumes') };
  }
  const apart = part === 'rest' ? [...volumeKinds, ...createOnlyResources] : [];
  return includedResources === null
    ? { excludedResources: [...new Set([...excludedResources, ...apart])] }
    : { includedResources: includedResources.filter((resource) => !apart.includes(resource)) };
}
