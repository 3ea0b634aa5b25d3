import type { KubernetesObject, ObjectMeta } from './port.ts';

/** Metadata that identifies one instance of an object in one API server. */
export const instanceMetadataFields = [
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'selfLink',
] as const;

/** Metadata owned by the API server and controllers, which must not be copied. */
const ownedByServer: ReadonlySet<string> = new Set([
  ...instanceMetadataFields,
  'managedFields',
  // Controllers add their finalizers again.
  'finalizers',
]);

/** Removes the status and server-owned metadata, so that the object can be applied again. */
export function cleanDefinition(object: KubernetesObject): KubernetesObject {
  const { status: _status, metadata, ...rest } = object;
  const kept = Object.entries(metadata).filter(([field]) => !ownedByServer.has(field));
  return { ...rest, metadata: Object.fromEntries(kept) as unknown as ObjectMeta };
}

/** Omits the `annotations` field if none remain. */
export function withoutAnnotations(object: KubernetesObject, names: readonly string[]): KubernetesObject {
  const { annotations = {}, ...metadata } = object.metadata;
  const kept = Object.entries(annotations).filter(([name]) => !names.includes(name));
  return {
    ...object,
    metadata: { ...metadata, ...(kept.length > 0 && { annotations: Object.fromEntries(kept) }) } as ObjectMeta,
  };
}

export function withAnnotations(object: KubernetesObject, added: Readonly<Record<string, string>>): KubernetesObject {
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...added } } };
}
