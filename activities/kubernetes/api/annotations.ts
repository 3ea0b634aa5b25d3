import type { z } from 'zod';
import { marks } from '../../../contracts/marks.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { checkFormat, type FormatName, isUnsupportedFormat } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { KubernetesObject } from './port.ts';

/** Set on every object that a recovery changes. */
export const recoveryAnnotation = marks.recovery;
export const workflowAnnotation = marks.workflow;
/** On a paused object: a JSON `HoldRecord` with its holders and previous state. */
export const holdAnnotation = marks.hold;
/** Users set this to `true` on an operator-managed workload after pausing its operator, which allows a scale-down. */
export const holdAllowedAnnotation = 'rekindle.io/hold-allowed';
/** On a PV: its reclaim policy before the recovery. */
export const formerPolicyAnnotation = 'rekindle.io/former-reclaim-policy';

/** On a replacement PV: the recovery ID. Distinct from the recovery annotation, which a policy change also sets. */
export const swappedAnnotation = 'rekindle.io/put-in-place-by';

/**
 * On a PVC whose PV was replaced: the recovery ID. The write also wakes the PV controller, which otherwise resyncs
 * every 15 s.
 */
export const reboundAnnotation = 'rekindle.io/rebound-by';

export function recoveryAnnotations({ recoveryId, workflowId }: RecoveryIdentity): Readonly<Record<string, string>> {
  return { [recoveryAnnotation]: recoveryId, [workflowAnnotation]: workflowId };
}

export function getRecoveryId(object: KubernetesObject): string | null {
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

/** On a neutralised object: the JSON merge patch that reverts it. */
export const neutralisedAnnotation = 'rekindle.io/neutralised';
/** On a neutralised object: the cluster that it was restored from. */
export const sourceAnnotation = 'rekindle.io/neutralised-from';

/**
 * The recovery that updated an existing object. Distinct from the annotation on created objects, which a rollback may
 * delete.
 */
export const changedAnnotation = 'rekindle.io/changed-by';
