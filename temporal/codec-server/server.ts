import type { AddressInfo } from 'node:net';
import type { Payload } from '@temporalio/common';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { z } from 'zod';
import { readCertificates, readPem, readPrivateFile } from '../../config/files/private-file.ts';
import { parseStrictJson } from '../../config/files/strict-json.ts';
import { readKeyFile } from '../../config/keys/key-file.ts';
import { isCode } from '../../errors/codes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { EncryptionCodec } from '../codec/encryption-codec.ts';
import { Access, bearerOf, type LoginState, LoginThrottle, loginPage } from './access.ts';
import { hostOf, type ListenOptions, listeningOf, readToken } from './listening.ts';

export interface CodecServerOptions extends ListenOptions {
  /** Key file of the payload codec. */
  readonly keyFile: string;
  /** File that holds the token, mode 0600; at least 128 bits. */
  readonly tokenFile: string;
  /** 0 takes a free one. */
  readonly port: number;
  readonly tls?: { readonly certFile: string; readonly keyFile: string };
}

export interface CodecServer {
  readonly url: string;
  close(): Promise<void>;
}

/** Two payloads of Temporal's largest size in base64, and the rest of the body. */
const bodyLimit = 8 * 1024 * 1024;

/**
 * Temporal's remote codec protocol, so that its UI and CLI can read encrypted recoveries. Nothing is encoded or decoded without
 * the token or a login; nothing of a payload is logged.
 */
export async function startCodecServer(options: CodecServerOptions): Promise<CodecServer> {
  const codec = new EncryptionCodec(readKeyFile(options.keyFile), 'codec-server');
  const { host, origins, hosts } = listeningOf(options);
  const access = new Access(readToken(options.tokenFile), options.tls !== undefined);
  const guesses = new LoginThrottle();
  const server = createServer(options.tls);
  answerHosts(server, hosts);
  answerOrigins(server, origins);
  addLogin(server, access, guesses);

  const authenticate = async (request: FastifyRequest, reply: FastifyReply) => {
    const { authorization, cookie, origin } = request.headers;
    // A session is for the pages of the UI: only their requests carry its origin.
    if (origin !== undefined && origins.has(origin) && access.hasSession(cookie)) return;
    const token = bearerOf(authorization);
    if (token !== null) {
      const judged = judge(access, guesses, request.ip, token);
      if (judged === 'right') return;
      if (judged !== 'wrong') return tooMany(reply, judged.waitSeconds).send({ message: 'too many wrong tokens' });
    }
    await reply
      .code(401)
      .header('www-authenticate', 'Bearer')
      .send({ message: 'show the token as `authorization: Bearer ...`, or log in at the address of this server' });
  };
  for (const [path, convert] of [
    ['/encode', codec.encode.bind(codec)],
    ['/decode', codec.decode.bind(codec)],
  ] as const) {
    server.post(path, { onRequest: authenticate }, async (request, reply) => {
      const body = payloadsSchema.safeParse(request.body);
      if (!body.success)
        return reply.code(400).send({ message: 'expected {"payloads": [{"metadata", "data"}]} in base64' });
      return toJson(await convert(fromJson(body.data)));
    });
  }

  await listen(server, host, options.port);
  const { address, family, port } = server.server.address() as AddressInfo;
  const shown = family === 'IPv6' ? `[${address}]` : address;
  return { url: `${options.tls ? 'https' : 'http'}://${shown}:${port}`, close: () => server.close() };
}

async function listen(server: FastifyInstance, host: string, port: number): Promise<void> {
  try {
    await server.listen({ host, port });
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException).code ?? 'unknown reason';
    throw new RekindleError('precondition-unmet', `the codec server cannot listen at ${host}, port ${port} (${code})`);
  }
}

/** Whether a token is right; how long the address has to wait when it guessed too often. */
function judge(access: Access, guesses: LoginThrottle, address: string, token: string) {
  const waitSeconds = guesses.waitSeconds(address);
  if (waitSeconds > 0) return { waitSeconds };
  if (access.accepts(token)) {
    guesses.right(address);
    return 'right';
  }
  guesses.wrong(address);
  return 'wrong';
}

function tooMany(reply: FastifyReply, waitSeconds: number): FastifyReply {
  return reply.code(429).header('retry-after', String(waitSeconds));
}

