/**
 * With codec keys, the codec wraps any payload that is unencrypted or was written for another workflow. Each reader
 * must explicitly unwrap or reject it, so an unchecked value can never pass as authentic.
 */
const field = 'rekindle.io/unauthenticated';

interface Unauthenticated {
  readonly [field]: Wrapped;
}

interface Wrapped {
  readonly because: string;
  readonly value: unknown;
  /** The codec server encrypted it for the Temporal UI, which does not name a workflow. */
  readonly byCodecServer: boolean;
}

/** Returns JSON text. */
export function wrapUnauthenticated(wrapped: Wrapped): string {
  return JSON.stringify({ [field]: wrapped } satisfies Unauthenticated);
}

/** Why a value is not authentic; null if it is, and always null without codec keys. */
export function findAuthenticityProblem(value: unknown): string | null {
  return isWrapped(value) ? String(value[field]?.because ?? 'it is not authenticated') : null;
}

/** Unwraps any value. Only for a scenario's input, which any client may write and which is validated by its schema. */
export function unwrapAnyValue(value: unknown): unknown {
  return isWrapped(value) ? value[field]?.value : value;
}

/** Unwraps a value that the codec server encrypted. Only for messages that name their own recovery. */
export function unwrapCodecServerValue(value: unknown): unknown {
  return isWrapped(value) && value[field]?.byCodecServer === true ? value[field].value : value;
}

function isWrapped(value: unknown): value is Unauthenticated {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, field);
}
