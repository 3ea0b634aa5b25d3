import rateLimit from '@fastify/rate-limit';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** At most `max` requests in a window of `timeWindow` milliseconds. */
export interface RateLimit {
  readonly max: number;
  readonly timeWindow: number;
}

/** Returns the seconds to wait, or 0 if the request is allowed. With `increment: false` the request is not counted. */
export type RateLimiter = (request: FastifyRequest, options?: { readonly increment: boolean }) => Promise<number>;

/** Bounds the memory that a client with many addresses can use. */
const maxKeys = 10_000;

/** Without `keyGenerator`, requests are counted per IPv4 address or IPv6 /64. */
export function createRateLimiter(
  server: FastifyInstance,
  limit: RateLimit & { readonly keyGenerator?: (request: FastifyRequest) => string },
): RateLimiter {
  let check: ReturnType<FastifyInstance['createRateLimit']>;
  server.register(async (scope) => {
    await scope.register(rateLimit, { global: false, cache: maxKeys, ...limit });
    check = scope.createRateLimit();
  });
  return async (request, options) => {
    const result = await check(request, options);
    return !result.isAllowed && result.isExceeded ? result.ttlInSeconds : 0;
  };
}

/** Counts the request. Throws `too-many-calls` if it exceeds the limit. */
export async function enforceRateLimit(limiter: RateLimiter, request: FastifyRequest): Promise<void> {
  const waitSeconds = await limiter(request);
  if (waitSeconds > 0) {
    throw new RekindleError('too-many-calls', 'rate limit exceeded', { details: { waitSeconds } });
  }
}
