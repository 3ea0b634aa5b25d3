/** Pauses Karpenter's voluntary disruption by adding one budget to each NodePool. Other budgets are never changed. */
import { isDeepStrictEqual } from 'node:util';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { KubernetesPort } from '../kubernetes/port.ts';
import type { PauseDisruptionInput } from './contract.ts';
import { type DisruptionBudget, karpenterKinds, type NodePool } from './objects.ts';

/** On a NodePool that has `pauseBudget`: the recovery that added it. */
export const pausedByAnnotation = 'rekindle.io/disruption-paused-by';

/** The most restrictive budget wins. Listing the reasons tells this one from an operator's own `nodes: "0"`, and leaves node repair on. */
export const pauseBudget: DisruptionBudget = { nodes: '0', reasons: ['Drifted', 'Empty', 'Underutilized'] };

export async function pauseDisruption(
  port: KubernetesPort,
  { nodePools, recoveryId }: PauseDisruptionInput,
  signal: AbortSignal,
): Promise<string> {
  const pools = await port.list<NodePool>(karpenterKinds.nodePool, {}, signal);
  const lines: string[] = [];
  for (const pool of pools.filter(({ metadata }) => nodePools.includes(metadata.name))) {
    lines.push(`${pool.metadata.name}: ${await pausePool(port, pool, recoveryId)}`);
  }
  return lines.join('; ') || 'the NodePools were deleted';
}

async function pausePool(port: KubernetesPort, pool: NodePool, recoveryId: string): Promise<string> {
  const budgets = getBudgets(pool);
  const isPaused = budgets.some(isPauseBudget);
  if (isPaused && getPausedBy(pool) === undefined) return 'already paused by its own budget';
  if (isPaused && getPausedBy(pool) === recoveryId) return 'paused';
  try {
    // Only one recovery at a time acts on a cluster's nodes. Another one's annotation is a leftover, and this one takes it over.
    await patchPool(port, pool, isPaused ? budgets : [...budgets, pauseBudget], recoveryId);
    return 'paused';
  } catch (error) {
    const isDenied = error instanceof RekindleError && (error.code === 'forbidden' || error.code === 'rejected-by-api');
    // Users cannot edit the built-in NodePools of EKS Auto Mode.
    const isAutoMode = pool.spec?.template?.spec?.nodeClassRef?.group === 'eks.amazonaws.com';
    if (isDenied && isAutoMode) return `not paused (${error.message})`;
    throw error;
  }
}

export async function resumeDisruption(port: KubernetesPort, recoveryId: string, signal: AbortSignal): Promise<string> {
  const pools = await port.list<NodePool>(karpenterKinds.nodePool, {}, signal);
  const lines: string[] = [];
  for (const pool of pools.filter((one) => getPausedBy(one) === recoveryId)) {
    const budgets = getBudgets(pool);
    const index = budgets.findLastIndex(isPauseBudget);
    await patchPool(port, pool, index < 0 ? null : budgets.toSpliced(index, 1), null);
    const outcome = index < 0 ? 'another controller had already removed the pause' : 'resumed';
    lines.push(`${pool.metadata.name}: ${outcome}`);
  }
  return lines.join('; ') || 'no NodePool is paused by this recovery';
}

/** A merge patch replaces the whole list, so it applies only to the version that was read. Null leaves the budgets unchanged. */
async function patchPool(
  port: KubernetesPort,
  { metadata: { name, uid = '', resourceVersion = '' } }: NodePool,
  budgets: readonly DisruptionBudget[] | null,
  pausedBy: string | null,
): Promise<void> {
  const body = {
    metadata: { annotations: { [pausedByAnnotation]: pausedBy } },
    ...(budgets !== null && { spec: { disruption: { budgets } } }),
  };
  try {
    await port.patch(karpenterKinds.nodePool, { name }, body, { uid, resourceVersion });
  } catch (error) {
    if (!(error instanceof RekindleError && error.code === 'not-found')) throw error;
  }
}

function getBudgets({ spec }: NodePool): readonly DisruptionBudget[] {
  return spec?.disruption?.budgets ?? [];
}

function getPausedBy({ metadata }: NodePool): string | undefined {
  return metadata.annotations?.[pausedByAnnotation];
}

function isPauseBudget(budget: DisruptionBudget): boolean {
  return isDeepStrictEqual(budget, pauseBudget);
}
