/** Resolves the operator's words for kinds and labels against the cluster and a backup. */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { parseSelector } from '../../kubernetes/api/label-selector.ts';
import type { SurveyInput } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { selectObjects } from './select-objects.ts';

/** The objects that the input selects, and its filters with full names. */
export function resolveSelection(
  input: Pick<SurveyInput, 'namespaces' | 'resources' | 'selector'>,
  saved: readonly SavedObject[],
  live: LiveKinds,
) {
  const labelSelector = input.selector === null ? null : parseSelector(input.selector);
  if (input.selector !== null && labelSelector === null) {
    throw new RekindleError(
      'invalid-input',
      `selector: expected a label selector such as tier=frontend, got ${JSON.stringify(input.selector)}`,
    );
  }
  const includedResources = input.resources === null ? null : resolveSelectedKinds(input.resources, live, saved);
  const chosen = selectObjects(saved, { namespaces: input.namespaces, resources: includedResources, labelSelector });
  return { labelSelector, includedResources, chosen };
}

function resolveSelectedKinds(words: readonly string[], live: LiveKinds, saved: readonly SavedObject[]): string[] {
  const names = resolveResourceNames('resources', words, live, saved);
  // A PVC without its PV would stay Pending forever.
  if (names.has('persistentvolumeclaims')) names.add('persistentvolumes');
  return [...names].sort();
}

export function statusKinds(
  words: readonly string[],
  live: LiveKinds,
  saved: readonly SavedObject[],
): readonly string[] {
  return words.includes('*') ? ['*'] : [...resolveResourceNames('restoreStatus', words, live, saved)].sort();
}

/** A name can also refer to a kind in the backup that the cluster does not serve. */
export function resolveResourceNames(
  field: string,
  words: readonly string[],
  live: LiveKinds,
  saved: readonly SavedObject[],
): Set<string> {
  const inBackup = new Set(saved.map(({ resource }) => resource));
  return new Set(
    words.flatMap((word) => {
      const served = live.namesOf(word);
      const known =
        served.length > 0 ? served : [...inBackup].filter((one) => one === word || one.split('.')[0] === word);
      if (known.length > 0) return known;
      throw new RekindleError(
        'invalid-input',
        `${field}: ${JSON.stringify(word)} is not a resource type in the cluster or the backup; expected a name such as deployments or statefulsets.apps`,
      );
    }),
  );
}
