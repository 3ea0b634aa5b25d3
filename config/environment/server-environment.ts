import { resolve } from 'node:path';
import { z } from 'zod';
import { hostAndPort } from '../../contracts/names.ts';
import { allowedUrlDescription, isAllowedUrl } from '../../lib/outgoing-address.ts';
import { readPrivateFile } from '../files/private-file.ts';
import { parseStrictJson } from '../files/strict-json.ts';
import { expandPath } from '../files/text-file.ts';
import { EnvironmentError } from './environment.ts';

/** The variables that only `rekindle server` reads. */
export interface ServerEnvironment {
  /** REKINDLE_SERVER_ADDRESS: the `host:port` to listen on. */
  readonly address: string;
  /** REKINDLE_API_TOKENS: the token file. Absolute. */
  readonly tokensFile: string | null;
  /** REKINDLE_ACTOR_KEY: the file with the key that signs actions. Absolute. */
  readonly actorKeyFile: string | null;
  /** REKINDLE_AUDIT_LOG: null for standard output. Absolute. */
  readonly auditFile: string | null;
  /** REKINDLE_OIDC_*: an issuer whose tokens are accepted in addition to the token file. */
  readonly identityProvider: IdentityProvider | null;
}

export interface IdentityProvider {
  readonly issuer: string;
  readonly audience: string;
  /** The JWKS URL. */
  readonly keysUrl: URL;
  /** The token claim that holds a role or a list of roles. */
  readonly roleClaim: string;
  /** REKINDLE_OIDC_GROUP_ROLES: roles by group name or id. The server checks the roles when it starts. */
  readonly groupRoles?: ReadonlyMap<string, readonly string[]>;
  /** The console's OIDC client; null disables console login. `scopes` replaces the default scopes. */
  readonly login: {
    readonly clientId: string;
    readonly secretFile: string | null;
    readonly scopes?: readonly string[];
  } | null;
}

const required = {
  issuer: 'REKINDLE_OIDC_ISSUER',
  audience: 'REKINDLE_OIDC_AUDIENCE',
  keys: 'REKINDLE_OIDC_JWKS',
} as const;

/** Throws EnvironmentError. */
export function readServerEnvironment(variables: NodeJS.ProcessEnv = process.env): ServerEnvironment {
  const value = (name: string): string | null => variables[name]?.trim() || null;
  const file = (name: string): string | null => {
    const text = value(name);
    return text === null ? null : resolve(expandPath(text, name, variables));
  };
  const address = value('REKINDLE_SERVER_ADDRESS') ?? '127.0.0.1:8090';
  if (!hostAndPort.accepts(address) && !/^[^\s:/]+:0$/.test(address)) {
    throw new EnvironmentError(
      `REKINDLE_SERVER_ADDRESS: got ${JSON.stringify(address)}, expected host:port, such as 127.0.0.1:8090.`,
    );
  }
  return {
    address,
    tokensFile: file('REKINDLE_API_TOKENS'),
    actorKeyFile: file('REKINDLE_ACTOR_KEY'),
    auditFile: file('REKINDLE_AUDIT_LOG'),
    identityProvider: identityProvider(value, file),
  };
}

function identityProvider(
  value: (name: string) => string | null,
  file: (name: string) => string | null,
): IdentityProvider | null {
  const issuer = value(required.issuer);
  const audience = value(required.audience);
  const keys = value(required.keys);
  const clientId = value('REKINDLE_OIDC_CLIENT_ID');
  if (issuer === null && audience === null && keys === null && clientId === null) return null;
  if (issuer === null || audience === null || keys === null) {
    throw new EnvironmentError(`${Object.values(required).join(', ')}: only some are set. Set all three, or none.`);
  }
  const keysUrl = parseSecureUrl(keys);
  if (keysUrl === null) {
    throw new EnvironmentError(
      `${required.keys}: got ${JSON.stringify(keys)}, expected the https URL of the issuer's JWKS.`,
    );
  }
  if (clientId !== null && parseSecureUrl(issuer) === null) {
    throw new EnvironmentError(
      `${required.issuer}: got ${JSON.stringify(issuer)}, expected an https URL, which console login requires.`,
    );
  }
  const scopes = parseScopes(value('REKINDLE_OIDC_SCOPES'));
  const groupRoles = parseGroupRoles(value('REKINDLE_OIDC_GROUP_ROLES'));
  const login =
    clientId === null ? null : { clientId, secretFile: file('REKINDLE_OIDC_CLIENT_SECRET'), ...(scopes && { scopes }) };
  const roleClaim = value('REKINDLE_OIDC_ROLE_CLAIM') ?? 'roles';
  return { issuer, audience, keysUrl, roleClaim, ...(groupRoles && { groupRoles }), login };
}

