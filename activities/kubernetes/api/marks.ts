import type { z } from 'zod';
import { marks } from '../../../contracts/marks.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { checkFormat, type FormatName, isUnsupportedFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { KubernetesObject } from './port.ts';

/** Annotations that every effect on an object carries. */
export const recoveryAnnotation = marks.recovery;
export const workflowAnnotation = marks.workflow;
/** On a held object: who holds it and how it was before. JSON of `HoldRecord`. */
export const holdAnnotation = marks.hold;
/** On a workload that an operator owns: a person paused that operator, so the workload may be held (`true`). */
export const holdAllowedAnnotation = 'rekindle.io/hold-allowed';
/** On a PersistentVolume that a recovery made: the reclaim policy that the lost one had. */
export const formerPolicyAnnotation = 'rekindle.io/former-reclaim-policy';

/**
 * On a PersistentVolume that a recovery put in the place of another: the recovery's id. Separate from the recovery's mark, which a
 * mere change of policy leaves as well.
 */
export const swappedAnnotation = 'rekindle.io/put-in-place-by';

/** On a claim whose PersistentVolume was exchanged: the recovery's id. Writing it also wakes the volume controller, which else resyncs every 15 s. */
export const reboundAnnotation = 'rekindle.io/rebound-by';

export function recoveryMarks({ recoveryId, workflowId }: RecoveryIdentity): Readonly<Record<string, string>> {
  return { [recoveryAnnotation]: recoveryId, [workflowAnnotation]: workflowId };
}

export function madeBy(object: KubernetesObject): string | null {
  return object.metadata.annotations?.[recoveryAnnotation] ?? null;
}

/**
 * Reads an annotation in which a recovery recorded how to restore an object. Returns null when the object has no such annotation.
 * @throws RekindleError `format-unsupported`, `hold-record-damaged`
 */
export function parseJsonAnnotation<T>(
  format: FormatName,
  { kind = 'object', metadata: { namespace, name, annotations } }: KubernetesObject,
  annotation: string,
  schema: z.ZodType<T>,
): T | null {
  const text = annotations?.[annotation];
  if (text === undefined) return null;
  const target = `${kind} ${namespace === undefined ? name : `${namespace}/${name}`}`;
  try {
    const value: unknown = JSON.parse(text);
    checkFormat(format, `annotation ${annotation} of ${target}`, value);
    return schema.parse(value);
  } catch (cause) {
    if (isUnsupportedFormat(cause)) throw cause;
    throw new RekindleError('hold-record-damaged', `${target}: the annotation ${annotation} cannot be read`, { cause });
  }
}
