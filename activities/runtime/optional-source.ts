import { RekindleError } from '../../errors/rekindle-error.ts';
import { untilAborted } from '../../lib/shared-reads.ts';

/** A lost region may drop packets instead of refusing connections. */
const defaultLimitMs = 10_000;

/** Reads from the source cluster. Returns undefined if the source is optional and does not answer in time. */
export async function readSource<T>(
  { isSourceOptional }: { readonly isSourceOptional?: true },
  signal: AbortSignal,
  read: (signal: AbortSignal) => Promise<T>,
  limitMs: number = defaultLimitMs,
): Promise<T | undefined> {
  if (!isSourceOptional) return read(signal);
  const limited = AbortSignal.any([signal, AbortSignal.timeout(limitMs)]);
  try {
    return await untilAborted(read(limited), limited);
  } catch (error) {
    signal.throwIfAborted();
    if (limited.aborted || error instanceof RekindleError) return undefined;
    throw error;
  }
}