function parseScopes(text: string | null): string[] | null {
  if (text === null) return null;
  const scopes = text.split(/[\s,]+/).filter((scope) => scope !== '');
  // The characters of RFC 6749, section 3.3.
  if (scopes.every((scope) => /^[!#-[\]-~]+$/.test(scope))) return [...new Set(['openid', ...scopes])];
  throw new EnvironmentError(
    `REKINDLE_OIDC_SCOPES: got ${JSON.stringify(text)}, expected scopes separated by spaces, such as openid email profile groups.`,
  );
}

const groupRolesSchema = z.record(z.string().min(1), z.union([z.string(), z.array(z.string()).min(1)]));

function parseGroupRoles(text: string | null): Map<string, string[]> | null {
  if (text === null) return null;
  try {
    const entries = Object.entries(groupRolesSchema.parse(parseStrictJson(text)));
    return new Map(entries.map(([group, roles]) => [group, [roles].flat()]));
  } catch {
    throw new EnvironmentError(
      `REKINDLE_OIDC_GROUP_ROLES: got ${JSON.stringify(text)}, expected a JSON object that names each group once, such as {"sre": "approver", "dev": ["viewer", "operator@staging"]}.`,
    );
  }
}

/** Accepts only HTTPS, or HTTP on loopback. */
function parseSecureUrl(address: string): URL | null {
  const url = URL.canParse(address) ? new URL(address) : null;
  const local = url !== null && ['127.0.0.1', 'localhost', '[::1]'].includes(url.hostname);
  return url?.protocol === 'https:' || (local && url.protocol === 'http:') ? url : null;
}

/** The `rekindle server` that the CLI uses. */
export interface RemoteServer {
  /** Without a trailing slash. */
  readonly url: string;
  readonly token: string;
}

/** Applies `--server`, which overrides the variable. */
export function chooseServer(url: string, variables: NodeJS.ProcessEnv = process.env): void {
  variables.REKINDLE_SERVER = url;
}

/**
 * REKINDLE_SERVER with the token from REKINDLE_TOKEN_FILE or REKINDLE_TOKEN; null if the CLI connects to Temporal
 * directly. There is no token flag, because other processes can read arguments.
 */
export function readRemoteServer(variables: NodeJS.ProcessEnv = process.env): RemoteServer | null {
  const value = (name: string) => variables[name]?.trim() || null;
  const url = value('REKINDLE_SERVER');
  if (url === null) return null;
  if (!isAllowedUrl(url)) {
    throw new EnvironmentError(
      `REKINDLE_SERVER or --server: got ${JSON.stringify(url)}, expected ${allowedUrlDescription}.`,
    );
  }
  const file = value('REKINDLE_TOKEN_FILE');
  const token =
    file === null
      ? value('REKINDLE_TOKEN')
      : readPrivateFile(expandPath(file, 'REKINDLE_TOKEN_FILE', variables)).trim();
  if (token === null || !/^[\x21-\x7e]+$/.test(token)) {
    throw new EnvironmentError(
      'REKINDLE_TOKEN_FILE or REKINDLE_TOKEN: got nothing, expected the token for REKINDLE_SERVER.',
    );
  }
  return { url: url.replace(/\/+$/, ''), token };
}
