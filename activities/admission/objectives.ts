/** The RPO and RTO that apply to one recovery. Pure. */

import { catalogue, type Slug } from '../../contracts/catalogue.ts';
import type { CriticalNamespace } from '../../contracts/critical-namespaces.ts';
import type { RecoveryInput, RunSettings } from '../../contracts/recovery/input.ts';

type Objectives = RunSettings['targets'];

export interface ScopedInput extends RecoveryInput {
  readonly namespace?: string;
  readonly namespaces?: readonly string[];
}

/**
 * A recovery of several applications has one data loss and one duration. No application may lose more than its RPO, so
 * the shortest applies. The recovery ends with its last application, so the longest RTO applies.
 */
export function chooseObjectives(
  slug: Slug,
  { namespace, namespaces }: ScopedInput,
  critical: readonly CriticalNamespace[],
  ofCluster: Objectives,
): Objectives {
  const byName = new Map(critical.map((one) => [one.name, one]));
  const unselected = catalogue[slug].defaultsToAllNamespaces ? [...byName.keys()] : [];
  const names = namespace === undefined ? (namespaces ?? unselected) : [namespace];
  if (names.length === 0) return ofCluster;
  const rpos = names.flatMap((name) => byName.get(name)?.recoveryPointSeconds ?? ofCluster.recoveryPointSeconds ?? []);
  const rtos = names.flatMap((name) => byName.get(name)?.recoveryTimeSeconds ?? ofCluster.recoveryTimeSeconds ?? []);
  return {
    recoveryTimeSeconds: rtos.length < names.length ? null : Math.max(...rtos),
    recoveryPointSeconds: rpos.length === 0 ? null : Math.min(...rpos),
  };
}
