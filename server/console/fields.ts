import { z } from 'zod';
import { clusterFields } from '../../client/recoveries/scenario-input.ts';
import { parseStrictJson } from '../../config/files/strict-json.ts';

/** A form field derived from a scenario's input schema. */
export interface Field {
  readonly name: string;
  readonly required: boolean;
  readonly description: string;
  readonly kind:
    | { readonly type: 'choice'; readonly options: readonly string[] }
    | { readonly type: 'text'; readonly maxLength: number }
    | { readonly type: 'number' | 'yes' | 'lines' | 'json' };
}

/** Fields that the console sets itself: it starts with a dry run, on behalf of the session's user. */
const consoleManagedFields: readonly string[] = [
  'dryRun',
  'approval',
  'planHash',
  'requestedBy',
  'requestProof',
  'requesterAccount',
];

interface JsonSchema {
  readonly type?: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly maxLength?: number;
  readonly items?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
}

/** The fields of a scenario's input, required ones first. */
export function listFormFields(schema: z.ZodType, clusters: readonly string[]): Field[] {
  const { properties = {}, required = [] } = z.toJSONSchema(schema, { io: 'input' }) as JsonSchema;
  const fields = Object.entries(properties)
    .filter(([name]) => !consoleManagedFields.includes(name))
    .map(
      ([name, field]): Field => ({
        name,
        required: required.includes(name),
        description: field.description ?? '',
        kind: clusterFields.includes(name) ? { type: 'choice', options: clusters } : getFieldKind(field),
      }),
    );
  return [...fields.filter((field) => field.required), ...fields.filter((field) => !field.required)];
}

function getFieldKind({ type, enum: options, maxLength = 10_000, items }: JsonSchema): Field['kind'] {
  if (options !== undefined) return { type: 'choice', options: options.map(String) };
  if (type === 'boolean') return { type: 'yes' };
  if (type === 'integer' || type === 'number') return { type: 'number' };
  if (type === 'string') return { type: 'text', maxLength };
  return { type: type === 'array' && items?.type === 'string' ? 'lines' : 'json' };
}

/** Converts a submitted form into unvalidated scenario input. Empty fields are omitted. */
export function parseFormInput(fields: readonly Field[], form: URLSearchParams): Record<string, unknown> {
  const given = fields.flatMap(({ name, kind }): [string, unknown][] => {
    const text = (form.get(`input.${name}`) ?? '').trim();
    return text === '' ? [] : [[name, parseFieldValue(kind, text)]];
  });
  return Object.fromEntries(given);
}

/** A value that cannot be parsed is passed on unchanged, so that the schema reports it. */
function parseFieldValue({ type }: Field['kind'], text: string): unknown {
  switch (type) {
    case 'yes':
      return text === 'yes';
    case 'number':
      return Number.isNaN(Number(text)) ? text : Number(text);
    case 'lines':
      return text.split(/\s*\n\s*/).filter(Boolean);
    case 'json':
      try {
        return parseStrictJson(text);
      } catch {
        return text;
      }
    default:
      return text;
  }
}
