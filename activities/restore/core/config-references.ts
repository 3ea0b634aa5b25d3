/** Which Secrets and ConfigMaps a pod reads, and which of them a restore reverts. */
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { PlannedObject } from './contract.ts';

/** The Secrets and ConfigMaps in its environment and volumes, as `Secret name`. Pure. */
export function listConfigReferences(
  { spec }: { readonly spec: unknown },
  which: 'all' | 'required' = 'all',
): ReadonlySet<string> {
  const { containers, initContainers, volumes } = fieldsOf(spec);
  const all = [...objectsOf(containers), ...objectsOf(initContainers)];
  const sources = [
    ...all.flatMap(({ env, envFrom }) => [
      ...objectsOf(env).map(({ valueFrom }) => fieldsOf(valueFrom)),
      ...objectsOf(envFrom),
    ]),
    ...objectsOf(volumes).flatMap((volume) => [volume, ...objectsOf(fieldsOf(volume.projected).sources)]),
  ];
  return new Set(
    sources.flatMap((source) => {
      const secret = fieldsOf(source.secretKeyRef ?? source.secretRef ?? source.secret);
      const configMap = fieldsOf(source.configMapKeyRef ?? source.configMapRef ?? source.configMap);
      if (which === 'required' && (secret.optional || configMap.optional)) return [];
      const names = {
        Secret: secret.name ?? secret.secretName,
        ConfigMap: configMap.name,
      };
      return Object.entries(names).flatMap(([kind, name]) => (typeof name === 'string' ? `${kind} ${name}` : []));
    }),
  );
}

export function isRevertedConfig({ resource, action, differs = [] }: PlannedObject): boolean {
  return (
    (resource === 'secrets' || resource === 'configmaps') &&
    (action === 'update' || action === 'recreate') &&
    (differs.length === 0 || differs.some((path) => !path.startsWith('metadata')))
  );
}
