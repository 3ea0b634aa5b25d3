import { BlockList, isIP } from 'node:net';
import { EnvironmentError } from './environment.ts';

/** An HTTP proxy for outgoing TLS connections. Plain-text connections bypass it, because it could read them. */
export interface OutgoingProxy {
  /** May hold a password: never logged. */
  readonly url: URL;
  /** Whether connections to this host use the proxy. */
  carries(host: string, port: number): boolean;
}

const neverProxied = ['localhost', '127.0.0.0/8', '::1'];

/** Reads HTTPS_PROXY and NO_PROXY; the lower-case names take precedence, as in curl. Throws EnvironmentError. */
export function readProxy(variables: NodeJS.ProcessEnv = process.env): OutgoingProxy | null {
  const value = (name: string) => (variables[name.toLowerCase()] || variables[name] || '').trim();
  const given = value('HTTPS_PROXY');
  if (given === '') return null;
  const text = given.includes('://') ? given : `http://${given}`;
  if (!URL.canParse(text) || !text.startsWith('http://')) {
    throw new EnvironmentError(
      'HTTPS_PROXY: expected http://[user:password@]host:port. Its value is not shown, since it may hold a password.',
    );
  }
  const exceptions = [
    ...neverProxied,
    ...(value('NO_PROXY')
      .toLowerCase()
      .match(/[^\s,]+/g) ?? []),
  ];
  return {
    url: new URL(text),
    carries: (host, port) => !exceptions.some((entry) => covers(entry, unbracketed(host.toLowerCase()), port)),
  };
}

/** An entry is `*`, an address, a CIDR range, or a domain with its subdomains, optionally with a port. */
function covers(entry: string, host: string, port: number): boolean {
  if (entry === '*') return true;
  const [, network = '', bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (bits !== undefined) return inRange(host, network, Number(bits));
  const [, name = entry, onlyPort = port] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  const domain = unbracketed(name).replace(/^\*?\./, '');
  return Number(onlyPort) === port && (host === domain || host.endsWith(`.${domain}`));
}

function inRange(host: string, network: string, bits: number): boolean {
  const version = isIP(network);
  if (version === 0 || version !== isIP(host) || bits > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const range = new BlockList();
  range.addSubnet(network, bits, family);
  return range.check(host, family);
}

function unbracketed(host: string): string {
  return host.replace(/^\[(.+)\]$/, '$1');
}
