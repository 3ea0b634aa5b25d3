import { AsyncLocalStorage } from 'node:async_hooks';

/** Names and attributes leave the process unencrypted: never a body, a query or the text of an error. */
export type InSpan = <T>(
  name: string,
  attributes: Readonly<Record<string, string>>,
  call: () => Promise<T>,
) => Promise<T>;

/** Set around each activity while traces are on (`worker/traces/`). */
export const activitySpans = new AsyncLocalStorage<InSpan>();

/** Makes a call to another system, as a span of the running activity where that is traced. */
export const inSpan: InSpan = (name, attributes, call) => activitySpans.getStore()?.(name, attributes, call) ?? call();
