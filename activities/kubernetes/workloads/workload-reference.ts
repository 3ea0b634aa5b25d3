import type { PersistentVolumeClaim, PodSpec, PodTemplate, Workload } from '../api/objects.ts';
import { listPvcNames } from '../api/objects.ts';

export function podUsesClaim(pod: PodSpec, claim: string): boolean {
  return pod.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === claim) ?? false;
}

/** The PVCs that no container of the pod can write to. */
export function listReadOnlyClaims({ volumes = [], containers = [] }: PodSpec): string[] {
  return volumes.flatMap(({ name, persistentVolumeClaim: source }) => {
    const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts.filter((mount) => mount.name === name));
    const isReadOnly = source?.readOnly === true || (mounts.length > 0 && mounts.every(({ readOnly }) => readOnly));
    return source !== undefined && isReadOnly ? source.claimName : [];
  });
}

export function templateOf({ spec }: Workload): PodTemplate | null {
  return spec.template ?? spec.jobTemplate?.spec.template ?? null;
}

export interface TemplateUse {
  readonly template: PersistentVolumeClaim;
  readonly ordinal: number;
}

/**
 * Matches a PVC name against `<template>-<set>-<ordinal>`. An ordinal beyond the replicas still matches: a scale-up
 * would reuse the PVC.
 */
export function templateUseOf({ metadata, spec }: Workload, claim: string): TemplateUse | null {
  for (const template of spec.volumeClaimTemplates ?? []) {
    const prefix = `${template.metadata.name}-${metadata.name}-`;
    const rest = claim.startsWith(prefix) ? claim.slice(prefix.length) : '';
    if (/^(0|[1-9]\d*)$/.test(rest)) return { template, ordinal: Number(rest) };
  }
  return null;
}

/** Whether the workload's pods would use the PVC, even if none exist now. */
export function workloadUsesClaim(workload: Workload, claim: string): boolean {
  const template = templateOf(workload);
  if (template !== null && podUsesClaim(template.spec, claim)) return true;
  return workload.kind === 'StatefulSet' && templateUseOf(workload, claim) !== null;
}

/** The other PVCs of the pod that would use this one. */
export function otherClaimsOf(workload: Workload, claim: string): string[] {
  const use = workload.kind === 'StatefulSet' ? templateUseOf(workload, claim) : null;
  const named = listPvcNames(templateOf(workload) ?? { spec: {} });
  const made =
    use === null
      ? []
      : (workload.spec.volumeClaimTemplates ?? []).map(
          ({ metadata }) => `${metadata.name}-${workload.metadata.name}-${use.ordinal}`,
        );
  return [...new Set([...named, ...made])].filter((other) => other !== claim);
}

/** The PVC as the StatefulSet's template creates it. */
export function claimFromTemplate(workload: Workload, claim: string): PersistentVolumeClaim | null {
  const use = workload.kind === 'StatefulSet' ? templateUseOf(workload, claim) : null;
  if (use === null) return null;
  const { template } = use;
  const { namespace = '', uid: _uid } = workload.metadata;
  const selector = (workload.spec as { selector?: { matchLabels?: Record<string, string> } }).selector?.matchLabels;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: claim,
      namespace,
      labels: { ...template.metadata.labels, ...selector },
      ...(template.metadata.annotations && { annotations: template.metadata.annotations }),
    },
    spec: template.spec,
  };
}
