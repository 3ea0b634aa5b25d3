import type { RestoreProof } from './contract.ts';

/**
 * The input as far as it can be one: whoever may write to Temporal may start a look. What lies in the future is none. Empty where nobody asked.
 * Pure; `now` in milliseconds since the epoch.
 */
export function acceptedProofs(given: unknown, now: number): readonly RestoreProof[] {
  return Array.isArray(given) ? given.filter((one: unknown) => isProof(one) && Date.parse(one.at) <= now) : [];
}

function isProof(value: unknown): value is RestoreProof {
  if (typeof value !== 'object' || value === null) return false;
  const { recoveryId, backup, namespaces, points = [], at } = value as Partial<Record<keyof RestoreProof, unknown>>;
  return (
    typeof recoveryId === 'string' &&
    (backup === null || typeof backup === 'string') &&
    [namespaces, points].every((names) => Array.isArray(names) && names.every((name) => typeof name === 'string')) &&
    typeof at === 'string'
  );
}
