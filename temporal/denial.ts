import { isGrpcServiceError } from '@temporalio/client';
import { vendorWords } from '../contracts/vendor-words.ts';

/** PERMISSION_DENIED and UNAUTHENTICATED (https://grpc.io/docs/guides/status-codes/). */
const denials: readonly number[] = [7, 16];

export const afterDenial =
  'Check the key in temporal.apiKeyFile and the certificate in temporal.tls of the inventory: one may have expired, or lack the rights.';

/**
 * Temporal's own words where it has answered and refused the caller; null for any other error. The SDK calls that a failure to connect,
 * and keeps the status in the cause. Pure.
 */
export function denialOf(error: unknown): string | null {
  const status = [error, error instanceof Error ? error.cause : null].find(isGrpcServiceError);
  return status !== undefined && denials.includes(status.code) ? vendorWords(status.details) : null;
}
