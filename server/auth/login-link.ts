import type { FastifyRequest } from 'fastify';
import { isLoopback } from '../codec/listening.ts';
import { digest } from './tokens.ts';

/** A short-lived link, `/login/link?code=…`, that creates a console session. The token itself never enters a URL. */
export interface LoginLink {
  /** Hex SHA-256 of the link's code. */
  readonly codeSha256: string;
  /** Milliseconds since the epoch. */
  readonly expiresAt: number;
  /** The API token that the session uses. */
  readonly token: string;
}

/** Accepts only direct requests from this machine. The host check stops DNS rebinding. */
export function acceptsLoginLink({ codeSha256, expiresAt }: LoginLink, request: FastifyRequest, now: number): boolean {
  const { code } = request.query as { readonly code?: unknown };
  const { headers, socket, hostname } = request;
  const isLocal =
    isLoopback(socket.remoteAddress ?? '') &&
    isLoopback(hostname.replace(/^\[|\]$/g, '')) &&
    headers['x-forwarded-for'] === undefined &&
    headers.forwarded === undefined;
  return isLocal && now < expiresAt && typeof code === 'string' && digest(code) === codeSha256;
}
