import { createHash } from 'node:crypto';
import { z } from 'zod';
import { checkInput } from '../../config/check-input.ts';
import { PrivateFileError, readPrivateFile } from '../../config/files/private-file.ts';
import { JsonError, locateJsonError, parseStrictJson } from '../../config/files/strict-json.ts';
import { line, sha256, subdomain } from '../../contracts/name-schemas.ts';
import { serviceIssuer } from '../../contracts/recovery/actor-proof.ts';
import { checkFormat } from '../../errors/formats.ts';
import { type Caller, type Grant, grantSyntax, parseGrant, roles } from './caller.ts';

/** A shorter token could be guessed over the network. */
const minTokenLength = 20;

const token = z
  .string()
  .regex(
    new RegExp(`^[\\x21-\\x7e]{${minTokenLength},512}$`),
    `a token of ${minTokenLength} to 512 visible characters, for example from \`openssl rand -hex 32\``,
  )
  .optional();

const version = z.literal(1).optional();

/** One plain-text token per role. */
const plainSchema = z.strictObject({ version, viewer: token, operator: token, approver: token, admin: token });

const grant = z.string().transform((text, context): Grant => {
  const parseTokenJson = parseGrant(text);
  if (parseTokenJson !== null) return parseTokenJson;
  context.addIssue({ code: 'custom', message: grantSyntax });
  return z.NEVER;
});
const grants = z.union([
  grant.transform((one) => [one]),
  z.array(grant).min(1, 'at least one role').max(100, 'at most 100 roles'),
]);

/** One entry per person or tool, with the digest of a token or a name in a client certificate. */
const hashedSchema = z.strictObject({
  version,
  tokens: z
    .array(
      z
        .strictObject({
          name: line(200),
          role: grants,
          sha256: sha256.optional(),
          certificate: subdomain('a name in the certificate').optional(),
          account: z.strictObject({ issuer: line(500), subject: line(255) }).optional(),
          service: z.boolean().optional(),
        })
        .refine((one) => one.account === undefined || one.service !== true, '`account` or `service`, not both')
        .refine(
          (one) => (one.sha256 === undefined) !== (one.certificate === undefined),
          'either `sha256` or `certificate`',
        ),
    )
    .max(1_000, 'at most 1000 tokens'),
});

type HashedTokenFile = z.infer<typeof hashedSchema>;

export interface KnownCallers {
  /** Keyed by the token's SHA-256, so that lookup timing reveals nothing about other tokens. */
  readonly tokens: ReadonlyMap<string, Caller>;
  /** By a name in their client certificate. */
  readonly certificates: ReadonlyMap<string, Caller>;
}

/** The file lists no caller. A running server takes this as the revocation of all of them. */
export class NoTokensError extends PrivateFileError {}

/**
 * Reads a token file: `{"viewer": "...", "operator": "...", ...}` or `{"tokens": [{"name", "role", "sha256" | "certificate"}]}`.
 * @throws PrivateFileError that never quotes a token, or RekindleError `format-unsupported`
 */
export function readTokens(file: string): KnownCallers {
  return parseTokens(readPrivateFile(file), file);
}

export function parseTokens(text: string, file: string): KnownCallers {
  const value = text.trim() === '' ? {} : parseTokenJson(text, file);
  checkFormat('api-tokens', file, value);
  const hashed = typeof value === 'object' && value !== null && Object.hasOwn(value, 'tokens');
  const checked = checkInput(hashed ? hashedSchema : plainSchema, value);
  if (!checked.ok) {
    const told = checked.problems.map(({ path, expected }) => `${path || 'the file'}: expected ${expected}`);
    throw new PrivateFileError(file, told.join('; '));
  }
  const given = hashed ? (checked.input as HashedTokenFile).tokens : [];
  const callers = hashed ? listNamedCallers(given, 'sha256') : listRoleCallers(checked.input);
  const certified = listNamedCallers(given, 'certificate');
  const known = { tokens: new Map(callers), certificates: new Map(certified) };
  if (callers.length + certified.length === 0) {
    throw new NoTokensError(file, `no token; expected one for any of ${roles.join(', ')}`);
  }
  if (known.tokens.size < callers.length || known.certificates.size < certified.length) {
    throw new PrivateFileError(file, 'a token or certificate is listed twice: each entry needs its own');
  }
  return known;
}

function parseTokenJson(text: string, file: string): unknown {
  try {
    return parseStrictJson(text);
  } catch (error) {
    // The parser's message could quote a token.
    if (error instanceof JsonError)
      throw new PrivateFileError(file, `not valid JSON, or a field is duplicated${locateJsonError(text, error)}`);
    throw error;
  }
}

function listRoleCallers(file: Record<string, unknown>): [string, Caller][] {
  return roles.flatMap((role): [string, Caller][] => {
    const plain = file[role];
    return typeof plain === 'string'
      ? [
          [
            digest(plain),
            { actor: `token:${role}`, grants: [{ role, cluster: null, scenario: null }], issuer: 'tokens' },
          ],
        ]
      : [];
  });
}

function listNamedCallers(given: HashedTokenFile['tokens'], proof: 'sha256' | 'certificate'): [string, Caller][] {
  return given.flatMap(({ name, role, service, [proof]: by, ...entry }): [string, Caller][] => {
    if (by === undefined) return [];
    const account = service ? { issuer: serviceIssuer, subject: name } : entry.account;
    return [[by.toLowerCase(), { actor: name, grants: role, issuer: 'tokens', ...(account && { account }) }]];
  });
}

export function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
