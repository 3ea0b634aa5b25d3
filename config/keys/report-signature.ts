import { isUtf8 } from 'node:buffer';
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { canonicalJson } from '../../lib/canonical-json.ts';
import { ConfigError } from '../config-error.ts';
import { readPem, readPrivateFile } from '../files/private-file.ts';
import { decodeText, detectEncoding, TextFileError } from '../files/text-file.ts';
import { parseJsonObject, type ReportVerdict, storedForm, unverifiable } from './report-hmac.ts';

/** Stored in a report next to the HMAC. Verifying it needs only the public key. */
export interface ReportSignature {
  readonly algorithm: 'Ed25519';
  /** Hex SHA-256 fingerprint of the public key. */
  readonly publicKey: string;
  /** Base64. */
  readonly value: string;
}

/** The private key of `reports.signingKeyFile`. Throws ConfigError for a file that others can modify, or that holds no such key. */
export function readSigningKey(file: string): KeyObject {
  const pem = readPem(file, readPrivateFile);
  try {
    const key = createPrivateKey(pem);
    if (key.asymmetricKeyType === 'ed25519') return key;
  } catch {
    // The parser's message may quote the file.
  }
  throw new ConfigError(
    file,
    'contains no Ed25519 key in PEM. Create one: openssl genpkey -algorithm ed25519 -out FILE',
  );
}

/** Returns the JSON unchanged without a key. */
export function withSignature(key: KeyObject | null, json: string): string {
  if (key === null) return json;
  const { signature: _former, ...report } = JSON.parse(json) as { readonly signature?: unknown };
  const signature: ReportSignature = {
    algorithm: 'Ed25519',
    publicKey: fingerprint(createPublicKey(key)),
    value: sign(null, signedBytes(report), key).toString('base64'),
  };
  return storedForm({ ...report, signature });
}

/** `publicKey` is PEM. */
export function verifyReportSignature(publicKey: string, text: string): ReportVerdict {
  const key = publicKeyOf(publicKey);
  if (key === null) return unverifiable('the --public-key file contains no Ed25519 key in PEM');
  const report = parseJsonObject(text);
  if (report === null) return unverifiable('it is not a JSON report');
  const { signature } = report as { readonly signature?: Partial<ReportSignature> | null };
  if (signature === undefined)
    return unverifiable('it has no signature: it was never signed, or the signature was removed');
  if (signature?.publicKey !== fingerprint(key)) return unverifiable('it was signed with another key');
  const fits = verify(null, signedBytes(report), key, Buffer.from(String(signature.value), 'base64'));
  // With a duplicate JSON key, a reader could see one value while the signature covers the other.
  const whole = storedForm(report) === text.trimEnd();
  if (!fits || !whole) return { verdict: 'altered', because: 'signature mismatch' };
  const { workflowId, startedAt } = report as Readonly<Record<string, unknown>>;
  return { verdict: 'ours', because: `signed and unchanged: the report of ${workflowId}, started ${startedAt}` };
}

/** Everything except `mac` and `signature`. */
function signedBytes(report: object): Buffer {
  const {
    mac: _mac,
    signature: _signature,
    ...rest
  } = report as { readonly mac?: unknown; readonly signature?: unknown };
  return Buffer.from(`rekindle report\n${canonicalJson(rest)}`);
}

function fingerprint(key: KeyObject): string {
  return createHash('sha256')
    .update(key.export({ type: 'spki', format: 'der' }))
    .digest('hex');
}

function publicKeyOf(pem: string): KeyObject | null {
  try {
    const key = createPublicKey(pem);
    return key.asymmetricKeyType === 'ed25519' ? key : null;
  } catch {
    return null;
  }
}

/**
 * Runs `check` on a report file. HMAC and signature cover the exact bytes, so a copy that an editor, Git or PowerShell saved again
 * never passes. The verdict stays as it is, and its reason names what changed the file.
 */
export function checkReportBytes(body: Buffer, check: (body: Buffer) => ReportVerdict): ReportVerdict {
  const result = check(body);
  if (result.verdict === 'ours') return result;
  const explain = (cause: string): ReportVerdict => ({
    verdict: result.verdict,
    because: `${cause}. Download the file again with \`aws s3 cp\`, without an editor or a shell redirection`,
  });
  const encoding = detectEncoding(body);
  if (encoding === 'UTF-8' && !isUtf8(body))
    return explain(`${result.because}; the file is not valid UTF-8, so it may have been saved again as Latin-1`);
  const text = decodeOrNull(body);
  if (text === null) return result;
  const changes = [
    ...(encoding === 'UTF-8' ? [] : [`${encoding} encoding`]),
    ...(body.toString('utf8', 0, 3) === '\ufeff' ? ['a byte order mark (BOM)'] : []),
    ...(text.includes('\r') ? [`${text.includes('\r\n') ? 'CRLF' : 'CR'} line ends`] : []),
  ];
  if (changes.length === 0) return result;
  const resaved = `the file was saved again with ${changes.join(' and ')}, and verification covers the exact bytes`;
  const restored = check(Buffer.from(text.replaceAll(/\r\n?/g, '\n')));
  if (restored.verdict === 'ours') return explain(`${resaved}; its content is otherwise unchanged`);
  // A harmless cause must not be offered for a report whose content was changed as well.
  const verdict = restored.verdict === 'altered' ? 'altered' : result.verdict;
  return { verdict, because: `${restored.because}. In addition, ${resaved}` };
}

function decodeOrNull(body: Buffer): string | null {
  try {
    return decodeText(body, 'the report');
  } catch (error) {
    if (error instanceof TextFileError) return null;
    throw error;
  }
}
