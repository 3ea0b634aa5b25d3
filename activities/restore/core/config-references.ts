/** Which Secrets and ConfigMaps a pod reads, and which of them a restore reverts. */
import { listConfigSources } from '../../kubernetes/api/config-sources.ts';
import type { PlannedObject } from './contract.ts';

/** The Secrets and ConfigMaps in its environment and volumes, as `Secret name`. Pure. */
export function listConfigReferences(
  pod: { readonly spec: unknown },
  which: 'all' | 'required' = 'all',
): ReadonlySet<string> {
  const sources = listConfigSources(pod).filter(({ isOptional }) => which === 'all' || !isOptional);
  return new Set(sources.map(({ kind, name }) => `${kind} ${name}`));
}

export function isRevertedConfig({ resource, action, differs = [] }: PlannedObject): boolean {
  return (
    (resource === 'secrets' || resource === 'configmaps') &&
    (action === 'update' || action === 'recreate') &&
    (differs.length === 0 || differs.some((path) => !path.startsWith('metadata')))
  );
}
