/** A process has two connections to Temporal, by two libraries. Both go through the proxy, or neither does. */
import type { ConnectionOptions } from '@temporalio/client';
import type { NativeConnectionOptions } from '@temporalio/worker';
import { type OutgoingProxy, readProxy } from '../config/proxy.ts';
import type { TemporalConnectionOptions } from './connection-options.ts';

export function forWorker(options: TemporalConnectionOptions, proxy = readProxy()): NativeConnectionOptions {
  const tunnel = tunnelOf(options, proxy);
  return tunnel === null ? options : { ...options, proxy: { type: 'http-connect', ...tunnel } };
}

export function forClient(options: TemporalConnectionOptions, proxy = readProxy()): ConnectionOptions {
  // gRPC would read the environment by rules of its own.
  const direct = { 'grpc.enable_http_proxy': 0 };
  const tunnel = tunnelOf(options, proxy);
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

function tunnelOf({ address, tls }: TemporalConnectionOptions, proxy: OutgoingProxy | null) {
  const colon = address.lastIndexOf(':');
  if (tls === undefined || !proxy?.carries(address.slice(0, colon), Number(address.slice(colon + 1)))) return null;
  const { hostname, port, username, password } = proxy.url;
  const basicAuth = { username: decodeURIComponent(username), password: decodeURIComponent(password) };
  return { targetHost: `${hostname}:${port || 80}`, ...(username !== '' && { basicAuth }) };
}
