import type { ConnectionOptions } from '@temporalio/client';
import { isGrpcServiceError } from '@temporalio/client';
import type { NativeConnectionOptions } from '@temporalio/worker';
import { type OutgoingProxy, readProxy } from '../config/environment/proxy.ts';
import { readPem, readPrivateFile } from '../config/files/private-file.ts';
import type { Inventory } from '../config/schema.ts';
import { vendorMessage } from '../lib/vendor-message.ts';

/** Options common to client and worker connections. The API key is read at each start and never logged. */
export interface TemporalConnectionOptions {
  readonly address: string;
  readonly apiKey?: string;
  readonly tls?: {
    readonly serverNameOverride?: string;
    readonly serverRootCACertificate?: Buffer;
    readonly clientCertPair?: { readonly crt: Buffer; readonly key: Buffer };
  };
}

/** Reads the certificates and the key that the inventory names. */
export function connectionOptions({ address, tls, apiKeyFile }: Inventory['temporal']): TemporalConnectionOptions {
  return {
    address,
    ...(apiKeyFile === undefined ? {} : { apiKey: readPrivateFile(apiKeyFile).trim() }),
    ...(tls === undefined && apiKeyFile === undefined ? {} : { tls: tlsOptions(tls ?? {}) }),
  };
}

function tlsOptions({ serverName, caFile, certFile, keyFile }: NonNullable<Inventory['temporal']['tls']>) {
  return {
    ...(serverName === undefined ? {} : { serverNameOverride: serverName }),
    ...(caFile === undefined ? {} : { serverRootCACertificate: readPem(caFile) }),
    ...(certFile === undefined || keyFile === undefined
      ? {}
      : { clientCertPair: { crt: readPem(certFile), key: readPem(keyFile, readPrivateFile) } }),
  };
}

// The worker and the client connect through different libraries. Both must make the same proxy decision.

export function toWorkerOptions(options: TemporalConnectionOptions, proxy = readProxy()): NativeConnectionOptions {
  const tunnel = findProxyTunnel(options, proxy);
  return tunnel === null ? options : { ...options, proxy: { type: 'http-connect', ...tunnel } };
}

export function toClientOptions(options: TemporalConnectionOptions, proxy = readProxy()): ConnectionOptions {
  // Otherwise gRPC applies its own rules to the proxy variables.
  const direct = { 'grpc.enable_http_proxy': 0 };
  const tunnel = findProxyTunnel(options, proxy);
  if (tunnel === null) return { ...options, channelArgs: direct };
  const { targetHost, basicAuth } = tunnel;
  const channelArgs = {
    ...direct,
    'grpc.http_connect_target': `dns:${options.address}`,
    'grpc.default_authority': options.address,
    ...(basicAuth && { 'grpc.http_connect_creds': `${basicAuth.username}:${basicAuth.password}` }),
  };
  return { ...options, address: targetHost, channelArgs };
}

function findProxyTunnel({ address, tls }: TemporalConnectionOptions, proxy: OutgoingProxy | null) {
  const colon = address.lastIndexOf(':');
  if (tls === undefined || !proxy?.carries(address.slice(0, colon), Number(address.slice(colon + 1)))) return null;
  const { hostname, port, username, password } = proxy.url;
  const basicAuth = { username: decodeURIComponent(username), password: decodeURIComponent(password) };
  return { targetHost: `${hostname}:${port || 80}`, ...(username !== '' && { basicAuth }) };
}

/** PERMISSION_DENIED and UNAUTHENTICATED (https://grpc.io/docs/guides/status-codes/). */
const denials: readonly number[] = [7, 16];

export const denialAdvice =
  'Check the key in temporal.apiKeyFile and the certificate in temporal.tls of the inventory: one may have expired or lack permissions.';

/**
 * Temporal's message if it denied the caller, otherwise null. The SDK reports a denial as a connection failure with
 * the status in `cause`.
 */
export function findDenialMessage(error: unknown): string | null {
  const status = [error, error instanceof Error ? error.cause : null].find(isGrpcServiceError);
  return status !== undefined && denials.includes(status.code) ? vendorMessage(status.details) : null;
}
