import type { RestoreSurvey } from '../core/contract.ts';
import { listCreateOnlyResources } from '../plan/against-live.ts';
import { buildExclusionRules } from '../plan/select-objects.ts';
import { getVeleroSkipReason } from '../transform/skipped-objects.ts';
import type { Changes } from './plan-changes.ts';
import type { Selection } from './select-objects.ts';

type VeleroLimits = Pick<
  RestoreSurvey,
  | 'excludedResources'
  | 'includedResources'
  | 'labelSelector'
  | 'veleroExclusions'
  | 'createOnlyResources'
  | 'releaseRules'
  | 'restoreStatus'
  | 'engines'
>;

/** The filters and rules that keep a Velero Restore to its share of the plan. Pure. */
export function limitVelero(
  selection: Pick<
    Selection,
    'input' | 'includedResources' | 'labelSelector' | 'rebuiltVolumes' | 'ownRules' | 'restoreStatus'
  >,
  {
    objects,
    savedOf,
    excludedResources,
    engines,
  }: Pick<Changes, 'objects' | 'savedOf' | 'excludedResources' | 'engines'>,
): VeleroLimits {
  const { input, includedResources, labelSelector, rebuiltVolumes, ownRules, restoreStatus } = selection;
  const isIncluded = (resource: string): boolean => !excludedResources.includes(resource);
  const veleroExclusions = buildExclusionRules(objects, (object) => {
    const { resource, action } = object;
    if (!isIncluded(resource) || (action === 'keep' && input.existing === 'keep')) return false;
    // Velero creates the EBS volume before the PV is rejected, and in a copy the rule would not find the renamed PV.
    if (resource === 'persistentvolumes' && rebuiltVolumes.includes(object.name)) return false;
    const isVeleroKind = !engines?.direct || engines.kinds.some((kind) => kind.resource === resource);
    const one = savedOf(object);
    return isVeleroKind && one !== undefined && getVeleroSkipReason(one) === null;
  });
  const createOnlyResources = listCreateOnlyResources(objects, input).filter(isIncluded);
  return {
    excludedResources,
    includedResources: includedResources?.filter(isIncluded) ?? null,
    labelSelector,
    ...(veleroExclusions.length > 0 && { veleroExclusions }),
    ...(createOnlyResources.length > 0 && { createOnlyResources }),
    ...(ownRules.length > 0 && { releaseRules: ownRules }),
    ...(restoreStatus && { restoreStatus }),
    ...(engines !== undefined && { engines }),
  };
}
