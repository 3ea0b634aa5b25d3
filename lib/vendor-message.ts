/**
 * What an API server, AWS, Velero or a driver says goes into failures, timelines, reports and logs. Their messages quote what they were
 * given: a refused Secret with its values, a request with its signature. Everything that a vendor said passes through here. Pure.
 */

const hidden = '(hidden)';
/** Long enough for every sentence of a vendor that helps. */
const mostCharacters = 500;
/** Looked at before it is cut, so that no value is cut in two and half of it shown. */
const mostRead = 20_000;

const secretName =
  '(?:value|data|stringdata|password|passwd|pwd|token|secret|api[-_]?key|accesskey|secretaccesskey|authorization|credentials?|private[-_]?key)';
const quotedText = String.raw`"(?:[^"\\]|\\.)*(?:"|$)`;

const rules: readonly (readonly [RegExp, string])[] = [
  // `data.password: Invalid value: "hunter2": must be ...`; an object is quoted without quotation marks, to the end.
  [
    new RegExp(String.raw`\b(Invalid|Unsupported|Duplicate) value: (?:${quotedText}|[{[\`].*$|[^:,]*)`, 'gis'),
    '$1 value',
  ],
  // The parser of the API server shows what stands around a mistake.
  [/\b(found in #\d+ byte of|bigger context).*$/gis, '$1 (hidden)'],
  // `Unexpected token 'h', "hunter2" is not valid JSON`, as Node.js says it.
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

/** A vendor's sentence without the values that it quotes, on one line, at most 500 characters. */
export function vendorMessage(text: string, most = mostCharacters): string {
  const shown = withoutValues(text.slice(0, mostRead))
    .replace(/[\p{C}\s]+/gu, ' ')
    .trim();
  return shown.length > most ? `${shown.slice(0, most - 1)}…` : shown;
}

/** The same at full length, for a text that is mostly our own. */
export function withoutValues(text: string): string {
  return rules.reduce((shown, [pattern, instead]) => shown.replace(pattern, instead), text);
}

const secretField =
  /(?:password|passwd|token|secret|api-?key|authorization|credentials?|private-?key|cookie)$|^(?:data|stringdata|body|value)$/i;
const deepest = 8;

/** A copy for logs and failures: fields with a secret's name are hidden at any depth, texts and errors keep what a person needs. */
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
