/**
 * Redacts messages from API servers, AWS, Velero and drivers before they reach errors, timelines, reports and logs.
 * Such messages can quote their input, such as a Secret's values or a request signature.
 */

const hidden = '(hidden)';
const maxLength = 500;
/** Redaction comes before truncation, so that no value is cut in half and partly shown. */
const maxInputLength = 20_000;

const secretName =
  '(?:value|data|stringdata|password|passwd|pwd|token|secret|api[-_]?key|accesskey|secretaccesskey|authorization|credentials?|private[-_]?key)';
const quotedText = String.raw`"(?:[^"\\]|\\.)*(?:"|$)`;

const rules: readonly (readonly [RegExp, string])[] = [
  // `data.password: Invalid value: "hunter2": must be ...`. An object has no quotes, so the rest of the message is
  // removed.
  [
    new RegExp(String.raw`\b(Invalid|Unsupported|Duplicate) value: (?:${quotedText}|[{[\`].*$|[^:,]*)`, 'gis'),
    '$1 value',
  ],
  // The API server's parser prints the context of a syntax error.
  [/\b(found in #\d+ byte of|bigger context).*$/gis, '$1 (hidden)'],
  // Node.js: `Unexpected token 'h', "hunter2" is not valid JSON`.
  [/Unexpected token .*? is not valid JSON/gs, 'not valid JSON'],
  [/-----BEGIN [A-Z ]+-----.*?(-----END [A-Z ]+-----|$)/gs, hidden],
  // `Value:"hunter2"`, `"password": "hunter2"`, `password=hunter2`, and `Data:map[string][]uint8{...}` of printed Go values.
  [
    new RegExp(String.raw`\b(${secretName}\\?"?\s*[:=]\s*)(?:\\".*?(?:\\"|$)|${quotedText}|(?:map|\[\]|\{).*$)`, 'gis'),
    `$1${hidden}`,
  ],
  [/\b((?:password|passwd|pwd|token|secret|api[-_]?key)=)[^\s&,;"]+/gi, `$1${hidden}`],
  [/\b((?:x-amz-(?:signature|credential|security-token)|sig)=)[^\s&"]+/gi, `$1${hidden}`],
  [/:\/\/[^\s/@"]+@/g, `://${hidden}@`],
  [/\b(Bearer|Basic)\s+[\w.~+/=-]{8,}/gi, `$1 ${hidden}`],
  [/\beyJ[\w-]{10,}(?:\.[\w-]*){0,2}/g, hidden],
];

/** Redacts a message and truncates it to one line of `most` characters. */
export function vendorMessage(text: string, most = maxLength): string {
  const shown = withoutValues(text.slice(0, maxInputLength))
    .replace(/[\p{C}\s]+/gu, ' ')
    .trim();
  return shown.length > most ? `${shown.slice(0, most - 1)}…` : shown;
}

/** Redacts without truncating. */
export function withoutValues(text: string): string {
  return rules.reduce((shown, [pattern, instead]) => shown.replace(pattern, instead), text);
}

const secretField =
  /(?:password|passwd|token|secret|api-?key|authorization|credentials?|private-?key|cookie)$|^(?:data|stringdata|body|value)$/i;
const deepest = 8;

/** A copy for logs and errors. Hides fields with secret-like names at any depth, and redacts strings and errors. */
export function withoutSecrets(value: unknown, depth = 0): unknown {
  if (typeof value === 'string') return vendorMessage(value, 2_000);
  if (typeof value !== 'object' || value === null) return typeof value === 'function' ? undefined : value;
  if (depth >= deepest) return '...';
  if (Array.isArray(value)) return value.slice(0, 200).map((inner) => withoutSecrets(inner, depth + 1));
  if (value instanceof Error) return { name: value.name, message: vendorMessage(value.message) };
  if (ArrayBuffer.isView(value)) return `${value.byteLength} bytes`;
  if (typeof (value as { toJSON?: unknown }).toJSON === 'function') return String(value);
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [
      name,
      secretField.test(name) && typeof inner !== 'boolean' && typeof inner !== 'number' && inner !== null
        ? hidden
        : withoutSecrets(inner, depth + 1),
    ]),
  );
}
