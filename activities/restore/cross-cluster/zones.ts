/** Maps the zones and regions that workloads select. Pure. */

import { isZoneLabel } from '../../../contracts/ebs-driver.ts';
import { ownValue } from '../../../lib/objects.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { findPodSpec, podSpecPaths } from '../core/saved-objects.ts';
import type { Patch, PatchedObject } from '../transform/patches.ts';
import { isRegionLabel } from './relocate.ts';
/** Source zone to target zone. */
export type ZoneMapping = Readonly<Record<string, string>>;

interface Requirement {
  readonly key: string;
  readonly operator?: string;
  readonly values?: readonly string[];
}
interface Term {
  readonly matchExpressions?: readonly Requirement[];
}
interface Placement {
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly affinity?: {
    readonly nodeAffinity?: {
      readonly requiredDuringSchedulingIgnoredDuringExecution?: { readonly nodeSelectorTerms?: readonly Term[] };
      readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly { readonly preference?: Term }[];
    };
  };
}

/** Patches that map the zones and regions in node selectors and node affinities. */
export function zoneChanges(saved: readonly SavedObject[], mapping: ZoneMapping): readonly PatchedObject[] {
  return saved.flatMap((object) => {
    const path = ownValue(podSpecPaths, object.resource);
    const placement: Placement | undefined = findPodSpec(object);
    const patch = placement === undefined ? null : placementPatch(placement, mapping);
    return path === undefined || patch === null ? [] : [{ saved: object, patch: nestPatch(['spec', ...path], patch) }];
  });
}

/** The zones that the workload requires. Empty if it can run anywhere. */
export function listRequiredZones(object: SavedObject): readonly string[] {
  const placement: Placement | undefined = findPodSpec(object);
  if (placement === undefined) return [];
  const selected = Object.entries(placement.nodeSelector ?? {}).flatMap(([key, zone]) =>
    isZoneLabel(key) ? zone : [],
  );
  const required = placement.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const named = (required?.nodeSelectorTerms ?? []).flatMap(({ matchExpressions = [] }) =>
    matchExpressions.flatMap(({ key, operator = 'In', values = [] }) =>
      isZoneLabel(key) && operator === 'In' ? values : [],
    ),
  );
  return [...new Set([...selected, ...named])];
}

/** Null if no mapped zone appears. Lists are written in full, because a merge patch replaces them. */
function placementPatch({ nodeSelector = {}, affinity }: Placement, mapping: ZoneMapping): Patch | null {
  const selector = Object.fromEntries(
    Object.entries(nodeSelector).flatMap(([key, zone]) => {
      const to = isZoneLabel(key) || isRegionLabel(key) ? ownValue(mapping, zone) : undefined;
      return to === undefined ? [] : [[key, to]];
    }),
  );
  const { requiredDuringSchedulingIgnoredDuringExecution: required, preferredDuringSchedulingIgnoredDuringExecution } =
    affinity?.nodeAffinity ?? {};
  const preferred = preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const terms = required?.nodeSelectorTerms?.map((term) => mapTermZones(term, mapping));
  const wishes = preferred.map((wish) =>
    wish.preference === undefined ? wish : { ...wish, preference: mapTermZones(wish.preference, mapping) },
  );
  const nodeAffinity = {
    ...(differs(terms, required?.nodeSelectorTerms) && {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms },
    }),
    ...(differs(wishes, preferred) && { preferredDuringSchedulingIgnoredDuringExecution: wishes }),
  };
  const patch = {
    ...(Object.keys(selector).length > 0 && { nodeSelector: selector }),
    ...(Object.keys(nodeAffinity).length > 0 && { affinity: { nodeAffinity } }),
  };
  return Object.keys(patch).length === 0 ? null : patch;
}

/** Zones that map to the same target are deduplicated. */
function mapTermZones(term: Term, mapping: ZoneMapping): Term {
  if (term.matchExpressions === undefined) return term;
  return {
    ...term,
    matchExpressions: term.matchExpressions.map((requirement) =>
      (isZoneLabel(requirement.key) || isRegionLabel(requirement.key)) && requirement.values !== undefined
        ? { ...requirement, values: [...new Set(requirement.values.map((zone) => ownValue(mapping, zone) ?? zone))] }
        : requirement,
    ),
  };
}

function differs(after: unknown, before: unknown): boolean {
  return JSON.stringify(after) !== JSON.stringify(before);
}

function nestPatch(path: readonly string[], patch: Patch): Patch {
  return path.reduceRight<Patch>((inner, field) => ({ [field]: inner }), patch);
}
