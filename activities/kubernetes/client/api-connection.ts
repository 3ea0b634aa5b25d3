import type { Agent } from 'node:http';
import { isIP } from 'node:net';
import { type ConnectionOptions, checkServerIdentity, createSecureContext } from 'node:tls';
import type { Endpoint, Impersonation } from '../../../config/kubeconfig/access.ts';
import { untilAborted } from '../../../lib/shared-reads.ts';
import {
  type ClientCertificate,
  CredentialCache,
  type CredentialSource,
  type Credentials,
  isLoginFailure,
  isSameCertificate,
} from './credentials.ts';

/** The connections to one endpoint with one client certificate. */
export interface Transport {
  /** Keeps its connections open. */
  readonly agent: Agent;
  /** Closes the connections once their requests have ended. */
  close(): void;
}

export type TlsOptions = Pick<
  ConnectionOptions,
  'secureContext' | 'rejectUnauthorized' | 'servername' | 'checkServerIdentity'
>;

export interface EndpointSource {
  /** Returns the same object until the endpoint changes. Rejects with CredentialError. */
  get(): Promise<Endpoint>;
  /** Called after a connection or TLS failure. */
  refresh?(): void;
}

interface Login {
  readonly endpoint: Endpoint;
  readonly credentials: Credentials;
}

export interface ApiConnectionOptions<Kind extends Transport> {
  readonly endpoint: EndpointSource;
  readonly credentials: CredentialSource;
  readonly impersonation: Impersonation | null;
  readonly userAgent: string;
  createTransport(endpoint: Endpoint, tls: TlsOptions): Kind;
  /** Called when no credentials can be obtained without an operator, or the API server rejects new ones too. */
  onLoginFailure(): void;
}

export type RequestHeaders = Record<string, string | string[]>;

/** Every request to an API server passes through here, so all of them get the same endpoint, credentials and impersonation. */
export class ApiConnection<Kind extends Transport> {
  readonly #options: ApiConnectionOptions<Kind>;
  readonly #credentials: CredentialCache;
  readonly #headers: RequestHeaders;
  #current: {
    readonly endpoint: Endpoint;
    readonly certificate: ClientCertificate | null;
    readonly transport: Kind;
  } | null = null;

  constructor(options: ApiConnectionOptions<Kind>) {
    this.#options = options;
    this.#credentials = new CredentialCache(options.credentials);
    this.#headers = { 'user-agent': options.userAgent, ...impersonationHeaders(options.impersonation) };
  }

  async getServer(): Promise<string> {
    return (await this.#options.endpoint.get()).server;
  }

  /** Obtains the endpoint and credentials without a request to the API server. */
  async login(signal?: AbortSignal): Promise<Login> {
    try {
      const both = Promise.all([this.#options.endpoint.get(), this.#credentials.get()]);
      const [endpoint, credentials] = await untilAborted(both, signal);
      return { endpoint, credentials };
    } catch (error) {
      if (isLoginFailure(error)) this.#options.onLoginFailure();
      throw error;
    }
  }

  /** After a 401, sends the request once more if the source has other credentials. A request that got a 401 had no effect. */
  async send<Reply extends { readonly status: number }>(
    request: (transport: Kind, headers: RequestHeaders, server: string) => Promise<Reply>,
    signal?: AbortSignal,
  ): Promise<Reply> {
    const sendWith = async ({ endpoint, credentials: { authorization, certificate } }: Login) => {
      const headers = {
        ...this.#headers,
        ...(authorization !== null && { authorization: headerValue(authorization) }),
      };
      try {
        return await request(this.#transportFor(endpoint, certificate), headers, endpoint.server);
      } catch (error) {
        // Also after an abort: a caller with a short time limit gives up on a dead address before the connection fails.
        if (!signal?.aborted || signal.reason?.name === 'TimeoutError') this.#options.endpoint.refresh?.();
        throw error;
      }
    };
    const first = await this.login(signal);
    let reply = await sendWith(first);
    if (reply.status !== 401) return reply;
    this.#credentials.invalidate(first.credentials);
    const second = await this.login(signal);
    const [used, renewed] = [first.credentials, second.credentials];
    if (renewed.authorization !== used.authorization || !isSameCertificate(renewed.certificate, used.certificate)) {
      reply = await sendWith(second);
    }
    if (reply.status !== 401) return reply;
    this.#options.onLoginFailure();
    if (renewed.explainRejection !== undefined) throw await untilAborted(renewed.explainRejection(), signal);
    return reply;
  }

  #transportFor(endpoint: Endpoint, certificate: ClientCertificate | null): Kind {
    if (this.#current?.endpoint !== endpoint || !isSameCertificate(this.#current.certificate, certificate)) {
      this.#current?.transport.close();
      const transport = this.#options.createTransport(endpoint, tlsOptions(endpoint, certificate));
      this.#current = { endpoint, certificate, transport };
    }
    return this.#current.transport;
  }
}

function tlsOptions(endpoint: Endpoint, certificate: ClientCertificate | null): TlsOptions {
  const { server, authority, serverName, skipVerify } = endpoint;
  const expectedName = serverName ?? new URL(server).hostname.replace(/^\[|\]$/g, '');
  // Go trusts every certificate of the bundle, also an intermediate one.
  const trust = authority === null ? {} : { ca: authority, allowPartialTrustChain: true };
  return {
    // Created once: parsing the certificates for each connection costs more than its handshake.
    secureContext: createSecureContext({ ...trust, ...certificate }),
    rejectUnauthorized: !skipVerify,
    // SNI cannot carry an IP address, and a proxy tunnel does not know the host's name.
    ...(isIP(expectedName) === 0 && { servername: expectedName }),
    checkServerIdentity: (_host, peer) => checkServerIdentity(expectedName, peer),
  };
}

/** As client-go's `transport/round_trippers.go` writes them: one header line for each group and each extra value. */
function impersonationHeaders(impersonation: Impersonation | null): RequestHeaders {
  if (impersonation === null) return {};
  const { user, uid, groups, extra } = impersonation;
  const headers: Record<string, string[]> = {};
  const add = (name: string, values: readonly string[]) => {
    if (values.length > 0) headers[name] = [...(headers[name] ?? []), ...values.map(headerValue)];
  };
  add('impersonate-user', [user]);
  add('impersonate-uid', uid === '' ? [] : [uid]);
  add('impersonate-group', groups);
  for (const [key, values] of Object.entries(extra)) add(`impersonate-extra-${escapeKey(key).toLowerCase()}`, values);
  return headers;
}

function escapeKey(key: string): string {
  return key.replace(/[^\w!#$&'*+.^`|~-]+/g, (run) => Buffer.from(run).toString('hex').replace(/../g, '%$&'));
}

/** Node.js writes headers as Latin-1, and the API server reads UTF-8. */
function headerValue(value: string): string {
  return Buffer.from(value).toString('latin1');
}
