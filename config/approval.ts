import type { Slug } from '../contracts/catalogue.ts';
import { ownValue } from '../lib/objects.ts';
import type { ApprovalMode, Inventory } from './schema.ts';

/** By default, every plan requires approval. */
const builtIn = { mode: 'required', fourEyes: false, requireProof: false, timeoutMinutes: 60 } as const;

/**
 * The effective approval policy. Precedence: the cluster's `byScenario`, its `default`, the same two at the top level,
 * then the built-in policy. So the top level never relaxes a cluster's `default: required`.
 */
export function approvalFor(
  inventory: Inventory,
  cluster: string,
  slug: Slug,
): {
  readonly mode: ApprovalMode;
  readonly fourEyes: boolean;
  readonly requireProof: boolean;
  readonly timeoutSeconds: number;
} {
  const own = ownValue(inventory.clusters, cluster)?.approval;
  const top = inventory.approval;
  return {
    mode: own?.byScenario?.[slug] ?? own?.default ?? top?.byScenario?.[slug] ?? top?.default ?? builtIn.mode,
    fourEyes: own?.fourEyes ?? top?.fourEyes ?? builtIn.fourEyes,
    requireProof: own?.requireProof ?? top?.requireProof ?? builtIn.requireProof,
    timeoutSeconds: 60 * (own?.timeoutMinutes ?? top?.timeoutMinutes ?? builtIn.timeoutMinutes),
  };
}
