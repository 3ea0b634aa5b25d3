import type { AttributesClasses } from '../../contracts/ebs-volume-types.ts';
import { fieldsOf } from '../../contracts/plain-objects.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { kinds } from '../kubernetes/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/port.ts';

/** Kubernetes 1.31 to 1.33 serve the kind only in this version. */
const betaKind = { ...kinds.attributesClass, apiVersion: 'storage.k8s.io/v1beta1' };

/** The VolumeAttributesClasses of a cluster. A missing permission is reported in the result, because it must not block a recovery. */
export async function listAttributesClasses(port: KubernetesPort, signal: AbortSignal): Promise<AttributesClasses> {
  try {
    const stable = await port.list(kinds.attributesClass, {}, signal);
    return { parameters: indexParameters(stable.length > 0 ? stable : await port.list(betaKind, {}, signal)) };
  } catch (error) {
    if (!(error instanceof RekindleError) || error.code !== 'forbidden') throw error;
    return { parameters: {}, unreadable: 'the worker may not list volumeattributesclasses; see deploy/rbac' };
  }
}

/** The parameters of each class, by its name. Pure. */
export function indexParameters(classes: readonly KubernetesObject[]): AttributesClasses['parameters'] {
  const toStrings = (parameters: unknown) =>
    Object.fromEntries(Object.entries(fieldsOf(parameters)).map(([key, value]) => [key, String(value)]));
  return Object.fromEntries(classes.map(({ metadata, parameters }) => [metadata.name, toStrings(parameters)]));
}