function createServer(tls: CodecServerOptions['tls']): FastifyInstance {
  const certificate = tls && { cert: readCertificates(tls.certFile), key: readPem(tls.keyFile, readPrivateFile) };
  const server = fastify({ bodyLimit, forceCloseConnections: true, https: certificate ?? null }) as FastifyInstance;
  server.addContentTypeParser('application/json', { parseAs: 'string' }, async (_request: unknown, body: unknown) => {
    try {
      return parseStrictJson(String(body), bodyLimit);
    } catch (cause) {
      throw Object.assign(new Error('the body is not usable JSON', { cause }), { statusCode: 400 });
    }
  });
  server.setErrorHandler((error: Error & { statusCode?: number }, _request, reply) => {
    if (error instanceof RekindleError && isCode(error.code)) {
      return reply.code(400).send({ code: error.code, message: error.message });
    }
    const status = error.statusCode ?? 500;
    // The words of a parser would quote the request.
    return reply
      .code(status)
      .send({ message: status < 500 ? 'the request cannot be read' : 'the codec server failed' });
  });
  return server;
}

function answerHosts(server: FastifyInstance, hosts: ReadonlySet<string>): void {
  server.addHook('onRequest', async (request, reply) => {
    if (hosts.has(hostOf(request.headers.host))) return;
    await reply.code(421).send({ message: `this server is reached as ${[...hosts].join(', ')}` });
  });
}

/** Lets the UI's pages read the answers, with their cookies; refuses the pages of every other origin. */
function answerOrigins(server: FastifyInstance, allowed: ReadonlySet<string>): void {
  server.addHook('onRequest', async (request, reply) => {
    reply.header('vary', 'Origin').header('cache-control', 'no-store');
    const { origin, host } = request.headers;
    if (origin === undefined || origin === `${request.protocol}://${host}`) return;
    if (!allowed.has(origin)) {
      await reply.code(403).send({ message: 'this origin is not one of the Temporal UI’s' });
      return;
    }
    reply.header('access-control-allow-origin', origin).header('access-control-allow-credentials', 'true');
    if (request.method !== 'OPTIONS') return;
    await reply
      .code(204)
      .header('access-control-allow-methods', 'POST, OPTIONS')
      .header('access-control-allow-headers', 'authorization, content-type, x-namespace, caller-type')
      .header('access-control-max-age', '600')
      .send();
  });
  server.options('/*', async (_request, reply) => reply.code(404).send());
}

function addLogin(server: FastifyInstance, access: Access, guesses: LoginThrottle): void {
  const show = (reply: FastifyReply, state: LoginState) =>
    reply
      .type('text/html; charset=utf-8')
      .header(
        'content-security-policy',
        "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'",
      )
      .send(loginPage(state));
  const form = async (_request: FastifyRequest, body: string | Buffer) =>
    Object.fromEntries(new URLSearchParams(String(body)));
  server.addContentTypeParser('application/x-www-form-urlencoded', { parseAs: 'string' }, form);
  server.get('/', async (request, reply) => show(reply, access.hasSession(request.headers.cookie) ? 'in' : 'asked'));
  server.post('/login', async (request, reply) => {
    const token = (request.body as { token?: unknown } | null)?.token;
    const judged = typeof token === 'string' ? judge(access, guesses, request.ip, token) : 'wrong';
    if (judged === 'right') return show(reply.header('set-cookie', access.login()), 'in');
    return judged === 'wrong' ? show(reply.code(401), 'wrong') : show(tooMany(reply, judged.waitSeconds), 'waiting');
  });
}

const base64 = z.string().regex(/^[A-Za-z0-9+/_-]*={0,2}$/, 'base64');

/** A body of the remote codec protocol: the protobuf JSON form of payloads. */
const payloadsSchema = z.object({
  payloads: z.array(z.object({ metadata: z.record(z.string(), base64).optional(), data: base64.optional() })),
});

export type PayloadsJson = z.infer<typeof payloadsSchema>;

function fromJson({ payloads }: PayloadsJson): Payload[] {
  return payloads.map(({ metadata = {}, data }) => ({
    metadata: Object.fromEntries(Object.entries(metadata).map(([key, value]) => [key, Buffer.from(value, 'base64')])),
    ...(data !== undefined && { data: Buffer.from(data, 'base64') }),
  }));
}

function toJson(payloads: readonly Payload[]): PayloadsJson {
  const written = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64');
  return {
    payloads: payloads.map(({ metadata, data }) => ({
      metadata: Object.fromEntries(Object.entries(metadata ?? {}).map(([key, value]) => [key, written(value)])),
      ...(data && { data: written(data) }),
    })),
  };
}
